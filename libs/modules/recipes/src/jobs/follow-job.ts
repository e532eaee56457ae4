/** Tells the replicas of a job when a run waits for one of them, or must stop. */
import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { Wakeup } from '../contenders/wakeup.js';
import { untilAnswered } from '../session-trouble.js';
import { type JobOrders, ordersChangeAtMs, ordersOf } from './due.js';
import { jobLockPathOf, jobRecordPathOf } from './job-record.js';
import { readOwnCopy, type StoredJob } from './job-store.js';

/** The changes of this time are read together, so that a short run costs one reading. */
const GATHER_MS = 200;
/** A long wait is cut into parts, because the time of day may be set meanwhile. */
const WAIT_MS_MAX = 600_000;

/** Yields the orders now and after each change, until the signal aborts. `nowMs` is the servers' clock. @throws the signal's reason */
export async function* followJob(
  client: Client,
  name: string,
  nowMs: () => number,
  signal: AbortSignal,
): AsyncGenerator<JobOrders> {
  const clock = client.lifetime.host.clock.background;
  const wakeup = new Wakeup(client);
  let lastText: string | undefined;
  try {
    for (;;) {
      const job = await untilAnswered(() => readAndWatch(client, name, wakeup, signal));
      const readAtMs = nowMs();
      const orders = ordersOf(job, readAtMs);
      const text = JSON.stringify(orders);
      if (text !== lastText) yield orders;
      lastText = text;
      const waitMs = Math.min(WAIT_MS_MAX, ordersChangeAtMs(job.record, readAtMs) - nowMs());
      const cancel = clock.after(Math.max(0, waitMs), wakeup.now);
      await wakeup.changed(signal).finally(cancel);
      await clock.sleep(GATHER_MS, signal);
    }
  } finally {
    wakeup.close();
  }
}

/** The lock is watched only while it is held, because whoever takes it for a run also writes the record. */
async function readAndWatch(client: Client, name: string, wakeup: Wakeup, signal: AbortSignal): Promise<StoredJob> {
  const recordPath = jobRecordPathOf(name);
  const [, job] = await Promise.all([
    client.existsWithWatch(recordPath, wakeup.watcherOf(recordPath), { signal }),
    readOwnCopy(client, name, { signal }),
  ]);
  if (!job.isLocked) return job;
  const lockPath = jobLockPathOf(name);
  const holders = await client
    .childrenWithWatch(lockPath, wakeup.watcherOf(lockPath), { signal })
    .then(({ children }) => children, noneIfMissing);
  if (holders.length === 0) wakeup.now();
  return job;
}
