import { HostClock, onAbort } from '@corral/timing';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ProblemError } from '../contract/problem.js';
import type { WorkerLease } from '../contract/sharding/responses.js';
import { Reachability } from './reachability.js';
import { LeasedShards, type LeasedShardsParts } from './roles/leased-shards.js';
import type { RoleContext } from './roles/retries.js';

const LEASE = { leaseId: 'lease', revision: '1', shards: [] } as unknown as WorkerLease;

let sent: { readonly waitMs: number; resolve(lease: WorkerLease): void; reject(error: Error): void }[];
let shards: LeasedShards;
let kept: Promise<void>;

beforeEach(async () => {
  jest.useFakeTimers();
  sent = [];
  const request = (_method: string, _path: string, input: { body: { waitMs: number }; signal: AbortSignal }) =>
    new Promise<WorkerLease>((resolve, reject) => {
      sent.push({ waitMs: input.body.waitMs, resolve, reject });
      onAbort(input.signal, () => reject(new Error('aborted')));
    });
  const connection = { clock: HostClock.system, reachability: new Reachability(), request };
  const parts = { group: 'visits', fields: () => ({}), leftovers: new Map() } as unknown as LeasedShardsParts;
  shards = new LeasedShards({ connection, logger: () => undefined } as unknown as RoleContext, parts, LEASE);
  kept = shards.keep();
  await jest.advanceTimersByTimeAsync(500);
  sent[0]!.resolve(LEASE);
  await jest.advanceTimersByTimeAsync(0);
});
afterEach(() => void jest.useRealTimers());

it('repeats a late renewal, and ends the grant 95 % of its lease after the last answered one was sent', async () => {
  await jest.advanceTimersByTimeAsync(14_249 - 500);
  expect([shards.signal.aborted, sent.length]).toEqual([false, 12]);
  await jest.advanceTimersByTimeAsync(1);
  await kept;
  expect(shards.signal.aborted).toBe(true);
});

it('renews at once for news, after a pause in an outage, and never after a refusal', async () => {
  shards.changed();
  await jest.advanceTimersByTimeAsync(0);
  sent[2]!.reject(new ProblemError('ensemble-away', 'no ensemble'));
  await jest.advanceTimersByTimeAsync(249);
  expect(sent).toHaveLength(3);
  await jest.advanceTimersByTimeAsync(1);
  sent[3]!.reject(new ProblemError('not-found', 'no lease'));
  await kept;
  expect([shards.signal.aborted, sent.map(({ waitMs }) => waitMs)]).toEqual([true, [0, 3000, 0, 0]]);
});
