/**
 * What a registry costs its server: many instances with a lease each, their heartbeats, and subscribers that are told of changes.
 * Prints one line of JSON.
 *
 *   node test/dist/bench/leases/lease-load.js --http 127.0.0.1:8181 --grpc 127.0.0.1:8182 --pid 4711
 */
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { anonymousMemoryMb, cpuTimeUs } from '../process-stats.js';
import { percentile } from '../statistics.js';
import { corralApi } from './corral-api.js';
import { HttpPool, type JsonRequest } from './http-pool.js';
import type { BenchInstance, RegistryApi } from './registry-api.js';
import type { ServerAddresses, Subscribe } from './subscribers.js';

const SERVICES = 100;
const CONNECTIONS = 64;
/** Heartbeats in one request of an agent. */
const BATCH = 100;
const BATCH_ROUNDS = 10;
const HEARTBEAT_EVERY_MS = 5_000;
/** Heartbeats are spread evenly, as those of independent programs are. */
const PACE_MS = 2;
const SUBSCRIBERS = 1_000;
const CHANGES = 30;
const CHANGE_EVERY_MS = 400;

/** What it costs to tell one subscriber, and how long after the request for the change half of them know. */
export interface PushResult {
  readonly p50Ms: number;
  readonly cpuUs: number;
}

/** What the program prints. CPU is that of the server. */
export interface LeaseLoadResult {
  readonly registrationCpuUs: number;
  readonly heartbeatCpuUs: number;
  /** The same when `BATCH` of them share a request. */
  readonly batchedHeartbeatCpuUs: number;
  /** Beyond the idle server. */
  readonly memoryMb: number;
  /** By the kind of subscription. */
  readonly pushes: Readonly<Record<string, PushResult>>;
}

/** The server under load. */
interface Target {
  readonly api: RegistryApi;
  readonly server: ServerAddresses;
  readonly pid: number;
  readonly http: HttpPool;
}

const instanceOf = (index: number): BenchInstance => ({
  service: `service-${String(index % SERVICES).padStart(3, '0')}`,
  id: `instance-${index}`,
});

/** CPU that the server took for each of `count` operations. */
async function cpuUsEach(pid: number, count: number, work: () => Promise<unknown>): Promise<number> {
  const beforeUs = cpuTimeUs(pid);
  await work();
  return (cpuTimeUs(pid) - beforeUs) / count;
}

/** Sends every heartbeat once in each interval, for so many of them. */
async function beat({ http }: Target, heartbeats: readonly JsonRequest[], rounds: number): Promise<void> {
  const total = heartbeats.length * rounds;
  const startMs = performance.now();
  const answers: Promise<string>[] = [];
  while (answers.length < total) {
    const due = Math.min(total, ((performance.now() - startMs) * heartbeats.length) / HEARTBEAT_EVERY_MS);
    while (answers.length < due) answers.push(http.send(heartbeats[answers.length % heartbeats.length]!));
    await delay(PACE_MS);
  }
  await Promise.all(answers);
}

async function beatInBatches({ api, http, pid }: Target, all: readonly BenchInstance[]): Promise<number> {
  const batches = Array.from({ length: all.length / BATCH }, (_, index) =>
    all.slice(index * BATCH, (index + 1) * BATCH),
  );
  const round = (): Promise<unknown> => Promise.all(batches.map((batch) => http.send(api.renewMany(batch))));
  await round();
  return cpuUsEach(pid, BATCH_ROUNDS * all.length, async () => {
    for (let count = 0; count < BATCH_ROUNDS; count += 1) await round();
  });
}

async function push({ api, server, pid, http }: Target, subscribe: Subscribe): Promise<PushResult> {
  const heardMs = new Array<number>(SUBSCRIBERS).fill(0);
  const subscriptions = await Promise.all(
    heardMs.map((_, index) => subscribe(server, () => (heardMs[index] ||= performance.now()))),
  );
  while (heardMs.includes(0)) await delay(CHANGE_EVERY_MS);
  await delay(CHANGE_EVERY_MS);
  const latenciesMs: number[] = [];
  const cpuUs = await cpuUsEach(pid, CHANGES * SUBSCRIBERS, async () => {
    for (let change = 0; change < CHANGES; change += 1) {
      heardMs.fill(0);
      const startMs = performance.now();
      await api.change(http, instanceOf(0), `value ${change} ${startMs}`);
      await delay(CHANGE_EVERY_MS);
      while (heardMs.includes(0)) await delay(CHANGE_EVERY_MS);
      for (const ms of heardMs) latenciesMs.push(ms - startMs);
    }
  });
  for (const subscription of subscriptions) subscription.close();
  return { p50Ms: percentile(latenciesMs, 50), cpuUs };
}

/** Says on standard error how far the program is. */
function report(what: string, figure: object | number): void {
  process.stderr.write(`${what} ${JSON.stringify(figure)}\n`);
}

async function measure(target: Target, instances: number): Promise<LeaseLoadResult> {
  const { api, http, pid } = target;
  const idleMb = anonymousMemoryMb(pid);
  const all = Array.from({ length: instances }, (_, index) => instanceOf(index));
  const register = (some: readonly BenchInstance[]): Promise<JsonRequest[]> =>
    Promise.all(some.map((instance) => api.register(http, instance)));
  // The first ones warm the server up.
  const warmUp = instances / 5;
  const heartbeats = await register(all.slice(0, warmUp));
  const registrationCpuUs = await cpuUsEach(pid, instances - warmUp, async () => {
    heartbeats.push(...(await register(all.slice(warmUp))));
  });
  report('registrationCpuUs', registrationCpuUs);
  await beat(target, heartbeats, 2);
  const heartbeatCpuUs = await cpuUsEach(pid, 2 * instances, () => beat(target, heartbeats, 2));
  const memoryMb = anonymousMemoryMb(pid) - idleMb;
  report('heartbeatCpuUs', heartbeatCpuUs);
  report('memoryMb', memoryMb);
  const batchedHeartbeatCpuUs = await beatInBatches(target, all);
  report('batchedHeartbeatCpuUs', batchedHeartbeatCpuUs);
  const pushes: Record<string, PushResult> = {};
  for (const [kind, subscribe] of Object.entries(api.subscriptions(instanceOf(0).service))) {
    pushes[kind] = await push(target, subscribe);
    report(kind, pushes[kind]);
  }
  return { registrationCpuUs, heartbeatCpuUs, batchedHeartbeatCpuUs, memoryMb, pushes };
}

const { values } = parseArgs({
  options: {
    http: { type: 'string', default: '127.0.0.1:8181' },
    grpc: { type: 'string', default: '127.0.0.1:8182' },
    pid: { type: 'string', default: '' },
    instances: { type: 'string', default: '10000' },
  },
});
const server = { http: values.http, grpc: values.grpc };
const http = await HttpPool.open(server.http, CONNECTIONS);
const result = await measure({ api: corralApi, server, pid: Number(values.pid), http }, Number(values.instances));
http.close();
process.stdout.write(`${JSON.stringify(result)}\n`);
