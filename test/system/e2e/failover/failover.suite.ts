/** A failover group of real processes, on any server. */
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Failover } from '@corral/failover';
import { RunningProgram, type RunningServer } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';

const PROGRAM = 'test/dist/system/e2e/failover/candidate.js';
const GROUP = 'orders-db';
const SESSION_TIMEOUT_MS = 6000;
const TIMEOUT_MS = 60_000;

export function failoverSuite(startServer: () => Promise<RunningServer>): void {
  let server: RunningServer;
  let client: Client;
  let failover: Failover;
  let processes: Map<string, RunningProgram>;

  beforeEach(async () => {
    server = await startServer();
    client = await Client.connect(`127.0.0.1:${server.clientPort}`);
    failover = new Failover(client);
    processes = new Map();
    await start('db-1');
    await untilHeard('db-1 acts');
    await start('db-2');
  }, TIMEOUT_MS);

  afterEach(async () => {
    await Promise.all([...processes.values()].map((child) => child.stop('SIGKILL')));
    await client.close();
    await server.stop();
  }, TIMEOUT_MS);

  async function start(id: string): Promise<void> {
    const args = [`127.0.0.1:${server.clientPort}`, id, String(SESSION_TIMEOUT_MS)];
    processes.set(id, new RunningProgram(PROGRAM, args));
    await until(
      `${id} takes part`,
      () => failover.status(GROUP),
      ({ candidates }) => candidates.some((candidate) => candidate.id === id),
    );
  }

  /** What the candidates have done. */
  const events = (): string[] =>
    [...processes].flatMap(([id, { lines }]) => lines.map((line) => `${id} ${line.replace(/^\d+ /, '')}`));

  const untilHeard = (event: string): Promise<unknown> =>
    until(
      event,
      () => Promise.resolve(events()),
      (seen) => seen.includes(event),
    );

  it(
    'a standby fences the active and acts after kill -9',
    async () => {
      processes.get('db-1')!.signal('SIGKILL');
      await untilHeard('db-2 acts');
      expect(events().filter((event) => event.startsWith('db-2'))).toEqual(['db-2 fences db-1', 'db-2 acts']);
    },
    TIMEOUT_MS,
  );

  it(
    'an active that was stopped finds that it is active no more, and changes nothing',
    async () => {
      processes.get('db-1')!.signal('SIGSTOP');
      await untilHeard('db-2 acts');
      processes.get('db-1')!.signal('SIGCONT');
      await untilHeard('db-1 ends');
      const last = await until(
        'db-2 writes',
        async () => (await client.get('/orders')).data.toString(),
        (writer) => writer === 'db-2',
      );
      expect([last, (await failover.activeOf(GROUP))?.id]).toEqual(['db-2', 'db-2']);
    },
    TIMEOUT_MS,
  );

  it(
    'an operator has another candidate act, without fencing',
    async () => {
      const transition = await failover.switchover(GROUP, { to: 'db-2', askedBy: 'ada' });
      await untilHeard('db-1 ends');
      await untilHeard('db-2 acts');
      expect([transition.askedBy, transition.oldActive]).toEqual(['ada', 'stopped']);
      expect(events().sort()).toEqual(['db-1 acts', 'db-1 ends', 'db-2 acts']);
    },
    TIMEOUT_MS,
  );
}
