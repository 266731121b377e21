package calibration

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"schism/internal/testenv"
)

// shell is a database in a program that reads requests from its input. An answer has a line
// "n|value" for each row, and ends with the line "done".
type shell struct {
	program      func(data string) *exec.Cmd
	readRequest  string
	writeRequest func(n int) string

	in  io.Writer
	out *bufio.Scanner
}

func (s *shell) command(data string) (cmd *exec.Cmd, err error) {
	cmd = s.program(data)
	s.in, err = cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	s.out = bufio.NewScanner(out)
	return cmd, errors.Join(err, outErr)
}

func (s *shell) read() (map[int]string, error) { return s.ask(s.readRequest) }

func (s *shell) write(n int) error {
	_, err := s.ask(s.writeRequest(n))
	return err
}

func (s *shell) ask(request string) (map[int]string, error) {
	if _, err := fmt.Fprintln(s.in, request); err != nil {
		return nil, err
	}
	rows := map[int]string{}
	for s.out.Scan() {
		key, value, _ := strings.Cut(s.out.Text(), "|")
		if key == "done" {
			return rows, nil
		}
		n, err := strconv.Atoi(key)
		if err != nil {
			return nil, fmt.Errorf("unexpected answer %q", s.out.Text())
		}
		rows[n] = value
	}
	return nil, errors.Join(io.ErrUnexpectedEOF, s.out.Err())
}

const (
	createSQL = "CREATE TABLE IF NOT EXISTS t (n integer PRIMARY KEY, value text);"
	readSQL   = "SELECT n, value FROM t;"
)

func writeSQL(n int) string {
	return fmt.Sprintf("BEGIN; INSERT INTO t VALUES (%d, '%s'); DELETE FROM t WHERE n = %d; COMMIT;",
		n, value(n), n-window)
}

func newSQLite(journal, synchronous string) func(*testing.T, string) database {
	return func(t *testing.T, _ string) database {
		program := testenv.NeedProgram(t, "tools", "sqlite3")
		settings := fmt.Sprintf("PRAGMA synchronous=%s; PRAGMA journal_mode=%s; PRAGMA wal_autocheckpoint=50;",
			synchronous, journal)
		return &shell{
			program: func(data string) *exec.Cmd { // with -cmd, it recovers before the first request
				return exec.Command(program, "-batch", "-bail", "-init", os.DevNull, "-cmd", ".once "+os.DevNull,
					"-cmd", settings+createSQL, filepath.Join(data, "db"))
			},
			readRequest: ".output\nSELECT * FROM pragma_integrity_check WHERE integrity_check != 'ok';" +
				readSQL + "SELECT 'done';",
			writeRequest: func(n int) string { return writeSQL(n) + "SELECT 'done';" },
		}
	}
}

const boltVariable = "SCHISM_TEST_BOLT"

// TestMain lets the test's own binary be the program around bbolt.
func TestMain(m *testing.M) {
	if mode := os.Getenv(boltVariable); mode != "" {
		log.Fatal(serveBolt(os.Args[1], mode == "nosync"))
	}
	m.Run()
}

func newBolt(mode string) func(*testing.T, string) database {
	return func(*testing.T, string) database {
		return &shell{
			program: func(data string) *exec.Cmd {
				cmd := exec.Command(os.Args[0], filepath.Join(data, "db"))
				cmd.Env = append(os.Environ(), boltVariable+"="+mode)
				return cmd
			},
			readRequest:  "0",
			writeRequest: strconv.Itoa,
		}
	}
}

func serveBolt(file string, noSync bool) error {
	db, err := bbolt.Open(file, 0o600, &bbolt.Options{NoSync: noSync, NoGrowSync: noSync})
	if err != nil {
		return err
	}
	key := func(n int) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }
	for {
		var n int
		if _, err := fmt.Scan(&n); err != nil {
			return err
		}
		err := db.Update(func(tx *bbolt.Tx) error {
			rows, err := tx.CreateBucketIfNotExists([]byte("t"))
			if err != nil {
				return err
			}
			if n > 0 {
				return errors.Join(rows.Put(key(n), []byte(value(n))), rows.Delete(key(n-window)))
			}
			if err := <-tx.Check(); err != nil {
				return err
			}
			return rows.ForEach(func(k, v []byte) error {
				_, err := fmt.Printf("%d|%s\n", binary.BigEndian.Uint64(k), v)
				return err
			})
		})
		if err != nil {
			return err
		}
		fmt.Println("done")
	}
}
