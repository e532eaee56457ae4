import { CallTimeoutError, isConnected } from '@corral/client';
import {
  Failover,
  type GroupStatus,
  MaintenanceRejectedError,
  ReseedRejectedError,
  RestartFailedError,
  SwitchoverRejectedError,
} from '@corral/failover';
import {
  FAILOVER,
  type FailoverApi,
  type FailoverOperations,
  MAINTENANCE_WAIT_MS,
  RESTART_MS_DEFAULT,
  SWITCHOVER_MS_DEFAULT,
  WITHDRAWAL_WAIT_MS,
} from '../contract/failover/failover.js';
import { checkName, ZNODE_NAME } from '../contract/input/names.js';
import { invalidField, ProblemError } from '../contract/problem.js';
import { type Actor, type DirectCall, DirectCalls, type DirectParts, type Implementation } from './calls.js';

type Operations = Implementation<FailoverOperations>;

export function failoverOperations({ client, journal }: DirectParts): Operations {
  const groups = new Failover(client);
  const change = async (
    name: string,
    { actor, signal }: DirectCall,
    text: string,
    write: () => Promise<void>,
  ): Promise<void> => {
    existingGroup(await groups.status(name, { signal }));
    await write();
    journal.record({ kind: 'failover-group', name, text }, actor.name);
  };
  const replace =
    (isForced: boolean): Operations['switchover'] =>
    async ({ acceptDataLoss, askedBy, group, timeoutMs = SWITCHOVER_MS_DEFAULT, to }, { actor, signal }) => {
      if (acceptDataLoss === true && !isForced) throw invalidField('acceptDataLoss', 'requires a forced failover');
      const before = existingGroup(await groups.status(group, { signal, timeoutMs }));
      const options = { askedBy: actor.authorOf(askedBy), timeoutMs, signal, to };
      try {
        return await (isForced
          ? groups.failover(group, { ...options, acceptDataLoss })
          : groups.switchover(group, options));
      } catch (error) {
        if (!(error instanceof CallTimeoutError) || !isConnected(client.state)) throw error;
        const isWithdrawn = await groups
          .isWithdrawn(before, { signal, timeoutMs: WITHDRAWAL_WAIT_MS })
          .catch(() => false);
        const outcome = isWithdrawn
          ? 'the request is withdrawn'
          : 'the change may have begun and still complete, so check the status';
        const { active } = await groups.status(group, { signal, timeoutMs: WITHDRAWAL_WAIT_MS }).catch(() => before);
        const silence = active?.problem === undefined ? '' : `. ${active.id} cannot hand over: ${active.problem}`;
        const detail = `no other candidate of ${group} is active after ${timeoutMs} ms; ${outcome}${silence}`;
        throw new ProblemError('conflict', detail, { cause: error });
      }
    };
  return {
    list: async (_request, { signal }) => ({ groups: await groups.groups({ signal }) }),
    switchover: replace(false),
    failover: replace(true),
    pause: ({ group }, call) =>
      change(group, call, 'paused automatic failover', () =>
        groups.pause(group, { askedBy: call.actor.authorOf(undefined), signal: call.signal }),
      ),
    resume: ({ group }, call) =>
      change(group, call, 'resumed automatic failover', () => groups.resume(group, { signal: call.signal })),
    ...maintenanceOperations(groups, { client, journal }),
    confirmFenced: ({ group }, call) =>
      change(group, call, 'confirmed that the old active is fenced', () =>
        groups.confirmFenced(group, { signal: call.signal }),
      ),
  };
}

/** The operations with which an administrator works on the databases of a group. */
function maintenanceOperations(
  groups: Failover,
  { client, journal }: DirectParts,
): Pick<Operations, 'startMaintenance' | 'endMaintenance' | 'reseed' | 'restartStandby'> {
  return {
    startMaintenance: async ({ group }, { actor, signal }) => {
      existingGroup(await groups.status(group, { signal }));
      await groups.startMaintenance(group, {
        askedBy: actor.authorOf(undefined),
        signal,
        timeoutMs: MAINTENANCE_WAIT_MS,
      });
      journal.record({ kind: 'failover-group', name: group, text: 'started maintenance mode' }, actor.name);
    },
    endMaintenance: async ({ acceptDataLoss, dryRun, group }, { actor, signal }) => {
      existingGroup(await groups.status(group, { signal }));
      const askedBy = actor.authorOf(undefined);
      const plan = await groups.endMaintenance(group, {
        acceptDataLoss,
        askedBy,
        dryRun,
        signal,
        timeoutMs: MAINTENANCE_WAIT_MS,
      });
      const text = ['ended maintenance mode', ...plan.risks.map((risk) => `accepted that ${risk}`)].join('; ');
      if (dryRun !== true) journal.record({ kind: 'failover-group', name: group, text }, actor.name);
      return plan;
    },
    reseed: async ({ force, group, id }, { actor, signal }) => {
      existingGroup(await groups.status(group, { signal }));
      const begun = await groups.reseed(group, id, { force, signal, timeoutMs: MAINTENANCE_WAIT_MS });
      journal.record(
        { kind: 'failover-group', name: group, text: `had ${id} replace its data with a new copy` },
        actor.name,
      );
      return begun;
    },
    restartStandby: async ({ group, id, timeoutMs = RESTART_MS_DEFAULT }, { actor, signal }) => {
      existingGroup(await groups.status(group, { signal }));
      try {
        await groups.restartStandby(group, id, { signal, timeoutMs });
      } catch (error) {
        if (!(error instanceof CallTimeoutError) || !isConnected(client.state)) throw error;
        const detail = `${id} has not restarted and caught up after ${timeoutMs} ms; check the status of ${group}`;
        throw new ProblemError('conflict', detail, { cause: error });
      }
      journal.record({ kind: 'failover-group', name: group, text: `restarted the database of ${id}` }, actor.name);
    },
  };
}

export function directFailover(parts: DirectParts, actor: Actor): FailoverApi {
  const groups = new Failover(parts.client);
  const calls = new DirectCalls(parts.client, actor, failoverProblem);
  return {
    ...calls.operations(FAILOVER, failoverOperations(parts)),
    status: ({ group }, options) =>
      calls.run('getFailoverGroup', options, async (signal) =>
        existingGroup(await groups.status(checkName('group', group, ZNODE_NAME), { signal })),
      ),
    watch: ({ group }, { onStale, signal } = {}) =>
      calls.watch(onStale, () => groups.watch(checkName('group', group, ZNODE_NAME), { signal })),
  };
}

/** Returns the status if the group exists, which it does once its first candidate has joined. @throws ProblemError not-found */
export function existingGroup<Status extends Omit<GroupStatus, 'stale'>>(status: Status): Status {
  if (status.candidates.length + status.transitions.length > 0) return status;
  throw new ProblemError('not-found', `there is no failover group ${status.group}; its first candidate makes it`);
}

export function failoverProblem(error: unknown): ProblemError | undefined {
  return error instanceof SwitchoverRejectedError ||
    error instanceof MaintenanceRejectedError ||
    error instanceof ReseedRejectedError ||
    error instanceof RestartFailedError
    ? new ProblemError('conflict', error.message, { cause: error })
    : undefined;
}
