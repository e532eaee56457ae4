/**
 * Holds locks by sessions. It runs in a thread of its own, because the generator's event loop stalls while thousands of its clients
 * reconnect. It posts one message when all locks are held, and then the name of each lock that is lost.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { Client } from '@corral/client';
import { silentLogger } from '@corral/primitives';
import { Mutex } from '@corral/recipes';

export interface SessionHolders {
  readonly connect: string;
  readonly sessionTimeoutMs: number;
  readonly count: number;
}

async function hold(client: Client, name: string): Promise<void> {
  const { signal } = await new Mutex(client, `/locks/${name}`).acquire();
  signal.addEventListener('abort', () => {
    parentPort!.postMessage(name);
    void hold(client, `${name}-again`);
  });
}

const { connect, count, sessionTimeoutMs } = workerData as SessionHolders;
for (let index = 0; index < count; index += 1) {
  await hold(await Client.connect({ connect, sessionTimeoutMs, logger: silentLogger }), `session-${index}`);
}
parentPort!.postMessage('held');
