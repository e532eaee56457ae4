package main

import (
	"encoding/json"
	"log"

	"github.com/hashicorp/consul/api"
)

// consul keeps one session and one key for each instance. Its catalog has no leases: a TTL check belongs to
// the agent on the instance's host, which would add a process for each host.
type consul struct{ *api.Client }

// Where Corral shows the document that its client publishes.
const consulKey = "shop/web/main"

func connectConsul(address string) consul {
	return consul{must(api.NewClient(&api.Config{Address: address, Scheme: "http"}))}
}

func (c consul) register(i instance) string {
	entry := &api.SessionEntry{TTL: leaseTTL.String(), Behavior: api.SessionBehaviorDelete}
	session, _, err := c.Session().CreateNoChecks(entry, nil)
	check(err)
	pair := &api.KVPair{Key: prefixOf(i.Service) + i.ID, Value: must(json.Marshal(i)), Session: session}
	isAcquired, _, err := c.KV().Acquire(pair, nil)
	check(err)
	if !isAcquired {
		log.Fatalf("%s belongs to another session", pair.Key)
	}
	return session
}

func (c consul) heartbeat(_ instance, session string) {
	entry, _, err := c.Session().Renew(session, nil)
	check(err)
	if entry == nil {
		log.Fatalf("session %s has expired", session)
	}
}

func (c consul) list(service string) int {
	pairs, _, err := c.KV().List(prefixOf(service), nil)
	check(err)
	return len(pairs)
}

func (c consul) publish(document []byte) {
	must(c.KV().Put(&api.KVPair{Key: consulKey, Value: document}, nil))
}

func (c consul) subscribe(_ string, receive func([]byte)) {
	var index uint64
	for {
		pair, meta, err := c.KV().Get(consulKey, &api.QueryOptions{WaitIndex: index})
		check(err)
		if meta.LastIndex != index {
			receive(pair.Value)
		}
		index = meta.LastIndex
	}
}
