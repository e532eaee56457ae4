/** A heartbeat every third of the TTL leaves room for two lost heartbeats. */
const HEARTBEATS_PER_TTL = 3;
/**
 * After a revocation, only a renewal within `REVOKED_GRACE_MS` shows that an instance has moved to another token, so two heartbeats must
 * fit into that time, however long the TTL is.
 */
const INTERVAL_MS_MAX = 10_000;

/** Returns the interval at which the lease of an instance should be renewed. */
export function heartbeatIntervalMs(ttlMs: number): number {
  return Math.min(Math.floor(ttlMs / HEARTBEATS_PER_TTL), INTERVAL_MS_MAX);
}
