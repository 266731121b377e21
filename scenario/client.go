package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"schism/clients"
	"schism/clients/exec"
	"schism/clients/inline"
	"schism/clients/mysql"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/workload"
)

// DriverKind is one driver that a scenario can name as its client.driver.
type DriverKind struct {
	Name string
	New  func() clients.Driver
}

// addedDrivers are those without a system of the same name: that of MySQL, which also serves
// MariaDB, and those of programs that use schism as a library.
var (
	driversLock  sync.Mutex
	addedDrivers = []DriverKind{{Name: "mysql", New: func() clients.Driver { return mysql.New() }}}
)

// AddDriver lets scenarios that are read later name one more driver.
func AddDriver(d DriverKind) {
	driversLock.Lock()
	defer driversLock.Unlock()
	addedDrivers = append(addedDrivers, d)
}

// Drivers are all that a scenario can name: each system has one of its own name, and there are
// others.
func Drivers() []DriverKind {
	var all []DriverKind
	for _, s := range Systems() {
		all = append(all, DriverKind{Name: s.Name, New: s.Driver})
	}
	driversLock.Lock()
	defer driversLock.Unlock()
	return append(all, addedDrivers...)
}

func driverNames() []string {
	var names []string
	for _, d := range Drivers() {
		names = append(names, d.Name)
	}
	return names
}

// ClientSpec is how clients talk to the system: through a driver, a program, or its own requests.
type ClientSpec struct {
	Driver  string         // a name of Drivers; empty: that of the system
	Options clients.Driver // its settings; an *exec.Driver for a program
	Port    int            // of each node of a compose file, for a driver; 0: its only one

	written  *yaml.Node // the options in the file: their type depends on the driver
	recorded bool       // the run is over: an unknown driver is no mistake
	usual    bool       // the system's own driver, with its usual settings
}

// DecodeYAML reads the driver's name. chooseDriver reads its options, when the system is known.
func (c *ClientSpec) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	fields := d.Fields(n)
	if slices.ContainsFunc(fields, func(f strictyaml.Field) bool { return f.Key.Value == "exec" }) {
		c.decodeProgram(n, fields, d)
		return
	}
	if hasRequests(fields) {
		c.Options = new(inline.Driver)
		d.Value(n, c.Options)
		return
	}
	for _, f := range fields {
		switch f.Key.Value {
		case "driver":
			d.Value(f.Value, &c.Driver)
		case "options":
			c.written = f.Value
		case "port":
			d.Value(f.Value, &c.Port)
		case "dir", "env", "image", "spares", "operations", "workloads":
			d.Fail(f.Key, "exec: python3 client.py", "%s is for a client program, and there is none", f.Key.Value)
		default:
			d.Unknown(f.Key, "field", []string{"driver", "options", "exec", "image", "dir", "env", "port", "read", "write"})
		}
	}
}

// decodeProgram reads a client that is a program.
func (c *ClientSpec) decodeProgram(n *yaml.Node, fields []strictyaml.Field, d *strictyaml.Document) {
	for _, f := range fields {
		if f.Key.Value == "driver" || f.Key.Value == "options" {
			d.Fail(f.Key, "remove one of them", "a client has either exec or %s", f.Key.Value)
			return
		}
	}
	program := new(exec.Driver)
	d.Value(n, program)
	c.Options = program
}

// workloads returns those to which a client program limits itself, or nil.
func (c *ClientSpec) workloads() []string {
	if program, ok := c.Options.(*exec.Driver); ok {
		return program.Workloads
	}
	return nil
}

// namedPort returns the field with the port of a client that is no driver: a program, or requests.
// It is nil for a driver.
func (c *ClientSpec) namedPort() *string {
	switch client := c.Options.(type) {
	case *exec.Driver:
		return &client.Port
	case *inline.Driver:
		return &client.Port
	}
	return nil
}

