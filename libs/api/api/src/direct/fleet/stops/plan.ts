/**
 * Before a host stops, its instances, shards and leading roles must move, and enough must remain elsewhere. The functions here do no I/O.
 * They compute the steps that are still needed from the present state of the fleet, so any process can continue an evacuation that another
 * one began. A step that would break a minimum or a quorum is `blocked`. Other evacuated hosts and approved stops count as gone, so that
 * two stops cannot each rely on what the other takes away.
 *
 * `../fleet.ts` reads the fleet, `scope.ts` says what is leaving, and `minimum.ts` has the rule for services.
 * `../evacuation/evacuations.ts` admits and advances a plan, with the changes in `../evacuation/moves.ts`. `may-stop.ts` decides for a
 * single instance, and `approved-stops.ts` orders concurrent decisions of both kinds.
 */

import type { ServiceInstance } from '@corral/registry';
import { type CallerUsage, type Place, takesWork } from '@corral/registry/internal';
import type { GroupStatus as ShardStatus } from '@corral/sharding';
import type { EvacuationStep } from '../../../contract/hosts/responses.js';
import type { Fleet, Holding } from '../fleet.js';
import { type ServiceStop, shortfallOf } from './minimum.js';
import { minHealthyFor, type Scope } from './scope.js';

export interface PlannedStep extends EvacuationStep {
  /** The targets of a pending step are the candidate or member that takes over, or the instances or workers that are not draining yet. */
  readonly targets?: readonly string[];
}

type Member = Fleet['members'][number];

/**
 * Plans the steps of an evacuation. A service whose instances are all draining stays `waiting` here, because only its callers can tell when
 * the drain is over.
 */
export function planSteps(
  fleet: Fleet,
  scope: Scope,
  usages: ReadonlyMap<string, readonly CallerUsage[]>,
): PlannedStep[] {
  return [
    ...fleet.failoverGroups.map((group) => failoverStep(group, scope)),
    ...fleet.shardGroups.map((group) => shardStep(group, scope)),
    ...[...fleet.services].map(([name, instances]) => serviceStep(name, instances, scope, usages.get(name))),
    ...(fleet.holdings ?? []).map((holding) => holdingStep(holding, scope)),
    ensembleStep(fleet, scope),
    platformStep(fleet, scope),
  ].filter((step) => step !== undefined);
}

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const idsOf = (roles: readonly { readonly id: number | string }[]): string[] =>
  roles.map(({ id }) => String(id)).sort();

const tooFew = (count: number, noun: string, min: number): Pick<PlannedStep, 'detail' | 'state'> => ({
  state: 'blocked',
  detail: `${counted(count, noun)} would be left, and the minimum is ${min}`,
});

function failoverStep(
  { active, candidates, group, mayContinueAlone, replication }: Fleet['failoverGroups'][number],
  { here, isLeaving }: Scope,
): PlannedStep | undefined {
  const step = { kind: 'failover-group', name: group, ids: idsOf(candidates.filter(here.has)) } as const;
  if (step.ids.length === 0) return undefined;
  const others = candidates.filter((each) => !isLeaving(each));
  const healthy = others.filter(({ problem }) => problem === undefined);
  if (active === undefined && healthy.length > 0)
    return { ...step, state: 'waiting', detail: 'no candidate is active yet' };
  const ready = healthy.filter(({ ineligible }) => ineligible === undefined);
  // A standby that is never promoted still acknowledges commits.
  const passive = others.filter(
    (each) => each.replication?.neverPromote === true && each.replication.role === 'standby',
  );
  const min = 1 + (mayContinueAlone === true ? 0 : (replication?.synchronousCount ?? 0));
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

/** Returns the effect that the evacuation would have on a service. */
export function serviceStopOf(name: string, instances: readonly ServiceInstance[], scope: Scope): ServiceStop {
  const { here, isLeaving, own } = scope;
  const couldServe = (each: ServiceInstance): boolean =>
    takesWork(each) || (each.status === 'DRAINING' && !own.keptInstances.includes(`${name}/${each.id}`));
  return {
    instances,
    stopping: instances.filter((each) => here.has(each) && couldServe(each)),
    staying: instances.filter((each) => !isLeaving(each)),
    minHealthy: minHealthyFor(instances, scope),
  };
}

function serviceStep(
  name: string,
  instances: readonly ServiceInstance[],
  scope: Scope,
  usages: readonly CallerUsage[] = [],
): PlannedStep | undefined {
  const local = instances.filter(scope.here.has);
  if (local.length === 0) return undefined;
  const step = { kind: 'service', name, ids: idsOf(local) } as const;
  const shortfall = shortfallOf(serviceStopOf(name, instances, scope), usages);
  if (shortfall !== undefined) {
    const { left, min } = shortfall;
    const detail = `${counted(left, 'healthy instance')} would be left${shortfall.scope}, and the minimum is ${min}`;
    return { ...step, state: 'blocked', detail: detail + approvedAmong(instances, scope) };
  }
  const targets = idsOf(local.filter(({ status }) => status === 'UP'));
  if (targets.length > 0) return { ...step, state: 'pending', detail: `drain ${targets.join(', ')}`, targets };
  return { ...step, state: 'waiting', detail: 'wait for its callers' };
}

/** Names the instances whose stop is approved, because an operator would wonder why they look healthy and are not counted. */
function approvedAmong(instances: readonly ServiceInstance[], { isLeaving, leaving }: Scope): string {
  const ids = idsOf(instances.filter((each) => isLeaving(each) && !leaving.has(each)));
  return ids.length === 0 ? '' : `; may-stop has approved the stop of ${ids.join(', ')}`;
}

/** Only its holder can end such work without harm, so the evacuation waits. A drained instance resigns by itself if another one campaigns. */
function holdingStep({ holders, kind, name, waitingCount }: Holding, { here, own }: Scope): PlannedStep | undefined {
  const step = { kind, name, ids: idsOf(holders.filter(here.has)) };
  if (step.ids.length === 0) return undefined;
  const action = {
    job: 'finish its run',
    lock: 'release it',
    semaphore: 'release it',
    election: waitingCount > 0 ? 'resign or stop' : 'stop; no other process campaigns',
  }[kind];
  const detail = `waiting for ${step.ids.join(', ')} to ${action}`;
  return own.forcedBy === undefined
    ? { ...step, state: 'waiting', detail }
    : { ...step, state: 'done', detail: `forced while ${detail}` };
}

export const isMemberAt = (place: Place, { host, hosts }: Member): boolean =>
  [host?.name, ...hosts].some(place.isNamed);

/** The voting members that are up and stay, and how many of them the ensemble needs. */
export function quorumOf(members: readonly Member[], leaving: Place): { left: Member[]; quorum: number } {
  const voters = members.filter(({ votes }) => votes);
  const left = voters.filter((member) => member.state !== 'unknown' && !isMemberAt(leaving, member));
  return { left, quorum: Math.floor(voters.length / 2) + 1 };
}

function ensembleStep({ members }: Fleet, { here, leaving }: Scope): PlannedStep | undefined {
  const own = members.filter((member) => isMemberAt(here, member));
  if (own.length === 0) return undefined;
  const step = { kind: 'ensemble', name: 'members', ids: idsOf(own) } as const;
  const { left, quorum } = quorumOf(members, leaving);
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
