import type { HeldLease } from '@corral/api';
import type { HostClock } from '@corral/client/internal';
import type { GrantLease } from '@corral/presence/internal';

/** A third leaves room for two heartbeats that are lost. */
const HEARTBEATS_PER_TTL = 3;

/** What the holder is told. The time that the request has taken is not its any more. */
export function heldLeaseOf({ fence, leaseId, ttlMs }: GrantLease, askedAtMs: number, clock: HostClock): HeldLease {
  const leftMs = Math.max(0, Math.floor(ttlMs - (clock.nowMs() - askedAtMs)));
  const heartbeatEveryMs = Math.floor(ttlMs / HEARTBEATS_PER_TTL);
  return { leaseId, ttlMs: leftMs, heartbeatEveryMs, expiresAtMs: clock.wallClockMs() + leftMs, fence };
}
