/** Real processes that hold a lock and stand still for longer than their session lives. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Mutex } from '@corral/recipes';
import { RunningProgram, type RunningServer } from '../../../harness/index.js';
import { describeWith } from '../../../harness/requirements.js';
import { eventually } from '../support/eventually.js';
import { needsServer, startServer } from '../support/servers.js';

const PROGRAM = 'test/dist/system/chaos/holders/holder.js';
const SESSION_TIMEOUT_MS = 6000;
const STALL_MS = 2 * SESSION_TIMEOUT_MS;
const TIMEOUT_MS = 60_000;

describeWith('a process that holds a lock', [needsServer], () => {
  let server: RunningServer;
  let client: Client;

  beforeAll(async () => {
    server = await startServer();
    client = await Client.connect(`127.0.0.1:${server.clientPort}`);
  }, TIMEOUT_MS);

  afterAll(async () => {
    await client.close();
    await server.stop();
  }, TIMEOUT_MS);

  /** Starts a holder, and resolves when it holds the lock. */
  async function hold(path: string, stall: number | 'SIGSTOP'): Promise<RunningProgram> {
    const args = [`127.0.0.1:${server.clientPort}`, path, String(SESSION_TIMEOUT_MS), String(stall)];
    const holder = new RunningProgram(PROGRAM, args);
    await eventually('the holder holds', () => holder.lines.length > 0);
    return holder;
  }

  it(
    'knows that it has lost it in the first line that runs after SIGSTOP and SIGCONT',
    async () => {
      const holder = await hold('/locks/stopped', 'SIGSTOP');
      const grant = await new Mutex(client, '/locks/stopped').acquire();
      holder.signal('SIGCONT');
      await holder.ended();
      expect([holder.lines, grant.isHeld]).toEqual([[...Array<string>(9).fill('held'), 'lost'], true]);
      await grant.release();
    },
    TIMEOUT_MS,
  );

  it(
    'knows it in the first line that runs after the event loop was busy',
    async () => {
      const holder = await hold('/locks/busy', STALL_MS);
      const grant = await new Mutex(client, '/locks/busy').acquire();
      await holder.ended();
      const { lines } = holder;
      expect([new Set(lines.slice(0, -1)), lines.at(-1), grant.isHeld]).toEqual([new Set(['held']), 'lost', true]);
      expect(lines).toHaveLength(10);
      await grant.release();
    },
    TIMEOUT_MS,
  );
});
