"""main.py URL NAME: uses the generated client as generated.spec.ts expects, and leaves after a line of input."""

import sys
from urllib.parse import urlsplit

import openapi_client as corral

url, name = sys.argv[1:]
client = corral.ApiClient(corral.Configuration(host=url, access_token="team"))
registry, config, locks = corral.RegistryApi(client), corral.ConfigApi(client), corral.LocksApi(client)

instance = corral.RegisterDto(
    id="one", address="127.0.0.1", port=urlsplit(url).port, tags=["a", "b"], ttl_ms=60000, check=corral.CheckDto(kind="tcp")
)
lease_id = registry.register_instance(name, instance).lease.lease_id
registry.renew_instance(name, "one", lease_id)
# from_dict sends null for the lists and maps that it is not given.
registry.update_instance(name, "one", corral.UpdateInstanceDto.from_dict({"weight": 2}), lease_id)
listed = registry.list_instances(name, tags=["a", "b"], corral_caller="kind=observer")
print("registered", listed.instances[0].registered_at_ms)

revision = None
for _ in range(2):
    effective = config.get_effective_config("shop", name, index=revision, instance="one", acknowledge=True, incarnation="first")
    revision = effective.revision
    config.acknowledge_release("shop", name, "one", corral.AcknowledgementDto(revision=revision, incarnation="first"))
    print("greeting", effective.values["greeting"])
print("emergency", str(config.get_release("shop", name, 2).emergency).lower())

held = locks.acquire_lock_lease(name, corral.AcquireDto(ttl_ms=60000))
print("fence", locks.renew_lock_lease(name, held.lease_id).fence.token)

input()
locks.release_lock_lease(name, held.lease_id)
registry.deregister_instance(name, "one", lease_id)
config.end_subscription("shop", name, "one", incarnation="first")
