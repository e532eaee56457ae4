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
import { decode, encode } from 'dns-packet';
import { PROTO_ROOT } from '../../contract/support/grpc-client.js';
import { EventReader } from '../../contract/support/http-api.js';
import { MemoryChannel } from '../../contract/support/memory-channel.js';
import type { Entry, Service, View } from './truth.js';
import { TEAM, type World } from './world.js';

const RETRY_MS = 1000;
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
      readonly endpoint: { readonly address: { readonly socketAddress: { readonly address: string } } };
    }[];
  }[];
}

type Show = (entries: readonly Entry[]) => void;

const entryOf = ({ address, health, incarnation, status }: Omit<Listed, 'id'>): Entry => ({
  ...{ address, health, incarnation },
  isServing: status === 'UP' && health !== 'failing',
});

export function libraryView(world: World, service: Service): Look {
  const pool = new Registry(world.cluster.client(), { logger: silentLogger }).pool(service);
  return () => pool.instances.map(entryOf);
}

export function platformViews(world: World, index: number, service: Service): Record<Exclude<View, 'library'>, Look> {
  const platform = world.cluster.platforms[index]!;
  const path = `/v1/registry/services/${service}`;
  return {
    HTTP: async () => (await world.request<Change>(index, 'GET', `${path}/instances`))?.instances!.map(entryOf),
    Prometheus: async () => {
      type Groups = { readonly labels: Readonly<Record<string, string>> }[];
      const groups = await world.request<Groups>(index, 'GET', `/v1/prometheus/targets?services=${service}`);
      return groups?.map(({ labels }) => {
        const label = (name: string): string => labels[`__meta_corral_${name}`]!;
        return entryOf({ address: label('address'), health: label('health'), status: label('status') });
      });
    },
    DNS: async () => {
      const query = encode({ type: 'query', questions: [{ type: 'A', name: `${service}.service.corral` }] });
      const bytes = await Promise.race([platform.askDns(query), world.sleep(RETRY_MS)]);
      if (!Buffer.isBuffer(bytes)) return undefined;
      const { answers = [], flags = 0 } = decode(bytes);
      const isServerFailure = (flags & 0xf) === 2;
      return isServerFailure
        ? undefined
        : answers.flatMap((each) => (each.type === 'A' ? { address: each.data, isServing: true } : []));
    },
    SSE: following(world, async (show) => {
      const response = await world.cluster.fetch(`${platform.url}${path}/watch`, {
        headers: { authorization: `Bearer ${TEAM}` },
      });
      if (!response.ok) return void (await response.text());
      const events = new EventReader(response.body!, new AbortController(), () => undefined);
      const apply = applying(show);
      for (let event; (event = await events.next()) !== undefined;) {
        if (['full', 'delta'].includes(event.event)) apply(event.data as Change);
      }
    }),
    gRPC: following(world, (show) => {
      const apply = applying(show);
      return call(world, platform.grpcAddress, WATCH, (stream) => {
        stream.on('data', ({ delta, full }: { delta?: Change; full?: Change }) => apply(full ?? delta ?? {}));
        stream.end({ service });
      });
    }),
    xDS: following(world, (show) =>
      call(world, platform.grpcAddress, DISCOVER, (stream) => {
        const question = { typeUrl: `type.googleapis.com/${ASSIGNMENT}`, resourceNames: [service] };
        stream.on(
          'data',
          ({
            nonce,
            resources,
            versionInfo,
          }: {
            nonce: string;
            resources: { value: Buffer }[];
            versionInfo: string;
          }) => {
            for (const { value } of resources) show(endpointsIn(value));
            stream.write({ ...question, responseNonce: nonce, versionInfo });
          },
        );
        const metadata = { fields: { namespace: { stringValue: 'shop' } } };
        stream.write({ ...question, node: { id: `proxy-${index}-${service}`, metadata } });
      }),
    ),
  };
}

/** Opens a stream again whenever it ends. Like a real consumer, it keeps the last state meanwhile. */
function following(world: World, follow: (show: Show) => Promise<void>): Look {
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
      isServing: ['HEALTHY', 'UNKNOWN'].includes(healthStatus),
    }));
}

/** Resolves at the end of the call. */
function call(
  world: World,
  address: string,
  { path, requestSerialize, responseDeserialize }: MethodDefinition<object, object>,
  use: (stream: ClientDuplexStream<object, object>) => void,
): Promise<void> {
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
