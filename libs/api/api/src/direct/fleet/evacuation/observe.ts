import type { Client } from '@corral/client';
import type { DrainReport, InstanceDrain, Registry, ServiceInstance } from '@corral/registry';
import {
  blindStopMs,
  callerNames,
  type CallerUsage,
  earliestIdleStopMs,
  hasOnlyConnections,
  lastCallMs,
  LATE_CALL_MS,
} from '@corral/registry/internal';
import { ShardGroup } from '@corral/sharding';
import type { EnsembleClock } from '../ensemble-clock.js';
import type { Fleet } from '../fleet.js';
import { dependsOnCallers } from '../stops/minimum.js';
import { counted, type PlannedStep, planSteps, serviceStopOf } from '../stops/plan.js';
import type { Scope } from '../stops/scope.js';
import type { Call, EvacuationRecord } from './records.js';

interface Sources {
  readonly client: Client;
  readonly registry: Registry;
}

/** The state of the fleet at one time, with the steps that an evacuation still needs in that state. */
export interface Observation {
  readonly record: EvacuationRecord;
  readonly fleet: Fleet;
  /** The fleet is at least as new as this time. */
  readonly atMs: number;
  readonly steps: readonly PlannedStep[];
  readonly warnings: readonly string[];
}

/**
 * Plans the steps. It asks the callers which instances they use, and the planner of each shard group whether the other workers can take the
 * shards.
 */
export async function checkedSteps(
  { client, registry }: Sources,
  fleet: Fleet,
  scope: Scope,
  call: Call,
): Promise<PlannedStep[]> {
  const usagesOf = async (name: string): Promise<[string, readonly CallerUsage[]]> => [
    name,
    await registry.surveys.usages(name, call),
  ];
  const filtered = [...fleet.services].filter(([name, instances]) =>
    dependsOnCallers(serviceStopOf(name, instances, scope)),
  );
  const usages = new Map(await Promise.all(filtered.map(([name]) => usagesOf(name))));
  const check = async (step: PlannedStep): Promise<PlannedStep> => {
    if (step.kind !== 'shard-group' || step.state === 'blocked') return step;
    const { workers } = fleet.shardGroups.find(({ group }) => group === step.name)!;
    const without = workers
      .filter((each) => scope.isLeaving(each) && each.awaySinceMs === undefined)
      .map(({ id }) => id);
    const group = new ShardGroup(client, step.name);
    const { assignment, shortages } = await group.plan({ without }, call);
    // A shard that lacks a replica with these workers too, as when no worker has its tag, loses nothing by the evacuation.
    const before = shortages.length === 0 ? undefined : await group.plan({}, call);
    const [had, has] = [replicaCountsOf(before?.assignment ?? []), replicaCountsOf(assignment)];
    const worse = shortages.filter(({ shard }) => (has.get(shard) ?? 0) < (had.get(shard) ?? 0));
    const stuck = assignment.filter(({ replicas }) => replicas.some(({ worker }) => step.ids.includes(worker)));
    const count = new Set([...worse, ...stuck].map(({ shard }) => shard)).size;
    return count === 0
      ? step
      : {
          ...step,
          state: 'blocked',
          detail: `the other workers cannot hold all replicas of ${counted(count, 'shard')}`,
        };
  };
  return Promise.all(planSteps(fleet, scope, usages).map(check));
}

function replicaCountsOf(
  assignment: readonly { readonly shard: string; readonly replicas: readonly unknown[] }[],
): Map<string, number> {
  return new Map(assignment.map(({ replicas, shard }) => [shard, replicas.length]));
}

/**
 * Asks the callers of each draining service for their confirmations. The returned `confirmedAtMs` is that of the record, updated with their
 * answers.
 */
