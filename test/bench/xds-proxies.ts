/**
 * How fast a change of one endpoint reaches all proxies: as many incremental xDS streams as asked for, each on a connection of its own,
 * that follow every service. Registers the endpoints first, in this process. Prints one line of JSON, with a result for each server.
 * `--grpc`, `--connect` and `--pid` may be repeated for a second server, whose proxies then use mutual TLS. The two take turns change by change.
 *
 *   node test/dist/bench/xds-proxies.js --grpc 127.0.0.1:8182 --connect 127.0.0.1:2181 --proxies 1000 --services 100 --instances 100
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Client } from '@corral/client';
import { type Registration, Registry } from '@corral/registry';
import {
  type ClientDuplexStream,
  credentials,
  type GrpcObject,
  loadPackageDefinition,
  type ServiceClientConstructor,
} from '@grpc/grpc-js';
import { loadSync, type MessageTypeDefinition } from '@grpc/proto-loader';
import { repositoryRoot } from '../harness/repository.js';
import { cpuTimeUs } from './process-stats.js';
import { percentile } from './statistics.js';

const AT_ONCE = 50;
const WARMUP_ROUNDS = 3;
const TYPES = 'type.googleapis.com/envoy.config.';
const CLUSTERS = `${TYPES}cluster.v3.Cluster`;
const ENDPOINTS = `${TYPES}endpoint.v3.ClusterLoadAssignment`;
const SECRETS = 'type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret';
const PROTO = { includeDirs: [join(repositoryRoot(), 'apps/platform/proto')], defaults: true };

/** What the program prints for one server. */
export interface XdsProxiesResult {
  /** From the call that changes an instance until a proxy has it, over all proxies and changes. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** What a proxy is sent for one change. */
  readonly resourcesPerChange: number;
  readonly bytesPerChange: number;
  /** Of the process with coordinator and platform, for one change to all proxies. */
  readonly cpuMsPerChange: number;
}

interface Answer {
  readonly typeUrl: string;
  readonly nonce: string;
  readonly resources: readonly { readonly name: string; readonly resource: { readonly value: Buffer } }[];
}

type Stream = ClientDuplexStream<object, Answer>;

interface Server {
  readonly grpc: string;
  readonly connect: string;
  readonly pid: string | undefined;
  readonly hasMutualTls: boolean;
}

interface Size {
  readonly proxies: number;
  readonly services: number;
  readonly perService: number;
}

const definition = loadPackageDefinition(loadSync('envoy/service/discovery/v3/discovery.proto', PROTO));
const cluster = loadSync('envoy/config/cluster/v3/cluster.proto', PROTO)['envoy.config.cluster.v3.Cluster'];

function endpointsNameOf(bytes: Buffer): string {
  type Cluster = { readonly edsClusterConfig: { readonly serviceName: string } };
  return (cluster as MessageTypeDefinition<object, Cluster>).deserialize(bytes).edsClusterConfig.serviceName;
}

/** Connects a proxy that follows everything; resolves when it has it. `onChange` gets every later answer. */
function startProxy(server: Server, id: number, services: number, onChange: (answer: Answer) => void): Promise<void> {
  const found = ['envoy', 'service', 'discovery', 'v3', 'AggregatedDiscoveryService'].reduce<unknown>(
    (at, name) => (at as GrpcObject)[name],
    definition,
  );
  const options = { 'grpc.use_local_subchannel_pool': 1 };
  const client = new (found as ServiceClientConstructor)(server.grpc, credentials.createInsecure(), options);
  const stream = (client['DeltaAggregatedResources'] as () => Stream).call(client);
  const secrets = server.hasMutualTls ? ['corral:identity', 'corral:trust'] : [];
  return new Promise((resolve, reject) => {
    let missing = services + secrets.length;
    stream.on('error', reject);
    stream.on('data', (answer: Answer) => {
      const isNews = missing <= 0;
      if (isNews) onChange(answer);
      stream.write({ typeUrl: answer.typeUrl, responseNonce: answer.nonce });
      if (answer.typeUrl === CLUSTERS) {
        if (secrets.length > 0) stream.write({ typeUrl: SECRETS, resourceNamesSubscribe: secrets });
        const names = answer.resources.map(({ resource }) => endpointsNameOf(resource.value));
        stream.write({ typeUrl: ENDPOINTS, resourceNamesSubscribe: names });
      } else if (!isNews) {
        missing -= answer.resources.length;
        if (missing <= 0) resolve();
      }
    });
    const metadata = { fields: { identity: { boolValue: server.hasMutualTls } } };
    stream.write({ node: { id: `proxy-${id}`, cluster: 'bench', metadata }, typeUrl: CLUSTERS });
  });
}

