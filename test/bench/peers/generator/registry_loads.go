package main

import (
	"fmt"
	"log"
	"sync"
	"time"
)

const (
	instances         = 10_000
	services          = 100
	connections       = 64
	heartbeatInterval = 5 * time.Second
	// Long enough for the loads that follow the heartbeats.
	leaseTTL = 10 * time.Minute
	listed   = 100
	lists    = 4_000
)

func instanceOf(service string, index int) instance {
	// Corral probes instances that vanish, so the address is this machine's own.
	return instance{service, fmt.Sprintf("instance-%d", index), "127.0.0.1", 8080, "zone-1", "1.4.2",
		map[string]string{"team": "shop", "commit": "5fca750"}}
}

// spread does the work for each index of a range. Each client has one request outstanding.
func spread(clients []client, from, to int, work func(c client, index int)) {
	var running sync.WaitGroup
	for offset, c := range clients {
		running.Go(func() {
			for index := from + offset; index < to; index += len(clients) {
				work(c, index)
			}
		})
	}
	running.Wait()
}

func measureLeases(connect func() client, server process) figures {
	idleMb := server.memoryMb()
	clients := make([]client, connections)
	for index := range clients {
		clients[index] = connect()
	}
	all := make([]instance, instances)
	leases := make([]string, instances)
	register := func(c client, index int) {
		all[index] = instanceOf(fmt.Sprintf("service-%03d", index%services), index)
		leases[index] = c.register(all[index])
	}
	const warmUp = instances / 5
	spread(clients, 0, warmUp, register)
	registrationUs := server.cpuUsEach(instances-warmUp, func() { spread(clients, warmUp, instances, register) })

	// Heartbeats are spread evenly over the interval, as those of independent programs are.
	renewAll := func() {
		start := time.Now()
		spread(clients, 0, instances, func(c client, index int) {
			time.Sleep(time.Until(start.Add(heartbeatInterval * time.Duration(index) / instances)))
			c.heartbeat(all[index], leases[index])
		})
	}
	renewAll()
	heartbeatUs := server.cpuUsEach(instances, renewAll)
	loadedMb := server.memoryMb()
	// A busy server is woken less often, and takes less for each.
	burstUs := server.cpuUsEach(instances, func() {
		spread(clients, 0, instances, func(c client, index int) { c.heartbeat(all[index], leases[index]) })
	})

	// Node.js compiles its hot code during the first registrations.
	const more = instances / 2
	warmRegistrationUs := server.cpuUsEach(more, func() {
		spread(clients, 0, more, func(c client, index int) {
			c.register(instanceOf(fmt.Sprintf("later-%03d", index%services), index))
		})
	})

	// Only now, because Corral keeps a service in memory once it has been read.
	for index := range services {
		expectInstances(clients[0], all[index].Service, instances/services)
	}
	return figures{
		"registrationUs": registrationUs, "warmRegistrationUs": warmRegistrationUs,
		"heartbeatUs": heartbeatUs, "burstUs": burstUs,
		"addedMb": loadedMb - idleMb, "loadedMb": loadedMb,
	}
}

func measureList(connect func() client, server process) figures {
	const service = "listed"
	c := connect()
	for index := range listed {
		c.register(instanceOf(service, index))
	}
	listAll := func() {
		for range lists {
			expectInstances(c, service, listed)
		}
	}
	listAll()
	return figures{"listUs": server.cpuUsEach(lists, listAll)}
}

func expectInstances(c client, service string, expected int) {
	if count := c.list(service); count != expected {
		log.Fatalf("%s has %d instances instead of %d", service, count, expected)
	}
}
