/**
 * The rules by which every wait judges a release. Lost subscribers count too, because the survivors alone would make a release look best
 * when it has killed the rest.
 */
import { isAbrupt } from '../../records/ending.js';
import type { AcknowledgementReport, EndedSubscriber, PublishWait } from '../../records/types.js';
import { listed } from '../../rollout/rollout-evidence.js';
import type { Scope } from '../../values/names.js';
import { NAMES_MAX, releaseOf } from './acknowledgement.js';

export const WAIT_SHARE = 0.95;

/** The subscribers that are known to have ended abruptly after they had got the release. */
export function lostOn(scope: Scope, release: number, ended: readonly EndedSubscriber[]): EndedSubscriber[] {
  return ended.filter((one) => isAbrupt(one) && one.given !== undefined && releaseOf(scope, one.given) === release);
}

/**
 * The subscribers that a wait has seen, and that have since ended abruptly without a record of what they had been given. A process
 * with a session cannot leave one when it crashes, and the release may be what has crashed it.
 */
export function lostInDoubt(
  seenIncarnations: ReadonlySet<string | undefined>,
  ended: readonly EndedSubscriber[],
): EndedSubscriber[] {
  return ended.filter((one) => isAbrupt(one) && one.given === undefined && seenIncarnations.has(one.incarnation));
}

/** Adds lost subscribers to a report, and judges it again. */
export function withLosses(
  report: AcknowledgementReport,
  ended: readonly EndedSubscriber[],
  wait: Omit<PublishWait, 'timeoutMs'>,
): AcknowledgementReport {
  const names = ended.map(({ instanceId }) => instanceId);
  const losses = names.length > 0 && {
    summary: `${report.summary}; ${listed(names)} ended abruptly`,
    lost: [...(report.lost ?? []), ...names].slice(0, NAMES_MAX),
    lostCount: (report.lostCount ?? 0) + names.length,
  };
  const next = { ...report, ...losses };
  return { ...next, reached: isReached(next, wait) };
}

/** Whether enough subscribers run the release, and none has rejected it. The report of a withdrawn release counts no subscriber, and is not reached. */
export function isReached(
  report: AcknowledgementReport,
  { confirmed, share = WAIT_SHARE }: Omit<PublishWait, 'timeoutMs'>,
): boolean {
  const { acknowledged, delivered = 0, lostCount = 0, reached, subscribers, superseded = 0 } = report;
  // A confirmed wait leaves out subscribers on later releases, because the report has no evidence of a reload for them.
  const count = confirmed === true ? acknowledged - delivered : acknowledged + superseded;
  return subscribers + lostCount === 0
    ? reached
    : report.failedCount === 0 && count >= share * (subscribers + lostCount);
}
