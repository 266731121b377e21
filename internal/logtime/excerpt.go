package logtime

import (
	"bufio"
	"cmp"
	"io"
	"io/fs"
	"iter"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/internal/logline"
)

// These limits keep an excerpt quick, however long the logs are.
const (
	mostInside  = 4 << 20 // bytes that are read within the time of an excerpt
	mostOutside = 8 << 20 // and outside of it
	longestPart = 32 << 10
	longestLine = 4 << 10 // that is read for certain
)

// Query describes an excerpt. All times count from Start.
type Query struct {
	Start    time.Time
	Nodes    []string
	From, To time.Duration
	Moments  []time.Duration // if there are too many lines, those near these times come first
}

// Line is a line of a node's log.
type Line struct {
	Node string
	At   time.Duration
	Text string
	Kind *Kind

	Distance time.Duration // to the nearest moment
	Offset   int64         // in the log
}

// Kind is what lines have in common if they differ only in values.
type Kind struct {
	Inside    int  // number of lines in the excerpt
	Elsewhere bool // it appears at other times too
}

// Excerpt is what all nodes logged for a time.
type Excerpt struct {
	Lines   []Line // the nearest to a moment first
	Cut     bool   // there are more
	Sampled bool   // only parts of the other times were read
}

// part has the lines that begin in a range of a log's bytes.
type part struct {
	node     string
	from, to int64
	at       time.Duration
}

// Read returns an excerpt of the logs in a run's directory. It is empty if the run has no stamps.
func Read(dir fs.FS, q Query) Excerpt {
	var e Excerpt
	r := newReader(dir, q)
	for _, node := range q.Nodes {
		defer r.open(node)()
	}
	inside, outside := r.parts()
	slices.SortStableFunc(inside, func(a, b part) int { return cmp.Compare(q.distance(a.at), q.distance(b.at)) })
	read := int64(0)
	for _, p := range inside {
		e.Cut = read > mostInside
		if e.Cut {
			break
		}
		read += p.to - p.from
		for offset, text := range r.lines(p) {
			kind := r.kind(text)
			kind.Inside++
			e.Lines = append(e.Lines, Line{p.node, p.at, text, kind, q.distance(p.at), offset})
		}
	}
	size := int64(0)
	for _, p := range outside {
		size += p.to - p.from
	}
	stride := int(size/mostOutside) + 1
	e.Sampled = stride > 1
	for i := 0; i < len(outside) && len(e.Lines) > 0; i += stride {
		for _, text := range r.lines(outside[i]) {
			r.kind(text).Elsewhere = true
		}
	}
	return e
}

func (q Query) distance(at time.Duration) time.Duration {
	least := q.To - q.From
	for _, m := range q.Moments {
		least = min(least, (at - m).Abs())
	}
	return least
}

type reader struct {
	dir     fs.FS
	q       Query
	logs    map[string]*io.SectionReader
	kinds   map[string]*Kind
	similar map[uint64]*Kind // by the hash of a line without its numbers
	buffer  *bufio.Reader
}

func newReader(dir fs.FS, q Query) *reader {
	return &reader{dir: dir, q: q, logs: make(map[string]*io.SectionReader), kinds: make(map[string]*Kind),
		similar: make(map[uint64]*Kind), buffer: bufio.NewReaderSize(nil, longestPart)}
}

// open adds the log of a node, if it can be read. It returns the function that closes it.
func (r *reader) open(node string) func() {
	file, err := r.dir.Open(filepath.ToSlash(logline.File(".", node)))
	if err != nil {
		return func() {}
	}
	info, err := file.Stat()
	if at, ok := file.(io.ReaderAt); ok && err == nil {
		r.logs[node] = io.NewSectionReader(at, 0, info.Size())
	}
	return func() { file.Close() }
}

// parts reads the stamps, as far as they make sense: a run that was killed may have torn the last.
func (r *reader) parts() (inside, outside []part) {
	stamps, err := r.dir.Open(File)
	if err != nil {
		return nil, nil
	}
	defer stamps.Close()
	sizes, last := make(map[string]int64), make(map[string]int) // last: the node's newest part in outside
	for lines := bufio.NewScanner(stamps); lines.Scan(); {
		micros, rest, _ := strings.Cut(lines.Text(), " ")
		bytes, node, _ := strings.Cut(rest, " ")
		when, _ := strconv.ParseInt(micros, 10, 64)
		size, _ := strconv.ParseInt(bytes, 10, 64)
		if r.logs[node] == nil {
			continue
		}
		at, from := time.UnixMicro(when).Sub(r.q.Start), sizes[node]
		for size = min(size, r.logs[node].Size()); from < size; from += longestPart {
			p := part{node, from, min(size, from+longestPart), at}
			switch i, has := last[node]; {
			case at >= r.q.From && at <= r.q.To:
				inside = append(inside, p)
			case has && outside[i].to == p.from && p.to-outside[i].from <= longestPart:
				outside[i].to = p.to
			default:
				last[node], outside = len(outside), append(outside, p)
			}
			sizes[node] = p.to
		}
	}
	return inside, outside
}

// lines returns the lines that begin in a part, each with its offset in the log.
func (r *reader) lines(p part) iter.Seq2[int64, string] {
	return func(yield func(int64, string) bool) {
		offset := max(0, p.from-1) // the byte before shows whether a line begins here
		r.buffer.Reset(io.NewSectionReader(r.logs[p.node], offset, p.to-offset+longestLine))
		for begins := p.from == 0; offset < p.to; {
			line, err := r.buffer.ReadSlice('\n')
			if text := logline.Clean(string(line)); begins && strings.TrimSpace(text) != "" && !yield(offset, text) {
				return
			}
			offset, begins = offset+int64(len(line)), err == nil
			if err != nil && err != bufio.ErrBufferFull {
				return
			}
		}
	}
}

// kind saves the slow logline.Kind for most lines.
func (r *reader) kind(line string) *Kind {
	hash := uint64(14695981039346656037) // FNV-1a
	for i, b := range []byte(line) {
		if b >= '0' && b <= '9' {
			b = '0'
			if i > 0 && line[i-1] >= '0' && line[i-1] <= '9' {
				continue
			}
		}
		hash = (hash ^ uint64(b)) * 1099511628211
	}
	if r.similar[hash] == nil {
		name := logline.Kind(line, r.q.Nodes...)
		r.kinds[name] = cmp.Or(r.kinds[name], new(Kind))
		r.similar[hash] = r.kinds[name]
	}
	return r.similar[hash]
}
