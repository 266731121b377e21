package sql

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// server records the statements that it gets, by their first words.
type server struct {
	states
	got       *[]string
	broken    string // this statement fails
	refusal   error  // with this error, unless it is nil
	missing   string // queries of this table fail
	objection string // the answer to the query at the end of a transaction
}

func (s server) Connector(Server) (driver.Connector, error) { return s, nil }
func (server) Translate(statement string) string            { return statement }
func (s server) Connect(context.Context) (driver.Conn, error) {
	return s, nil
}
func (server) Driver() driver.Driver               { return nil }
func (server) Prepare(string) (driver.Stmt, error) { return nil, errors.New("unexpected") }
func (server) Begin() (driver.Tx, error)           { return nil, errors.New("unexpected") }
func (server) Close() error                        { return nil }
func (server) Start(level string, writable bool) []string {
	return []string{fmt.Sprintf("START-%s-%v", strings.ReplaceAll(level, " ", "-"), writable)}
}
func (server) Objection(version, level string, writable bool) string {
	return fmt.Sprintf("OBJECTION-%s-%s-%v", version, level, writable)
}
func (s server) QueryContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Rows, error) {
	*s.got = append(*s.got, query)
	if strings.HasPrefix(query, "OBJECTION") {
		return &row{s.objection}, nil
	} else if s.missing != "" && strings.Contains(query, s.missing) {
		return nil, answered("42S02")
	}
	return &row{"15"}, nil
}
func (s server) ExecContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Result, error) {
	first, _, _ := strings.Cut(statement, " ")
	*s.got = append(*s.got, first)
	if first == s.broken {
		return nil, cmp.Or(s.refusal, errors.New("broken pipe"))
	}
	return driver.ResultNoRows, nil
}

// row is an answer with one text.
type row []driver.Value

func (*row) Columns() []string { return []string{""} }
func (*row) Close() error      { return nil }
func (r *row) Next(values []driver.Value) error {
	if len(*r) == 0 {
		return io.EOF
	}
	copy(values, *r)
	*r = nil
	return nil
}

// A transaction with Abort executes its writes, and ends with ROLLBACK. It never commits, so it
// failed in any case.
func TestClient_Abort(t *testing.T) {
	for broken, want := range map[string]string{"": history.Aborted, "ROLLBACK": "ROLLBACK: broken pipe"} {
		var got []string
		c := &client{driver: New(server{got: &got, broken: broken}, "", "")}
		a := c.Do(t.Context(), workload.Op{F: history.Txn, Value: history.Value(`[["append","x",1]]`), Abort: true})
		c.Close()
		if a.Kind != history.Fail || a.Error != want {
			t.Errorf("answered %+v, want %s", a, want)
		}
		want := []string{
			"SELECT version()", "START-SERIALIZABLE-true", "INSERT", "OBJECTION-15-SERIALIZABLE-true", "ROLLBACK",
		}
		if !slices.Equal(got, want) {
			t.Errorf("statements %q, want %q", got, want)
		}
	}
}

// Each transaction names its isolation level, because a proxy may give it another connection to the
// server than the one before.
func TestClient_LevelOfEachTransaction(t *testing.T) {
	var got []string
	d := New(server{got: &got}, "", "")
	d.Isolation = "repeatable-read"
	c := &client{driver: d}
	defer c.Close()
	for range 2 {
		if a := c.Do(t.Context(), workload.Op{F: history.Write, Key: "x", Value: history.Int(1)}); a.Kind != history.OK {
			t.Errorf("answered %+v", a)
		}
	}
	each := []string{"START-REPEATABLE-READ-true", "INSERT", "OBJECTION-15-REPEATABLE READ-true", "COMMIT"}
	if want := slices.Concat([]string{"SELECT version()"}, each, each); !slices.Equal(got, want) {
		t.Errorf("statements %q, want %q", got, want)
	}
}

// A transaction that the server objects to is never committed. A read need not be writable if the
// scenario asks for reads at replicas.
func TestClient_Objection(t *testing.T) {
	read, write := workload.Op{F: history.Read, Key: "x"}, workload.Op{F: history.Write, Key: "x", Value: history.Int(1)}
	for _, test := range []struct {
		reads    string
		op       workload.Op
		writable bool
	}{
		{"primary", read, true},
		{"any", read, false},
		{"any", write, true},
	} {
		var got []string
		d := New(server{got: &got, objection: "the server is read-only"}, "", "")
		d.Reads = test.reads
		c := &client{driver: d}
		a := c.Do(t.Context(), test.op)
		c.Close()
		if a.Kind != history.Fail || a.Error != "the server is read-only" {
			t.Errorf("%s with reads: %s: answered %+v", test.op.F, test.reads, a)
		}
		asked := fmt.Sprintf("OBJECTION-15-SERIALIZABLE-%v", test.writable)
		if end := got[len(got)-2:]; !slices.Equal(end, []string{asked, "ROLLBACK"}) {
			t.Errorf("%s with reads: %s: ended with %q", test.op.F, test.reads, end)
		}
	}
}

type nowhere struct{ cluster.Cluster }

func (nowhere) Address(string, string) string { return "" }

// The tables are not created at a replica, which may let root do so.
func TestSession_SetupAtReplica(t *testing.T) {
	var got []string
	s := session{New(server{got: &got, objection: "the server is read-only"}, "", "")}
	err := s.defineAt(t.Context(), cluster.Node{Cluster: nowhere{}}, (*client).createTables)
	if err == nil || err.Error() != "the server is read-only" || slices.Contains(got, "CREATE") {
		t.Errorf("error %v after the statements %q", err, got)
	}
}

// standby refuses the first transaction that it gets, as a standby of PostgreSQL does.
type standby struct{ server }

func (s standby) Connector(Server) (driver.Connector, error) {
	if len(*s.got) == 0 {
		s.broken = "START-SERIALIZABLE-true"
	}
	return s.server, nil
}

func (standby) Refusal(err error) (state, message string, ok bool) { return "0A000", "", err != nil }

// The first node need not be the primary.
func TestSession_SetupAtStandby(t *testing.T) {
	var got []string
	s := session{New(standby{server{got: &got}}, "", "")}
	err := s.Setup(t.Context(), []cluster.Node{{Cluster: nowhere{}}, {Cluster: nowhere{}}})
	starts := slices.DeleteFunc(slices.Clone(got), func(s string) bool { return !strings.HasPrefix(s, "START") })
	if err != nil || len(starts) != 2 || !slices.Contains(got, "CREATE") {
		t.Errorf("error %v after the statements %q", err, got)
	}
}

// A server may refuse to create the tables, as long as it has them.
func TestSession_SetupRefused(t *testing.T) {
	for _, c := range []struct {
		refusal       error
		missing, want string
	}{
		{answered("42000"), "", "<nil>"},
		{answered("40001"), "", "<nil>"},
		{answered("42000"), "schism_rows", "42000; let cluster.setup create a table like this: " + tables[3]},
		{answered("40001"), "schism_rows", "40001"},
		{io.ErrUnexpectedEOF, "", "unexpected EOF"},
	} {
		s := session{New(server{got: new([]string), broken: "CREATE", refusal: c.refusal, missing: c.missing}, "", "")}
		err := s.defineAt(t.Context(), cluster.Node{Cluster: nowhere{}}, (*client).createTables)
		if fmt.Sprint(err) != c.want {
			t.Errorf("after %v, and without the table %q: got the error %v, want %s", c.refusal, c.missing, err, c.want)
		}
	}
}
