import type { HeldLease } from '@corral/api';
import type { GrantLease } from '@corral/presence';
import type { HostClock } from '@corral/timing';

/** A heartbeat every third of the TTL leaves room for two lost heartbeats. */
const HEARTBEATS_PER_TTL = 3;

/** Describes a lease to its holder. The time that the request has taken is subtracted from the TTL. */
export function heldLeaseOf({ fence, leaseId, ttlMs }: GrantLease, askedAtMs: number, clock: HostClock): HeldLease {
  const leftMs = Math.max(0, Math.floor(ttlMs - (clock.nowMs() - askedAtMs)));
  const heartbeatEveryMs = Math.floor(ttlMs / HEARTBEATS_PER_TTL);
  return { leaseId, ttlMs: leftMs, heartbeatEveryMs, expiresAtMs: clock.wallClockMs() + leftMs, fence };
}
