import type { TimingSettings } from '@corral/zab';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';

/** A peer is given up when it has missed this many of the heartbeats that an operator has set. */
const HEARTBEATS_MISSED_MAX = 8;
const INTERVAL_MS = 100;
/** A grant of a default session outlasts more than 5 s without a leader, which leaves time for the election and for reconnecting. */
const TIMEOUT_MS_MIN = 1000;
/** An operator who has raised `syncLimit` for a slow network gets a longer timeout in proportion. */
const SYNC_LIMIT_SHARE = 0.1;
/** A stalled follower holds up no write, and dropping it disconnects its clients, so a leader waits this many times as long. */
const LEADER_PATIENCE = 3;

/** Returns the heartbeat between Corral's members, or `undefined` if ZooKeeper's timeouts apply, as they always do towards its members. */
export function heartbeatOf({
  heartbeatMs,
  syncLimitTicks,
  tickMs,
}: Pick<CoordinatorConfig, 'heartbeatMs' | 'syncLimitTicks' | 'tickMs'>): TimingSettings['heartbeat'] {
  if (heartbeatMs > 0) return { intervalMs: heartbeatMs, timeoutMs: heartbeatMs * HEARTBEATS_MISSED_MAX };
  const syncLimitMs = tickMs * syncLimitTicks;
  if (heartbeatMs === 0 || syncLimitMs <= TIMEOUT_MS_MIN) return undefined;
  const timeoutMs = Math.max(TIMEOUT_MS_MIN, syncLimitMs * SYNC_LIMIT_SHARE);
  return {
    // Clients count on their followers reporting them every half tick.
    intervalMs: Math.min(INTERVAL_MS, tickMs / 2),
    timeoutMs,
    learnerTimeoutMs: Math.min(syncLimitMs, timeoutMs * LEADER_PATIENCE),
  };
}
