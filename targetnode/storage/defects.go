package storage

import "schism/targetnode/defect"

// Defects are the known bugs of the log. The zero value is correct.
type Defects struct {
	CorruptTailKeepsVoting bool
	IgnoresWriteErrors     bool
	NeverFsyncs            bool
}

// KnownDefects lists every defect of the log, sorted by name.
func KnownDefects() []defect.Of[Defects] {
	return []defect.Of[Defects]{
		{
			Name: "corrupt-tail-keeps-voting",
			About: "a damaged record in the last segment is truncated like a torn write, so the node continues without " +
				"entries that it had acknowledged",
			Origin: "Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage (FAST 2018): a crash and a " +
				"corruption must be distinguished",
			Seen:  "lost-write once the disk of a node returns corrupt data",
			Shown: "configs/zoo/corrupt-tail-keeps-voting.yaml",
			Field: func(d *Defects) *bool { return &d.CorruptTailKeepsVoting },
		},
		{
			Name:   "ignores-write-errors",
			About:  "a write to the log that fails counts as done, so the node acknowledges entries that it has not stored",
			Origin: "Ganesan et al., Redundancy Does Not Imply Fault Tolerance (FAST 2017): errors of writes are ignored",
			Seen:   "crashed-node at the next start, because the log has a hole",
			Shown:  "configs/zoo/ignores-write-errors.yaml",
			Field:  func(d *Defects) *bool { return &d.IgnoresWriteErrors },
		},
		{
			Name:   "never-fsyncs",
			About:  "the log is written, but never synced: it is safe from a crash of the node, not from a power loss",
			Origin: "Raft, figure 2: persistent state is updated on stable storage before responding to RPCs",
			Seen:   "lost-write after a power loss of a majority",
			Shown:  "configs/zoo/never-fsyncs.yaml",
			Field:  func(d *Defects) *bool { return &d.NeverFsyncs },
		},
	}
}

// forgetful is a file system on which every sync succeeds without doing anything.
type forgetful struct{ FS }

func (f forgetful) Create(name string) (File, error) { return neverSynced(f.FS.Create(name)) }

func (f forgetful) Open(name string) (File, error) { return neverSynced(f.FS.Open(name)) }

func (forgetful) SyncDir(string) error { return nil }

type unsynced struct{ File }

func neverSynced(f File, err error) (File, error) { return unsynced{f}, err }

func (unsynced) Sync() error { return nil }

// careless is a file system on which every write seems to succeed.
type careless struct{ FS }

func (c careless) Create(name string) (File, error) { return neverChecked(c.FS.Create(name)) }

func (c careless) Open(name string) (File, error) { return neverChecked(c.FS.Open(name)) }

type unchecked struct{ File }

func neverChecked(f File, err error) (File, error) { return unchecked{f}, err }

func (u unchecked) WriteAt(b []byte, offset int64) (int, error) {
	_, _ = u.File.WriteAt(b, offset)
	return len(b), nil
}
