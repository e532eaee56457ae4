/** What an evacuation still has to do, and which minimum is in its way. Pure. */
import type { GroupStatus as FailoverStatus } from '@corral/failover';
import type { ServiceInstance } from '@corral/registry';
import { LOCAL_NAMES, Place, takesWork } from '@corral/registry/internal';
import type { GroupStatus as ShardStatus } from '@corral/sharding';
import type { EvacuationStep } from '../../contract/hosts/responses.js';
import type { Fleet } from './fleet.js';
import type { EvacuationRecord } from './records.js';

export interface PlannedStep extends EvacuationStep {
  /** For a pending step: the candidate or member that takes over, or the instances or workers that are not draining yet. */
  readonly targets?: readonly string[];
}

/** One evacuation among all. */
export interface Scope {
  readonly own: EvacuationRecord;
  readonly here: Place;
  /** This host and all other evacuated ones. Nothing there counts towards a minimum, even if it still works. */
  readonly leaving: Place;
  readonly all: readonly { readonly place: Place; readonly minHealthy: number }[];
}

export function scopeOf(own: EvacuationRecord, stored: readonly EvacuationRecord[]): Scope {
  const records = [own, ...stored.filter(({ host }) => host !== own.host)];
  const all = records.map(({ minHealthy, names }) => ({ minHealthy, place: new Place(names) }));
  return { own, all, here: all[0]!.place, leaving: new Place(records.flatMap(({ names }) => names)) };
}

/** A service whose instances are all draining is `waiting`: only its callers can tell more. */
export function planSteps(fleet: Fleet, scope: Scope): PlannedStep[] {
  return [
    ...fleet.failoverGroups.map((group) => failoverStep(group, scope)),
    ...fleet.shardGroups.map((group) => shardStep(group, scope)),
    ...[...fleet.services].map(([name, instances]) => serviceStep(name, instances, scope)),
    ensembleStep(fleet, scope),
    platformStep(fleet, scope),
  ].filter((step) => step !== undefined);
}

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

const idsOf = (roles: readonly { readonly id: number | string }[]): string[] =>
  roles.map(({ id }) => String(id)).sort();

const tooFew = (count: number, noun: string, min: number): Pick<PlannedStep, 'detail' | 'state'> => ({
  state: 'blocked',
  detail: `${counted(count, noun)} would be left, and the minimum is ${min}`,
});

function failoverStep(
  { active, candidates, group, replication }: FailoverStatus,
  { here, leaving }: Scope,
): PlannedStep | undefined {
  const step = { kind: 'failover-group', name: group, ids: idsOf(candidates.filter(here.has)) } as const;
  if (step.ids.length === 0) return undefined;
  const others = candidates.filter((each) => !leaving.has(each));
  const healthy = others.filter(({ problem }) => problem === undefined);
  if (active === undefined && healthy.length > 0)
    return { ...step, state: 'waiting', detail: 'no candidate is active yet' };
  const ready = healthy.filter(({ ineligible }) => ineligible === undefined);
  // A standby that is never promoted still acknowledges commits.
  const passive = others.filter(
    (each) => each.replication?.neverPromote === true && each.replication.role === 'standby',
  );
  const min = 1 + (replication?.synchronousCount ?? 0);
  const left = ready.length === 0 ? 0 : ready.length + passive.length;
  if (left < min || active === undefined) return { ...step, ...tooFew(left, 'ready candidate', min) };
  if (!step.ids.includes(active.id)) return { ...step, state: 'done', detail: `${active.id} is active` };
  const next = ready.toSorted((a, b) => b.priority - a.priority || (a.lag ?? 0) - (b.lag ?? 0))[0]!;
  return { ...step, state: 'pending', detail: `switch over from ${active.id} to ${next.id}`, targets: [next.id] };
}

function shardStep(
  { group, isPaused, movingCount, unserved, workers }: ShardStatus,
  { here }: Scope,
): PlannedStep | undefined {
  const own = workers.filter((worker) => here.has(worker) && worker.awaySinceMs === undefined);
  if (own.length === 0) return undefined;
  const step = { kind: 'shard-group', name: group, ids: idsOf(own) } as const;
  const count = own.reduce((sum, { shardCount }) => sum + shardCount, 0);
  const shards = counted(count, 'shard');
  if (isPaused && count > 0)
    return { ...step, state: 'blocked', detail: `the group is paused, so ${shards} cannot move` };
  const targets = idsOf(own.filter(({ isDraining }) => isDraining !== true));
  if (targets.length > 0) return { ...step, state: 'pending', detail: `move ${shards}`, targets };
  const holders = idsOf(own.filter(({ shardCount }) => shardCount > 0)).join(', ');
  if (count > 0) return { ...step, state: 'waiting', detail: `waiting for ${holders} to hand over ${shards}` };
  if (movingCount === 0 || unserved.length === 0) return { ...step, state: 'done', detail: 'all shards have moved' };
  return {
    ...step,
    state: 'waiting',
    detail: `waiting for other workers to serve ${counted(unserved.length, 'shard')}`,
  };
}

