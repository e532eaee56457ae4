import type { Observation } from '@corral/failover';
import type { RedisInfo } from './info.js';
import { holdingsOf, type Lineage } from './lineage.js';

/**
 * Describes the state in which an operator has left a running server in maintenance mode. Redis has no timelines, so a primary that was
 * promoted or restarted by hand gets the number after `timelineMax`, the highest that this host knows. Only a promoted server can tell
 * where it left the group's history.
 */
export function observationOf(lineage: Lineage | undefined, info: RedisInfo, timelineMax: number): Observation {
  if (info.isLoading) return { state: 'stopped' };
  const holdings = holdingsOf(lineage, info);
  const holding = typeof holdings === 'string' ? undefined : holdings;
  const own = holding?.isStray === true || lineage === undefined ? undefined : holding;
  if (!info.isPrimary) {
    if (own === undefined && !info.hasKeys && !info.isLinkUp) return { state: 'empty' };
    return { state: 'standby', position: own, isStreaming: info.isLinkUp };
  }
  if (own !== undefined) return { state: 'primary', position: own };
  if (!isInUse(info)) return { state: 'empty' };
  return { state: 'primary', position: { timeline: timelineMax + 1, offset: info.offset }, history: holding?.history };
}

/**
 * Whether a primary has keys or replicas. The offset alone would let an unused primary tie with one that is in use, because a primary that
 * never had a replica is at offset 0.
 */
export const isInUse = ({ hasKeys, replicas }: RedisInfo): boolean => hasKeys || replicas.length > 0;
