package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

// Corral keeps one process subscribed, and registered while IsServing is set.
type Corral struct {
	Namespace, Service, Address string
	Port                        int
	Apply                       func(values json.RawMessage) error // An error rejects the release.
	IsServing                   atomic.Bool

	name, instances, lease string
	running                string // This is the revision in effect.
	instance, follow       object
	leasePath              atomic.Pointer[string]
}

// Run keeps the link until the context ends, and then leaves.
func (c *Corral) Run(ctx context.Context) {
	host, _ := os.Hostname()
	process, incarnation := fmt.Sprintf("%016x", rand.Uint64()), fmt.Sprintf("%016x", rand.Uint64())
	c.name, c.instances = fmt.Sprintf("%s-%d", host, c.Port), "/v1/registry/services/"+c.Service+"/instances"
	c.instance = object{"id": c.name, "address": c.Address, "port": c.Port, "host": host, "incarnation": incarnation}
	c.follow = object{"key": "config", "kind": "config", "request": object{"acknowledge": true,
		"namespace": c.Namespace, "application": c.Service, "instance": c.name, "host": host, "incarnation": incarnation}}
	for sequence, at := 0, rand.N(len(urls)); ctx.Err() == nil; sequence++ {
		if err := c.exchange(urls[at], object{"process": process, "sequence": sequence, "follows": []object{c.follow}}); err != nil {
			log.Printf("failed to call %s: %v", urls[at], err)
			at = (at + 1) % len(urls)
			http.DefaultClient.CloseIdleConnections() // Only a new connection leads a load balancer to another platform.
			time.Sleep(time.Second/2 + rand.N(time.Second))
		}
	}
	if c.lease != "" {
		try("DELETE", *c.leasePath.Load(), nil)
	}
	try("DELETE", "/v1/config/namespaces/"+c.Namespace+"/applications/"+c.Service+"/subscribers/"+c.name+"?incarnation="+incarnation, nil)
}

// Drain returns when callers have had time to stop using the instance.
func (c *Corral) Drain() {
	c.IsServing.Store(false)
	if path := c.leasePath.Load(); path != nil {
		try("PATCH", *path, object{"status": "DRAINING"})
	}
	time.Sleep(5 * time.Second)
}

func (c *Corral) exchange(url string, message object) error {
	if c.lease != "" {
		message["instances"] = []object{{"service": c.Service, "id": c.name, "leaseId": c.lease}}
	}
	if c.lease == "" || !c.IsServing.Load() {
		message["waitMs"] = 1000 // A start or a stop should not wait long.
	}
	news, err := call("POST", url+"/v1/link", message, 8*time.Second)
	if err != nil {
		return err
	}
	c.follow["isReported"] = len(news.Reported) > 0 && len(news.Events) == 0
	for _, event := range news.Events {
		report := object{"revision": event.Data.Revision}
		if err := c.Apply(event.Data.Values); err != nil {
			report["error"], report["running"] = fmt.Sprintf("%.1000s", err), cmp.Or(c.running, "0.0")
		} else {
			c.running = event.Data.Revision
		}
		c.follow["revision"], c.follow["report"] = event.Revision, report
	}
	if len(news.Gone) > 0 && news.Gone[0].Problem.Status == 404 {
		c.lease = "" // After 409 the lease is kept, so that this process does not replace its successor.
	}
	if c.lease == "" && c.IsServing.Load() {
		registered, err := call("POST", url+c.instances, c.instance, 8*time.Second)
		if err != nil {
			return err
		}
		c.lease = registered.Lease.LeaseID
		path := c.instances + "/" + c.name + "?leaseId=" + c.lease
		c.leasePath.Store(&path)
	}
	if problems := append(news.Errors, news.Gone...); len(problems) > 0 || !news.IsCurrent {
		return fmt.Errorf("isCurrent=%t problems=%v", news.IsCurrent, problems)
	}
	return nil
}
