package history

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// hanging is a disk on which every write waits until the channel is closed.
type hanging struct {
	bytes.Buffer
	over chan struct{}
	err  error // of all writes
}

func (h *hanging) Write(b []byte) (int, error) {
	<-h.over
	if h.err != nil {
		return 0, h.err
	}
	return h.Buffer.Write(b)
}

// While the disk hangs, clients go on. Afterwards the history has all of their operations.
func TestRecorder_DiskHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := &hanging{over: make(chan struct{})}
		r := &Recorder{start: time.Now(), spool: NewSpool(disk)}
		const operations = 1000
		for i := range operations {
			time.Sleep(time.Millisecond)
			_, called := r.Record(invoke(0, Write, "x", Int(int64(i))))
			_, returned := r.Record(complete(0, OK, Write, "x", Int(int64(i))))
			if called != nil || returned != nil {
				t.Fatal(called, returned)
			}
		}
		if hang := r.Hang(); hang != (operations-1)*time.Millisecond {
			t.Errorf("the disk hangs for %v, and the recorder measured %v", operations*time.Millisecond, hang)
		}
		close(disk.over)
		if err := r.spool.Close(); err != nil || r.Hang() != 0 {
			t.Errorf("error %v, a hang of %v after everything is written", err, r.Hang())
		}
		h, err := Collect(bytes.NewReader(append([]byte(`{"schism":1}`+"\n"), disk.Bytes()...)))
		if err != nil || len(h.Operations) != operations {
			t.Fatalf("%d of %d operations, %v", len(h.Operations), operations, err)
		}
	})
}

// Flush waits for the events so far, but not for later ones, nor for a disk that has failed.
func TestRecorder_Flush(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, broken := range []error{nil, errors.New("no disk")} {
			disk := &hanging{over: make(chan struct{}), err: broken}
			r := &Recorder{start: time.Now(), spool: NewSpool(disk)}
			record := func() {
				if _, err := r.Record(invoke(0, Write, "x", Int(1))); err != nil {
					t.Error(err)
				}
			}
			record()
			synctest.Wait() // the disk has taken it
			time.AfterFunc(time.Second, record)
			time.AfterFunc(2*time.Second, func() { disk.over <- struct{}{} })
			r.Flush()
			if lines := bytes.Count(disk.Bytes(), []byte("\n")); r.Now() != 2*time.Second || broken == nil && lines != 1 {
				t.Errorf("with the error %v, the disk has %d lines after %v", broken, lines, r.Now())
			}
			close(disk.over)
			if err := r.spool.Close(); err != broken {
				t.Errorf("error %v, want %v", err, broken)
			}
		}
	})
}

// Callers wait only when the queue is full, and all of them get the error of the disk.
func TestSpool_Full(t *testing.T) {
	for name, broken := range map[string]error{"the hang ends": nil, "the disk is lost": errors.New("no disk")} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				disk := &hanging{over: make(chan struct{}), err: broken}
				s := NewSpool(disk)
				s.most = 16
				write := func(text string) error { _, err := s.Write([]byte(text)); return err }
				first := write("first ")
				synctest.Wait() // the disk has taken it
				if err := errors.Join(first, write("0123456789")); err != nil {
					t.Fatal(err)
				}
				last := make(chan error, 1)
				go func() { last <- write(" last") }()
				synctest.Wait()
				if len(last) > 0 {
					t.Error("the queue took more than its limit")
				}
				close(disk.over)
				if err := <-last; err != broken {
					t.Errorf("the last call returned %v, want %v", err, broken)
				}
				if err := s.Close(); err != broken || broken == nil && disk.String() != "first 0123456789 last" {
					t.Errorf("error %v, and on the disk is %q", err, disk.String())
				}
			})
		})
	}
}

// slow is a disk that takes a microsecond for each byte.
type slow struct{}

func (slow) Write(b []byte) (int, error) {
	time.Sleep(time.Duration(len(b)) * time.Microsecond)
	return len(b), nil
}

// A disk that is slower than the clients slows them down evenly, and does not seem to hang.
func TestSpool_SlowDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSpool(slow{})
		s.most = 1 << 20
		var wait, hang time.Duration
		for range 20_000 {
			began := time.Now()
			if _, err := s.Write(make([]byte, 100)); err != nil {
				t.Fatal(err)
			}
			wait, hang = max(wait, time.Since(began)), max(hang, s.Hang())
		}
		if wait == 0 || max(wait, hang) > 50*time.Millisecond {
			t.Errorf("the longest call took %v, the longest write %v", wait, hang)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
}
