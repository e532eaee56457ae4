// service NAME PORT: registers with an HTTP and a gRPC check, and serves the greeting and the instances that it watches.
// It is built in the module of test/bench/peers/generator.
package main

import (
	"encoding/json"
	"log"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hashicorp/consul/api"
	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func watch(read func(*api.QueryOptions) (*api.QueryMeta, error)) {
	for index := uint64(0); ; {
		meta, err := read(&api.QueryOptions{WaitIndex: index})
		if err != nil {
			log.Print(err)
			time.Sleep(500 * time.Millisecond)
		} else if meta.LastIndex < index {
			log.Fatalf("the index fell from %d to %d", index, meta.LastIndex)
		} else {
			index = meta.LastIndex
		}
	}
}

func main() {
	name, port := os.Args[1], must(strconv.Atoi(os.Args[2]))
	client := must(api.NewClient(api.DefaultConfig()))
	var greeting, stock atomic.Value
	go watch(func(options *api.QueryOptions) (*api.QueryMeta, error) {
		pair, meta, err := client.KV().Get("config/shop/greeting", options)
		if err == nil {
			greeting.Store(string(pair.Value))
		}
		return meta, err
	})
	go watch(func(options *api.QueryOptions) (*api.QueryMeta, error) {
		entries, meta, err := client.Health().Service("shop-stock", "", true, options)
		if err == nil {
			stock.Store(len(entries))
		}
		return meta, err
	})

	web, rpc := must(net.Listen("tcp", "127.0.0.1:"+os.Args[2])), must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go server.Serve(rpc)
	must(0, client.Agent().ServiceRegister(&api.AgentServiceRegistration{
		Name: name, ID: name + "-" + os.Args[2], Port: port,
		// A rule with a comma, which no tag of Corral's can hold.
		Tags: []string{"traefik.http.routers." + name + ".rule=Host(`" + name + "`) || Header(`X-Service`,`go`)"},
		Checks: api.AgentServiceChecks{
			{HTTP: "http://" + web.Addr().String(), Interval: "1s"},
			{GRPC: rpc.Addr().String(), Interval: "1s"},
		},
	}))
	log.Fatal(http.Serve(web, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(map[string]any{"port": port, "greeting": greeting.Load(), "stock": stock.Load()})
	})))
}
