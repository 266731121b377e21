package etcd

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"schism/clients"
	"schism/clients/jsonhttp"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/workload"
)

// Driver is made by New.
type Driver struct {
	Reads string `yaml:"reads"` // linearizable, serializable
	// Scan gives each append a condition on all elements of its list. etcd reads them before it
	// writes, so that its transactions take long.
	Scan bool `yaml:"scan,omitempty"`
	// Compact makes a client compact the history of all keys up to each of its deletes.
	Compact bool `yaml:"compact,omitempty"`

	Username string       `yaml:"username,omitempty"` // empty: no authentication
	Password string       `yaml:"password,omitempty"`
	TLS      *clients.TLS `yaml:"tls,omitempty"`

	prefix string // of all keys
}

var (
	_ clients.Starter = (*Driver)(nil)
	_ clients.Sizer   = (*Driver)(nil)
)

const (
	linearizable = "linearizable" // the member asks a majority first
	serializable = "serializable" // the member answers from its own state
)

// ReadModes are the values of Driver.Reads.
func ReadModes() []string { return []string{linearizable, serializable} }

// Choices are for editors.
func (*Driver) Choices() map[string][]string { return map[string][]string{"reads": ReadModes()} }

// New makes the driver with linearizable reads, which are etcd's default.
func New() *Driver { return &Driver{Reads: linearizable} }

// Check reports invalid settings.
func (d *Driver) Check(doc *strictyaml.Document) {
	if !slices.Contains(ReadModes(), d.Reads) {
		doc.Errorf(strictyaml.DidYouMean(d.Reads, ReadModes()), []any{&d.Reads, d}, "unknown way to read %q", d.Reads)
	}
	if d.Compact && d.prefix != "" {
		doc.Errorf("leave it out", []any{&d.Compact, d}, "compact would drop the history of keys that are not schism's")
	}
	if (d.Username == "") != (d.Password == "") {
		doc.Errorf("add the other one", []any{&d.Username, &d.Password, d}, "etcd needs both username and password")
	}
}

// Operations are those that one transaction of etcd can do. An append to a list in the middle of a
// transaction, a dequeue and an add depend on what the key holds, and would take two requests.
func (*Driver) Operations() clients.Operations {
	return clients.Of(history.ModelAppend, history.ModelCASRegister, history.ModelMultiRegister, history.ModelMutex,
		history.ModelSet, history.ModelDeleteRegister, history.ModelScan, history.ModelWatch)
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

// probeTime limits the question of Setup to one member.
const probeTime = 2 * time.Second

// Setup returns an error if no member has the JSON gateway. Systems with the API of etcd often have
// only gRPC. All other errors are left to the operations.
func (s session) Setup(ctx context.Context, nodes []cluster.Node) error {
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, _ error) {
		ctx, cancel := context.WithTimeout(ctx, probeTime)
		defer cancel()
		c := s.Dial(n).(*client)
		defer c.Close()
		status, _, err := jsonhttp.Post(ctx, c.http, c.url+"/v3/maintenance/status", []byte("{}"), new(struct{}))
		if status != http.StatusNotFound && !strings.Contains(fmt.Sprint(err), "malformed HTTP") {
			return false, nil
		}
		return true, fmt.Errorf("%w: it needs the JSON gateway at /v3; describe the requests under client, "+
			"such as read: {grpc: KV/Range, ...}", clients.ErrUnsupported)
	})
}

// Dial makes a client of one member.
func (d *Driver) Dial(n cluster.Node) workload.Client {
	c := &client{
		driver: d, url: "http://" + n.Address(cluster.ClientPort), http: jsonhttp.NewClient(),
		serializable: d.Reads == serializable,
	}
	c.login.Transport = c.http.Transport.(*http.Transport)
	c.http.Transport = &c.login
	if d.TLS != nil {
		c.url = "https" + strings.TrimPrefix(c.url, "http")
		c.login.TLSClientConfig, c.unfit = d.TLS.Config()
	}
	return c
}

type client struct {
	driver *Driver
	url    string
	http   *http.Client
	login  login
	unfit  error // the files of TLS cannot be read

	serializable bool
}

func (c *client) Close() { c.http.CloseIdleConnections() }

// loginTime limits a log-in that no operation waits for.
const loginTime = 15 * time.Second

// Open logs in. etcd makes this slow on purpose: a hundred clients may need ten seconds.
func (c *client) Open(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, loginTime)
	defer cancel()
	if c.unfit == nil {
		_ = c.authenticate(ctx) // Do tries again, and reports the error
	}
}

// Do makes one attempt.
func (c *client) Do(ctx context.Context, op workload.Op) workload.Answer {
	if c.unfit != nil {
		return clients.NotSent(c.unfit.Error())
	}
	if err := c.authenticate(ctx); err != nil {
		return clients.NotSent("authentication: " + clients.Reason(ctx, err))
	}
	if op.F == history.Watch {
		return c.watch(ctx, op)
	}
	request, err := c.encode(op)
	if err != nil {
		return clients.NotSent(err.Error())
	}
	var reply response
	status, sent, err := jsonhttp.Post(ctx, c.http, c.url+"/v3/kv/txn", history.Encode(request), &reply)
	if status == http.StatusUnauthorized {
		c.login.token = "" // a member forgets tokens when it restarts
	}
	switch {
	case err != nil && !sent:
		return clients.NotSent(clients.Reason(ctx, err))
	case err != nil:
		return workload.Unknown(op, clients.Reason(ctx, err))
	case status != http.StatusOK:
		return refused(op, status, reply)
	}
	a := answer(op, request, reply)
	if a.Kind == history.OK && op.F == history.Delete && c.driver.Compact && c.driver.prefix == "" {
		c.compact(ctx, reply.Header.Revision)
	}
	return a
}

// authenticate gets a token, unless the client has one or needs none.
func (c *client) authenticate(ctx context.Context) error {
	if c.driver.Username == "" || c.login.token != "" {
		return nil
	}
	body := history.Encode(map[string]string{
		"name": strictyaml.Expand(c.driver.Username), "password": strictyaml.Expand(c.driver.Password),
	})
	var reply struct{ Token, Message string }
	status, _, err := jsonhttp.Post(ctx, c.http, c.url+"/v3/auth/authenticate", body, &reply)
	if err != nil {
		return err
	}
	if status != http.StatusOK || reply.Token == "" {
		return fmt.Errorf("%d: %s", status, reply.Message)
	}
	c.login.token = reply.Token
	return nil
}

// login adds the token to each request.
type login struct {
	*http.Transport
	token string
}

func (l *login) RoundTrip(r *http.Request) (*http.Response, error) {
	if l.token != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", l.token)
	}
	return l.Transport.RoundTrip(r)
}
