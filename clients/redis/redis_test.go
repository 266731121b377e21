package redis

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/cluster/clustertest"
	"schism/history"
	"schism/workload"
)

// script answers each command by its name. An answer that is missing breaks the connection, "hang"
// never comes, and "reset" resets it.
type script map[string]string

// serve runs a server that speaks enough of the protocol of Redis, and counts the commands other
// than HELLO.
func serve(t *testing.T, answers script) (address string, asked *atomic.Int64) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	asked = new(atomic.Int64)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go answer(conn, answers, asked)
		}
	}()
	return listener.Addr().String(), asked
}

func answer(conn net.Conn, answers script, asked *atomic.Int64) {
	defer conn.Close()
	for in := bufio.NewReader(conn); ; {
		name, err := readCommand(in)
		if err != nil {
			return
		}
		if name == "HELLO" {
			_, _ = io.WriteString(conn, "-ERR unknown command\r\n")
			continue
		}
		asked.Add(1)
		switch reply := answers[name]; reply {
		case "hang":
			_, _ = io.Copy(io.Discard, in) // until the client gives up
			return
		case "reset":
			_ = conn.(*net.TCPConn).SetLinger(0)
			return
		case "":
			return
		default:
			_, _ = io.WriteString(conn, reply)
		}
	}
}

// readCommand reads an array of strings and returns the first one.
func readCommand(in *bufio.Reader) (name string, err error) {
	count, err := readNumber(in, '*')
	for i := 0; i < count && err == nil; i++ {
		var size int
		if size, err = readNumber(in, '$'); err != nil {
			return "", err
		}
		word := make([]byte, size+2)
		_, err = io.ReadFull(in, word)
		if i == 0 {
			name = strings.ToUpper(string(word[:size]))
		}
	}
	return name, err
}

func readNumber(in *bufio.Reader, kind byte) (int, error) {
	line, err := in.ReadString('\n')
	if err != nil {
		return 0, err
	}
	if line[0] != kind {
		return 0, fmt.Errorf("%q does not begin with %c", line, kind)
	}
	return strconv.Atoi(strings.TrimSpace(line[1:]))
}

// transaction is how a server answers to MULTI, ROLE, another command and EXEC.
func transaction(command, role, reply string) script {
	return script{
		"MULTI": "+OK\r\n", "ROLE": "+QUEUED\r\n", command: "+QUEUED\r\n",
		"EXEC": "*2\r\n*1\r\n" + text(role) + reply,
	}
}

func text(s string) string { return fmt.Sprintf("$%d\r\n%s\r\n", len(s), s) }

const nothing = "$-1\r\n"

