/** Every way in which a consumer learns the instances of a service. */
import { silentLogger } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { Client, type ClientDuplexStream, credentials, Metadata } from '@grpc/grpc-js';
import {
  loadSync,
  type MessageTypeDefinition,
  type MethodDefinition,
  type ServiceDefinition,
} from '@grpc/proto-loader';
import { decode, encode, type Packet } from 'dns-packet';
import { PROTO_ROOT } from '../../contract/support/grpc-client.js';
import { EventReader } from '../../contract/support/http-api.js';
import { MemoryChannel } from '../../contract/support/memory-channel.js';
import type { Entry, View } from '../judges/views.js';
import { TEAM } from '../world/plan.js';
import { POD_PORT } from '../world/scheduler.js';
import type { World } from '../world/world.js';
import type { Servers } from './servers.js';

const RETRY_MS = 1000;
/** The extension with which a resolver accepts answers of more than 512 bytes. */
const LARGE_ANSWERS = { type: 'OPT', name: '.', udpPayloadSize: 4096 } as NonNullable<Packet['additionals']>[number];
const ASSIGNMENT = 'envoy.config.endpoint.v3.ClusterLoadAssignment';

const definitions = loadSync(
  [
    'corral/registry/v1/registry.proto',
    'envoy/service/discovery/v3/discovery.proto',
    'envoy/config/endpoint/v3/endpoint.proto',
  ],
  { includeDirs: [PROTO_ROOT], arrays: true, enums: String },
);
const methodOf = (service: string, name: string) =>
  (definitions[service] as ServiceDefinition)[name] as MethodDefinition<object, object>;
const WATCH = methodOf('corral.registry.v1.Registry', 'Watch');
const DISCOVER = methodOf('envoy.service.discovery.v3.AggregatedDiscoveryService', 'StreamAggregatedResources');

/** What a view shows now; `undefined` if it cannot be read. */
export type Look = () => Promise<readonly Entry[] | undefined> | readonly Entry[] | undefined;

interface Listed {
  readonly id: string;
  readonly address: string;
  readonly port?: number | undefined;
  readonly status: string;
  readonly health: string;
  readonly incarnation?: string;
}

interface Change {
  readonly instances?: readonly Listed[];
  readonly added?: readonly Listed[];
  readonly updated?: readonly Listed[];
  readonly removed?: readonly string[];
}

interface Assignment {
  readonly endpoints: readonly {
    readonly lbEndpoints: readonly {
      readonly healthStatus?: string;
      readonly endpoint: {
        readonly address: { readonly socketAddress: { readonly address: string; readonly portValue: number } };
      };
    }[];
  }[];
}

interface DiscoveryResponse {
  readonly nonce: string;
  readonly resources: readonly { readonly value: Buffer }[];
  readonly versionInfo: string;
}

type Show = (entries: readonly Entry[]) => void;

/** A monitor declares itself with this header, so that no drain waits for it. */
const AS_OBSERVER = { 'corral-caller': 'kind=observer' };

const entryOf = ({ address, health, incarnation, port, status }: Omit<Listed, 'id'>): Entry => ({
  address,
  port: port!,
  health,
  incarnation,
  isServing: status === 'UP' && health !== 'failing',
});

/** Begins to follow a service in one view. The library has no platform, and ignores `platform`. */
export function openView(servers: Servers, view: View, platform: number, service: string): Look {
  const { world } = servers;
  const path = `/v1/registry/services/${service}`;
  switch (view) {
    case 'library': {
      const client = world.cluster.client({}, world.newHost(world.dice));
      const pool = new Registry(client, { logger: silentLogger }).pool(service);
      pool.onChange(() => world.events.emit('list changed', service, pool.instances.map(entryOf)));
      return () => pool.instances.map(entryOf);
    }
    case 'HTTP':
      return async () =>
        (await servers.request<Change>({ platform, path: `${path}/instances`, headers: AS_OBSERVER }))?.instances!.map(
          entryOf,
        );
    case 'Prometheus':
      return () => askPrometheus(servers, platform, service);
    case 'Consul':
      return () => askConsul(servers, platform, service);
    case 'DNS':
      return async () => (await askDns(world, platform, service))?.entries;
    case 'SSE':
      return following(world, (show) =>
        followEvents(world, `${world.cluster.platforms[platform]!.url}${path}/watch`, show),
      );
    case 'gRPC':
      return following(world, (show) => {
        const apply = applying(show);
        return call(world, platform, WATCH, (stream) => {
          stream.on('data', ({ delta, full }: { delta?: Change; full?: Change }) => apply(full ?? delta ?? {}));
          stream.end({ service });
        });
      });
    case 'xDS':
      return followEndpoints(world, () => platform, service);
  }
}

async function askPrometheus(servers: Servers, platform: number, service: string): Promise<Entry[] | undefined> {
  type Groups = { readonly targets: readonly string[]; readonly labels: Readonly<Record<string, string>> }[];
  const groups = await servers.request<Groups>({ platform, path: `/v1/prometheus/targets?services=${service}` });
  return groups?.map(({ labels, targets }) => {
    const label = (name: string): string => labels[`__meta_corral_${name}`]!;
    const port = Number(targets[0]!.split(':')[1]);
    return entryOf({ address: label('address'), port, health: label('health'), status: label('status') });
  });
}

/** Consul's clients call the instances that have no critical check. */
async function askConsul(servers: Servers, platform: number, service: string): Promise<Entry[] | undefined> {
  type Entries = { Service: { Address: string; Port: number }; Checks: { Status: string }[] }[];
  const entries = await servers.request<Entries>({ platform, port: 8500, path: `/v1/health/service/${service}` });
  return entries?.map(({ Checks, Service }) => ({
    address: Service.Address,
    port: Service.Port,
    isServing: Checks.every(({ Status }) => Status !== 'critical'),
  }));
}

