// Package mysql is the driver of MySQL and MariaDB.
package mysql

import (
	"database/sql/driver"
	"errors"
	"strings"

	"github.com/go-sql-driver/mysql"

	"schism/clients/sql"
	"schism/internal/lazy"
)

// New connects as root to the database test.
func New() *sql.Driver { return sql.New(dialect{}, "test", "root") }

type dialect struct{}

var _ sql.Interpreter = dialect{}

func (dialect) Connector(s sql.Server) (driver.Connector, error) {
	c := mysql.NewConfig()
	c.Net, c.Addr, c.DialFunc = "tcp", s.Address, s.Dial
	c.DBName, c.User, c.Passwd, c.TLS = s.Database, s.Username, s.Password, s.TLS
	c.InterpolateParams = true // one request for a statement: nothing is prepared
	c.Logger = new(mysql.NopLogger)
	return mysql.NewConnector(c)
}

// words are the differences to PostgreSQL. Names and values are bytes, because texts are equal in
// MySQL if they only differ in case.
var words = strings.NewReplacer(
	"version()", "version(), @@version_comment",
	"VARCHAR", "VARBINARY",
	"TEXT", "LONGBLOB",
	"ON CONFLICT (name) DO UPDATE SET", "ON DUPLICATE KEY UPDATE",
	"excluded.value", "VALUES(value)",
	"$1", "?",
	"$2", "?",
	"$3", "?",
)

func (dialect) Translate(statement string) string { return words.Replace(statement) }

func (dialect) Refusal(err error) (state, text string, ok bool) {
	refused, ok := errors.AsType[*mysql.MySQLError](err)
	if !ok {
		return "", "", false
	}
	return string(refused.SQLState[:]), refused.Error(), true
}

// Start sets the level of the session, which Objection can see. MySQL cannot name it in START
// TRANSACTION.
func (dialect) Start(level string, writable bool) []string {
	start := "START TRANSACTION"
	if writable {
		start += " READ WRITE"
	}
	return []string{"SET SESSION TRANSACTION ISOLATION LEVEL " + level, start}
}

// Objection finds proxies that gave the transaction another session, and read-only servers. These
// only refuse users without the privilege SUPER, and root has it. Servers that imitate MySQL may
// not know variables inside an expression.
func (dialect) Objection(version, _ string, _ bool) string {
	if strings.Contains(version, "MariaDB") || strings.HasPrefix(version, "5.") {
		return "SELECT @@tx_isolation, @@read_only"
	}
	return "SELECT @@transaction_isolation, @@read_only"
}

// Interpret implements sql.Interpreter.
func (dialect) Interpret(row, level string, writable bool) string {
	has, readOnly, _ := strings.Cut(row, " ")
	switch {
	case !strings.EqualFold(has, strings.ReplaceAll(level, " ", "-")):
		return "the isolation level is " + has + ": a proxy lost the level of the session, " +
			"or the server ignores client.options.isolation"
	case writable && readOnly != "0" && readOnly != "OFF": // OFF: MariaDB 12
		return "the server is read-only"
	}
	return ""
}

// rollsBack matches the servers that roll back if they answer 40001, "deadlock". TiDB, Vitess and
// others put their names into the version or the comment.
var rollsBack = lazy.Regexp(`^[\d.]+(-MariaDB|(-\d[\w.+~]*)?(-log)? ` +
	`(MySQL (Community|Enterprise) Server|Percona (Server|XtraDB Cluster)|\((Debian|Ubuntu)\)))`)

// RolledBack distrusts 40000. Group Replication answers so if a transaction conflicts, but also if
// the server loses its group while it waits. Then the other servers may commit the transaction.
func (dialect) RolledBack(version, state string) bool {
	return state == "40001" && rollsBack().MatchString(version)
}