// TestClient_Outcomes checks how the client sorts answers and errors: an operation that may have
// happened must never be called a failure.
func TestClient_Outcomes(t *testing.T) {
	read := workload.Op{F: history.Read, Key: "x"}
	list := workload.Op{F: history.Read, Key: "x", Model: history.ModelAppend}
	set := workload.Op{F: history.Read, Key: "x", Model: history.ModelSet}
	write := workload.Op{F: history.Write, Key: "x", Value: history.Int(5)}
	push := workload.Op{F: history.Append, Key: "x", Model: history.ModelAppend, Value: history.Int(5)}
	insert := workload.Op{F: history.Append, Key: "x", Model: history.ModelSet, Value: history.Int(5)}
	cas := workload.Op{F: history.CAS, Key: "x", Value: history.Pair(history.Int(1), history.Int(2))}
	take := workload.Op{F: history.Dequeue, Key: "x"}
	add := workload.Op{F: history.Add, Key: "x", Value: history.Int(1)}
	for name, c := range map[string]struct {
		op      workload.Op
		answers script
		kind    history.Kind
		value   string // of an operation that is ok
		problem string // a part of the error
	}{
		"read":            {read, transaction("GET", "master", text("7")), history.OK, "7", ""},
		"read of nothing": {read, transaction("GET", "master", nothing), history.OK, "null", ""},
		"read of a list": {list, transaction("LRANGE", "master", "*2\r\n"+text("7")+text("8")), history.OK,
			"[7,8]", ""},
		"read of a set":        {set, transaction("SMEMBERS", "master", "*1\r\n"+text("7")), history.OK, "[7]", ""},
		"read of an empty set": {set, transaction("SMEMBERS", "master", "*0\r\n"), history.OK, "null", ""},
		"read at a replica":    {read, transaction("GET", "slave", text("7")), history.Fail, "", "replica"},
		"read of no JSON":      {read, transaction("GET", "master", text("{")), history.Fail, "", history.Malformed},
		"write":                {write, script{"SET": "+OK\r\n"}, history.OK, "5", ""},
		"append":               {push, script{"RPUSH": ":1\r\n"}, history.OK, "5", ""},
		"append to a set":      {insert, script{"SADD": ":1\r\n"}, history.OK, "5", ""},
		"add":                  {add, script{"INCRBY": ":9\r\n"}, history.OK, "1", ""},
		"dequeue":              {take, script{"LPOP": text("7")}, history.OK, "7", ""},
		"dequeue from nothing": {take, script{"LPOP": nothing}, history.OK, "null", ""},
		"cas":                  {cas, transaction("EVAL", "master", ":1\r\n"), history.OK, "[1,2]", ""},
		"cas of another value": {cas, transaction("EVAL", "master", text("9")), history.Fail, "", history.Mismatch},
		"cas at a replica":     {cas, transaction("EVAL", "slave", text("9")), history.Fail, "", "replica"},
		"write at a replica": {write, script{"SET": "-READONLY You can't write against a read only replica.\r\n"},
			history.Fail, "", "READONLY"},
		"write without replicas": {write, script{"SET": "-NOREPLICAS Not enough good replicas to write.\r\n"},
			history.Fail, "", "NOREPLICAS"},
		"write during a start": {write, script{"SET": "-LOADING Redis is loading the dataset in memory\r\n"},
			history.Fail, "", "LOADING"},
		"write, not committed": {write, script{"SET": "-TIMEOUT not committed yet\r\n"}, history.Info, "", "TIMEOUT"},
		"write, lost leader":   {write, script{"SET": "-TIMEOUT no reply from leader\r\n"}, history.Info, "", "TIMEOUT"},
		"write through Envoy":  {write, script{"SET": "-upstream failure\r\n"}, history.Info, "", "upstream failure"},
		"write through twemproxy": {write, script{"SET": "-ERR Connection timed out\r\n"}, history.Info, "",
			"Connection timed out"},
		"write, queued": {write, script{"SET": "+QUEUED\r\n"}, history.Info, "", history.Malformed},
		"cas, not committed": {cas, script{"MULTI": "+OK\r\n", "ROLE": "+QUEUED\r\n", "EVAL": "+QUEUED\r\n",
			"EXEC": "-TIMEOUT not committed yet\r\n"}, history.Info, "", "TIMEOUT"},
		"cas at a follower": {cas, script{"MULTI": "+OK\r\n", "ROLE": "+QUEUED\r\n", "EVAL": "+QUEUED\r\n",
			"EXEC": "-MOVED 0 10.0.0.2:6379\r\n"}, history.Fail, "", "MOVED"},
		"cas without transactions": {cas, script{"MULTI": "-ERR unknown command\r\n", "ROLE": "*1\r\n" + text("master"),
			"EVAL": ":1\r\n", "EXEC": "-ERR EXEC without MULTI\r\n"}, history.Info, "", "needs transactions"},
		"cas without transactions or data": {cas, script{"MULTI": "-LOADING\r\n", "ROLE": "*1\r\n" + text("master"),
			"EVAL": "-LOADING\r\n", "EXEC": "-LOADING\r\n"}, history.Fail, "", "LOADING"},
		"cas without replicas in Redis 6": {cas, transaction("EVAL", "master", "-ERR Error running script (call to f_0a): "+
			"@user_script:4: @user_script: 4: -NOREPLICAS Not enough good replicas to write. \r\n"),
			history.Fail, "", "NOREPLICAS"},
		"cas with a script that failed": {cas, transaction("EVAL", "master", "-ERR Error running script (call to f_0a): "+
			"@user_script:4: oops\r\n"), history.Info, "", "oops"},
		"write without the master": {write, script{"SET": "-MASTERDOWN Link with MASTER is down\r\n"}, history.Fail, "",
			"MASTERDOWN"},
		"write, no answer":         {write, script{"SET": "hang"}, history.Info, "", "no answer in time"},
		"write, end of connection": {write, script{}, history.Info, "", "EOF"},
		"write, reset":             {write, script{"SET": "reset"}, history.Info, "", "reset"},
		"write, half an answer":    {write, script{"SET": "+O"}, history.Info, "", "no answer in time"},
		"dequeue, no answer":       {take, script{"LPOP": "hang"}, history.Info, "", "no answer in time"},
		"cas, end of connection": {cas, script{"MULTI": "+OK\r\n", "ROLE": "+QUEUED\r\n", "EVAL": "+QUEUED\r\n"},
			history.Info, "", "EOF"},
		"read, no answer": {read, script{"MULTI": "hang"}, history.Fail, "", "no answer in time"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address, asked := serve(t, c.answers)
			client := New().Dial(clustertest.Server(address))
			defer client.Close()
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			a := client.Do(ctx, c.op)
			if a.Kind != c.kind || string(a.Value) != c.value || !strings.Contains(a.Error, c.problem) ||
				(a.Error == "") != (c.kind == history.OK) {
				t.Errorf("%s %s %q, want %s %s %q", a.Kind, a.Value, a.Error, c.kind, c.value, c.problem)
			}
			if n := asked.Load(); n != 1 && n != 4 {
				t.Errorf("the server got %d commands, want one command or one transaction", n)
			}
		})
	}
}