/** Asks for A records where all instances share a port, and otherwise for SRV records. `ttlMs` is how long the answer may be kept. */
export async function askDns(
  world: World,
  platform: number,
  service: string,
): Promise<{ readonly entries: Entry[]; readonly ttlMs: number } | undefined> {
  const name = `${service}.service.corral`;
  const question = world.plan.hasPodAddresses
    ? { type: 'A' as const, name }
    : { type: 'SRV' as const, name: `_http._tcp.${name}` };
  const query = encode({ type: 'query', questions: [question], additionals: [LARGE_ANSWERS] });
  const bytes = await Promise.race([world.cluster.platforms[platform]!.askDns(query), world.sleep(RETRY_MS)]);
  if (!Buffer.isBuffer(bytes)) return undefined;
  const { additionals = [], answers = [], authorities = [], flags = 0 } = decode(bytes);
  const isServerFailure = (flags & 0xf) === 2;
  if (isServerFailure) return undefined;
  const addressOf = (target: string): string =>
    additionals.flatMap((each) => (each.type === 'A' && each.name === target ? each.data : []))[0]!;
  const entries = answers.flatMap((each): Entry[] => {
    if (each.type === 'A') return [{ address: each.data, port: POD_PORT, isServing: true }];
    return each.type === 'SRV' ? [{ address: addressOf(each.data.target), port: each.data.port, isServing: true }] : [];
  });
  const [{ ttl = 0 } = {}] = [...answers, ...authorities] as { readonly ttl?: number }[];
  return { entries, ttlMs: ttl * 1000 };
}

async function followEvents(world: World, url: string, show: Show): Promise<void> {
  const response = await world.cluster.fetch(url, { headers: { authorization: `Bearer ${TEAM}`, ...AS_OBSERVER } });
  if (!response.ok) return void (await response.text());
  const events = new EventReader(response.body!, new AbortController(), () => undefined);
  const apply = applying(show);
  for (let event; (event = await events.next()) !== undefined;) {
    if (['full', 'delta'].includes(event.event)) apply(event.data as Change);
  }
}

/** Follows endpoints as Envoy does: it applies each update and then acknowledges it. `nextPlatform` is asked for each connection. */
export function followEndpoints(
  world: World,
  nextPlatform: () => number,
  service: string,
  forwardsTcp = false,
): () => readonly Entry[] | undefined {
  // This is how the bootstrap file of `--upstream PORT=SERVICE` asks for a local TCP port.
  const upstream = { structValue: { fields: { port: { numberValue: 5432 }, service: { stringValue: service } } } };
  const fields = {
    namespace: { stringValue: 'shop' },
    ...(forwardsTcp && { upstreams: { listValue: { values: [upstream] } } }),
  };
  const node = { id: `proxy-${world.dice.between(0, 2 ** 30)}`, metadata: { fields } };
  const question = { typeUrl: `type.googleapis.com/${ASSIGNMENT}`, resourceNames: [service] };
  return following(world, (show) =>
    call(world, nextPlatform(), DISCOVER, (stream) => {
      stream.on('data', ({ nonce, resources, versionInfo }: DiscoveryResponse) => {
        for (const { value } of resources) show(endpointsIn(value));
        stream.write({ ...question, responseNonce: nonce, versionInfo });
      });
      stream.write({ ...question, node });
    }),
  );
}

/** Opens a stream again whenever it ends. Like a real consumer, it keeps the last state meanwhile. */
function following(world: World, follow: (show: Show) => Promise<void>): () => readonly Entry[] | undefined {
  let shown: readonly Entry[] | undefined;
  const keepFollowing = async (): Promise<never> => {
    for (;;) {
      await follow((entries) => (shown = entries)).catch(() => undefined);
      await world.sleep(RETRY_MS);
    }
  };
  world.spawn(keepFollowing());
  return () => shown;
}

function applying(show: Show): (change: Change) => void {
  const known = new Map<string, Listed>();
  return ({ added = [], instances, removed = [], updated = [] }) => {
    if (instances !== undefined) known.clear();
    for (const id of removed) known.delete(id);
    for (const each of [...(instances ?? []), ...added, ...updated]) known.set(each.id, each);
    show([...known.values()].map(entryOf));
  };
}

function endpointsIn(bytes: Buffer): Entry[] {
  const { endpoints } = (definitions[ASSIGNMENT] as MessageTypeDefinition<object, Assignment>).deserialize(bytes);
  return endpoints
    .flatMap(({ lbEndpoints }) => lbEndpoints)
    .map(({ endpoint, healthStatus = 'UNKNOWN' }) => ({
      address: endpoint.address.socketAddress.address,
      port: endpoint.address.socketAddress.portValue,
      isServing: ['HEALTHY', 'UNKNOWN'].includes(healthStatus),
    }));
}

/** Resolves at the end of the call. */
function call(
  world: World,
  platform: number,
  { path, requestSerialize, responseDeserialize }: MethodDefinition<object, object>,
  use: (stream: ClientDuplexStream<object, object>) => void,
): Promise<void> {
  const address = world.cluster.platforms[platform]!.grpcAddress;
  const channelOverride = new MemoryChannel(address, () => world.cluster.connect(`http://${address}`));
  const client = new Client(address, credentials.createInsecure(), { channelOverride });
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${TEAM}`);
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  use(stream);
  return new Promise((resolve) => {
    stream.on('error', () => undefined);
    stream.on('status', () => resolve(client.close()));
  });
}
