package calibration

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"schism/internal/testenv"
)

// postgres is a server of PostgreSQL, and a connection to it.
type postgres struct {
	ctx             context.Context
	programs, fsync string
	sockets         string
	conn            *pgx.Conn
}

func newPostgres(fsync string) func(*testing.T, string) database {
	return func(t *testing.T, data string) database {
		found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
		if len(found) == 0 {
			testenv.Need(t, "tools", errors.New("the Debian package postgresql is not installed"))
		}
		p := &postgres{ctx: t.Context(), programs: filepath.Dir(found[len(found)-1]), fsync: fsync, sockets: openFolder(t)}
		// Small segments are recycled often. Only the fsyncs of initdb save what it writes.
		initdb := p.program("initdb", data, "--username=postgres", "--auth=trust", "--no-locale", "--wal-segsize=1",
			"--data-checksums")
		// Each recovery fsyncs all files, and the templates have two thirds of them.
		shrink := p.program("postgres", data)
		shrink.Args = append([]string{shrink.Path, "--single"}, append(shrink.Args[1:], "postgres")...)
		shrink.Stdin = strings.NewReader("UPDATE pg_database SET datistemplate = false\n" +
			"DROP DATABASE template0\nDROP DATABASE template1\n" + createSQL + "\n")
		for _, cmd := range []*exec.Cmd{initdb, shrink} {
			if said, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%s: %v\n%s", cmd, err, said)
			}
		}
		return p
	}
}

// program does not run as root, which PostgreSQL refuses.
func (p *postgres) program(name, data string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(p.programs, name), append([]string{"-D", filepath.Join(data, "pg")}, args...)...)
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	return cmd
}

// command chooses one of PostgreSQL's ways to make its log durable.
func (p *postgres) command(data string) (*exec.Cmd, error) {
	// A boot empties /run. Otherwise a crash could leave an empty lock there, which prevents a start.
	if err := os.RemoveAll(filepath.Join(p.sockets, ".s.PGSQL.5432.lock")); err != nil {
		return nil, err
	}
	methods := []string{"fdatasync", "fsync", "open_datasync", "open_sync"}
	return p.program("postgres", data, "--fsync="+p.fsync, "--wal_sync_method="+methods[rand.N(len(methods))],
		"--listen_addresses=", "--unix_socket_directories="+p.sockets, "--dynamic_shared_memory_type=sysv",
		"--shared_buffers=1MB", "--max_connections=10", "--min_wal_size=2MB", "--max_wal_size=2MB"), nil
}

func (p *postgres) read() (all map[int]string, err error) {
	ctx, cancel := context.WithTimeout(p.ctx, 2*time.Minute)
	defer cancel()
	if p.conn != nil {
		_ = p.conn.Close(ctx) // its server is dead
	}
	for {
		if p.conn, err = pgx.Connect(ctx, "user=postgres port=5432 host="+p.sockets); err == nil {
			break
		}
		if time.Sleep(50 * time.Millisecond); ctx.Err() != nil {
			return nil, err
		}
	}
	rows, _ := p.conn.Query(ctx, readSQL) // ForEachRow returns the error
	all = map[int]string{}
	var n int
	var text string
	_, err = pgx.ForEachRow(rows, []any{&n, &text}, func() error {
		all[n] = text
		return nil
	})
	return all, err
}

func (p *postgres) write(n int) error {
	_, err := p.conn.Exec(p.ctx, writeSQL(n))
	return err
}
