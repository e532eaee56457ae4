// greeter URL NAME: uses the generated client as generated.spec.ts expects, and leaves after a line of input.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/netip"
	"os"
	"strings"

	corral "github.com/GIT_USER_ID/GIT_REPO_ID"
)

func done(_ *http.Response, err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](result T, response *http.Response, err error) T {
	done(response, err)
	return result
}

func main() {
	url, name := os.Args[1], os.Args[2]
	settings := corral.NewConfiguration()
	settings.Servers = corral.ServerConfigurations{{URL: url}}
	client := corral.NewAPIClient(settings)
	registry, config, locks := client.RegistryAPI, client.ConfigAPI, client.LocksAPI
	ctx := context.WithValue(context.Background(), corral.ContextAccessToken, "team")

	instance := corral.RegisterDto{Address: "127.0.0.1", Tags: []string{"a", "b"}, Check: corral.NewCheckDto("tcp")}
	instance.SetId("one")
	instance.SetPort(int64(netip.MustParseAddrPort(strings.TrimPrefix(url, "http://")).Port()))
	instance.SetTtlMs(60000)
	leaseID := must(registry.RegisterInstance(ctx, name).RegisterDto(instance).Execute()).Lease.LeaseId
	must(registry.RenewInstance(ctx, name, "one").LeaseId(leaseID).Execute())
	change := corral.UpdateInstanceDto{Weight: corral.PtrFloat64(2)}
	must(registry.UpdateInstance(ctx, name, "one").LeaseId(leaseID).UpdateInstanceDto(change).Execute())
	listed := must(registry.ListInstances(ctx, name).Tags(instance.Tags).CorralCaller("kind=observer").Execute())
	fmt.Println("registered", listed.Instances[0].RegisteredAtMs)

	poll := config.GetEffectiveConfig(ctx, "shop", name).Instance("one").Acknowledge(true).Incarnation("first")
	for count := 0; count < 2; count++ {
		effective := must(poll.Execute())
		poll = poll.Index(effective.Revision)
		report := corral.AcknowledgementDto{Revision: effective.Revision, Incarnation: corral.PtrString("first")}
		done(config.AcknowledgeRelease(ctx, "shop", name, "one").AcknowledgementDto(report).Execute())
		fmt.Println("greeting", effective.Values["greeting"])
	}
	fmt.Println("emergency", must(config.GetRelease(ctx, "shop", name, 2).Execute()).GetEmergency())

	held := must(locks.AcquireLockLease(ctx, name).AcquireDto(*corral.NewAcquireDto(60000)).Execute())
	var token int64 = must(locks.RenewLockLease(ctx, name, held.LeaseId).Execute()).Fence.Token
	fmt.Println("fence", token)

	fmt.Scanln()
	done(locks.ReleaseLockLease(ctx, name, held.LeaseId).Execute())
	done(registry.DeregisterInstance(ctx, name, "one").LeaseId(leaseID).Execute())
	done(config.EndSubscription(ctx, "shop", name, "one").Incarnation("first").Execute())
}
