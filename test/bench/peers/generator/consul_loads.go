package main

import (
	"log"

	"github.com/hashicorp/consul/api"
)

const (
	healthReads      = 1_000
	checkedInstances = 1_000
	// Reports of each instance that warm up, and then as many that are measured.
	reportRounds = 5
)

// consulOnCorral reads with Consul's client. It publishes a release, as Corral's own users do.
type consulOnCorral struct {
	consul
	releases client
}

func (c consulOnCorral) publish(document []byte) { c.releases.publish(document) }

// A client that can call Consul's API, on whichever server.
type consulAPI interface {
	Agent() *api.Agent
	Health() *api.Health
}

func registerChecked(c client, i instance) {
	check(c.(consulAPI).Agent().ServiceRegister(&api.AgentServiceRegistration{
		Name: i.Service, ID: i.Service + "-" + i.ID, Address: i.Address, Port: i.Port, Tags: []string{i.Zone}, Meta: i.Metadata,
		Check: &api.AgentServiceCheck{TTL: leaseTTL.String(), Status: api.HealthPassing},
	}))
}

func measureHealthReads(connect func() client, server process) figures {
	c := connect()
	for index := range listed {
		registerChecked(c, instanceOf("healthy", index))
	}
	readAll := func() {
		for range healthReads {
			entries, _, err := c.(consulAPI).Health().Service("healthy", "", true, nil)
			check(err)
			if len(entries) != listed {
				log.Fatalf("%d instances pass instead of %d", len(entries), listed)
			}
		}
	}
	readAll()
	return figures{"readUs": server.cpuUsEach(healthReads, readAll)}
}

func measureTTLChecks(connect func() client, server process) figures {
	clients := newFleet(connect).clients
	spread(clients, 0, checkedInstances, func(c client, index int) { registerChecked(c, instanceOf("checked", index)) })
	report := func(rounds int) {
		spread(clients, 0, rounds*checkedInstances, func(c client, index int) {
			id := "service:checked-" + instanceOf("checked", index%checkedInstances).ID
			check(c.(consulAPI).Agent().UpdateTTL(id, "", api.HealthPassing))
		})
	}
	report(reportRounds)
	awaitIdle(server)
	return figures{"reportUs": server.cpuUsEach(reportRounds*checkedInstances, func() { report(reportRounds) })}
}
