// A service that follows the required steps of ../../protocol.md, with the standard library alone.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
)

type settings struct {
	Greeting string `json:"greeting"`
}

var current atomic.Pointer[settings]

func apply(values json.RawMessage) error {
	next := settings{Greeting: "hello"}
	if json.Unmarshal(values, &next) != nil || next.Greeting == "" {
		return errors.New("greeting must be a text that is not empty")
	}
	current.Store(&next)
	return nil
}

func main() {
	stopping, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	address := cmp.Or(os.Getenv("ADDRESS"), "127.0.0.1")
	port, err := strconv.Atoi(cmp.Or(os.Getenv("PORT"), "8080"))
	if err != nil {
		log.Fatal("PORT must be a number")
	}

	corral := &Corral{Namespace: "shop", Service: "greeter", Address: address, Port: port, Apply: apply}
	linked, leave := context.WithCancel(context.Background())
	left := make(chan struct{})
	go func() { corral.Run(linked); close(left) }()
	defer func() { leave(); <-left }()
	for ; current.Load() == nil; time.Sleep(50 * time.Millisecond) {
		if stopping.Err() != nil {
			return
		}
	}

	listener, err := net.Listen("tcp", net.JoinHostPort(address, strconv.Itoa(port)))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("GET /greeting", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(current.Load())
	})
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second}
	go server.Serve(listener)
	corral.IsServing.Store(true)

	<-stopping.Done()
	corral.Drain()
	finishing, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	server.Shutdown(finishing)
}
