import type { Shortfall } from './minimum.js';

/** What an instance could be needed for. Nothing on an evacuated host, and nothing whose stop is approved, can take over. */
export interface StopFacts {
  /** The services, failover groups and groups of shards that have the instance. */
  readonly roles: readonly { readonly kind: 'service' | 'failover-group' | 'shard-group'; readonly name: string }[];
  /** By service of which the instance is one: the minimum that its stop would break. */
  readonly services: ReadonlyMap<string, Shortfall | undefined>;
  /** The active, by failover group. */
  readonly actives: ReadonlyMap<string, string>;
  /** By failover group whose active is on an evacuated host: the candidates that could take over. */
  readonly successors: ReadonlyMap<string, readonly string[]>;
  /** For each failover group whose commits would wait without the instance, the reason. */
  readonly waitingCommits: readonly string[];
  /** By group of shards: the workers of each shard that the instance has. */
  readonly shards: ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;
}

/** Why an instance may not stop; empty if it may. */
export function reasonsToStay(instance: string, facts: StopFacts): string[] {
  const isAlone = (ids: readonly string[]): boolean => ids.includes(instance) && ids.every((id) => id === instance);
  const reasons: string[] = [];
  for (const [service, shortfall] of facts.services) {
    if (shortfall === undefined) continue;
    const { left, min, scope } = shortfall;
    if (left === 0) reasons.push(`last healthy instance of service ${service}${scope}`);
    else reasons.push(`service ${service} would have ${left} healthy instances${scope}, and its minimum is ${min}`);
  }
  for (const [group, active] of facts.actives) {
    if (active === instance) reasons.push(`active of failover group ${group}`);
  }
  for (const [group, ids] of facts.successors) {
    if (isAlone(ids)) reasons.push(`only successor in failover group ${group}, whose active is on an evacuated host`);
  }
  reasons.push(...facts.waitingCommits);
  for (const [group, shards] of facts.shards) {
    const count = [...shards.values()].filter(isAlone).length;
    if (count > 0) reasons.push(`only replica of ${count} ${count === 1 ? 'shard' : 'shards'} of group ${group}`);
  }
  return reasons;
}