function serviceStep(
  name: string,
  instances: readonly ServiceInstance[],
  { all, here, leaving, own }: Scope,
): PlannedStep | undefined {
  const local = instances.filter(here.has);
  if (local.length === 0) return undefined;
  const step = { kind: 'service', name, ids: idsOf(local) } as const;
  const asked = all.filter(({ place }) => instances.some(place.has)).map(({ minHealthy }) => minHealthy);
  const min = instances.reduce(
    (max, { metadata }) => Math.max(max, Number(metadata['minHealthy']) || 0),
    Math.max(...asked),
  );
  const left = instances.filter((each) => takesWork(each) && each.weight > 0 && !leaving.has(each)).length;
  const couldServe = (each: ServiceInstance): boolean =>
    takesWork(each) || (each.status === 'DRAINING' && !own.keptInstances.includes(`${name}/${each.id}`));
  if (left < min && local.some(couldServe)) return { ...step, ...tooFew(left, 'healthy instance', min) };
  const targets = idsOf(local.filter(({ status }) => status === 'UP'));
  if (targets.length > 0) return { ...step, state: 'pending', detail: `drain ${targets.join(', ')}`, targets };
  return { ...step, state: 'waiting', detail: 'wait for its callers' };
}

function ensembleStep({ members }: Fleet, { here, leaving }: Scope): PlannedStep | undefined {
  const own = members.filter(({ hosts }) => hosts.some(here.isNamed));
  if (own.length === 0) return undefined;
  const step = { kind: 'ensemble', name: 'members', ids: idsOf(own) } as const;
  const voters = members.filter(({ votes }) => votes);
  const left = voters.filter(({ hosts, state }) => state !== 'unknown' && !hosts.some(leaving.isNamed));
  const quorum = Math.floor(voters.length / 2) + 1;
  if (left.length < quorum) return { ...step, ...tooFew(left.length, 'voting member', quorum) };
  const leader = members.find(({ state }) => state === 'leading');
  if (leader === undefined) return { ...step, state: 'waiting', detail: 'the leader is unknown' };
  if (!own.includes(leader)) return { ...step, state: 'done', detail: `member ${leader.id} leads` };
  if (members.some(({ isCurrentRelease, state }) => state !== 'unknown' && isCurrentRelease !== true)) {
    return {
      ...step,
      state: 'done',
      detail: 'a quorum remains, and will elect a leader; these servers cannot hand over',
    };
  }
  return {
    ...step,
    state: 'pending',
    detail: `hand the leadership to member ${left[0]!.id}`,
    targets: [String(left[0]!.id)],
  };
}

function platformStep({ platforms }: Fleet, { here, leaving, own }: Scope): PlannedStep | undefined {
  const step = {
    kind: 'platform',
    name: 'platforms',
    ids: platforms.filter(here.has).map(({ name }) => name),
  } as const;
  if (step.ids.length === 0) return undefined;
  const left = platforms.filter((each) => !leaving.has(each)).length;
  if (left === 0 && own.minHealthy > 0) return { ...step, ...tooFew(0, 'platform', 1) };
  return { ...step, state: 'done', detail: `${counted(left, 'platform')} on other hosts` };
}

/** What may be on the host although no step has it. */
export function warningsOf({ failoverGroups, members, shardGroups }: Fleet, { here, own }: Scope): string[] {
  const unplaced = [
    ...failoverGroups.filter(({ candidates }) =>
      candidates.some(({ address, host }) => (host ?? address) === undefined),
    ),
    ...shardGroups.filter(({ workers }) =>
      workers.some(({ awaySinceMs, host }) => (host ?? awaySinceMs) === undefined),
    ),
  ].map(({ group }) => `group ${group} has processes that name no host; they are not moved`);
  if (members.some(({ hosts }) => hosts.some((host) => here.isNamed(host) || LOCAL_NAMES.has(host)))) return unplaced;
  return [
    ...unplaced,
    `no member is configured at ${own.names.join(', ')}; if one runs on this host, give its address`,
  ];
}
