/** Refuses an operator's request for another active that would lose data, and says what each choice would lose. */
import { comparePositions } from '../database/position.js';
import type { ReplicaReport } from '../database/replica-state.js';
import { hasData, hasUnknownData, isEmptyBesideData, NEVER_PROMOTE } from '../decision/eligibility.js';
import type { Candidate, GroupState, SwitchRequest } from '../decision/group-state.js';
import { heldPositionOf } from '../decision/restarted.js';
import { DataLossError, SwitchoverRejectedError } from '../errors.js';
import type { GroupStatus } from './group-status.js';

/** A candidate as the status judges it, with its whole report. */
interface Choice extends Candidate {
  readonly replication?: ReplicaReport;
}

/** @throws DataLossError, SwitchoverRejectedError if the data of the target, or of every standby, rules it out */
export function checkData(
  { active, candidates, group }: GroupStatus,
  state: GroupState,
  { acceptDataLoss, isForced, to }: Pick<SwitchRequest, 'to' | 'isForced' | 'acceptDataLoss'>,
): void {
  const all = candidates.map((each): Choice => ({
    ...each,
    replication: state.candidates.find(({ id }) => id === each.id)?.replication,
  }));
  const choices = all.filter(({ id, problem }) => id !== active?.id && problem === undefined).sort(byMostData);
  const targets = to === undefined ? choices : all.filter(({ id }) => id === to);
  if (targets.some(({ ineligible }) => ineligible === undefined)) return;
  const [target = targets[0]] = targets.filter(isPromotable);
  if (target?.ineligible === undefined) return;
  const { id, ineligible, replication } = target;
  const others = choices.filter((each) => each !== target && isPromotable(each));
  const alternatives = others.map((each) => `; promoting ${each.id} instead: ${lossOf(each)}`).join('');
  if (to === undefined && isEmptyBesideData(target, all)) {
    const strays = all.filter(hasUnknownData).map((each) => each.id);
    throw new SwitchoverRejectedError(
      group,
      `${id} is empty, and only ${strays.join(', ')} has data; name the next active with --to`,
    );
  }
  if (to === undefined && isForced && isStaleBesideLog(target, others, state)) {
    throw new SwitchoverRejectedError(
      group,
      `it is unknown which server has the most data, so name one with --to. Promoting ${id}: ${lossOf(target)}${alternatives}`,
    );
  }
  if (ineligible !== NEVER_PROMOTE) {
    if (acceptDataLoss === true) return;
    if (isForced) throw new DataLossError(group, id, lossOf(target) + alternatives);
    // The active waits for a named target that is only behind.
    if (to !== undefined && replication?.role === 'standby' && replication.condition?.unready === undefined) return;
  }
  throw new SwitchoverRejectedError(group, `${id} cannot take over: ${ineligible}`);
}

const isPromotable = ({ replication }: Choice): boolean => replication?.neverPromote !== true;

const byMostData = (a: Choice, b: Choice): number =>
  comparePositions(heldPositionOf(b.replication), heldPositionOf(a.replication)) ||
  Number(hasUnknownData(b)) - Number(hasUnknownData(a)) ||
  Number(hasData(b.replication)) - Number(hasData(a.replication));

function lossOf({ ineligible = 'nothing is lost', lag = 0 }: Choice): string {
  return lag > 0 ? `${ineligible} (its last known lag is ${lag})` : ineligible;
}

/** Whether the best known position is an old one, while a log whose position is unknown may well reach further. */
function isStaleBesideLog(best: Choice, others: readonly Choice[], { record }: GroupState): boolean {
  const position = heldPositionOf(best.replication);
  if (position === undefined || record === 'damaged') return false;
  const isOld =
    best.replication?.reload?.source === 'snapshot' || comparePositions(position, record.replication?.floor) < 0;
  const isUnplacedLog = ({ replication }: Choice): boolean =>
    replication?.reload?.source === 'log' && replication.reload.position === undefined;
  return isOld && others.some(isUnplacedLog);
}
