import { type GroupStatus, whyCommitsNeed } from '@corral/failover';

/** What an instance could be needed for. Only what can take over now is listed. */
export interface StopFacts {
  /** Whether a service, a failover group or a group of shards has the instance. */
  readonly isKnown: boolean;
  /** The instances that take work, by service of which the instance is one. */
  readonly services: ReadonlyMap<string, readonly string[]>;
  /** The active, by failover group. */
  readonly actives: ReadonlyMap<string, string>;
  /** The failover groups, whose commits may wait for a standby. */
  readonly groups: readonly GroupStatus[];
  /** By group of shards: the workers of each shard that the instance has. */
  readonly shards: ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>;
}

/** Why an instance may not stop while the others in `stopping` do; empty if it may. */
export function reasonsToStay(instance: string, facts: StopFacts, stopping: ReadonlySet<string>): string[] {
  const isAlone = (ids: readonly string[]): boolean =>
    ids.includes(instance) && ids.every((id) => id === instance || stopping.has(id));
  const reasons: string[] = [];
  for (const [service, ids] of facts.services) {
    if (isAlone(ids)) reasons.push(`last healthy instance of service ${service}`);
  }
  for (const [group, active] of facts.actives) {
    if (active === instance) reasons.push(`active of failover group ${group}`);
  }
  reasons.push(...facts.groups.flatMap((group) => whyCommitsNeed(group, instance, stopping) ?? []));
  for (const [group, shards] of facts.shards) {
    const count = [...shards.values()].filter(isAlone).length;
    if (count > 0) reasons.push(`only replica of ${count} ${count === 1 ? 'shard' : 'shards'} of group ${group}`);
  }
  return reasons;
}
