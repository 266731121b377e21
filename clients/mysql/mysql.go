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
	"version()", "CONCAT(version(), ' ', @@version_comment)",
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
// only refuse users without the privilege SUPER, and root has it.
func (dialect) Objection(version, level string, writable bool) string {
	variable := "@@transaction_isolation"
	if strings.Contains(version, "MariaDB") || strings.HasPrefix(version, "5.") {
		variable = "@@tx_isolation"
	}
	query := "CASE WHEN " + variable + " <> '" + strings.ReplaceAll(level, " ", "-") + "' " +
		"THEN CONCAT('the isolation level is ', " + variable + ", ': a proxy lost the level of the session') "
	if writable {
		query += "WHEN CONCAT(@@read_only) NOT IN ('0', 'OFF') THEN 'the server is read-only' " // 'OFF': MariaDB 12
	}
	return "SELECT " + query + "ELSE '' END"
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
