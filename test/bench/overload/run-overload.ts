/** One platform on three members at three times its capacity, and then the members under a flood of their own clients. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { type BenchOptions, OVERLOAD_LOADS, type OverloadLoad } from '../options.js';
import type { Goal } from '../rows.js';
import { runProgram } from '../run-program.js';
import { startServers } from '../servers.js';
import type { Figure } from '../table.js';
import { runZkload } from '../zkload.js';
import type { Phase } from './flood.js';
import { Holders } from './holders.js';
import { idOf, INSTANCES, pathOf } from './loads.js';

const MEMBER_PORT = 23_400;
const MEMBER_FLOOD_SECONDS = 15;
const MEMBER_FLOOD = ['-m', 'set', '-c', '300', '-w', '256', '-s', '100'];
const NONE: Goal = { kind: 'value-at-most', bound: 0 };
const USEFUL: Goal = { kind: 'value-at-least', bound: 80 };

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
      commandLine: ['platform', '--server', connect],
      nodeArguments: options.nodeArguments,
      // One address stands for all callers, so its rate limits are off.
      environment: {
        ...ANY_PORTS,
        CORRAL_PLATFORM_LIMITS_READS_PER_SECOND_MAX: '0',
        CORRAL_PLATFORM_LIMITS_WRITES_PER_SECOND_MAX: '0',
      },
    });
    stops.push(() => platform.stop());
    const api = new HttpApi(platform.url);
    for (let index = 0; index < INSTANCES; index += 1) {
      await api.send('POST', pathOf(index), { id: idOf(index), address: '127.0.0.7', ttlMs: 600_000 });
    }
    const holders = await Holders.start(platform, connect);
    stops.push(() => holders.close());
    const figures: Figure[] = [];
    const survival = (name: string): Figure[] => {
      const { failures, heartbeatP99Ms } = holders.take();
      return [
        figure(`${name}: heartbeat p99`, 'ms', heartbeatP99Ms),
        figure(`${name}: failed renewals and lost locks`, '', failures, NONE),
      ];
    };
    for (const name of options.load === undefined ? OVERLOAD_LOADS : [options.load]) {
      progress(`overload: ${name}`);
      figures.push(...(await overload(platform, name, options)), ...survival(name));
    }
    if (options.load !== undefined) return figures;
    progress('overload: members');
    const { ratePerSecond, p99Us } = await runZkload(zkload, members, MEMBER_FLOOD, MEMBER_FLOOD_SECONDS);
    figures.push(figure('members: sets', '/s', ratePerSecond), figure('members: their p99', 'ms', p99Us / 1000));
    return [...figures, ...survival('members')];
  } finally {
    for (const stop of stops.reverse()) await stop();
  }
}

async function overload(platform: PlatformProcess, load: OverloadLoad, options: BenchOptions): Promise<Figure[]> {
  const { measureSeconds, warmupSeconds } = options;
  const address = load.startsWith('grpc') ? platform.grpcAddress : new URL(platform.url).host;
  const settings = [address, platform.pid, load, warmupSeconds, measureSeconds].map(String);
  const phases = await runProgram<Phase[]>('overload/flood', settings);
  return phases.flatMap(({ drift, memoryMb, name, p50Ms, peak, rejected, unexplained, useful }) => [
    figure(`${load}, ${name}: peak`, '/s', peak),
    figure(`${load}, ${name}: drift of the peak`, '%', (100 * drift) / peak),
    figure(`${load}, ${name}: useful, of the peak`, '%', (100 * useful) / peak, USEFUL),
    figure(`${load}, ${name}: their p50`, 'ms', p50Ms),
    figure(`${load}, ${name}: rejected`, '/s', rejected),
    figure(`${load}, ${name}: failures without Retry-After`, '', unexplained, NONE),
    figure(`${load}, ${name}: most memory of the platform`, 'MB', memoryMb),
  ]);
}
