package main

import (
	"bytes"
	"fmt"
	"log"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	subscribers    = 1_000
	settings       = 20
	warmUpReleases = 8
	releases       = 12
)

// documentOf returns about 500 bytes of JSON that no other call returns.
func documentOf() []byte {
	document := []byte("{")
	for index := range settings {
		document = fmt.Appendf(document, `"setting%02d":"value-%02d",`, index, index)
	}
	return fmt.Appendf(document, `"stamp":"%d"}`, time.Now().UnixNano())
}

// One configuration on its way to all subscribers.
type release struct {
	document []byte
	start    time.Time
	delays   [subscribers]time.Duration
	missing  sync.WaitGroup
}

// measureDelivery times each release from before its request until each subscriber holds the published bytes.
func measureDelivery(connect func() client, server process, transport string) figures {
	var current atomic.Pointer[release]
	publisher := connect()
	publish := func() *release {
		next := &release{document: documentOf(), start: time.Now()}
		next.missing.Add(subscribers)
		current.Store(next)
		publisher.publish(next.document)
		return next
	}

	first := publish()
	for index := range subscribers {
		connected := make(chan struct{})
		go connect().subscribe(transport, func(document []byte) {
			expected := current.Load()
			if !bytes.Equal(document, expected.document) || expected.delays[index] != 0 {
				log.Fatalf("subscriber %d received %s twice, or instead of %s", index, document, expected.document)
			}
			expected.delays[index] = time.Since(expected.start)
			expected.missing.Done()
			if expected == first {
				close(connected)
			}
		})
		<-connected
	}

	var delays []time.Duration
	deliver := func(count int) {
		delays = nil
		for range count {
			next := publish()
			next.missing.Wait()
			delays = append(delays, next.delays[:]...)
			awaitIdle(server)
		}
	}
	deliver(warmUpReleases)
	cpuUs := server.cpuUsEach(releases*subscribers, func() { deliver(releases) })
	slices.Sort(delays)
	percentileMs := func(percent int) float64 { return delays[len(delays)*percent/100].Seconds() * 1000 }
	return figures{"p1Ms": percentileMs(1), "p50Ms": percentileMs(50), "p99Ms": percentileMs(99), "cpuUs": cpuUs}
}

// awaitIdle returns when the server has taken the next long polls, so that every release finds all subscribers waiting.
// One step outlasts the 50 ms within which Corral merges releases.
func awaitIdle(server process) {
	const step = 60 * time.Millisecond
	for server.cpuUsEach(1, func() { time.Sleep(step) }) > float64(step.Microseconds())/10 {
	}
}