export async function withConfirmations(
  { clock, registry }: { readonly clock: EnsembleClock; readonly registry: Registry },
  { atMs, fleet, record, steps }: Observation,
  call: Call,
): Promise<{ steps: PlannedStep[]; confirmedAtMs: Record<string, number> }> {
  const { completedAtMs, drainedAtMs, forcedBy } = record;
  const confirmedAtMs = new Map(Object.entries(record.confirmedAtMs ?? {}));
  const confirm = async (step: PlannedStep): Promise<PlannedStep> => {
    if (step.kind !== 'service' || step.state !== 'waiting' || drainedAtMs === undefined) return step;
    const report = await registry.surveys.confirmations(step.name, step.ids, call);
    // An instance that registers after the evacuation has completed is draining from its start, so its service counts as confirmed
    // since the drain. The present time would not do, because a completed evacuation no longer stores when a service was confirmed.
    const nowMs = completedAtMs === undefined ? clock.nowMs() : drainedAtMs;
    const sinceMs = confirmedAtMs.get(step.name) ?? nowMs;
    if (report.waitingFor.length === 0 || forcedBy !== undefined) confirmedAtMs.set(step.name, sinceMs);
    else confirmedAtMs.delete(step.name);
    const outcome = drainOutcome({
      instances: fleet.services.get(step.name)!.filter(({ id }) => step.ids.includes(id)),
      report,
      elapsedMs: atMs - drainedAtMs,
      confirmedMs: Math.max(0, sinceMs - drainedAtMs),
      isForced: forcedBy !== undefined,
    });
    return { ...step, ...outcome };
  };
  return { steps: await Promise.all(steps.map(confirm)), confirmedAtMs: Object.fromEntries(confirmedAtMs) };
}

// Decides whether the drained instances of one service can be switched off. These functions do no I/O.

/** An evacuation waits this long, as `corral run` does, if callers cannot confirm or the instance does not count its calls. */
const FIXED_WAIT_MS = 5000;
/**
 * A connection that may carry a call is waited for until the drain is this old. The wait must end, since probes and keep-alive pools never
 * close their connections, and it ends within the default timeout of `corral evacuate`.
 */
const UNKNOWN_CONNECTION_MS = 100_000;
/** Connections in doubt get at least this long after the last call can have arrived. */
const AFTER_LAST_CALL_MS = 30_000;

/** All times count from the moment at which the last instance was drained. */
interface DrainState {
  /** The instances on the host, as they were at `elapsedMs`. */
  readonly instances: readonly ServiceInstance[];
  readonly report: DrainReport;
  readonly elapsedMs: number;
  /** When the callers had first confirmed. */
  readonly confirmedMs: number;
  /** Whether the operator has accepted that callers or connections may remain after the fixed wait. */
  readonly isForced: boolean;
}

type Outcome = Pick<PlannedStep, 'detail' | 'state'>;

export function drainOutcome(state: DrainState): Outcome {
  const { confirmed, unconfirmable, waitingFor } = state.report;
  const waiting = (detail: string): Outcome => ({ state: 'waiting', detail });
  const silent = waitingFor.length === 0 ? [] : [`waiting for ${callerNames(waitingFor)}`];
  if (silent.length > 0 && !state.isForced) return waiting(silent[0]!);
  const longest = state.instances.map((instance) => waitOf(instance, state)).reduce((a, b) => (b.ms > a.ms ? b : a));
  if (state.elapsedMs < longest.ms) return waiting(`waiting ${longest.reason}`);
  const obstacles = [...silent, ...state.instances.flatMap((instance) => obstacleOf(instance, state.report) ?? [])];
  const doubts = state.instances.flatMap((instance) => doubtOf(instance, state) ?? []);
  for (const { text, untilMs } of obstacles.length === 0 ? doubts : []) {
    if (state.elapsedMs < untilMs) obstacles.push(`waiting up to ${Math.ceil(untilMs / 1000)} s, because ${text}`);
  }
  if (obstacles.length > 0 && !state.isForced) return waiting(obstacles.join('; '));
  const facts = [
    confirmed > 0 && `${counted(confirmed, 'caller')} confirmed`,
    state.instances.every(({ drain }) => drain?.activity === 'idle') && 'no call is in flight',
    (unconfirmable.length > 0 || longest.ms >= FIXED_WAIT_MS) && `waited ${longest.reason}`,
    ...state.instances.map(({ drain, id }) => isOnlyPolled(drain) && `${id} has ${drain?.detail} with only polls`),
    ...(obstacles.length > 0
      ? [`forced while ${obstacles.join('; ')}`]
      : doubts.map(({ text }) => `${text}, and Corral could not tell whether a call is in flight`)),
  ];
  return { state: 'done', detail: facts.filter(Boolean).join('; ') };
}

