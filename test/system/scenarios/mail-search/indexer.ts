/** Indexes the mailboxes of its shards, again and again. `node indexer.js SERVERS ID MAIL_SERVER_URL MAILBOX...` */
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@corral/client';
import { ShardWorker } from '@corral/sharding';

const PAUSE_MS = 10;
const REQUEST_MS_MAX = 10_000;

const [connect = '', id = '', mailServerUrl = '', ...mailboxes] = process.argv.slice(2);
const client = await Client.connect({ connect, sessionTimeoutMs: 10_000 });
const worker = new ShardWorker(client, 'mailboxes', { id });

await worker.serve(async ({ hasKey, signal }) => {
  const own = mailboxes.filter(hasKey);
  while (!signal.aborted) {
    for (const mailbox of own) {
      // Two indexers would destroy the index of a mailbox: the signal ends the request before another one begins.
      const limited = AbortSignal.any([signal, AbortSignal.timeout(REQUEST_MS_MAX)]);
      await fetch(`${mailServerUrl}/${mailbox}/${id}`, { signal: limited });
    }
    await delay(PAUSE_MS, undefined, { signal });
  }
});
