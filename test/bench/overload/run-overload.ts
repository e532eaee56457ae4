/** One platform on three members at three times its capacity, and then the members under a flood of their own clients. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HttpApi } from '../../e2e/platform/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../e2e/platform/platform-process.js';
import { type JsonRequest, requestText } from '../leases/http-pool.js';
import type { BenchOptions } from '../options.js';
import { anonymousMemoryMb } from '../process-stats.js';
import type { Goal } from '../rows.js';
import { startServers } from '../servers.js';
import { percentile } from '../statistics.js';
import type { Figure } from '../table.js';
import { runZkload } from '../zkload.js';
import { atRate, Callers } from './callers.js';
import { Holders } from './holders.js';

const MEMBER_PORT = 23_400;
const FACTOR = 3;
const PEAK_CONNECTIONS = 256;
/** More than a full queue, so that the platform limits the load and not the generator. */
const CONNECTIONS_MAX = 15_000;
/** An answer that takes longer is of no use to its caller. */
const PATIENCE_MS = 2_000;
const SERVICES = 50;
const INSTANCES_PER_SERVICE = 20;
const MEMBER_FLOOD = ['-m', 'set', '-c', '300', '-w', '256', '-s', '100'];
const NONE: Goal = { kind: 'value-at-most', bound: 0 };

const pathOf = (index: number): string => `/v1/registry/services/service-${index % SERVICES}/instances`;
const idOf = (index: number): string => `instance-${Math.floor(index / SERVICES) % INSTANCES_PER_SERVICE}`;
const list = (index: number): JsonRequest => ({ method: 'GET', path: pathOf(index) });
const change = (index: number): JsonRequest => ({
  method: 'PATCH',
  path: `${pathOf(index)}/${idOf(index)}`,
  body: { metadata: { count: String(index) } },
});

const LOADS: Readonly<Record<string, (index: number) => JsonRequest>> = {
  writes: change,
  reads: list,
};

const figure = (title: string, unit: string, corral: number, goal?: Goal): Figure => ({
  title: `overload, ${title}`,
  unit,
  corral,
  apache: undefined,
  goal,
});

export async function measureOverload(
  zkload: string,
  options: BenchOptions,
  progress: (line: string) => void,
): Promise<Figure[]> {
  const directory = mkdtempSync(join(options.directory, 'corral-bench-overload-'));
  const members = await startServers({ ...options, kind: 'corral', directory, port: MEMBER_PORT }, 3);
  const stops: (() => unknown)[] = [() => rmSync(directory, { recursive: true, force: true }), () => members.stop()];
  try {
    const connect = members.ports.map((port) => `127.0.0.1:${port}`).join(',');
    const platform = await PlatformProcess.start({
      commandLine: ['platform', '--connect', connect],
      nodeArguments: options.nodeArguments,
      // One address stands for all callers, so its rate limits are off.
      environment: {
        ...ANY_PORTS,
        CORRAL_PLATFORM_LIMITS_READS_PER_SECOND_MAX: '0',
        CORRAL_PLATFORM_LIMITS_WRITES_PER_SECOND_MAX: '0',
        CORRAL_PLATFORM_LOG_LEVEL: 'warn',
      },
    });
    stops.push(() => platform.stop());
    const api = new HttpApi(platform.url);
    for (let index = 0; index < SERVICES * INSTANCES_PER_SERVICE; index += 1) {
      await api.send('POST', pathOf(index), { id: idOf(index), address: '127.0.0.7', ttlMs: 600_000 });
    }
    const holders = await Holders.start(platform.url, connect);
    stops.push(() => holders.close());
    const figures: Figure[] = [];
    const survival = (name: string): Figure[] => {
      const { failures, heartbeatP99Ms } = holders.take();
      return [
        figure(`${name}: heartbeat p99`, 'ms', heartbeatP99Ms),
        figure(`${name}: failed renewals and lost locks`, '', failures, NONE),
      ];
    };
    for (const [name, load] of Object.entries(LOADS)) {
      progress(`overload: ${name}`);
      figures.push(...(await overload(platform, name, load, options)), ...survival(name));
    }
    progress('overload: members');
    const { ratePerSecond, p99Us } = await runZkload(zkload, members, MEMBER_FLOOD, options.measureSeconds * FACTOR);
    figures.push(figure('members: sets', '/s', ratePerSecond), figure('members: their p99', 'ms', p99Us / 1000));
    return [...figures, ...survival('members')];
  } finally {
    for (const stop of stops.reverse()) await stop();
  }
}

async function overload(
  platform: PlatformProcess,
  name: string,
  load: (index: number) => JsonRequest,
  { measureSeconds, warmupSeconds }: BenchOptions,
): Promise<Figure[]> {
  const { host, port } = new URL(platform.url);
  const callers = new Callers(Number(port), CONNECTIONS_MAX);
  let count = 0;
  const next = (): string => requestText(host, load((count += 1)));
  try {
    await closedLoop(callers, next, warmupSeconds);
    const peak = await closedLoop(callers, next, measureSeconds);
    await callers.prepare(CONNECTIONS_MAX - 1_000, requestText(host, { method: 'GET', path: '/health/live' }));
    let tally = { sent: 0, useful: [] as number[], unexplained: 0 };
    const stop = atRate(peak * FACTOR, () => {
      const isSent = callers.send(next(), ({ hasRetryAfter, latencyMs, status }) => {
        if (status >= 200 && status < 300) {
          if (latencyMs <= PATIENCE_MS) tally.useful.push(latencyMs);
        } else if (!hasRetryAfter) tally.unexplained += 1;
      });
      tally.sent += Number(isSent);
    });
    await delay(measureSeconds * 1000);
    tally = { ...tally, sent: 0, useful: [] };
    const earlyMb = anonymousMemoryMb(platform.pid);
    const seconds = measureSeconds * FACTOR;
    await delay(seconds * 1000);
    stop();
    const { sent, unexplained, useful } = tally;
    return [
      figure(`${name}: peak`, '/s', peak),
      figure(`${name}: sent`, '/s', sent / seconds),
      figure(`${name}: useful, of the peak`, '%', (100 * useful.length) / seconds / peak, {
        kind: 'value-at-least',
        bound: 80,
      }),
      figure(`${name}: their p50`, 'ms', useful.length === 0 ? NaN : percentile(useful, 50)),
      figure(`${name}: failures without Retry-After`, '', unexplained, NONE),
      figure(`${name}: platform memory after ${measureSeconds} s`, 'MB', earlyMb),
      figure(`${name}: platform memory after ${measureSeconds + seconds} s`, 'MB', anonymousMemoryMb(platform.pid)),
    ];
  } finally {
    callers.close();
  }
}

/** Successful requests per second, when each caller waits for its answer. */
async function closedLoop(callers: Callers, next: () => string, seconds: number): Promise<number> {
  const endsAtMs = performance.now() + seconds * 1000;
  let successes = 0;
  const caller = (end: (value?: never) => void): void => {
    if (performance.now() >= endsAtMs) return end();
    callers.send(next(), ({ status }) => {
      if (status === 200) successes += 1;
      caller(end);
    });
  };
  await Promise.all(Array.from({ length: PEAK_CONNECTIONS }, () => new Promise(caller)));
  return successes / seconds;
}
