package recording

import (
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"schism/history"
	"schism/scenario"
)

// The files of a machine. A recording has each with the ending .gz.
const (
	kernelFile   = "kernel"
	rootFile     = "root.cpio" // all programs and their files
	firmwareFile = "qboot.rom"
	loaderFile   = "linuxboot_dma.bin" // of the kernel; QEMU looks for this name
	jobFile      = "job.json"
	eventsFile   = "events.rr" // all that the machine did not compute itself
)

var machineFiles = []string{kernelFile, rootFile, firmwareFile, loaderFile, jobFile, eventsFile}

const (
	manifestFile = "recording.json"
	format       = 1
)

// Manifest describes a recording.
type Manifest struct {
	Format       int     `json:"format"`
	QEMU         string  `json:"qemu"` // its version
	Machine      machine `json:"machine"`
	Instructions int64   `json:"instructions"`
	// Variables are the names of the scenario's environment variables. The recording has their
	// values.
	Variables []string `json:"variables,omitempty"`
	// Taken are the files in the machine that are neither binaries nor part of a language.
	Taken []string `json:"taken,omitempty"`
	// Inputs has the SHA-256 of each file of the machine, and Outputs that of each file of the run.
	Inputs  map[string]string `json:"inputs"`
	Outputs map[string]string `json:"outputs"`
}

// Series returns 7.2 for QEMU 7.2.22. The format of its events changes between such series.
func (m *Manifest) Series() string { return series(m.QEMU) }

func series(version string) string { return version[:max(0, strings.LastIndex(version, "."))] }

// describe reads the manifest of a recorded run.
func describe(dir history.RunDir) (*Manifest, error) {
	path := filepath.Join(dir.Recording(), manifestFile)
	text, err := scenario.ReadFile(path, 16<<20)
	if !dir.Recorded() {
		return nil, errors.New("it has no recording; `schism record` makes one")
	}
	m := new(Manifest)
	if err == nil {
		err = json.Unmarshal(text, m)
	}
	switch {
	case err != nil:
		return nil, damaged(manifestFile, err)
	case m.Format > format:
		return nil, fmt.Errorf("its recording has format %d, and this schism knows %d: upgrade schism", m.Format, format)
	case m.Format < 1 || m.Instructions < 1 || len(m.QEMU) > 12 || m.Outputs["history.jsonl"] == "" ||
		!qemuVersion().MatchString("version "+m.QEMU):
		return nil, damaged(manifestFile, errors.New("fields are missing"))
	}
	return m, nil
}

func damaged(file string, why error) error {
	return fmt.Errorf("its recording is damaged: %s: %w; get another copy, or record the run again", file, why)
}

// save compresses the files of the machine in work into the recording of a run.
func (m *Manifest) save(work string, dir history.RunDir) error {
	if err := os.MkdirAll(dir.Recording(), 0o755); err != nil {
		return err
	}
	m.Inputs = make(map[string]string)
	for _, name := range machineFiles {
		err := create(filepath.Join(dir.Recording(), name+".gz"), func(out io.Writer) (err error) {
			zipped, _ := gzip.NewWriterLevel(out, gzip.BestSpeed) // the level is valid
			m.Inputs[name], err = copyFile(zipped, filepath.Join(work, name))
			return errors.Join(err, zipped.Close())
		})
		if err != nil {
			return err
		}
	}
	if len(m.Variables) > 0 { // it has their values
		if err := os.Chmod(filepath.Join(dir.Recording(), jobFile+".gz"), 0o600); err != nil {
			return err
		}
	}
	text, _ := json.MarshalIndent(m, "", "  ") // it has only texts and numbers
	return os.WriteFile(filepath.Join(dir.Recording(), manifestFile), append(text, '\n'), 0o644)
}

// Files returns the names of the files in the folder of a recording.
func Files() []string {
	names := []string{manifestFile}
	for _, name := range machineFiles {
		names = append(names, name+".gz")
	}
	return names
}

// Verify returns the manifest of a recorded run, if all its files are intact.
func Verify(dir history.RunDir) (*Manifest, error) {
	m, err := describe(dir)
	for i := 0; err == nil && i < len(machineFiles); i++ {
		err = m.read(dir, machineFiles[i], io.Discard)
	}
	return m, err
}

// restore is the reverse of save.
func (m *Manifest) restore(dir history.RunDir, work string) error {
	for _, name := range machineFiles {
		read := func(out io.Writer) error { return m.read(dir, name, out) }
		if err := create(filepath.Join(work, name), read); err != nil {
			return err
		}
	}
	return nil
}

// read copies a file of the machine, and checks it.
func (m *Manifest) read(dir history.RunDir, name string, out io.Writer) error {
	path := filepath.Join(dir.Recording(), name+".gz")
	if !isFile(path) {
		return damaged(name+".gz", errors.New("the file is missing, or you may not read it"))
	}
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	unzipped, err := gzip.NewReader(in)
	if err != nil {
		return damaged(name+".gz", err)
	}
	digest, err := copyAndDigest(out, io.LimitReader(unzipped, 4*mostBytes))
	switch _, ofDisk := errors.AsType[*fs.PathError](err); {
	case ofDisk:
		return err
	case err != nil || digest != m.Inputs[name]:
		return damaged(name+".gz", cmp.Or(err, errors.New("its SHA-256 is not the recorded one")))
	}
	return nil
}

// digests returns the SHA-256 of each file below a folder.
func digests(folder string) (map[string]string, error) {
	all := make(map[string]string)
	return all, fs.WalkDir(os.DirFS(folder), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			all[name], err = copyFile(io.Discard, filepath.Join(folder, name))
		}
		return err
	})
}

func copyFile(out io.Writer, path string) (digest string, err error) {
	in, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	return copyAndDigest(out, in)
}

func copyAndDigest(out io.Writer, in io.Reader) (string, error) {
	hash := sha256.New()
	_, err := io.Copy(io.MultiWriter(out, hash), in)
	return fmt.Sprintf("%x", hash.Sum(nil)), err
}

func create(path string, write func(io.Writer) error) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(write(file), file.Close())
}