async function inBatches<T>(count: number, start: (i: number) => Promise<T>): Promise<T[]> {
  const done: T[] = [];
  for (let i = 0; i < count; i += AT_ONCE) {
    done.push(...(await Promise.all(Array.from({ length: Math.min(AT_ONCE, count - i) }, (_, j) => start(i + j)))));
  }
  return done;
}

/** One server with its endpoints and proxies. */
interface Mesh {
  /** Changes one endpoint, and resolves when all proxies know. Rounds below 0 are not counted. */
  change(round: number): Promise<void>;
  result(rounds: number): XdsProxiesResult;
}

async function startMesh(server: Server, { perService, proxies, services }: Size): Promise<Mesh> {
  const registry = new Registry(await Client.connect({ connect: server.connect, sessionTimeoutMs: 40_000 }));
  const metadata: Record<string, string> = server.hasMutualTls ? { meshPort: '8080' } : {};
  const register = (i: number): Promise<Registration> =>
    registry.register({
      service: `service-${i % services}`,
      address: `127.0.${i >> 8}.${i & 255}`,
      port: 8080,
      metadata,
    });
  const registrations = await inBatches(services * perService, register);

  const latenciesMs: number[] = [];
  let changedAtMs = 0;
  let missing = 0;
  let arrived = (): void => undefined;
  let resources = 0;
  let bytes = 0;
  const onChange = (answer: Answer): void => {
    latenciesMs.push(performance.now() - changedAtMs);
    resources += answer.resources.length;
    bytes += answer.resources.reduce((sum, { resource }) => sum + resource.value.length, 0);
    missing -= 1;
    if (missing === 0) arrived();
  };
  await inBatches(proxies, (i) => startProxy(server, i, services, onChange));

  const cpuUs = (): number => (server.pid === undefined ? 0 : cpuTimeUs(Number(server.pid)));
  let cpuAtStartUs = 0;
  return {
    async change(round) {
      if (round === 0) [latenciesMs.length, resources, bytes, cpuAtStartUs] = [0, 0, 0, cpuUs()];
      const all = new Promise<void>((resolve) => (arrived = resolve));
      missing = proxies;
      changedAtMs = performance.now();
      await Promise.all([registrations[round + WARMUP_ROUNDS]!.update({ weight: 2 }), all]);
    },
    result: (rounds) => ({
      p50Ms: percentile(latenciesMs, 50),
      p99Ms: percentile(latenciesMs, 99),
      resourcesPerChange: resources / (proxies * rounds),
      bytesPerChange: bytes / (proxies * rounds),
      cpuMsPerChange: (cpuUs() - cpuAtStartUs) / 1000 / rounds,
    }),
  };
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      grpc: { type: 'string', multiple: true, default: ['127.0.0.1:8182'] },
      connect: { type: 'string', multiple: true, default: ['127.0.0.1:2181'] },
      proxies: { type: 'string', default: '1000' },
      services: { type: 'string', default: '100' },
      instances: { type: 'string', default: '100' },
      rounds: { type: 'string', default: '100' },
      pid: { type: 'string', multiple: true, default: [] },
    },
  });
  const size = {
    proxies: Number(values.proxies),
    services: Number(values.services),
    perService: Number(values.instances),
  };
  const meshes: Mesh[] = [];
  for (const [at, grpc] of values.grpc.entries()) {
    meshes.push(
      await startMesh({ grpc, connect: values.connect[at]!, pid: values.pid[at], hasMutualTls: at > 0 }, size),
    );
  }
  const rounds = Number(values.rounds);
  for (let round = -WARMUP_ROUNDS; round < rounds; round += 1) {
    for (const mesh of meshes) await mesh.change(round);
  }
  process.stdout.write(`${JSON.stringify(meshes.map((mesh) => mesh.result(rounds)))}\n`);
}

main().then(
  () => process.exit(0),
  (error: unknown) => {
    process.stderr.write(`${String(error)}\n`);
    process.exit(1);
  },
);
