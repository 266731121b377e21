// Package postgres is the driver of PostgreSQL.
package postgres

import (
	"database/sql/driver"
	"errors"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"

	"schism/clients/sql"
	"schism/internal/lazy"
)

// New connects as the user postgres to the database postgres, which every new server has.
func New() *sql.Driver { return sql.New(dialect{}, "postgres", "postgres") }

type dialect struct{}

func (dialect) Connector(s sql.Server) (driver.Connector, error) {
	c, err := Config(s.Address)
	if err != nil {
		return nil, err
	}
	c.Database, c.User, c.Password = s.Database, s.Username, s.Password
	c.TLSConfig, c.DialFunc = s.TLS, s.Dial
	c.DefaultQueryExecMode = pgx.QueryExecModeExec // one request for a statement: nothing is prepared
	return stdlib.GetConnector(*c), nil
}

// Config returns the settings for a connection as postgres to an address. They do not depend on the
// surroundings.
func Config(address string) (*pgx.ConnConfig, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return nil, err
	}
	c := defaults.Copy()
	c.Host, c.Port = host, uint16(number)
	return c, nil
}

// defaults is made before any other goroutine can see the changes to the environment.
var defaults = parseDefaults()

// parseDefaults returns settings that contain nothing from the environment, such as PGSERVICE, or
// from the home directory. pgx only accepts settings that it has parsed, and then it reads both.
func parseDefaults() *pgx.ConnConfig {
	for _, variable := range os.Environ() {
		if name, value, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PG") {
			_ = os.Unsetenv(name) // it fails only for invalid names
			defer func() { _ = os.Setenv(name, value) }()
		}
	}
	c, err := pgx.ParseConfig("host=localhost user=postgres database=postgres sslmode=disable sslrootcert='' passfile=''")
	if err != nil {
		panic(err) // the text is a constant
	}
	return c
}

func (dialect) Translate(statement string) string { return statement }

func (dialect) Refusal(err error) (state, text string, ok bool) {
	refused, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return "", "", false
	}
	return refused.Code, refused.Error(), true
}

// Start names the level in the same request. A standby refuses READ WRITE.
func (dialect) Start(level string, writable bool) []string {
	level = "ISOLATION LEVEL " + level
	if writable {
		level = "READ WRITE, " + level
	}
	return []string{"START TRANSACTION " + level}
}

func (dialect) Objection(string, string, bool) string { return "" }

// rollsBack matches the servers that roll back if they answer with the class 40, "transaction
// rollback". YugabyteDB, for example, calls itself PostgreSQL 15.2-YB-2.25 and may have committed.
// CockroachDB answers 40003 then.
var rollsBack = lazy.Regexp(`^PostgreSQL [\w.]+( \((Debian|Ubuntu) [^)]*\))? on |^CockroachDB `)

func (dialect) RolledBack(version, state string) bool {
	const unknownCompletion = "40003"
	return strings.HasPrefix(state, "40") && state != unknownCompletion && rollsBack().MatchString(version)
}
