import { comparePositions } from '../database/position.js';
import { NO_REPLICATION, type ReplicaReport, withKnownMembers } from '../database/replica-state.js';
import { answerOf } from '../decision/eligibility.js';
import type { GroupRecord, GroupState } from '../decision/group-state.js';
import { rivalAtPromotion } from '../decision/rival.js';
import { withBegun } from './history.js';
import type { PromotionPlan } from './tenure.js';

export interface Successor {
  readonly id: string;
  /** The successor's own answer, which the group's state may not show yet. */
  readonly answer: Pick<ReplicaReport, 'position' | 'isAdoptable' | 'isStray' | 'mark' | 'timelineMax'>;
  readonly canResume: boolean;
  /** Identifies this promotion among all that any record of the group has ever had. */
  readonly promotionId: string;
}

/** Chooses the timeline of a promotion, and the record that reserves it. */
export function planPromotion(successor: Successor, group: GroupState, record: GroupRecord): PromotionPlan {
  const { answer, id, promotionId } = successor;
  const recorded = record.replication ?? NO_REPLICATION;
  const answers = group.candidates.flatMap((each) => answerOf(each, record) ?? []);
  const highest = Math.max(
    recorded.timelineMax,
    ...[...answers, answer].flatMap((each) => [
      each.position?.timeline ?? 0,
      each.timelineMax ?? 0,
      each.mark?.timeline ?? 0,
    ]),
  );
  const isAdoption = answer.isAdoptable === true;
  const isCertain = answers.every(({ outdatedRecord }) => outdatedRecord === undefined);
  const isResumed = isAdoption || (isCertain && mayResume(successor, record));
  const timeline = isResumed ? Math.max(1, answer.position?.timeline ?? 0) : highest + 1;
  // After a restore, the record learns the promotions that it has missed.
  const others = answers.flatMap(({ isStray, mark }) => (isStray === true ? [] : (mark ?? [])));
  const isNew = !isResumed || answer.mark?.timeline !== timeline || answer.mark.id === '';
  const marks = [...others, ...(answer.mark ? [answer.mark] : []), ...(isNew ? [{ timeline, id: promotionId }] : [])];
  const timelineMax = Math.max(recorded.timelineMax, timeline);
  const rival = rivalAtPromotion(id, group.candidates, record);
  return {
    recorded: withBegun(withKnownMembers({ ...recorded, timelineMax, rival }, [id]), marks),
    timeline,
    isAdoption,
    isResumed: isResumed || undefined,
    isPlanned: record.lastActive === undefined || record.lastActive.end === 'stopped' || undefined,
  };
}

/** A timeline may grow again only from its very end, and only if no later one has begun. */
function mayResume({ answer, canResume, id }: Successor, { lastActive, replication }: GroupRecord): boolean {
  const { isStray, mark, position } = answer;
  if (!canResume || isStray === true || position === undefined) return false;
  if (position.timeline < (replication?.timelineMax ?? 0)) return false;
  if (lastActive === undefined) return mark === undefined;
  return lastActive.id === id && comparePositions(position, replication?.demoted?.position) === 0;
}
