import type { Client } from '@corral/client';
import type { Registry } from '@corral/registry';
import { callerNames, LATE_CALL_MS } from '@corral/registry/internal';
import { ShardGroup } from '@corral/sharding';
import type { Fleet } from './fleet.js';
import { counted, type PlannedStep, planSteps, type Scope } from './plan.js';
import type { Call, EvacuationRecord } from './records.js';

/** For callers that cannot confirm, as in `corral run`. */
const FIXED_WAIT_MS = 5000;

/** The steps, after each shard group's planner has said whether the other workers can take the shards. */
export function checkedSteps(client: Client, fleet: Fleet, scope: Scope, call: Call): Promise<PlannedStep[]> {
  const check = async (step: PlannedStep): Promise<PlannedStep> => {
    if (step.kind !== 'shard-group' || step.state === 'blocked') return step;
    const { workers } = fleet.shardGroups.find(({ group }) => group === step.name)!;
    const without = workers
      .filter((each) => scope.leaving.has(each) && each.awaySinceMs === undefined)
      .map(({ id }) => id);
    const { assignment, shortages } = await new ShardGroup(client, step.name).plan({ without }, call);
    const stuck = assignment.filter(({ replicas }) => replicas.some(({ worker }) => step.ids.includes(worker)));
    const count = new Set([...shortages, ...stuck].map(({ shard }) => shard)).size;
    return count === 0
      ? step
      : {
          ...step,
          state: 'blocked',
          detail: `the other workers cannot hold all replicas of ${counted(count, 'shard')}`,
        };
  };
  return Promise.all(planSteps(fleet, scope).map(check));
}

/** Asks the callers of each service whose instances are draining. */
export function withConfirmations(
  { client, registry }: { readonly client: Client; readonly registry: Registry },
  steps: readonly PlannedStep[],
  { drainedAtMs = Infinity }: EvacuationRecord,
  call: Call,
): Promise<PlannedStep[]> {
  const { clock } = client.lifetime.host;
  const confirm = async (step: PlannedStep): Promise<PlannedStep> => {
    if (step.kind !== 'service' || step.state !== 'waiting') return step;
    const { confirmed, proxies, unconfirmable, waitingFor } = await registry.surveys.confirmations(
      step.name,
      step.ids,
      call,
    );
    if (waitingFor.length > 0) return { ...step, detail: `waiting for ${callerNames(waitingFor)}` };
    const fixed = `${FIXED_WAIT_MS / 1000} s, because ${unconfirmable.join('; ')}`;
    if (unconfirmable.length > 0 && clock.wallClockMs() < drainedAtMs + FIXED_WAIT_MS)
      return { ...step, detail: `waiting ${fixed}` };
    if (proxies > 0) await clock.sleep(LATE_CALL_MS, call.signal);
    const facts = [
      confirmed > 0 && `${counted(confirmed, 'caller')} confirmed`,
      unconfirmable.length > 0 && `waited ${fixed}`,
    ];
    return { ...step, state: 'done', detail: facts.filter(Boolean).join('; ') };
  };
  return Promise.all(steps.map(confirm));
}
