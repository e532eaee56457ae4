/** This file converts instances to the messages of registry.proto. */
import type { Lease, ServiceInstance } from '@corral/registry';
import { onceForEach } from '@corral/serving';
import type { FeedEvent } from '../../core/feeds/feed.js';
import type { FeedState } from '../../core/operations/call.js';
import { encodeAnswer } from '../../transport/grpc/encoded-messages.js';
import type * as proto from './dto/registry.proto-types.js';
import type { InstanceSelection } from './instance-list.js';

/** The content of an event of a service's feed, parsed from its JSON. */
interface ServiceEvent {
  readonly revision: string;
  readonly preserved: boolean;
  readonly instances?: readonly ServiceInstance[];
  readonly added?: readonly ServiceInstance[];
  readonly updated?: readonly ServiceInstance[];
  readonly removed?: readonly string[];
}

export function instanceMessage(instance: ServiceInstance): proto.Instance {
  const { service, id, address, port, sslPort, metadata, zone, weight, version, status, health, registeredAtMs, tags } =
    instance;
  return {
    service,
    id,
    address,
    port,
    sslPort,
    metadata,
    zone,
    weight,
    version,
    status,
    health,
    registeredAtMs,
    tags,
    incarnation: instance.incarnation,
    host: instance.host,
    hostAddresses: instance.hostAddresses,
    drain: instance.drain,
    ports: instance.ports,
    healthReason: instance.healthReason,
    checkResults: instance.checkResults,
  };
}

/** Removes the fields that only responses have, so that a client can register an `Instance` exactly as it has read it. */
export function withoutAnswerFields(message: { readonly instance?: object | null }): object {
  const instance = message.instance && {
    ...message.instance,
    health: undefined,
    healthReason: undefined,
    checkResults: undefined,
    registeredAtMs: undefined,
  };
  return { ...message, instance };
}

export function registerResponseOf({ instance, leaseId, ttlMs }: Lease): proto.RegisterResponse {
  return { instance: instanceMessage(instance), leaseId, ttlMs };
}

/** Returns the `ListResponse`, which is encoded once for each state of a service and each filter. */
export function listResponseOf({ event, isCurrent }: FeedState): Buffer {
  return (isCurrent ? currentListOf : staleListOf)(event as InstanceSelection);
}

const currentListOf = onceForEach((selection: InstanceSelection) => encodeList(selection, false));
const staleListOf = onceForEach((selection: InstanceSelection) => encodeList(selection, true));

function encodeList({ list: { instances, preserved, revision } }: InstanceSelection, stale: boolean): Buffer {
  return encodeAnswer('/corral.registry.v1.Registry/List', {
    revision,
    preserved,
    instances: instances.map(instanceMessage),
    stale,
  } satisfies proto.ListResponse);
}

/** Returns the `WatchResponse`, which is encoded once for all watchers. */
export const watchResponseOf = onceForEach((event: FeedEvent) =>
  encodeAnswer('/corral.registry.v1.Registry/Watch', watchResponse(event)),
);

/** Returns the `WatchResponse` marked as stale, for use during an outage. */
export const staleWatchResponseOf = onceForEach((event: FeedEvent) =>
  encodeAnswer('/corral.registry.v1.Registry/Watch', { ...watchResponse(event), stale: true }),
);

function watchResponse({ kind, text }: FeedEvent): proto.WatchResponse {
  const {
    revision,
    preserved,
    instances = [],
    added = [],
    updated = [],
    removed = [],
  } = JSON.parse(text) as ServiceEvent;
  if (kind === 'full') return { revision, preserved, full: { instances: instances.map(instanceMessage) } };
  return {
    revision,
    preserved,
    delta: { added: added.map(instanceMessage), updated: updated.map(instanceMessage), removed },
  };
}
