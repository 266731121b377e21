package redis

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"

	"schism/clients"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
	"schism/workload"
)

// Driver is the driver with its settings, made by New.
type Driver struct {
	Reads string `yaml:"reads"` // master: replicas refuse to read; any: they answer with what they have

	// LockTTL is the time after which a lock is free again; 0: never. The check of a run expects that
	// no lock expires, so it must be longer than the run.
	LockTTL time.Duration `yaml:"lock-ttl,omitempty"`

	Username string       `yaml:"username,omitempty"` // empty: the default user
	Password string       `yaml:"password,omitempty"` // empty: no authentication
	TLS      *clients.TLS `yaml:"tls,omitempty"`

	prefix string // of all keys
}

var (
	_ clients.Starter = (*Driver)(nil)
	_ clients.Sizer   = (*Driver)(nil)
)

// New reads at the master only.
func New() *Driver { return &Driver{Reads: "master"} }

// ReadModes are the values of the option reads.
func ReadModes() []string { return []string{"master", "any"} }

// Choices are for editors.
func (*Driver) Choices() map[string][]string { return map[string][]string{"reads": ReadModes()} }

// Check reports invalid settings.
func (d *Driver) Check(doc *strictyaml.Document) {
	if !slices.Contains(ReadModes(), d.Reads) {
		doc.Errorf(strictyaml.DidYouMean(d.Reads, ReadModes()), []any{&d.Reads, d}, "unknown way to read %q", d.Reads)
	}
	if d.LockTTL != 0 && d.LockTTL < time.Second {
		doc.Errorf("1s or more", []any{&d.LockTTL}, "a lock cannot expire after %v", d.LockTTL)
	}
	if d.Username != "" && d.Password == "" {
		doc.Errorf("add password", []any{&d.Username, d}, "a username without a password")
	}
}

// Operations are those of all workloads without transactions.
func (*Driver) Operations() clients.Operations {
	return clients.Of(history.ModelCASRegister, history.ModelAppend, history.ModelSet, history.ModelCounter,
		history.ModelQueue, history.ModelMutex, history.ModelDeleteRegister)
}

// StoresPadding says that values can have any size.
func (*Driver) StoresPadding() {}

// Start returns an error if the files of TLS cannot be read.
func (d *Driver) Start(clients.Run) (clients.Session, error) {
	_, err := d.TLS.Config()
	return session{d}, err
}

type session struct{ *Driver }

func (session) Close() {}

// probeTime limits the questions of Setup to one server.
const probeTime = 2 * time.Second

// Setup returns an error if no server has transactions. Many systems speak only a part of the
// protocol. All other errors are left to the operations.
func (s session) Setup(ctx context.Context, nodes []cluster.Node) error {
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, _ error) {
		ctx, cancel := context.WithTimeout(ctx, probeTime)
		defer cancel()
		conn, err := s.connect(ctx, n.Address(cluster.ClientPort))
		if err != nil {
			return false, nil
		}
		defer conn.Close()
		_, err = redis.DoContext(conn, ctx, "MULTI")
		if err == nil || s.Reads == "any" || !unknown().MatchString(err.Error()) {
			return false, nil
		}
		return true, fmt.Errorf("%w: it needs transactions, and MULTI gets %q; describe the commands under client, "+
			`such as read: {resp: "GET {{.Key}}"}`, clients.ErrUnsupported, err)
	})
}

// unknown matches the errors for a command that a server lacks, and for another protocol.
var unknown = lazy.Regexp(`(?i)unknown|unsupported|not (supported|implemented)|unexpected response line`)

// Dial makes a client of one server.
func (d *Driver) Dial(n cluster.Node) workload.Client {
	return &client{driver: d, address: n.Address(cluster.ClientPort), role: []any{"ROLE"}}
}

// connect opens a connection, and authenticates the client.
func (d *Driver) connect(ctx context.Context, address string) (redis.Conn, error) {
	options := []redis.DialOption{
		redis.DialUsername(strictyaml.Expand(d.Username)), redis.DialPassword(strictyaml.Expand(d.Password)),
	}
	config, err := d.TLS.Config()
	if err != nil {
		return nil, err
	}
	if config != nil { // unlike the library's own TLS, this dialer ends with ctx
		options = append(options, redis.DialContextFunc((&tls.Dialer{Config: config}).DialContext))
	}
	return redis.DialContext(ctx, "tcp", address, options...)
}

type client struct {
	driver  *Driver
	address string
	conn    redis.Conn // nil before the first operation, and after one that broke it
	// role asks a server whether it is the master: ROLE, or HELLO if the user has no right to ROLE.
	// Redis 5 has no HELLO, and RedisRaft has none in a transaction.
	role []any
}

