package sql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"net"
	"strings"
	"sync/atomic"

	"schism/clients"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/shortcut"
	"schism/workload"
)

// client has one connection to one server.
type client struct {
	driver  *Driver
	address string
	pool    *sql.DB   // of this connection only
	conn    *sql.Conn // nil before the first operation, and after one that broke it
	version string    // what the server says about itself
}

func (c *client) Close() {
	if c.conn != nil {
		_ = c.conn.Close()
		_ = c.pool.Close()
		c.conn = nil
	}
}

func (c *client) connect(ctx context.Context) error {
	config, err := c.driver.TLS.Config()
	if err != nil {
		return err
	}
	connector, err := c.driver.dialect.Connector(Server{
		Address:  c.address,
		Database: strictyaml.Expand(c.driver.Database),
		Username: strictyaml.Expand(c.driver.Username),
		Password: strictyaml.Expand(c.driver.Password),
		TLS:      config,
		Dial:     dialOnce(),
	})
	if err != nil {
		return err
	}
	c.pool = sql.OpenDB(connector)
	if c.conn, err = c.pool.Conn(ctx); err != nil {
		_ = c.pool.Close()
		return err
	}
	if c.version, err = c.text(ctx, "SELECT version()"); err != nil {
		c.Close()
	}
	return err
}

// dialOnce keeps libraries from connecting again. After a time-out, pgx would ask the server to
// cancel the statement. If that is a COMMIT which waits for a standby, the server would show the
// transaction before the standby has it.
func dialOnce() func(ctx context.Context, network, address string) (net.Conn, error) {
	var dialled atomic.Bool
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if dialled.Swap(true) {
			return nil, errors.New("the server closed the new connection")
		}
		return shortcut.Dial(ctx, network, address)
	}
}

func (c *client) exec(ctx context.Context, statement string, args ...any) error {
	_, err := c.conn.ExecContext(ctx, c.driver.dialect.Translate(statement), args...)
	return err
}

// rows returns the rows of the answer, with spaces between their columns.
func (c *client) rows(ctx context.Context, query string, args ...any) (all []string, err error) {
	rows, err := c.conn.QueryContext(ctx, c.driver.dialect.Translate(query), args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	values, targets := make([]string, len(names)), make([]any, len(names))
	for i := range values {
		targets[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		all = append(all, strings.Join(values, " "))
	}
	return all, rows.Err()
}

// text returns the first row of the answer.
func (c *client) text(ctx context.Context, query string) (string, error) {
	all, err := c.rows(ctx, query)
	return strings.Join(all[:min(1, len(all))], ""), err
}

// Do makes one attempt, as one transaction. An error before COMMIT is a definite failure, because
// the server rolls back, at the latest when the connection ends.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	if c.conn == nil {
		if err := c.connect(ctx); err != nil {
			return clients.NotSent(c.reason(ctx, err))
		}
	}
	answer, err := c.transact(ctx, op)
	if err != nil {
		return c.rollBack(ctx, err)
	}
	if op.Abort {
		return c.abort(ctx)
	}
	err = c.exec(ctx, "COMMIT")
	switch {
	case err == nil:
		return answer
	case c.rolledBack(err):
		return c.rollBack(ctx, err)
	}
	c.Close()
	return workload.Unknown(op, "COMMIT: "+c.reason(ctx, err))
}

// rollBack ends the transaction after an error, and returns the answer. After some errors, MySQL
// only undoes the last statement, and the next transaction would commit the others.
func (c *client) rollBack(ctx context.Context, err error) workload.Answer {
	if c.exec(ctx, "ROLLBACK") != nil {
		c.Close()
	}
	return workload.Answer{Kind: history.Fail, Error: c.reason(ctx, err)}
}

// abort ends a transaction that the workload wants to have no effect.
func (c *client) abort(ctx context.Context) workload.Answer {
	if err := c.exec(ctx, "ROLLBACK"); err != nil {
		c.Close()
		return workload.Answer{Kind: history.Fail, Error: "ROLLBACK: " + c.reason(ctx, err)}
	}
	return workload.Answer{Kind: history.Fail, Error: history.Aborted}
}

// transact does everything but the COMMIT.
func (c *client) transact(ctx context.Context, op workload.Op) (workload.Answer, error) {
	writable := c.driver.Reads == "primary" || history.Changes(op.F, op.Value)
	if err := c.begin(ctx, writable); err != nil {
		return workload.Answer{}, err
	}
	answer, err := c.operation(ctx, op)
	if err != nil {
		return answer, err
	}
	return answer, c.verify(ctx, writable)
}

// begin begins a transaction. It relies on no earlier statement, because a proxy can give each
// transaction another connection to the server. PgBouncer does.
func (c *client) begin(ctx context.Context, writable bool) error {
	for _, statement := range c.driver.dialect.Start(levels[c.driver.Isolation], writable) {
		if err := c.exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// verify returns an error if the transaction must not be committed. It comes last, because a server
// can become read-only meanwhile.
func (c *client) verify(ctx context.Context, writable bool) error {
	level := levels[c.driver.Isolation]
	query := c.driver.dialect.Objection(c.version, level, writable)
	if query == "" {
		return nil
	}
	objection, err := c.text(ctx, query)
	if i, ok := c.driver.dialect.(Interpreter); ok {
		objection = i.Interpret(objection, level, writable)
	}
	if err == nil && objection != "" {
		err = errors.New(objection)
	}
	return err
}

// rolledBack reports whether a failed COMMIT certainly had no effect. This is so if the library did
// not send it, and if the server answers that it rolled back and can be trusted in that. All other
// errors are indeterminate: a server that shuts down, for example, may have committed before.
func (c *client) rolledBack(err error) bool {
	state, _, _ := c.driver.dialect.Refusal(err)
	return errors.Is(err, driver.ErrBadConn) || c.driver.dialect.RolledBack(c.version, state)
}

// reason is the answer of the server, or what went wrong otherwise.
func (c *client) reason(ctx context.Context, err error) string {
	if _, text, ok := c.driver.dialect.Refusal(err); ok {
		return text
	}
	return clients.Reason(ctx, err)
}
