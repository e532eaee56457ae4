/** `@Leader` and `@Exclusive` in three NestJS applications, whose clocks differ by seconds. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RunningProgram, type RunningServer, startCorral } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';

interface Event {
  readonly leads?: number;
  readonly reports?: number;
}

const WORKER = 'test/dist/system/e2e/nest/job-worker.js';
const CLOCKS_AHEAD_MS = [0, 4700, -5300];

describe('three instances of an application', () => {
  let server: RunningServer;
  let workers: RunningProgram[] = [];

  beforeAll(async () => {
    server = await startCorral();
    workers = CLOCKS_AHEAD_MS.map((aheadMs) => {
      const environment = { CONNECT: `127.0.0.1:${server.clientPort}`, CLOCK_AHEAD_MS: String(aheadMs) };
      return new RunningProgram(WORKER, [], environment);
    });
  });

  afterAll(async () => {
    await Promise.all(workers.map((worker) => worker.stop('SIGKILL')));
    await server?.stop();
  });

  const eventsOf = <Key extends keyof Event>(key: Key, of = workers): number[] =>
    of
      .flatMap(({ lines }) => lines)
      // Lines that are not JSON belong to Nest's log.
      .filter((line) => line.startsWith('{'))
      .map((line) => (JSON.parse(line) as Event)[key])
      .filter((value) => value !== undefined);

  /** Waits for `count` events of this kind, and returns all of them so far. A failure shows what the applications have printed. */
  const untilThere = async (key: keyof Event, count: number): Promise<number[]> => {
    await until(
      `${count} × ${key}`,
      async () => workers.map(({ output }) => output),
      () => eventsOf(key).length >= count,
      100_000,
    );
    return eventsOf(key);
  };

  it('run a scheduled job once each time, though all clocks fire', async () => {
    const reports = await untilThere('reports', 5);
    expect(new Set(reports).size).toBe(reports.length);
  });

  it.each<[string, NodeJS.Signals]>([
    ['is killed', 'SIGKILL'],
    ['stops', 'SIGTERM'],
  ])('have one leader, and another when it %s', async (_how, signal) => {
    const before = await untilThere('leads', 1);
    const leader = workers.find((worker) => eventsOf('leads', [worker]).includes(Math.max(...before)));
    await leader?.stop(signal);
    const after = await untilThere('leads', before.length + 1);
    expect(after).toHaveLength(before.length + 1);
    expect(new Set(after).size).toBe(after.length);
  });
});
