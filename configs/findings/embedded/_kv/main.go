// Command kv serves an embedded store over HTTP: STORE=NAME kv FOLDER ADDRESS.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
)

// store fsyncs each put. get returns "" for a key without a value.
type store interface {
	get(key string) (string, error)
	put(key, value string) error
	compact() error
	Close() error
}

var stores = map[string]func(dir string) (store, error){
	"badger": openBadger,
	"buntdb": openBuntDB,
	"pogreb": openPogreb,
}

func main() {
	open := stores[os.Getenv("STORE")]
	if open == nil || len(os.Args) != 3 {
		log.Fatal("usage: STORE=badger|buntdb|pogreb kv FOLDER ADDRESS")
	}
	db, err := open(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	handle("GET /kv/{key}", func(key, _ string) (string, error) { return db.get(key) })
	handle("PUT /kv/{key}", func(key, value string) (string, error) { return "", db.put(key, value) })
	handle("POST /compact", func(_, _ string) (string, error) { return "", db.compact() })
	server := &http.Server{Addr: os.Args[2]}
	ended, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	go func() {
		if err := server.ListenAndServe(); ended.Err() == nil {
			log.Fatal(err)
		}
	}()
	<-ended.Done()
	if err := errors.Join(server.Shutdown(context.Background()), db.Close()); err != nil {
		log.Fatal(err)
	}
}

func handle(pattern string, do func(key, body string) (string, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		var answer string
		body, err := io.ReadAll(r.Body)
		if err == nil {
			answer, err = do(r.PathValue("key"), string(body))
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_, _ = io.WriteString(w, answer) // the client notices a broken connection
	})
}
