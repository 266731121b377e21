package history

import (
	"bytes"
	"io"
	"iter"
	"runtime"
	"slices"
)

// batch is a block of lines and the events decoded from them.
type batch struct {
	lines  lines
	events []Event
	err    error         // found after the events
	ready  chan struct{} // receives one value when the fields above are complete
}

// ahead returns all events of r in order, and the error that ends them, unless it is io.EOF. It
// reads ahead: all processors decode blocks of lines in parallel. An event is valid until the next
// one is requested.
//
// To limit the memory, there are at most twice as many blocks as processors.
func (r *Reader) ahead() iter.Seq2[*Event, error] {
	return func(yield func(*Event, error) bool) {
		workers := runtime.GOMAXPROCS(0)
		depth := 2 * workers
		spare := make(chan *batch, depth)   // ready to be filled
		work := make(chan *batch, depth)    // ready to be decoded, in any order
		ordered := make(chan *batch, depth) // the same blocks, in the order of the file
		for range depth {
			spare <- &batch{ready: make(chan struct{}, 1)}
		}
		defer close(spare) // stops fill, which stops the decoders
		go r.fill(spare, work, ordered)
		for range workers {
			go decodeAll(work)
		}
		for b := range ordered {
			<-b.ready
			for i := range b.events {
				if !yield(&b.events[i], nil) {
					return
				}
			}
			if b.err == io.EOF {
				return
			}
			if b.err != nil {
				yield(nil, b.err)
				return
			}
			spare <- b
		}
	}
}

// fill reads blocks until the file ends or the reader stops asking for more.
func (r *Reader) fill(spare <-chan *batch, work, ordered chan<- *batch) {
	defer close(ordered)
	defer close(work)
	first := r.lines // what was read together with the header
	for b := range spare {
		if b.err = nil; first.left != nil {
			b.lines, first.left = first, nil
		} else {
			b.lines, b.err = r.in.block(b.lines.all)
		}
		end := b.err != nil
		work <- b
		ordered <- b
		if end {
			return
		}
	}
}

func decodeAll(work <-chan *batch) {
	d := newDecoder()
	for b := range work {
		b.events = slices.Grow(b.events[:0], bytes.Count(b.lines.left, []byte("}\n")))
		for b.err == nil {
			line, ok := b.lines.next()
			if !ok {
				break
			}
			b.events = append(b.events, Event{})
			last := len(b.events) - 1
			if b.err = b.lines.decode(d, line, &b.events[last]); b.err != nil {
				b.events = b.events[:last]
			}
		}
		b.ready <- struct{}{}
	}
}
