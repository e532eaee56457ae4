package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	drainTime           = 5 * time.Second
	subscriberHeartbeat = 12 * time.Second
	silenceMax          = 60 * time.Second
)

// Corral keeps one process subscribed and registered.
type Corral struct {
	platforms                          *platforms
	name, host, incarnation            string
	instances, application, subscriber string
	instance                           map[string]any
	apply                              func(json.RawMessage) error
	configured                         chan struct{}

	// Only the goroutine of the watch uses these two.
	running, lastEventID string

	leaseID    atomic.Pointer[string]
	isDraining atomic.Bool
	ctx        context.Context
	cancel     context.CancelFunc
	tasks      sync.WaitGroup
}

// NewCorral takes a function that puts the values of a release into effect, or rejects them with an error.
func NewCorral(namespace, service, address string, port int, apply func(json.RawMessage) error) *Corral {
	c := &Corral{platforms: newPlatforms(), apply: apply, configured: make(chan struct{})}
	c.host, _ = os.Hostname()
	c.name = fmt.Sprintf("%s-%d", c.host, port)
	c.incarnation = fmt.Sprintf("%016x", rand.Uint64())
	c.instance = map[string]any{"id": c.name, "address": address, "port": port, "host": c.host, "incarnation": c.incarnation}
	c.instances = "/v1/registry/services/" + service + "/instances"
	c.application = "/v1/config/namespaces/" + namespace + "/applications/" + service
	c.subscriber = c.application + "/subscribers/" + c.name
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// Subscribe follows the configuration. The channel closes when a release is in effect.
func (c *Corral) Subscribe() <-chan struct{} {
	c.start(c.watch, 4*time.Second)
	return c.configured
}

func (c *Corral) Register() {
	c.start(c.keepRegistered, 3*time.Second)
}

func (c *Corral) Drain() {
	c.isDraining.Store(true)
	if id := c.leaseID.Load(); id != nil {
		c.platforms.try("PATCH", c.instances+"/"+c.name+"?leaseId="+*id, map[string]string{"status": "DRAINING"})
	}
	time.Sleep(drainTime)
}

func (c *Corral) Leave() {
	c.cancel()
	c.tasks.Wait()
	if id := c.leaseID.Load(); id != nil {
		c.platforms.try("DELETE", c.instances+"/"+c.name+"?leaseId="+*id, nil)
	}
	c.platforms.try("DELETE", c.subscriber+"?incarnation="+c.incarnation, nil)
}

func (c *Corral) start(work func(context.Context, string) error, pauseMax time.Duration) {
	c.tasks.Add(1)
	go func() {
		defer c.tasks.Done()
		c.platforms.repeat(c.ctx, work, pauseMax)
	}()
}

func (c *Corral) keepRegistered(ctx context.Context, url string) (err error) {
	for c.leaseID.Load() != nil || !c.isDraining.Load() {
		var answer struct {
			Lease struct {
				LeaseID          string
				HeartbeatEveryMs int64
			}
		}
		if id := c.leaseID.Load(); id != nil {
			err = call(ctx, "PUT", url+c.instances+"/"+c.name+"/heartbeat?leaseId="+*id, nil, &answer)
			if problemOf(err).status == http.StatusNotFound {
				c.leaseID.Store(nil)
				continue
			}
		} else {
			err = call(ctx, "POST", url+c.instances, c.instance, &answer)
		}
		// After 409 the old lease is kept, so that this process does not take the id back from its successor.
		if err != nil {
			return err
		}
		c.leaseID.Store(&answer.Lease.LeaseID)
		sleep(ctx, time.Duration(answer.Lease.HeartbeatEveryMs)*time.Millisecond)
	}
	return nil
}

func (c *Corral) watch(ctx context.Context, url string) error {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	silence := time.AfterFunc(20*time.Second, func() { end(context.DeadlineExceeded) })
	defer silence.Stop()
	header := http.Header{}
	if c.lastEventID != "" {
		header.Set("Last-Event-ID", c.lastEventID)
	}
	query := "?acknowledge=true&heartbeats=true&instance=" + c.name + "&host=" + c.host + "&incarnation=" + c.incarnation
	stream, err := open(ctx, "GET", url+c.application+"/watch"+query, header, nil)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer stream.Close()
	go func() { end(c.stayPresent(ctx, url)) }()
	err = c.readEvents(ctx, url, stream, silence)
	err = cmp.Or(context.Cause(ctx), err)
	if status := problemOf(err).status; status == http.StatusForbidden || status == http.StatusNotFound {
		c.lastEventID = ""
	}
	return err
}

func (c *Corral) readEvents(ctx context.Context, url string, stream io.Reader, silence *time.Timer) error {
	// A Scanner would fail on a configuration of more than 64 KiB.
	lines := bufio.NewReader(stream)
	for {
		silence.Reset(silenceMax)
		line, err := lines.ReadString('\n')
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case line == ": stale\n" && c.running != "":
			return errors.New("the platform has lost the ensemble")
		case strings.HasPrefix(line, "data: "):
			if err := c.acknowledge(ctx, url, strings.TrimPrefix(line, "data: ")); err != nil {
				return err
			}
		}
	}
}

func (c *Corral) acknowledge(ctx context.Context, url, data string) error {
	var config struct {
		Revision string
		Values   json.RawMessage
	}
	if err := json.Unmarshal([]byte(data), &config); err != nil {
		return err
	}
	report := map[string]string{"revision": config.Revision, "incarnation": c.incarnation}
	if err := c.apply(config.Values); err != nil {
		log.Printf("rejected revision %s: %v", config.Revision, err)
		report["error"], report["running"] = fmt.Sprintf("%.1000s", err), cmp.Or(c.running, "0.0")
	} else {
		if c.running == "" {
			close(c.configured)
		}
		c.running = config.Revision
	}
	// If the report is lost, the next stream must send the configuration again.
	c.lastEventID = ""
	if err := call(ctx, "POST", url+c.subscriber+"/acknowledgement", report, nil); err != nil {
		return err
	}
	c.lastEventID = config.Revision
	return nil
}

func (c *Corral) stayPresent(ctx context.Context, url string) (err error) {
	for err == nil && sleep(ctx, subscriberHeartbeat) {
		err = call(ctx, "POST", url+c.subscriber+"/heartbeat?incarnation="+c.incarnation, nil, nil)
	}
	return err
}
