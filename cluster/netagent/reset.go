package netagent

import (
	"errors"
	"fmt"
	"net"
)

// reset leaves nothing of a node that is gone, or says what is left.
func (a *agent) reset(ports []int) error {
	if left, err := a.processes.count(); err != nil || left != (Processes{}) {
		return errors.Join(errors.New("the old node has left processes"), err)
	}
	if err := a.undo(); err != nil {
		return err
	}
	if a.disk != nil {
		if err := a.disk.Remove(); err != nil {
			return err
		}
		a.disk = nil
	}
	// The closed connections of a server without SO_REUSEADDR block its port for a minute.
	for _, port := range ports {
		l, err := net.Listen("tcp", fmt.Sprintf(":%d", port))
		if err != nil {
			return err
		}
		l.Close()
	}
	return nil
}
