package cluster

import (
	"os"
	"path/filepath"

	"schism/internal/logline"
)

// Logs is an optional interface of a Cluster.
type Logs interface {
	// LogFile returns the path of the log of a node, which grows while the node prints.
	LogFile(node string) string
}

// LogFile returns the path of the log of a node.
func (s Spec) LogFile(node string) string { return logline.File(s.Dir, node) }

// OpenLog opens the log of a node, to which all its starts append.
func (s Spec) OpenLog(node string) (*os.File, error) {
	if err := os.MkdirAll(filepath.Dir(s.LogFile(node)), 0o755); err != nil {
		return nil, err
	}
	return os.OpenFile(s.LogFile(node), os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o644)
}

// LogSize returns how much a log has now; 0 if that is not known.
func LogSize(log *os.File) int64 {
	info, err := log.Stat()
	if err != nil {
		return 0
	}
	return info.Size()
}
