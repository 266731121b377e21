// Package pack makes one archive of a run, for the maintainers of the tested system. It runs in any
// folder, and has no path of the sender.
package pack

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"schism/checker"
	"schism/cmd/internal/recording"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/logtime"
	"schism/internal/secrets"
	"schism/run"
	"schism/scenario"
)

// Options say what a pack has beside the usual files.
type Options struct {
	Data    bool     // the nodes' data
	With    []string // private files, and more files and folders that the client program needs
	Without []string // patterns of names in the pack, as in .dockerignore
}

// Pack is a folder with the content of an archive. Close removes it.
type Pack struct {
	Name     string   // of the folder in the archive
	Text     string   // Markdown for a bug tracker
	Files    []File   // sorted by name
	Warnings []string // what the sender should look at

	dir       history.RunDir
	hidden    hider
	recording *recording.Manifest    // nil: the pack has none
	modes     map[string]fs.FileMode // of the files that the scenario needs, by name
}

// File is a file of a pack.
type File struct {
	Name string
	Size int64
}

// Make collects the files of the run in dir, and those that its scenario names.
func Make(dir history.RunDir, o Options) (_ *Pack, err error) {
	text, err := scenario.ReadFile(dir.Scenario(), strictyaml.MaxBytes)
	if err != nil {
		return nil, fmt.Errorf("%s is not the directory of a run: %w", dir, err)
	}
	if !strictyaml.CanMask(string(text)) {
		return nil, errors.New("the logs may have passwords, which schism can only mask if it knows them: set the " +
			"environment variables of the scenario as they were in the run")
	}
	s, err := scenario.LoadRecorded(dir.Scenario())
	if err != nil {
		return nil, err
	}
	result, err := run.LoadResult(dir)
	if err != nil {
		return nil, err
	}
	folder, err := os.MkdirTemp("", "schism-pack-")
	if err != nil {
		return nil, err
	}
	p := &Pack{Name: nameOf(s, result), dir: history.RunDir(folder), modes: make(map[string]fs.FileMode)}
	defer func() {
		if err != nil {
			p.Close()
		}
	}()
	needed, err := gather(text, s, o)
	if err != nil {
		return nil, err
	}
	p.Warnings, p.hidden = needed.warnings, newHider(string(dir), folder, needed.moved)
	if o.Data && exists(filepath.Join(string(dir), history.DataFolder)) {
		p.Warnings = append(p.Warnings, "the nodes' data may have passwords or keys: schism masks only the values "+
			"of the scenario's variables, and not in files that a node has compressed")
	}
	if err := errors.Join(p.copyRun(dir, o.Data), p.copyNeeded(needed), p.copyRecording(dir, o.Without)); err != nil {
		return nil, err
	}
	return p, p.describe(s, result, needed)
}

func nameOf(s *scenario.Scenario, r *checker.Result) string {
	what := r.Verdict.String()
	if len(r.Anomalies) > 0 {
		what = plainName().ReplaceAllString(r.Anomalies[0].Name, "-")
	}
	if strings.Contains(s.Name, what) {
		return s.Name
	}
	return s.Name + "-" + what
}

// Close removes the folder.
func (p *Pack) Close() { _ = os.RemoveAll(string(p.dir)) } // it is a temporary one

func (p *Pack) path(name string) string {
	return filepath.Join(string(p.dir), filepath.FromSlash(name))
}

// ofRun are the files and folders of a run that a pack has. It gets a scenario and a report of its
// own.
var ofRun = []string{"history.jsonl", "result.json", "schism.log", "compose.log", "nodes", "clients", "services"}

// copyRun copies the files of a run, and hides paths and passwords in them. A directory can come
// from anywhere, so it follows no link.
func (p *Pack) copyRun(dir history.RunDir, data bool) error {
	root, err := os.OpenRoot(string(dir))
	if err != nil {
		return err
	}
	defer root.Close()
	shifts := make(map[string]logtime.Shifts)
	err = fs.WalkDir(root.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(name, "/")
		isData := data && top == history.DataFolder
		if err != nil || !e.Type().IsRegular() || !isData && !slices.Contains(ofRun, top) {
			return err
		}
		in, err := root.Open(name)
		if err != nil {
			return err
		}
		defer in.Close()
		return p.create(name, func(out io.Writer) (err error) {
			if isData {
				return copyData(out, in)
			}
			// The history has no password, and a value that looks like one must stay as it is.
			shifts[name], err = p.hidden.copy(out, in, name != "history.jsonl" && name != "result.json")
			return err
		})
	})
	times, missing := root.Open(logtime.File)
	if err != nil || missing != nil { // older runs have none
		return err
	}
	defer times.Close()
	return p.create(logtime.File, func(out io.Writer) error {
		return logtime.Shift(out, times, func(node string) logtime.Shifts {
			return shifts[path.Join("nodes", node, node+".log")]
		})
	})
}

// copyData copies the archive with a node's data, and masks it: older versions of schism did not.
func copyData(to io.Writer, from io.Reader) error {
	unzipped, err := gzip.NewReader(from)
	if err != nil {
		return fmt.Errorf("read the data of a node: %w", err)
	}
	zipped, _ := gzip.NewWriterLevel(to, gzip.BestSpeed) // the level is valid
	in, out := tar.NewReader(unzipped), tar.NewWriter(zipped)
	for err == nil {
		var h *tar.Header
		if h, err = in.Next(); err == nil {
			_, err = secrets.Archive(out, h, in)
		}
	}
	if err == io.EOF {
		err = out.Close()
	}
	if errors.Is(err, io.ErrUnexpectedEOF) { // the run has reported that its copy is incomplete
		err = nil
	}
	return errors.Join(err, zipped.Close())
}

func (p *Pack) create(name string, write func(io.Writer) error) error {
	if err := os.MkdirAll(filepath.Dir(p.path(name)), 0o755); err != nil {
		return err
	}
	file, err := os.Create(p.path(name))
	if err != nil {
		return err
	}
	return errors.Join(write(file), file.Close())
}

// list notes the files that the pack has now.
func (p *Pack) list() error {
	p.Files = nil
	return fs.WalkDir(os.DirFS(string(p.dir)), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		if err == nil {
			p.Files = append(p.Files, File{name, info.Size()})
		}
		return err
	})
}

// Write writes the pack as a tar.gz archive. Its files have no owner.
func (p *Pack) Write(w io.Writer) error {
	zipped := gzip.NewWriter(w)
	out := tar.NewWriter(zipped)
	for _, f := range p.Files {
		if err := p.add(out, f); err != nil {
			return err
		}
	}
	return errors.Join(out.Close(), zipped.Close())
}

func (p *Pack) add(out *tar.Writer, f File) error {
	in, err := os.Open(p.path(f.Name))
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	about := &tar.Header{Name: path.Join(p.Name, f.Name), Size: f.Size, Mode: 0o644, ModTime: info.ModTime()}
	if mode, ok := p.modes[f.Name]; ok {
		about.Mode = int64(mode)
	}
	if err := out.WriteHeader(about); err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return err
}
