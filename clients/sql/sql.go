package sql

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql/driver"
	"net"
	"slices"
	"strings"

	"schism/clients"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// Driver is the driver of one kind of database with its settings, made by New.
type Driver struct {
	Isolation string `yaml:"isolation"` // of all transactions
	Reads     string `yaml:"reads"`     // primary: servers that are read-only refuse to read; any: they answer

	Database string       `yaml:"database"`
	Username string       `yaml:"username"`
	Password string       `yaml:"password,omitempty"`
	TLS      *clients.TLS `yaml:"tls,omitempty"`

	dialect Dialect
}

// Dialect is what differs between databases.
type Dialect interface {
	// Connector returns a connector of the database's library. It must use Server.Dial.
	Connector(s Server) (driver.Connector, error)
	// Translate turns a statement for PostgreSQL into one for this database.
	Translate(statement string) string
	// Refusal finds the answer of the server in an error: its SQLSTATE and its text. ok is false if
	// the error is another one.
	Refusal(err error) (state, text string, ok bool)

	// Start returns the statements that begin a transaction at an isolation level. A transaction that
	// must be writable cannot begin at a standby.
	Start(level string, writable bool) []string
	// Objection returns a query for the end of a transaction. It shows why the transaction must not be
	// committed, or an empty text. The query is empty if Start makes sure of everything.
	Objection(version, level string, writable bool) (query string)
	// RolledBack reports whether a COMMIT that got this SQLSTATE certainly had no effect. The version
	// is what the server answered to SELECT version().
	RolledBack(version, state string) bool
}

// Interpreter is an optional interface of a Dialect whose query for Objection shows plain values.
type Interpreter interface {
	// Interpret turns those values, with spaces between them, into the objection.
	Interpret(row, level string, writable bool) string
}

// Server is where and how to connect.
type Server struct {
	Address, Database, Username, Password string
	TLS                                   *tls.Config // nil: none
	// Dial opens a connection once, and then returns errors: a library cannot connect again.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

var (
	_ clients.Starter = (*Driver)(nil)
	_ clients.Sizer   = (*Driver)(nil)
	_ clients.Aborter = (*Driver)(nil)
	_ clients.Remover = (*Driver)(nil)
)

// New returns a driver with the strictest isolation.
func New(d Dialect, database, username string) *Driver {
	return &Driver{Isolation: "serializable", Reads: "primary", Database: database, Username: username, dialect: d}
}

// levels are the isolation levels of the SQL standard, by their names in scenarios.
var levels = map[string]string{
	"read-uncommitted": "READ UNCOMMITTED",
	"read-committed":   "READ COMMITTED",
	"repeatable-read":  "REPEATABLE READ",
	"serializable":     "SERIALIZABLE",
}

// Choices are for editors.
func (*Driver) Choices() map[string][]string {
	return map[string][]string{
		"isolation": {"read-uncommitted", "read-committed", "repeatable-read", "serializable"},
		"reads":     {"primary", "any"},
	}
}

// Check reports invalid settings.
func (d *Driver) Check(doc *strictyaml.Document) {
	choices := d.Choices()
	if known := choices["isolation"]; !slices.Contains(known, d.Isolation) {
		doc.Errorf(strictyaml.DidYouMean(d.Isolation, known), []any{&d.Isolation, d}, "unknown isolation level %q",
			d.Isolation)
	}
	if known := choices["reads"]; !slices.Contains(known, d.Reads) {
		doc.Errorf(strictyaml.DidYouMean(d.Reads, known), []any{&d.Reads, d}, "unknown way to read %q", d.Reads)
	}
}

// Operations are those of all workloads but queues, logs and watches. Their order would be that of
// row numbers, which differs from the order of the commits.
func (*Driver) Operations() clients.Operations {
	return clients.Of(history.ModelCASRegister, history.ModelMultiRegister, history.ModelAppend,
		history.ModelListAppend, history.ModelSet, history.ModelCounter, history.ModelMutex,
		history.ModelDeleteRegister, history.ModelScan, history.ModelPredicate)
}

// StoresPadding says that values can have any size.
func (*Driver) StoresPadding() {}

// Aborts says that a client can end a transaction with ROLLBACK.
func (*Driver) Aborts() {}

// Dial makes a client of one server.
func (d *Driver) Dial(n cluster.Node) workload.Client {
	return &client{driver: d, address: n.Address(cluster.ClientPort)}
}

// Start returns an error if the files of TLS cannot be read.
func (d *Driver) Start(clients.Run) (clients.Session, error) {
	_, err := d.TLS.Config()
	return session{d}, err
}

type session struct{ *Driver }

func (session) Close() {}

// Setup creates the tables.
func (s session) Setup(ctx context.Context, nodes []cluster.Node) error {
	return s.define(ctx, nodes, (*client).createTables)
}

// lasting are the classes of SQLSTATE that no wait helps against: a wrong password, an unknown
// database, and statements that are not allowed. "Not supported" (0A) is missing on purpose: it is
// also the answer of a standby of PostgreSQL.
var lasting = []string{"28", "3D", "42"}

// Writes implements clients.Remover.
func (d *Driver) Writes() string { return "the tables " + strings.Join(tableNames, ", ") }

// Remove implements clients.Remover.
func (d *Driver) Remove(ctx context.Context, nodes []cluster.Node) error {
	return d.define(ctx, nodes, (*client).dropTables)
}

// change changes the tables.
type change func(*client, context.Context) error

// define makes a change at the first node that accepts it. The others get it by replication.
func (d *Driver) define(ctx context.Context, nodes []cluster.Node, do change) error {
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, err error) {
		err = d.defineAt(ctx, n, do)
		state, _, _ := d.dialect.Refusal(err)
		return !slices.Contains(lasting, state[:min(2, len(state))]), err
	})
}

func (d *Driver) defineAt(ctx context.Context, n cluster.Node, do change) error {
	c := &client{driver: d, address: n.Address(cluster.ClientPort)}
	defer c.Close()
	if err := c.connect(ctx); err != nil {
		return err
	}
	// A replica may let this user create tables, although it is read-only.
	if err := c.begin(ctx, true); err != nil {
		return err
	}
	if err := cmp.Or(c.verify(ctx, true), c.exec(ctx, "ROLLBACK")); err != nil {
		return err
	}
	return do(c, ctx)
}
