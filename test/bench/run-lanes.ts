/**
 * The row of lanes: the CPU time of a service for a request that makes one call by name, without a lane and with one.
 * `CORRAL_BENCH_CONTROL` names a built checkout without lanes to compare with.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { takeFreePorts } from '../harness/free-ports.js';
import { repositoryRoot } from '../harness/repository.js';
import { DEFAULT_PORT_RANGE } from '../harness/server-options.js';
import { TestProcess } from '../harness/test-process.js';
import { ANY_PORTS, PlatformProcess } from '../system/e2e/platform/platform-process.js';
import type { BenchOptions } from './options.js';
import { threadTimeUs } from './process-stats.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

const ROUNDS = 9;
const WARM_UP_ROUNDS = 5;
const REQUESTS = 2000;
const CONNECTIONS = 8;
const PROGRAM = fileURLToPath(new URL('peers/lane-service.js', import.meta.url));
const IN_LANE = { baggage: 'corral-lane=pr-42' };

interface Service {
  readonly program: TestProcess;
  readonly port: number;
}

async function cpuUsPerRequest({ port, program }: Service, headers: Record<string, string>): Promise<number> {
  const agent = new Agent({ keepAlive: true });
  const beforeUs = threadTimeUs(program.pid);
  const loop = async (): Promise<void> => {
    for (let count = 0; count < REQUESTS / CONNECTIONS; count += 1) {
      const [response] = (await once(get({ agent, headers, host: '127.0.0.1', port }), 'response')) as [
        IncomingMessage,
      ];
      await once(response.resume(), 'end');
    }
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, loop)).finally(() => agent.destroy());
  return (threadTimeUs(program.pid) - beforeUs) / REQUESTS;
}

export async function measureLanes(options: BenchOptions): Promise<Figure[]> {
  const directory = mkdtempSync(join(options.directory, 'corral-bench-lanes-'));
  const ends: (() => unknown)[] = [() => rmSync(directory, { recursive: true, force: true })];
  try {
    writeFileSync(
      join(directory, 'corral.yaml'),
      'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n',
    );
    const server = await PlatformProcess.start({
      commandLine: ['serve', 'corral.yaml'],
      directory,
      environment: ANY_PORTS,
    });
    ends.unshift(() => server.stop());
    const start = async (name: string, build = repositoryRoot(), lane?: string): Promise<Service> => {
      const [port] = (await takeFreePorts(DEFAULT_PORT_RANGE, 1)) as [number];
      const args = [PROGRAM, join(build, 'libs/services/sdk/dist/index.js'), name, String(port)];
      const program = new TestProcess(process.execPath, args, {
        environment: { CORRAL_URL: server.url, CORRAL_LANE: lane },
      });
      ends.unshift(() => program.kill());
      await program.untilOutput(/^started/m);
      return { port, program };
    };
    await Promise.all([start('pricing'), start('pricing', repositoryRoot(), 'pr-42')]);
    const control = process.env['CORRAL_BENCH_CONTROL'];
    const [plain, mixed] = await Promise.all([start('plain'), start('mixed')]);
    const cases = [
      { title: 'without a lane', service: plain, headers: {} },
      { title: 'in a lane', service: mixed, headers: IN_LANE },
      { title: 'without a lane, within a minute of one', service: mixed, headers: {} },
      ...(control ? [{ title: 'of the control', service: await start('control', control), headers: {} }] : []),
    ].map((each) => ({ ...each, samples: [] as number[] }));
    for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1)
      for (const { headers, samples, service } of cases) samples.push(await cpuUsPerRequest(service, headers));
    return cases.map(({ samples, title }) => ({
      title: `CPU for a request ${title}`,
      unit: 'µs',
      corral: median(samples.slice(WARM_UP_ROUNDS)),
      apache: undefined,
      goal: undefined,
    }));
  } finally {
    for (const end of ends) await end();
  }
}