/** Returns the least time that an instance needs to drain, and a reason that can be shown to people. */
function waitOf({ drain = {}, id }: ServiceInstance, state: DrainState): { ms: number; reason: string } {
  const { confirmedMs, isForced, report } = state;
  const { activity, minMs = 0 } = drain;
  const evidence = { report, confirmedMs, announcedMs: 0, graceMs: FIXED_WAIT_MS };
  const isCounting = isForced ? activity === 'idle' || activity === 'quiet' : activity !== undefined;
  // An instance's report that it is idle counts only after the last call can have arrived, and the instance could have revised the report.
  const ms = isCounting
    ? Math.max(earliestIdleStopMs(evidence), confirmedMs + LATE_CALL_MS)
    : blindStopMs({ ...evidence, graceMs: Math.max(FIXED_WAIT_MS, minMs) });
  const seconds = `${Math.ceil(Math.max(ms, minMs) / 1000)} s`;
  if (minMs >= ms) return { ms: minMs, reason: `${seconds}, the drain time of ${id}` };
  const causes = [...report.unconfirmable, ...(isCounting ? [] : [`${id} does not report that it is idle`])];
  return {
    ms,
    reason: causes.length === 0 ? 'for calls that are on their way' : `${seconds}, because ${causes.join('; ')}`,
  };
}

/** A TCP proxy, or a client that has resolved a name, keeps sending calls on its connection for as long as the server keeps that open. */
const mayReuseConnections = ({ cacheMs = 0, tcpProxies = [] }: DrainReport): boolean =>
  cacheMs > 0 || tcpProxies.length > 0;

const isOnlyPolled = (drain: InstanceDrain = {}): boolean => drain.activity === 'quiet' && hasOnlyConnections(drain);

/** Describes the connections on which an instance can neither show a call nor rule one out, and returns when the wait for them ends. */
function doubtOf(
  { drain = {}, id }: ServiceInstance,
  state: DrainState,
): { text: string; untilMs: number } | undefined {
  const lastMs = Math.max(state.confirmedMs, lastCallMs({ ...state, announcedMs: 0, graceMs: FIXED_WAIT_MS }));
  const untilMs = lastMs + AFTER_LAST_CALL_MS;
  if (isOnlyPolled(drain)) return undefined;
  if (hasOnlyConnections(drain))
    return { text: `${id} has ${drain.detail}`, untilMs: Math.max(untilMs, UNKNOWN_CONNECTION_MS) };
  const mayHaveConnections = drain.activity === 'quiet' && mayReuseConnections(state.report);
  return mayHaveConnections ? { text: `${id} may have idle connections`, untilMs } : undefined;
}

/** Describes what may still fail when the instance is switched off, however long the evacuation has waited. */
function obstacleOf({ drain = {}, id }: ServiceInstance, report: DrainReport): string | undefined {
  const { tcpProxies = [] } = report;
  if (drain.activity === 'busy' && !hasOnlyConnections(drain))
    return `waiting for ${id}, which has ${drain.detail ?? 'calls in flight'}`;
  if (drain.activity === 'unknown') return `waiting for ${id} to report whether it is idle`;
  if (drain.activity !== undefined || tcpProxies.length === 0) return undefined;
  const proxies = tcpProxies.slice(0, 5).join(', ');
  return `waiting for ${id} to stop, because it does not report whether TCP connections through ${proxies} are still open`;
}
