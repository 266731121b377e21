package nemesis

import (
	"bytes"
	"context"
	"fmt"
	"strings"
)

// CorruptTail flips a bit in the last record of the logs of stopped nodes. The record was written
// completely, and the node may have acknowledged it; now it cannot be read any more. The proof
// reads the file back. The damage stays when the fault ends. No other fault starts the node before
// the damage is done.
type CorruptTail struct{ OfNodes }

// Aim chooses the nodes.
func (c *CorruptTail) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, c.Nodes)
	return &corruptLogs{lastingDamage{victims: chosen}, make([]flip, len(chosen.nodes))}, err
}

// corruptLogs is the strike of CorruptTail.
type corruptLogs struct {
	lastingDamage
	flips []flip // by position in nodes
}

// flip is a file in which one bit was changed.
type flip struct {
	Record
	was, now []byte // the whole file
}

// flippedBit is the lowest bit of a byte.
const flippedBit = 1

// Apply damages the logs.
func (c *corruptLogs) Apply(ctx context.Context, e *Env) error {
	return c.strike(ctx, e, func(i int, node string) (r Record, err error) {
		c.flips[i], err = flipLast(ctx, e, node)
		return c.flips[i].Record, err
	})
}

func flipLast(ctx context.Context, e *Env, node string) (f flip, err error) {
	if f.Record, err = e.Disks.LastRecord(ctx, node); err != nil {
		return f, fmt.Errorf("nothing to damage: %w", err)
	}
	if f.was, err = e.Disks.ReadFile(ctx, node, f.File); err != nil {
		return f, err
	}
	if f.Byte < f.Offset || f.Byte >= int64(len(f.was)) {
		return f, fmt.Errorf("nothing to damage: byte %d is outside of %s", f.Byte, f.File)
	}
	f.now = bytes.Clone(f.was)
	f.now[f.Byte] ^= flippedBit
	return f, e.Disks.WriteFile(ctx, node, f.File, f.now)
}

// Bites reads the logs back.
func (c *corruptLogs) Bites(ctx context.Context, e *Env) (bool, string, error) {
	var words []string
	for i, node := range c.nodes {
		f := c.flips[i]
		content, err := e.Disks.ReadFile(ctx, node, f.File)
		switch {
		case err != nil:
			return false, "", err
		case bytes.Equal(content, f.was):
			return false, fmt.Sprintf("%s of %s is unchanged", f.File, node), nil
		case !bytes.Equal(content, f.now):
			return false, fmt.Sprintf("%s of %s changed in more than the flipped bit", f.File, node), nil
		}
		words = append(words, fmt.Sprintf("%s of %s now has %#02x at offset %d, which was %#02x, in the record at offset %d",
			f.File, node, f.now[f.Byte], f.Byte, f.was[f.Byte], f.Offset))
	}
	return true, strings.Join(words, "; "), nil
}
