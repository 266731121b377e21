package mysql

import (
	"strings"
	"testing"
)

func TestDialect_Translate(t *testing.T) {
	const from = "INSERT INTO t (name, value) VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET value = " +
		"CONCAT(t.value, ',', excluded.value)"
	const want = "INSERT INTO t (name, value) VALUES (?, ?) ON DUPLICATE KEY UPDATE value = " +
		"CONCAT(t.value, ',', VALUES(value))"
	if got := (dialect{}).Translate(from); got != want {
		t.Errorf("got %s", got)
	}
}

func TestDialect_Interpret(t *testing.T) {
	for _, c := range []struct {
		row      string
		writable bool
		want     string
	}{
		{"REPEATABLE-READ 0", true, ""},
		{"repeatable-read OFF", true, ""},
		{"REPEATABLE-READ 1", false, ""},
		{"REPEATABLE-READ ON", true, "the server is read-only"},
		{"READ-COMMITTED 0", false, "the isolation level is READ-COMMITTED"},
	} {
		got, _, _ := strings.Cut(dialect{}.Interpret(c.row, "REPEATABLE READ", c.writable), ":")
		if got != c.want {
			t.Errorf("%s, writable: %v: got %q, want %q", c.row, c.writable, got, c.want)
		}
	}
}

// TestDialect_RolledBack has versions with their comments, as servers show them.
func TestDialect_RolledBack(t *testing.T) {
	for version, want := range map[string]bool{
		"10.11.19-MariaDB-0+deb12u1 Debian 12":                                    true,
		"11.8.2-MariaDB-ubu2404 mariadb.org binary distribution":                  true,
		"8.0.36 MySQL Community Server - GPL":                                     true,
		"8.4.3-log MySQL Enterprise Server - Commercial":                          true,
		"8.0.36-0ubuntu0.22.04.1 (Ubuntu)":                                        true,
		"8.0.36-28 Percona Server (GPL), Release 28, Revision 47601f19":           true,
		"8.0.11-TiDB-v7.5.0 TiDB Server (Apache License 2.0) Community Edition":   false,
		"8.0.30-Vitess MySQL Community Server - GPL":                              false,
		"5.7.32 SingleStoreDB source distribution (compatible; MySQL Enterprise)": false,
		"5.7.25-OceanBase_CE-v4.2.1.0 OceanBase_CE 4.2.1.0":                       false,
	} {
		if got := (dialect{}).RolledBack(version, "40001"); got != want {
			t.Errorf("%s: rolled back: %v, want %v", version, got, want)
		}
		for _, state := range []string{"40000", "HY000", "08S01", ""} { // 40000: Group Replication
			if (dialect{}).RolledBack(version, state) {
				t.Errorf("%s: %q counts as rolled back", version, state)
			}
		}
	}
}
