package sql

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"schism/history"
	"schism/workload"
)

// tables are created once in a run. Statements are written for PostgreSQL, and a Dialect translates
// them.
//
// schism_values has a row for each register, lock and list. A register holds JSON, a list its
// elements in JSON with commas between them. A set has a row for each element, so that clients who
// add elements do not wait for each other. An element that was added twice shows twice.
// schism_rows is for scans and predicates, which read it through its secondary index.
var tables = []string{
	"CREATE TABLE IF NOT EXISTS schism_values (name VARCHAR(200) PRIMARY KEY, value TEXT NOT NULL)",
	"CREATE TABLE IF NOT EXISTS schism_counters (name VARCHAR(200) PRIMARY KEY, value BIGINT NOT NULL)",
	"CREATE TABLE IF NOT EXISTS schism_elements " +
		"(name VARCHAR(200), id SERIAL, value TEXT NOT NULL, PRIMARY KEY (name, id))",
	"CREATE TABLE IF NOT EXISTS schism_rows " +
		"(id VARCHAR(250) PRIMARY KEY, name VARCHAR(200) NOT NULL, n BIGINT NOT NULL, UNIQUE (name, n))",
}

// tableNames are the names of tables.
var tableNames = []string{"schism_values", "schism_counters", "schism_elements", "schism_rows"}

// createTables accepts a refusal if the table exists. The user may have created it in another way,
// and a cluster that has had faults may allow no change of its schema.
func (c *client) createTables(ctx context.Context) error {
	const notAllowed = "42" // the class of SQLSTATE for wrong syntax and missing privileges
	for i, name := range tableNames {
		err := c.exec(ctx, tables[i])
		state, _, refused := c.driver.dialect.Refusal(err)
		switch {
		case err == nil, refused && c.has(ctx, name):
		case strings.HasPrefix(state, notAllowed):
			return fmt.Errorf("%w; let cluster.setup create a table like this: %s", err,
				c.driver.dialect.Translate(tables[i]))
		default:
			return err
		}
	}
	return nil
}

func (c *client) has(ctx context.Context, table string) bool {
	_, err := c.rows(ctx, "SELECT name FROM "+table+" WHERE name = ''")
	return err == nil
}

func (c *client) dropTables(ctx context.Context) error {
	for _, name := range tableNames {
		if err := c.exec(ctx, "DROP TABLE IF EXISTS "+name); err != nil {
			return err
		}
	}
	return nil
}

const (
	selectValue    = "SELECT value FROM schism_values WHERE name = $1"
	selectCounter  = "SELECT value FROM schism_counters WHERE name = $1"
	selectElements = "SELECT value FROM schism_elements WHERE name = $1"

	insertValue   = "INSERT INTO schism_values (name, value) VALUES ($1, $2)"
	insertCounter = "INSERT INTO schism_counters (name, value) VALUES ($1, $2)"
	insertElement = "INSERT INTO schism_elements (name, value) VALUES ($1, $2)"
	deleteValue   = "DELETE FROM schism_values WHERE name = $1"

	selectRows = "SELECT n FROM schism_rows WHERE name = $1"
	insertRow  = "INSERT INTO schism_rows (id, name, n) VALUES ($1, $2, $3)"
	deleteRow  = "DELETE FROM schism_rows WHERE id = $1"

	orSet      = " ON CONFLICT (name) DO UPDATE SET value = "
	writeValue = insertValue + orSet + "excluded.value"
	appendTo   = insertValue + orSet + "CONCAT(schism_values.value, ',', excluded.value)"
	addTo      = insertCounter + orSet + "schism_counters.value + excluded.value"
)

