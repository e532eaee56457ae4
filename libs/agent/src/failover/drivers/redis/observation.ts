import type { Observation } from '@corral/failover';
import type { RedisInfo } from './info.js';
import { holdingsOf, type Lineage } from './lineage.js';

/**
 * What an operator has made of a running server in maintenance mode. Redis has no timelines, so a primary that was promoted or restarted by hand is
 * given the number after `timelineMax`, the highest that this host knows. Only a promotion tells where it left the group's history.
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

/** A primary without keys or replicas must not tie with one that is in use: a primary that never had a replica is at offset 0. */
export const isInUse = ({ hasKeys, replicas }: RedisInfo): boolean => hasKeys || replicas.length > 0;
