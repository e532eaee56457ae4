import type { HostClock } from '@corral/client/internal';
import type { PlatformClient, Schemas } from '@corral/platform-client';
import { hostname } from 'node:os';
import { UsageError } from '../../command.js';
import type { Hold } from '../../grants/run-while-held.js';
import { isProblem, isTransient } from '../../platform/problems.js';
import type { Acquisition, HeldKind, HoldingPort } from './holding-port.js';

/** Outlasts a leader election and the timeout at one silent platform. */
const TTL_MS = 20_000;
const HEARTBEAT_MS = 3000;
const RETRY_MS = 250;
const WAIT_MS_MAX = 86_400_000;

type Kind = HeldKind['plural'];

export function platformHolding(platform: PlatformClient, clock: HostClock, { plural: kind }: HeldKind): HoldingPort {
  return {
    names: async () => (await platform.request('get', `/v1/${kind}`, {})).names,
    contenders: async (name) => {
      const { holders, waiting } = await platform.request('get', `/v1/${kind}/{name}`, { path: pathOf(name) });
      return [
        ...holders.map((contender) => ({ state: 'holds' as const, ...contender })),
        ...waiting.map((contender) => ({ state: 'waits' as const, ...contender })),
      ];
    },
    acquire: async (name, acquisition) => {
      const lease = await leaseOf(platform, kind, name, acquisition);
      return lease && holdOf(platform, clock, kind, name, lease);
    },
  };
}

function pathOf(name: string): { name: string } {
  if (name.startsWith('/')) throw new UsageError('a platform takes a name, not the path of a znode; or use --server');
  return { name };
}

/** The request may be repeated: a lease whose answer was lost is not renewed, and ends. */
async function leaseOf(
  platform: PlatformClient,
  kind: Kind,
  name: string,
  { permits, signal, timeoutMs }: Acquisition,
): Promise<Schemas['HeldLease'] | undefined> {
  const waitMs = Math.min(timeoutMs ?? Infinity, WAIT_MS_MAX);
  const body = { id: `${hostname()}:${process.pid}`, ttlMs: TTL_MS, waitMs };
  const input = { path: pathOf(name), waitMs, signal, idempotent: true };
  for (;;) {
    try {
      return await (kind === 'semaphores'
        ? platform.request('post', '/v1/semaphores/{name}/leases', { ...input, body: { ...body, permits } })
        : platform.request('post', `/v1/${kind}/{name}/leases`, { ...input, body }));
    } catch (error) {
      if (!isProblem(error, 'held')) throw error;
      if (timeoutMs !== undefined) return undefined;
    }
  }
}

async function holdOf(
  platform: PlatformClient,
  clock: HostClock,
  kind: Kind,
  name: string,
  lease: Schemas['HeldLease'],
): Promise<Hold> {
  const route = `/v1/${kind}/{name}/leases/{leaseId}` as const;
  const input = { path: { name, leaseId: lease.leaseId }, idempotent: true, timeoutMs: HEARTBEAT_MS };
  const lost = new AbortController();
  /** Counts from before the request: the platform may have renewed the lease at any moment since. */
  const renew = async (signal?: AbortSignal): Promise<number> => {
    const askedAtMs = clock.nowMs();
    return askedAtMs + (await platform.request('put', `${route}/heartbeat`, { ...input, signal })).ttlMs;
  };
  // After a wait in line, the age of the lease is unknown.
  let heldUntilMs = await renew();
  let isFirst = true;
  return {
    fence: lease.fence,
    signal: lost.signal,
    confirm: async (signal) => {
      while (!isFirst) {
        try {
          heldUntilMs = await renew(signal);
          break;
        } catch (error) {
          if (!signal.aborted && !isTransient(error)) lost.abort(error);
          if (!isTransient(error)) throw error;
          await clock.sleep(RETRY_MS, signal);
        }
      }
      // The guard gets its first deadline without a request, which might never be answered.
      isFirst = false;
      const leftMs = heldUntilMs - clock.nowMs();
      return { heldUntilMs, lifetimeMs: TTL_MS, againInMs: Math.max(0, leftMs - TTL_MS + HEARTBEAT_MS) };
    },
    release: () => platform.request('delete', route, input),
  };
}
