/**
 * A candidate of a failover group in a process of its own: `node candidate.js ADDRESS ID SESSION_TIMEOUT_MS`. It prints what it does with the time, and
 * counts in `/orders` while it is active.
 */
import { Client, FencedError } from '@corral/client';
import { FailoverGroup } from '@corral/failover';
import { setTimeout as delay } from 'node:timers/promises';

const [connect = '', id = '', sessionTimeoutMs] = process.argv.slice(2);
const print = (event: string): void => void process.stdout.write(`${Date.now()} ${event}\n`);

const client = await Client.connect({ connect, sessionTimeoutMs: Number(sessionTimeoutMs) });
await client.ensurePath('/orders', { mode: 'persistent' });
const fence = async (old: { readonly id: string }): Promise<void> => print(`fences ${old.id}`);
const group = new FailoverGroup(client, 'orders-db', { id, fence });

await group.run(async (term) => {
  print('acts');
  while (!term.signal.aborted) {
    await client.set('/orders', id, { fence: term.fence }).catch((error: unknown) => {
      if (error instanceof FencedError) print('write rejected');
    });
    await delay(5);
  }
  print('ends');
});
