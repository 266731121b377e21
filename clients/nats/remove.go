package nats

import (
	"context"
	"fmt"

	"schism/clients"
	"schism/cluster"
)

var _ clients.Remover = (*Driver)(nil)

// mark is the description of the streams that the driver creates. It removes no others.
const mark = "scratch data of schism"

// Writes implements clients.Remover.
func (*Driver) Writes() string {
	return fmt.Sprintf("the subjects %s of a new stream %s", subject(">"), streamName)
}

// Remove implements clients.Remover.
func (*Driver) Remove(ctx context.Context, nodes []cluster.Node) error {
	return atAny(ctx, nodes, func(ctx context.Context, c *client) (again bool, err error) {
		var own []string
		streams := c.stream.ListStreams(ctx)
		for s := range streams.Info() {
			if s.Config.Description == mark {
				own = append(own, s.Config.Name)
			} else if s.Config.Name == streamName {
				return false, fmt.Errorf("there is a stream %s that schism did not create", streamName)
			}
		}
		for _, name := range own {
			if err := c.stream.DeleteStream(ctx, name); err != nil {
				return true, err
			}
		}
		return true, streams.Err()
	})
}