// chooseDriver finds the driver, and reads its options.
func (c *ClientSpec) chooseDriver(system string, d *strictyaml.Document) {
	if c.namedPort() != nil {
		return
	}
	c.Driver = cmp.Or(c.Driver, system)
	if c.Driver == "" {
		d.Errorf("write client: {driver: NAME}; known: "+strings.Join(driverNames(), ", ")+
			"; or describe its requests: docs/clients.md", []any{c}, "schism does not know how clients talk to this program")
		return
	}
	all := Drivers()
	i := slices.IndexFunc(all, func(k DriverKind) bool { return k.Name == c.Driver })
	if i < 0 && c.recorded {
		c.Options = &unknownDriver{}
		return
	}
	if i < 0 {
		what := fmt.Sprintf("unknown driver %q", c.Driver)
		if c.Driver == system {
			what = "schism does not know how clients talk to " + system
		}
		d.Errorf(strictyaml.DidYouMean(c.Driver, driverNames()), []any{&c.Driver, c}, "%s", what)
		return
	}
	c.Options = all[i].New()
	if c.written != nil {
		d.Value(c.written, c.Options)
	}
	c.usual = c.Driver == system && reflect.DeepEqual(c.Options, all[i].New())
}

// unknownDriver stands for the driver of a run that another program recorded.
type unknownDriver struct{}

func (*unknownDriver) Operations() clients.Operations { return clients.Of(clients.Models()...) }

func (*unknownDriver) Dial(cluster.Node) workload.Client { panic("the run is over") }

// IsZero leaves the section out of a written scenario if it says nothing new.
func (c ClientSpec) IsZero() bool { return c.usual || c.Options == nil }

// MarshalYAML writes what DecodeYAML reads.
func (c ClientSpec) MarshalYAML() (any, error) {
	if c.namedPort() != nil {
		return c.Options, nil
	}
	return struct {
		Driver  string         `yaml:"driver"`
		Options clients.Driver `yaml:"options"`
		Port    int            `yaml:"port,omitempty"`
	}{c.Driver, c.Options, c.Port}, nil
}

// clientPort returns the number of the port for clients, or 0, and the field that has it. A client
// program can give a number only for a compose file, in which ports have no names.
func (s *Scenario) clientPort() (number int, at any) {
	system, _ := s.Cluster.external()
	_, numbered := system.(composed)
	_, requests := s.Client.Options.(*inline.Driver)
	if port := s.Client.namedPort(); port != nil && (numbered || requests && system != nil) {
		number, _ = strconv.Atoi(*port) // checkProgram reports an unknown name
		return number, port
	}
	return s.Client.Port, &s.Client.Port
}

// checkPort reports a port for clients that is invalid, or that the system does not need.
func checkPort(s *Scenario, d *strictyaml.Document) {
	_, needed := s.Cluster.external()
	switch port, at := s.clientPort(); {
	case port < 0 || port > 65535:
		d.Errorf("1 to 65535", []any{at, &s.Client}, "invalid port %d", port)
	case port != 0 && !needed:
		d.Errorf("leave it out", []any{at, &s.Client}, "schism knows the port of the system %s", s.Cluster.Name())
	}
}

func checkDriver(s *Scenario, d *strictyaml.Document) {
	if driver, can := s.Client.Options.(clients.Checker); can {
		driver.Check(d)
	}
	checkRequests(s, d)
}

// checkProgram reports a client without a port that is no driver, and what it cannot do.
func checkProgram(s *Scenario, d *strictyaml.Document) {
	port, who := s.Client.namedPort(), "requests"
	if port == nil {
		return
	}
	if program, ok := s.Client.Options.(*exec.Driver); ok {
		who = "client programs"
		program.CheckEnv(s.Nodes(), d)
		program.CheckSpares(d)
	}
	switch names := s.Cluster.portNames(); {
	case *port == "" && len(names) == 0:
		d.Errorf("write ports under cluster", []any{s.Client.Options, &s.Client}, "%s need a port of the nodes", who)
	case *port == "":
		d.Errorf("write port: NAME", []any{s.Client.Options, &s.Client},
			"the ports of the nodes are %s: which one do %s use?", strings.Join(names, ", "), who)
	default:
		checkKnown(d, "the nodes have no port %q", port, names, s.Client.Options, &s.Client)
	}
	const hint = "write none, or use a driver that has sessions"
	if s.Workload.Retry == workload.RetrySame {
		d.Errorf(hint, []any{&s.Workload.Retry, &s.Workload}, "%s have no sessions, which retry: %s needs", who,
			workload.RetrySame)
	}
	for _, a := range s.Asks() {
		if a.Retry == string(workload.RetrySame) {
			d.Errorf(hint, []any{&a.Retry, a}, "%s have no sessions, which retry: %s needs", who, a.Retry)
		}
	}
}

