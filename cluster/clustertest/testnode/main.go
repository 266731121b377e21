// Command testnode is the node program for the tests in package clustertest. It executes the
// requests that arrive at its client port, such as sending a message to a peer, and reports what it
// saw.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"schism/cluster"
)

func main() {
	log.SetFlags(0)
	args := flag.String("view", "", "the cluster as this node sees it: a cluster.View as JSON")
	exit := flag.Int("exit", -1, "print a last line and exit with this status at once")
	late := flag.Duration("late", 0, "wait so long before the client port is opened")
	say := flag.String("say", "", "print this, the variable WORD and the file greeting of the data folder, and exit")
	connect := flag.Bool("connect", false, "exit with status 0 if the address in CONNECT accepts connections")
	beat := flag.String("beat", "", "append to this file for ever: a child that a node started")
	flag.Parse()
	if *beat != "" {
		log.Fatal(beatOn(*beat))
	}
	if *say != "" {
		greeting, err := os.ReadFile("greeting")
		fmt.Println(*say, os.Getenv("WORD"), string(greeting), err)
		return
	}
	if *connect {
		if _, err := net.Dial("tcp", os.Getenv("CONNECT")); err != nil {
			log.Fatal(err)
		}
		return
	}
	if *exit >= 0 {
		log.Print("last words of a node that cannot start")
		os.Exit(*exit)
	}
	var view cluster.View
	if err := json.Unmarshal([]byte(*args), &view); err != nil {
		log.Fatalf("testnode: -view: %v", err)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		log.Fatal("farewell")
	}()
	n := &node{view: view, streams: map[string]*stream{}}
	go func() { log.Fatal(n.servePeers()) }()
	log.Printf("%s started", view.Node)
	clients, err := listenAfter(*late, view.Listen["client"])
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.Serve(clients, n.routes()))
}

// listenAfter binds the port at once, so that no other cluster can take it, and opens it later.
func listenAfter(late time.Duration, address string) (net.Listener, error) {
	if late == 0 {
		return net.Listen("tcp", address)
	}
	to, err := net.ResolveTCPAddr("tcp4", address)
	if err != nil {
		return nil, err
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, err
	}
	socket := os.NewFile(uintptr(fd), address)
	defer socket.Close() // the listener has a copy
	local := &syscall.SockaddrInet4{Port: to.Port}
	copy(local.Addr[:], to.IP.To4())
	if err := syscall.Bind(fd, local); err != nil {
		return nil, err
	}
	time.Sleep(late)
	if err := syscall.Listen(fd, syscall.SOMAXCONN); err != nil {
		return nil, err
	}
	return net.FileListener(socket)
}

// routes returns the handler of the client port, which takes the orders and questions of the suite.
func (n *node) routes() http.Handler {
	mux, began := http.NewServeMux(), time.Now()
	for pattern, do := range map[string]order{
		"GET /view":  func(*http.Request) (any, error) { return n.view, nil },
		"GET /pid":   func(*http.Request) (any, error) { return os.Getpid(), nil },
		"GET /time":  func(*http.Request) (any, error) { return time.Now().UnixNano(), nil },
		"GET /heard": func(*http.Request) (any, error) { return n.heard(), nil },
		"GET /after/{time}": func(r *http.Request) (any, error) {
			if wait, err := time.ParseDuration(r.PathValue("time")); err != nil || time.Since(began) < wait {
				return nil, errors.New("not yet")
			}
			return "ok", nil
		},
		"POST /exit": func(*http.Request) (any, error) {
			log.Printf("%s exits because it was told to", n.view.Node)
			os.Exit(7)
			return nil, nil
		},
		"POST /log": func(r *http.Request) (any, error) {
			log.Print(r.FormValue("text"))
			return "ok", nil
		},
		"POST /ask": func(r *http.Request) (any, error) {
			wait, err := time.ParseDuration(r.FormValue("wait"))
			if err != nil {
				return nil, err
			}
			return n.ask(r.FormValue("to"), r.FormValue("text"), wait), nil
		},
		"POST /spawn":              n.spawn,
		"PUT /data/{name}":         n.put,
		"GET /data/{name}":         n.get,
		"POST /streams/{id}":       n.openStream,
		"POST /streams/{id}/push":  n.pushStream,
		"POST /streams/{id}/close": n.closeStream,
		"GET /streams/{id}":        n.showStream,
	} {
		mux.Handle(pattern, do)
	}
	return mux
}

func beatOn(path string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	for err == nil {
		_, err = f.WriteString(".")
		time.Sleep(5 * time.Millisecond)
	}
	return err
}

// order carries out a request of the suite, and returns its answer.
type order func(*http.Request) (any, error)

func (do order) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer, err := do(r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(answer); err != nil {
		log.Printf("answer: %v", err)
	}
}

func (n *node) spawn(*http.Request) (any, error) {
	child := exec.Command(os.Args[0], "-beat", filepath.Join(n.view.Data, "beats"))
	if err := child.Start(); err != nil {
		return nil, err
	}
	return child.Process.Pid, nil
}

// put writes a file, and answers only when the file is on disk. So after a kill, everything that
// was acknowledged must still be there.
func (n *node) put(r *http.Request) (any, error) {
	f, err := os.Create(filepath.Join(n.view.Data, r.PathValue("name")))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if _, err := io.Copy(f, r.Body); err != nil {
		return nil, err
	}
	return "ok", f.Sync()
}

func (n *node) get(r *http.Request) (any, error) {
	b, err := os.ReadFile(filepath.Join(n.view.Data, r.PathValue("name")))
	return string(b), err
}

func (n *node) openStream(r *http.Request) (any, error) {
	return "ok", n.dialStream(r.FormValue("to"), r.PathValue("id"))
}

func (n *node) pushStream(r *http.Request) (any, error) {
	count, err := strconv.Atoi(r.FormValue("n"))
	s := n.stream(r.PathValue("id"))
	if err != nil || s == nil {
		return nil, fmt.Errorf("stream known: %t; n: %v", s != nil, err)
	}
	s.orders <- count
	return "ok", nil
}

var errNoStream = errors.New("no such stream")

func (n *node) closeStream(r *http.Request) (any, error) {
	s := n.stream(r.PathValue("id"))
	if s == nil {
		return nil, errNoStream
	}
	s.conn.Close()
	return "ok", nil
}

func (n *node) showStream(r *http.Request) (any, error) {
	s := n.stream(r.PathValue("id"))
	if s == nil {
		return nil, errNoStream
	}
	return s.status(), nil
}