// TestClient_RefusedConnection checks that a client fails while the server is down, and reaches it
// as soon as it is back.
func TestClient_RefusedConnection(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.8.2:0") // no other test takes this port meanwhile
	if err != nil {
		listener, err = net.Listen("tcp", "127.0.0.1:0") // not every machine has a 127.0.8.2
	}
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	_ = listener.Close()
	client := New().Dial(clustertest.Server(address))
	defer client.Close()
	write := workload.Op{F: history.Write, Key: "x", Value: history.Int(1)}
	if a := client.Do(t.Context(), write); a.Kind != history.Fail || !strings.Contains(a.Error, "not sent") {
		t.Errorf("no server: %+v", a)
	}
	if listener, err = net.Listen("tcp", address); err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		if conn, err := listener.Accept(); err == nil {
			answer(conn, script{"SET": "+OK\r\n"}, new(atomic.Int64))
		}
	}()
	if a := client.Do(t.Context(), write); a.Kind != history.OK {
		t.Errorf("the server is back: %+v", a)
	}
}

// TestClient_ReadsAtReplicas checks the option reads: any.
func TestClient_ReadsAtReplicas(t *testing.T) {
	address, _ := serve(t, script{"GET": text("7")})
	client := (&Driver{Reads: "any"}).Dial(clustertest.Server(address))
	defer client.Close()
	if a := client.Do(t.Context(), workload.Op{F: history.Read, Key: "x"}); string(a.Value) != "7" {
		t.Errorf("%+v", a)
	}
}

// TestDriver_LockTTL checks that only an acquire has the time after which the lock expires.
func TestDriver_LockTTL(t *testing.T) {
	d := &Driver{LockTTL: time.Minute}
	for f, want := range map[string]string{history.Acquire: "x null 5 60000", history.Release: "x 5 null"} {
		command, err := d.encode(workload.Op{F: f, Key: "x", Value: history.Int(5)})
		if got := fmt.Sprintln(command[3:]...); err != nil || got != want+"\n" {
			t.Errorf("%s sends %q, %v; want %q", f, got, err, want)
		}
	}
}
