/** The operator's side of maintenance mode. */
import { type Client, NodeExistsError } from '@corral/client';
import { undefinedIfMissing } from '@corral/client/internal';
import { encodeRecord } from '@corral/primitives';
import { reservationIn } from '../database/replica-state.js';
import { activePositionIn, answerOf } from '../decision/eligibility.js';
import { activeIn, type GroupRecord, type GroupState } from '../decision/group-state.js';
import { type HandBackPlan, handedBack, planHandBack } from '../decision/hand-back.js';
import { NEW_GROUP } from '../decision/transitions.js';
import { MaintenanceRejectedError } from '../errors.js';
import type { GroupView } from './group-view.js';
import type { Layout } from './layout.js';

export interface MaintenanceCall {
  readonly client: Client;
  readonly group: string;
  readonly layout: Layout;
  readonly view: GroupView;
  readonly askedBy: string;
  readonly signal: AbortSignal | undefined;
}

/**
 * Returns the id of the last active if it is absent and its standbys still wait for its next process. Only that process can disarm the
 * watchdog that was left behind.
 */
function restartingPrimaryIn({ candidates }: GroupState, record: GroupRecord): string | undefined {
  const id = record.lastActive?.id;
  if (reservationIn(record.replication)?.durationMs === undefined || candidates.length === 0) return undefined;
  return candidates.some((each) => each.id === id || answerOf(each, record) !== undefined) ? undefined : id;
}

/** Resolves when every candidate has let go of its database, so that the operator's next step cannot be taken for a failure. */
export async function startMaintenance({
  askedBy,
  client,
  group,
  layout,
  signal,
  view,
}: MaintenanceCall): Promise<void> {
  const { state } = view;
  const record = state.record === 'damaged' ? NEW_GROUP : state.record;
  if (state.candidates.length === 0 && view.find(layout.record) === undefined)
    throw new MaintenanceRejectedError(group, 'there is no such group');
  const unable = state.candidates.find(({ replication }) => replication?.abilities?.canWatch !== true);
  if (unable !== undefined) {
    const reason = `${unable.id} cannot only watch its database, because of its driver; pause the group instead`;
    throw new MaintenanceRejectedError(group, reason);
  }
  const restartingId = restartingPrimaryIn(state, record);
  if (restartingId !== undefined) {
    const reason = `the agent of ${restartingId} is restarting, and its watchdog stops the primary unless it returns; start it, or wait for the failover`;
    throw new MaintenanceRejectedError(group, reason);
  }
  try {
    await client.create(layout.maintenance, encodeRecord({ askedBy, position: activePositionIn(state, record) }), {
      signal,
    });
  } catch (error) {
    if (!(error instanceof NodeExistsError)) throw error;
  }
  await view.refresh({ signal });
  await view.until(({ candidates }) => candidates.every(({ replication }) => replication?.watched), signal);
}

/** Checks the databases, and unless this is a dry run, gives them back to the candidates. Resolves when the primary of the plan is active. */
export async function endMaintenance(
  { askedBy, client, group, layout, signal, view }: MaintenanceCall,
  { acceptDataLoss, dryRun }: { readonly acceptDataLoss: boolean; readonly dryRun: boolean },
): Promise<HandBackPlan> {
  for (; ; await view.refresh({ signal })) {
    const { state } = view;
    const { maintenance, record } = state;
    if (maintenance === undefined) throw new MaintenanceRejectedError(group, 'it is not in maintenance mode');
    if (record === 'damaged')
      throw new MaintenanceRejectedError(group, 'its record is damaged; confirm that the old active is fenced first');
    const plan = planHandBack(state, record);
    if (dryRun) return plan;
    if (plan.obstacles.length > 0) throw new MaintenanceRejectedError(group, plan.obstacles.join('; '));
    if (plan.risks.length > 0 && !acceptDataLoss)
      throw new MaintenanceRejectedError(
        group,
        `${plan.risks.join('; ')}; to go on anyway, set acceptDataLoss or add --accept-data-loss`,
      );
    const primary = state.candidates.find(({ id }) => id === plan.primary);
    // The reservation comes first: a candidate that saw the end of the maintenance without it would demote the primary.
    const next = primary && handedBack(state, record, primary, askedBy, client.lifetime.host.clock.wallClockMs());
    if (next !== undefined && next !== record && !(await view.writeRecord(next, { signal }))) continue;
    await client.delete(layout.maintenance, { signal }).catch(undefinedIfMissing);
    // The next maintenance ignores sightings that stay behind, so a failure to delete them is harmless.
    await client.deleteRecursive(layout.sightings, { signal }).catch(() => undefined);
    if (primary !== undefined) await view.until((now) => activeIn(now) !== undefined, signal);
    return plan;
  }
}