// operation executes the statements of an operation. The answer holds if the transaction commits.
func (c *client) operation(ctx context.Context, op workload.Op) (workload.Answer, error) {
	done := workload.Answer{Kind: history.OK, Value: op.Value}
	value := string(op.Pad(op.Value))
	switch op.F {
	case history.Read:
		shown, err := c.read(ctx, op)
		return workload.Answer{Kind: history.OK, Value: shown}, err
	case history.Write:
		return done, c.exec(ctx, writeValue, op.Key, value)
	case history.Insert:
		return done, c.insert(ctx, op.Key, op.Value)
	case history.Delete:
		if op.Model == history.ModelScan {
			return done, c.exec(ctx, deleteRow, rowID(op.Key, op.Value))
		}
		return done, c.exec(ctx, deleteValue, op.Key)
	case history.Scan:
		first, last, err := history.SplitRange(op.Value)
		if err == nil {
			done.Value, err = c.value(ctx, true, fmt.Sprintf("%s AND n BETWEEN %d AND %d", selectRows, first, last), op.Key)
		}
		return done, err
	case history.CAS:
		from, to, err := history.SplitPair(op.Value)
		if err != nil {
			return done, err
		}
		return c.swap(ctx, op, from, to)
	case history.Acquire:
		return c.swap(ctx, op, history.Nil, op.Value)
	case history.Release:
		return c.swap(ctx, op, op.Value, history.Nil)
	case history.Append:
		if op.Model == history.ModelSet {
			return done, c.exec(ctx, insertElement, op.Key, value)
		}
		return done, c.exec(ctx, appendTo, op.Key, value)
	case history.Add:
		var amount int64
		if err := json.Unmarshal(op.Value, &amount); err != nil {
			return done, err
		}
		return done, c.exec(ctx, addTo, op.Key, amount)
	case history.Txn:
		shown, err := c.accesses(ctx, op)
		return workload.Answer{Kind: history.OK, Value: shown}, err
	}
	return done, fmt.Errorf("SQL drivers have no operation %q", op.F)
}

func rowID(key string, row history.Value) string { return key + "/" + history.Text(row) }

func (c *client) insert(ctx context.Context, key string, row history.Value) error {
	n, err := history.Whole(row)
	if err != nil {
		return err
	}
	return c.exec(ctx, insertRow, rowID(key, row), key, n)
}

func (c *client) read(ctx context.Context, op workload.Op) (history.Value, error) {
	switch op.Model {
	case history.ModelSet:
		return c.value(ctx, true, selectElements, op.Key)
	case history.ModelCounter:
		return c.value(ctx, false, selectCounter, op.Key)
	}
	return c.value(ctx, op.Model == history.ModelAppend, selectValue, op.Key)
}

// value returns what a query shows: a list of all its rows, or its only row. A list or register
// without rows was never written.
func (c *client) value(ctx context.Context, list bool, query, key string) (history.Value, error) {
	rows, err := c.rows(ctx, query, key)
	if err != nil || len(rows) == 0 {
		return history.Nil, err
	}
	text := strings.Join(rows, ",")
	if list {
		text = "[" + text + "]"
	}
	if !json.Valid([]byte(text)) {
		return nil, fmt.Errorf("%s%s holds %.100q, which no client wrote", history.Malformed, key, text)
	}
	return history.Value(text), nil
}

// swap replaces a value if it is the expected one, and else returns it. The row is locked, or two
// clients could replace the same value. If there is no row, only one client can insert it. A lock
// that is free, and a register that holds null, have no row.
func (c *client) swap(ctx context.Context, op workload.Op, from, to history.Value) (workload.Answer, error) {
	done := workload.Answer{Kind: history.OK, Value: op.Value}
	found, err := c.value(ctx, false, selectValue+" FOR UPDATE", op.Key)
	switch {
	case err != nil:
		return done, err
	case history.Text(found) != history.Text(from):
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch, Found: found}, nil
	case history.IsNil(to):
		return done, c.exec(ctx, deleteValue, op.Key)
	case history.IsNil(found):
		return done, c.exec(ctx, insertValue, op.Key, string(op.Pad(to)))
	}
	return done, c.exec(ctx, writeValue, op.Key, string(op.Pad(to)))
}

// accesses executes the parts of a transaction in order, and returns it with what its reads showed.
func (c *client) accesses(ctx context.Context, op workload.Op) (history.Value, error) {
	all, err := history.SplitTxn(op.Value)
	if err != nil {
		return nil, err
	}
	for i, a := range all {
		switch rows := op.Model == history.ModelPredicate; {
		case rows && a.Kind == history.Reads:
			all[i].Value, err = c.value(ctx, true, selectRows, a.Register)
		case rows:
			err = c.insert(ctx, a.Register, a.Value)
		case a.Kind == history.Reads:
			all[i].Value, err = c.value(ctx, op.Model == history.ModelListAppend, selectValue, a.Register)
		case a.Kind == history.Writes:
			err = c.exec(ctx, writeValue, a.Register, string(op.Pad(a.Value)))
		case a.Kind == history.Appends:
			err = c.exec(ctx, appendTo, a.Register, string(op.Pad(a.Value)))
		}
		if err != nil {
			return nil, err
		}
	}
	return history.JoinTxn(all), nil
}
