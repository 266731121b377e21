package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/internal/logline"
)

// A detector watches one node for a moment.
type detector interface {
	// saw describes the moment if it has come: "before the fsync of wal". Otherwise it returns "".
	saw(ctx context.Context) (string, error)
	close(ctx context.Context) error
}

// The intervals at which a watch polls. A disk holds a trapped call, so there is no hurry. A node
// continues after it has logged a line, so the fault must follow at once.
const (
	linePoll = time.Millisecond
	callPoll = 5 * time.Millisecond
)

func (n *Nemesis) newDetector(ctx context.Context, m *Moment, node string) (detector, error) {
	if m.call() != "" {
		return n.awaitCall(ctx, m, node)
	}
	return n.Env.followLog(node, m.Log)
}

// followLog watches for the next line that matches a valid pattern.
func (e *Env) followLog(node, pattern string) (detector, error) {
	logs, ok := e.Cluster.(cluster.Logs)
	if !ok {
		return nil, errors.New("this runtime does not show the logs of its nodes")
	}
	tail, err := logline.Follow(logs.LogFile(node))
	if err != nil {
		return nil, err
	}
	return &lineDetector{tail, node, regexp.MustCompile(pattern)}, nil
}

type lineDetector struct {
	tail    *logline.Tail
	node    string
	pattern *regexp.Regexp
}

func (l *lineDetector) saw(context.Context) (string, error) {
	const longest = 300
	for line := range l.tail.Lines() {
		if !l.pattern.MatchString(line) {
			continue
		}
		line = strictyaml.Mask(line)
		if len(line) > longest {
			line = line[:longest] + "…"
		}
		return fmt.Sprintf("after %s logged: %s", l.node, strings.ToValidUTF8(line, "")), nil
	}
	return "", nil
}

func (l *lineDetector) close(context.Context) error {
	l.tail.Close()
	return nil
}

type callDetector struct {
	*trap
	side string // before or after
	file string // of the call that it saw
}

func (n *Nemesis) awaitCall(ctx context.Context, m *Moment, node string) (detector, error) {
	t, err := n.Env.setTrap(ctx, node,
		cluster.DiskTrap{Call: m.call(), Files: m.Files, After: m.After != "", Skip: max(0, m.Hit-1)})
	if err != nil {
		return nil, err
	}
	if m.After != "" {
		return &callDetector{trap: t, side: "after"}, nil
	}
	return &callDetector{trap: t, side: "before"}, nil
}

func (l *callDetector) saw(ctx context.Context) (string, error) {
	call, err := l.caught(ctx)
	if err != nil || call == (cluster.DiskCall{}) {
		return "", err
	}
	l.file = strictyaml.Mask(cmp.Or(call.To, call.File))
	return fmt.Sprintf("%s the %s at %s", l.side, strictyaml.Mask(call.String()), l.node), nil
}
