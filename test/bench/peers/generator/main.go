// The load generator of `npm run bench -- --only peers`. It runs one load against one system, through the client
// that a Go program would use, and prints the figures as one line of JSON. Any failed request ends it with an error.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"
	"time"
)

// An instance of a service. All systems store the same fields.
type instance struct {
	Service  string            `json:"-"`
	ID       string            `json:"id"`
	Address  string            `json:"address"`
	Port     int               `json:"port"`
	Zone     string            `json:"zone"`
	Version  string            `json:"version"`
	Metadata map[string]string `json:"metadata"`
}

// A client owns one connection to the system under load.
type client interface {
	// register stores the instance durably under a lease of its own, and returns the id of the lease.
	register(instance) (lease string)
	// heartbeat renews one lease with one request.
	heartbeat(of instance, lease string)
	// list returns the number of instances of a service.
	list(service string) int
	// publish stores the configuration durably.
	publish(document []byte)
	// subscribe calls receive with the current configuration and with every later one. It does not return.
	subscribe(transport string, receive func(document []byte))
}

type figures map[string]float64

func main() {
	system := flag.String("system", "corral", "corral, node, nest, etcd or consul")
	load := flag.String("load", "leases", "leases, steady, list, poll, grpc, sse, consul-blocking, consul-health or consul-ttl")
	httpAddress := flag.String("http", "", "address of the HTTP port")
	grpcAddress := flag.String("grpc", "", "address of the gRPC port")
	consulAddress := flag.String("consul", "", "address of Corral's Consul port, to use Consul's client on it")
	pid := flag.Int("pid", 0, "process id of the server")
	flag.Parse()
	time.AfterFunc(5*time.Minute, func() { log.Fatalf("%s has not finished %s in five minutes", *system, *load) })

	connect := func() client {
		switch *system {
		case "etcd":
			return connectEtcd(*grpcAddress)
		case "consul":
			return connectConsul(*httpAddress)
		default:
			if *consulAddress != "" {
				return consulOnCorral{connectConsul(*consulAddress), connectCorral(*httpAddress, *grpcAddress)}
			}
			return connectCorral(*httpAddress, *grpcAddress)
		}
	}
	var measured figures
	switch *load {
	case "leases":
		measured = measureLeases(connect, process(*pid))
	case "steady":
		measured = measureSteadyMemory(connect, process(*pid))
	case "consul-health":
		measured = measureHealthReads(connect, process(*pid))
	case "consul-ttl":
		measured = measureTTLChecks(connect, process(*pid))
	case "list":
		measured = measureList(connect, process(*pid))
	default:
		measured = measureDelivery(connect, process(*pid), *load)
	}
	check(json.NewEncoder(os.Stdout).Encode(measured))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
