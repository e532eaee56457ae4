/** `--baseline` for the platform: both builds get the same short bursts of requests at the same time, so that a busy machine affects both alike. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { PlatformProcess } from '../system/e2e/platform/platform-process.js';
import { corralApi } from './leases/corral-api.js';
import { GrpcConnection } from './leases/grpc-connection.js';
import { HttpPool, type JsonRequest } from './leases/http-pool.js';
import type { BenchInstance } from './leases/registry-api.js';
import type { Closeable, ServerAddresses } from './leases/subscribers.js';
import type { BenchOptions } from './options.js';
import { threadTimeUs } from './process-stats.js';
import type { Comparison } from './run-baseline.js';
import { CONFIGURATION } from './run-leases.js';

const BUDGET = 1.1;
const INSTANCES = 500;
const SERVICES = 5;
const CONNECTIONS = 16;
const SUBSCRIBERS = 250;
/** The number of bursts in one round. The first round is a warm-up. */
const BURSTS = 5;
const APPLICATION = '/v1/config/namespaces/shop/applications/web';

interface Build {
  readonly platform: PlatformProcess;
  readonly addresses: ServerAddresses;
  readonly http: HttpPool;
  readonly heartbeats: readonly JsonRequest[];
}

/** Resolves with the number of its operations. */
type Burst = () => Promise<number>;
/** Prepares a build, and adds what must be closed afterwards to `opened`. */
type Load = (build: Build, opened: Closeable[]) => Burst | Promise<Burst>;

const instanceOf = (index: number): BenchInstance => ({ service: `service-${index % SERVICES}`, id: `i-${index}` });
const { service: SERVICE } = instanceOf(0);

const sendAll = (http: HttpPool, requests: readonly JsonRequest[]): Promise<number> =>
  Promise.all(requests.map((request) => http.send(request))).then(({ length }) => length);

const httpRead =
  (path: string): Load =>
  ({ http }) =>
  () =>
    sendAll(http, new Array<JsonRequest>(500).fill({ method: 'GET', path }));

const grpcRead: Load = async ({ addresses }, opened) => {
  const connection = await GrpcConnection.open(addresses.grpc);
  opened.push(connection);
  return async () => {
    const count = 200;
    for (let index = 0; index < count; index += 1) await connection.unary(corralApi.list(SERVICE));
    return count;
  };
};

const push =
  (kind: string): Load =>
  async ({ addresses, http }, opened) => {
    const subscribe = corralApi.subscriptions(SERVICE)[kind]!;
    const hasHeard = new Array<boolean>(SUBSCRIBERS).fill(false);
    const untilAllHeard = async (): Promise<void> => {
      do await delay(50);
      while (hasHeard.includes(false));
    };
    opened.push(...(await Promise.all(hasHeard.map((_, at) => subscribe(addresses, () => (hasHeard[at] = true))))));
    await untilAllHeard();
    return async () => {
      const changes = 2;
      for (let change = 0; change < changes; change += 1) {
        hasHeard.fill(false);
        await corralApi.change(http, instanceOf(0), String(performance.now()));
        await untilAllHeard();
      }
      return changes * SUBSCRIBERS;
    };
  };

const LOADS: Readonly<Record<string, Load>> = {
  heartbeat: (build) => () => sendAll(build.http, build.heartbeats),
  'HTTP read of 100 instances': httpRead(`/v1/registry/services/${SERVICE}/instances`),
  'HTTP read of a configuration': httpRead(`${APPLICATION}/effective`),
  'gRPC read of 100 instances': grpcRead,
  'push by server-sent event': push('SSE'),
  'push by gRPC': push('gRPC'),
  'push by long poll': push('long poll'),
};

async function fill(platform: PlatformProcess): Promise<Build> {
  const addresses = { http: new URL(platform.url).host, grpc: platform.grpcAddress };
  const http = await HttpPool.open(addresses.http, CONNECTIONS);
  const changes = [{ name: 'main', format: 'json', content: '{"vat":19}' }];
  await http.send({ method: 'POST', path: `${APPLICATION}/releases`, body: { changes } });
  const registered = Array.from({ length: INSTANCES }, (_, index) => corralApi.register(http, instanceOf(index)));
  return { platform, addresses, http, heartbeats: await Promise.all(registered) };
}

/** Microseconds of CPU per operation, for each build. */
async function measureRound(builds: readonly Build[], bursts: readonly Burst[]): Promise<[number, number]> {
  const beforeUs = builds.map(({ platform }) => threadTimeUs(platform.pid));
  const counts = [0, 0];
  for (let burst = 0; burst < BURSTS; burst += 1) {
    const done = await Promise.all(bursts.map((run) => run()));
    for (const [at, count] of done.entries()) counts[at]! += count;
  }
  const usEach = (at: number): number => (threadTimeUs(builds[at]!.platform.pid) - beforeUs[at]!) / counts[at]!;
  return [usEach(0), usEach(1)];
}

/** `programs` are the baseline's and this build's. */
export async function comparePlatforms(
  programs: readonly [string, string],
  { directory: parent, nodeArguments, rounds }: BenchOptions,
  progress: (line: string) => void,
): Promise<Comparison[]> {
  const home = mkdtempSync(join(parent, 'corral-bench-platforms-'));
  const platforms: PlatformProcess[] = [];
  try {
    for (const mainFile of programs) {
      const directory = mkdtempSync(join(home, 'build-'));
      writeFileSync(join(directory, 'corral.yaml'), CONFIGURATION);
      const commandLine = ['serve', 'corral.yaml'];
      platforms.push(await PlatformProcess.start({ commandLine, directory, mainFile, nodeArguments }));
    }
    const builds = await Promise.all(platforms.map(fill));
    const comparisons: Comparison[] = [];
    for (const [title, load] of Object.entries(LOADS)) {
      const opened: Closeable[] = [];
      const bursts = await Promise.all(builds.map(async (build) => load(build, opened)));
      const pairs: [number, number][] = [];
      for (let round = 0; round <= rounds; round += 1) pairs.push(await measureRound(builds, bursts));
      progress(`${title}: ${pairs.map((pair) => pair.map((us) => us.toFixed(0)).join(' and ')).join(', ')} us`);
      for (const each of opened) each.close();
      comparisons.push({ title: `${title}: us of CPU each`, pairs: pairs.slice(1), budget: BUDGET });
    }
    for (const { http } of builds) http.close();
    return comparisons;
  } finally {
    await Promise.all(platforms.map((platform) => platform.stop()));
    rmSync(home, { recursive: true, force: true });
  }
}
