package inline

import (
	"context"
	"fmt"
	"strings"
)

// line is a request of one line of text.
type line struct {
	text string
	more conditions // the lines of an answer after which another one follows
}

func compileLine(c *compiler, r *Request) form {
	place := inLine
	if jsonStart().MatchString(r.Send) {
		place = inJSON
	}
	t, more := c.text(&r.Send, r.Send, place), c.conditions(&r.More)
	return func(d *data) (message, error) {
		text, err := t.render(d)
		return line{text, more}, err
	}
}

func (l line) String() string { return oneLine(strings.TrimSpace(l.text)) }

func (l line) exchange(ctx context.Context, c connection) (*answer, error) {
	s := c.(*stream)
	return s.roundTrip(ctx, []byte(strings.TrimSuffix(l.text, "\n")+"\n"), func() (*answer, error) {
		var text []byte
		for {
			line, err := s.in.ReadBytes('\n')
			if text = append(text, line...); err != nil && len(text) > 0 {
				return nil, fmt.Errorf("the answer has no end: %s", oneLine(string(text)))
			} else if err != nil {
				return nil, err
			}
			if l.more == nil || !l.more.match(newAnswer(line)) {
				return newAnswer(text), nil
			}
		}
	})
}