// checkClient reports operations of the workload and the schedule that the driver does not support.
func checkClient(s *Scenario, d *strictyaml.Document) {
	kind, ok := workload.Find(s.Workload.Name)
	if !ok || s.Client.Options == nil {
		return // another check reports it
	}
	driver := cmp.Or(s.Client.Driver, "exec") // a client program
	if _, requests := s.Client.Options.(*inline.Driver); requests {
		driver = "that the scenario describes"
	}
	if only := s.Client.workloads(); len(only) > 0 && !slices.Contains(only, kind.Name) {
		d.Errorf("client.workloads has "+strings.Join(only, ", "), []any{&s.Workload.Name, &s.Workload},
			"the client program does not support the workload %s", kind.Name)
		return
	}
	all := s.Client.Options.Operations()
	can, ok := all[kind.Model]
	if !ok {
		hint := "it supports " + cmp.Or(strings.Join(workloadsOf(all), ", "), "none; docs/clients.md says what each needs")
		if program, ok := s.Client.Options.(*exec.Driver); ok && program.Supports == nil {
			hint = "if the program has them, write operations: [" + strings.Join(slices.Sorted(maps.Keys(kind.Mix)), ", ") + "]"
		}
		d.Errorf(hint, []any{&s.Workload.Name, &s.Workload},
			"the driver %s does not support the workload %s", driver, kind.Name)
		return
	}
	checkSizes(s, driver, d)
	if _, can := s.Client.Options.(clients.Aborter); s.Workload.Aborts > 0 && !can {
		d.Errorf("leave it out", []any{&s.Workload.Aborts, &s.Workload},
			"the driver %s does not support aborts", driver)
	}
	lacks := func(f string, at ...any) {
		if !slices.Contains(can, f) {
			d.Errorf("it has "+strings.Join(can, ", ")+"; choose with mix", at,
				"the driver %s has no operation %s for the workload %s", driver, f, kind.Name)
		}
	}
	for _, share := range s.Workload.Mix.shares() {
		if *share.parts > 0 {
			lacks(share.f, share.parts, &s.Workload.Mix, &s.Workload.Name, &s.Workload)
		}
	}
	for _, a := range s.Asks() {
		lacks(a.F, &a.F, a)
	}
}

// checkSizes reports large values that the driver cannot store.
func checkSizes(s *Scenario, driver string, d *strictyaml.Document) {
	w := &s.Workload
	_, can := s.Client.Options.(clients.Sizer)
	_, ofUser := s.Client.Options.(clients.UserSizer)
	for name, size := range map[string]*int{"value-size": &w.ValueSize, "largest-value": &w.LargestValue} {
		switch {
		case *size <= 0:
		case !can:
			d.Errorf("leave it out", []any{size, w}, "the driver %s does not support %s", driver, name)
		case ofUser && (w.Mix.Read == 0 || w.Mix.Write == 0):
			d.Errorf("leave it out, or use the workload register", []any{size, w},
				"the driver %s supports %s only for a workload that reads and writes registers", driver, name)
		}
	}
}

// workloadsOf are the names of the workloads that have one of these models.
func workloadsOf(o clients.Operations) []string {
	var names []string
	for _, kind := range workload.Kinds() {
		if _, ok := o[kind.Model]; ok {
			names = append(names, kind.Name)
		}
	}
	return names
}