func (c *client) Close() {
	if c.conn != nil {
		_ = c.conn.Close()
		c.conn = nil
	}
}

// Do makes one attempt.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	command, err := c.driver.encode(op)
	if err != nil {
		return workload.Answer{Kind: history.Fail, Error: err.Error()}
	}
	if c.conn == nil {
		conn, err := c.driver.connect(ctx, c.address)
		if err != nil {
			return clients.NotSent(clients.Reason(ctx, err))
		}
		c.conn = conn
	}
	reply, err := c.ask(ctx, op, command)
	var answered redis.Error
	switch {
	case err == nil:
		return decode(op, reply)
	case errors.Is(err, errReplica), errors.As(err, &answered) && refused(answered):
		return workload.Answer{Kind: history.Fail, Error: err.Error()}
	}
	c.Close()
	return workload.Unknown(op, clients.Reason(ctx, err))
}

var errReplica = errors.New("this server is a replica")

// refusals are the beginnings of errors that a server answers instead of executing a command. After
// any other error, the command may have had its effect, or may still have it: RedisRaft answers
// "TIMEOUT not committed yet", and proxies answer "upstream failure" or "ERR Connection timed out".
var refusals = []string{
	"READONLY", "LOADING", "MASTERDOWN", "BUSY", // the server is a replica, is not ready, or runs a script
	"NOREPLICAS", "MISCONF", "OOM", // it accepts no writes now
	"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "CROSSSLOT", // the key belongs to another server
	"NOAUTH", "NOPERM", "DENIED", "ERR max number of clients reached", "ERR unknown command",
	"WRONGTYPE", // commands check the type before they write
	execAbort,
}

const execAbort = "EXECABORT" // the answer to EXEC if a command of the transaction was refused

// refused reports whether an error proves that nothing was written. This also holds for an error
// inside the script, because its only write is its last command.
func refused(answer redis.Error) bool {
	text := string(answer)
	if strings.HasPrefix(text, "ERR Error running script") { // in Redis 6, the error of the command follows
		_, text, _ = strings.Cut(text, ": -")
	}
	return slices.ContainsFunc(refusals, func(r string) bool { return strings.HasPrefix(text+" ", r+" ") })
}

// ask sends a command. Redis itself refuses those that write at a replica.
func (c *client) ask(ctx context.Context, op workload.Op, command []any) (any, error) {
	if op.F == history.Read && c.driver.Reads == "any" || !shows(op) {
		return redis.DoContext(c.conn, ctx, command[0].(string), command[1:]...)
	}
	return c.askMaster(ctx, command)
}

// askMaster sends a command whose answer may show a value. That of a replica must not count, so the
// server says in the same transaction whether it is the master.
func (c *client) askMaster(ctx context.Context, command []any) (any, error) {
	for _, part := range [][]any{{"MULTI"}, c.role, command, {"EXEC"}} {
		_ = c.conn.Send(part[0].(string), part[1:]...) // an error of Send comes again with the replies
	}
	replies, err := redis.Values(redis.DoContext(c.conn, ctx, ""))
	if err != nil {
		return nil, err
	}
	var problems [4]redis.Error // empty for a command that was accepted
	for i := range replies {
		problems[i], _ = replies[i].(redis.Error)
	}
	multi, role, own, exec := problems[0], problems[1], problems[2], problems[3]
	switch {
	case multi != "" && own != "":
		return nil, own
	case multi != "": // the server has executed the command by itself
		return nil, fmt.Errorf("the driver needs transactions: %s", string(multi))
	case exec != "" && c.role[0] == "ROLE" && strings.HasPrefix(string(role), "NOPERM"):
		c.role = []any{"HELLO", 2}
		return c.askMaster(ctx, command)
	case strings.HasPrefix(string(exec), execAbort):
		return nil, redis.Error(strings.TrimSpace(string(exec + " " + cmp.Or(role, own))))
	case exec != "":
		c.Close() // the transaction may still be open
		return nil, exec
	}
	both, err := redis.Values(replies[3], nil)
	if err != nil || len(both) != 2 {
		return nil, fmt.Errorf("the transaction has the answer %v", replies[3])
	}
	if !isMaster(both[0]) {
		return nil, errReplica
	}
	if refused, is := both[1].(redis.Error); is {
		return nil, refused
	}
	return both[1], nil
}

// isMaster reads the answer to ROLE, which begins with the role, or that to HELLO, which has it
// behind its name.
func isMaster(reply any) bool {
	fields, _ := redis.Values(reply, nil)
	named := slices.IndexFunc(fields, func(f any) bool { return isText(f, "role") })
	return len(fields) > named+1 && isText(fields[named+1], "master")
}

func isText(reply any, want string) bool {
	text, is := reply.([]byte)
	return is && string(text) == want
}
