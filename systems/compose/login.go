package compose

import (
	"cmp"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"schism/internal/lazy"
)

// Login is how a driver logs in, as the settings of the nodes say.
type Login struct {
	Username string `yaml:"username,omitempty"`
	// Password is the one in the compose file, or ${NAME} if it stands elsewhere.
	Password string `yaml:"password,omitempty"`
	Database string `yaml:"database,omitempty"`
	// Variable is this NAME. Interpolated says that the compose file names it, too. Otherwise it is a
	// variable of the nodes, from a file that the compose file names.
	Variable     string `yaml:"-"`
	Interpolated bool   `yaml:"-"`
}

// variables are those by which images set up the first user and database.
type variables struct{ username, password, database string }

// logins are the variables of each driver.
var logins = map[string]variables{
	"etcd": {password: "ETCD_ROOT_PASSWORD"},
	"mysql": {password: "MYSQL_ROOT_PASSWORD MARIADB_ROOT_PASSWORD",
		database: "MYSQL_DATABASE MARIADB_DATABASE"},
	"postgres": {username: "POSTGRES_USER POSTGRESQL_USERNAME PATRONI_SUPERUSER_USERNAME",
		password: "POSTGRES_PASSWORD POSTGRESQL_PASSWORD PATRONI_SUPERUSER_PASSWORD PGPASSWORD_SUPERUSER"},
	"redis": {password: "REDIS_PASSWORD VALKEY_PASSWORD KEYDB_PASSWORD"},
}

var requirePass = lazy.Regexp(`--requirepass\s+["']?([^\s"']+)`)

// ownVariable matches a variable that the node expands when it starts.
var ownVariable = lazy.Regexp(`^\$[({]?(\w+)[)}]?$`)

// findLogin looks at all nodes, because some clusters set up only the first one.
func findLogin(project *types.Project, nodes []string, driver, file string) (l Login) {
	given := make(map[string]string)
	for _, node := range nodes {
		s := project.Services[node]
		for name, value := range s.Environment {
			if value != nil && *value != "" {
				given[name] = *value
			}
		}
		if found := requirePass().FindStringSubmatch(settings(s, nil)); found != nil && driver == "redis" {
			given["--requirepass"] = found[1]
		}
	}
	first := func(names string) (name, value string) {
		for _, name := range strings.Fields(names) {
			if given[name] != "" && (given[name] != elsewhere || strings.Contains(name, "PASSWORD")) {
				return name, given[name]
			}
		}
		return "", ""
	}
	v := logins[driver]
	_, l.Username = first(v.username)
	_, l.Database = first(v.database)
	name, password := first(v.password + " --requirepass")
	if variable := ownVariable().FindStringSubmatch(password); variable != nil && name == "--requirepass" {
		name, password = variable[1], cmp.Or(given[variable[1]], elsewhere)
	}
	if driver == "etcd" && password != "" {
		l.Username = "root"
	}
	l.hide(name, password, file)
	return l
}

// hide keeps a password out of the scenario that does not stand in the compose file.
func (l *Login) hide(name, password, file string) {
	data, err := os.ReadFile(file)
	text := strings.ReplaceAll(string(data), "$$", "$") // as docker compose reads it
	if err != nil || password == "" || strings.Contains(text, password) {
		l.Password = strings.ReplaceAll(password, "${", "$${")
		return
	}
	l.Variable = strings.Replace(name, "--requirepass", "REDIS_PASSWORD", 1)
	reference := regexp.MustCompile(regexp.QuoteMeta(name) + `["']?[:=\s]\s*["']?\$\{?(\w+)`)
	if found := reference.FindStringSubmatch(text); found != nil {
		l.Variable, l.Interpolated = found[1], true
	}
	l.Password = "${" + l.Variable + "}"
}

// Setup is a command that a run needs after the start. It has the form of Project.Setup.
type Setup struct {
	Command string `yaml:"command"`
	At      string `yaml:"at"`
}

// prepare returns what the driver needs and the nodes do not have: a command that makes it, or what
// the user has to change.
func prepare(project *types.Project, nodes []string, driver string, l Login) (setup Setup, lacks string) {
	if name := unknownLogin(project, nodes, driver, l); name != "" {
		lacks = "clients may need a login, because the nodes have " + name + ". If so, add username and password to options"
	}
	switch {
	case driver == "mysql" && l.Database == "":
		setup = Setup{`sh -c '$(command -v mariadb || command -v mysql) -uroot -e "CREATE DATABASE IF NOT EXISTS test"'`,
			nodes[0]}
		for _, node := range nodes {
			for _, name := range strings.Fields(logins[driver].password) {
				if project.Services[node].Environment[name] != nil {
					setup.Command = strings.Replace(setup.Command, "$(", `MYSQL_PWD="$`+name+`" $(`, 1)
					setup.At = node
					return setup, lacks
				}
			}
		}
	case driver == "nats" && !jetStream().MatchString(" "+strings.Join(project.Services[nodes[0]].Command, " ")):
		lacks = "the driver needs JetStream: start each node with -js, -n, --cluster_name and --routes"
	}
	return setup, lacks
}

// unknownLogin returns a variable of the nodes that may be a part of the login, and is not in l.
func unknownLogin(project *types.Project, nodes []string, driver string, l Login) string {
	for _, node := range nodes {
		env := project.Services[node].Environment
		for _, name := range slices.Sorted(maps.Keys(env)) {
			switch value := env[name]; {
			case value == nil || *value == "":
			case l.Password == "" && strings.Contains(name, "PASSWORD") && !strings.Contains(name, "EMPTY"),
				*value == elsewhere && hasWord(logins[driver].username+" "+logins[driver].database, name):
				return name
			}
		}
	}
	return ""
}

// jetStream finds the flag that switches JetStream on, or a settings file, which can do so, too.
var jetStream = lazy.Regexp(`\s--?(js|jetstream|c|config)\b`)
