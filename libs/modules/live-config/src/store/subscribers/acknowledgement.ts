import type { Ack } from '../../records/ack.js';
import { NO_RELEASE } from '../../records/acknowledgement.js';
import { pendingReason } from '../../records/needs-restart.js';
import type { AcknowledgementReport, RejectingSubscriber, SubscriberInfo } from '../../records/types.js';
import { deliveredInWords, listed } from '../../rollout/rollout-evidence.js';
import { unreadInWords } from '../../values/keys/declared-keys.js';
import { describeScope, type Scope } from '../../values/names.js';
import type { Withdrawals } from '../../znodes/withdrawals.js';

/** A report lists at most this many names. Its counts include all subscribers. */
export const NAMES_MAX = 100;

/** A subscriber's answer to a release. */
export type Answer = 'acknowledged' | 'failed' | 'lagging' | 'superseded';

/** Returns a subscriber's answer to a release of a scope. A newer release supersedes that release, unless the newer one was withdrawn. */
export function answerOf(subscriber: Ack, scope: Scope, release: number, withdrawals?: Withdrawals): Answer {
  const running = releaseOf(scope, subscriber);
  const rejected = subscriber.failed && releaseOf(scope, subscriber.failed);
  const standsForIt = (other: number): boolean => other === release || (other > release && !withdrawals?.has(other));
  // The subscriber runs a later release, and has failed to roll back to this one.
  if (running > release && rejected === release) return 'failed';
  if (standsForIt(running) && subscriber.details?.isStarting === true) return 'lagging';
  if (standsForIt(running)) return running === release ? 'acknowledged' : 'superseded';
  return rejected !== undefined && standsForIt(rejected) ? 'failed' : 'lagging';
}

/** Returns the release number that concerns the scope, which is that of the application or that of the defaults. */
export function releaseOf(
  { application }: Scope,
  at: { readonly release: number; readonly defaultsRelease: number },
): number {
  return application === undefined ? at.defaultsRelease : at.release;
}

/** Summarizes the answers of the subscribers. Without subscribers, every share counts as reached. */
export function reportOf(
  scope: Scope,
  release: number,
  all: readonly (SubscriberInfo & Pick<Ack, 'details'>)[],
  share: number,
  withdrawals?: Withdrawals,
): AcknowledgementReport {
  const putOff = (reason: string): string[] =>
    all
      .filter((one) => one.details?.putOff === reason && answerOf(one, scope, release, withdrawals) === 'lagging')
      .map(({ instanceId }) => instanceId);
  const drained = putOff('drained');
  // A drained replica serves nobody, so it must not hold up a wait. If all are drained, however, nothing has tried the release.
  const subscribers =
    drained.length === all.length ? all : all.filter(({ instanceId }) => !drained.includes(instanceId));
  let rollbackTo = 0;
  let superseded = 0;
  const delivered: string[] = [];
  const lagging: string[] = [];
  const failed: RejectingSubscriber[] = [];
  for (const subscriber of subscribers) {
    const answer = answerOf(subscriber, scope, release, withdrawals);
    if (answer === 'lagging') lagging.push(subscriber.instanceId);
    if (answer === 'acknowledged' && subscriber.unconfirmed === true) delivered.push(subscriber.instanceId);
    if (answer === 'superseded') superseded += 1;
    if (answer !== 'failed') continue;
    const { release: _release, defaultsRelease: _defaultsRelease, ...rejection } = subscriber.failed!;
    failed.push({ instanceId: subscriber.instanceId, ...rejection });
    if (releaseOf(scope, subscriber) < release) rollbackTo = Math.max(rollbackTo, releaseOf(scope, subscriber));
  }
  const acknowledged = subscribers.length - lagging.length - failed.length - superseded;
  const reach =
    subscribers.length === 0
      ? 'has reached no subscriber'
      : `is applied by ${acknowledged - delivered.length} of ${subscribers.length} subscribers`;
  const parts = [`release ${release} of ${describeScope(scope)} ${reach}`];
  if (delivered.length > 0) parts.push(deliveredInWords(delivered));
  const pending = subscribers.filter((one) => one.restartPending === true && one.failed === undefined);
  if (pending.length > 0)
    parts.push(`an earlier change still needs a restart of ${listed(pending.map(({ instanceId }) => instanceId))}`);
  if (superseded > 0) parts.push(`${superseded} run a later release`);
  if (subscribers.length < all.length) parts.push(`not counted while drained: ${listed(drained)}`);
  parts.push(...describeLagging(lagging, drained, putOff('last-serving')));
  if (failed.length > 0 && failed.every(({ needsRestart }) => needsRestart === true)) {
    parts.push(listed(failed.map(({ instanceId, error }) => `${instanceId} ${error}`)));
  } else if (failed.length > 0) {
    parts.push(`rejected by ${listed(failed.map(({ instanceId, error }) => `${instanceId} (${error})`))}`);
    const remedy = failed.every(({ keyMissing }) => keyMissing === true)
      ? 'give them the key'
      : 'publish a valid release';
    parts.push(`${remedy}${rollbackTo === 0 ? '' : `, or roll back to release ${rollbackTo}`}`);
  }
  return {
    summary: parts.join('; '),
    release,
    subscribers: subscribers.length,
    acknowledged,
    ...(delivered.length === 0 ? {} : { delivered: delivered.length }),
    ...(superseded === 0 ? {} : { superseded }),
    reached: failed.length === 0 && acknowledged + superseded >= share * subscribers.length,
    lagging: lagging.slice(0, NAMES_MAX),
    failed: failed.slice(0, NAMES_MAX),
    ...(rollbackTo === 0 ? {} : { rollbackTo }),
    laggingCount: lagging.length,
    failedCount: failed.length,
  };
}

/** Says for each lagging subscriber what it waits for, as far as it has told. */
function describeLagging(lagging: string[], drained: string[], lastServing: string[]): string[] {
  const waiting = lagging.filter((id) => drained.includes(id));
  const silent = lagging.filter((id) => !drained.includes(id) && !lastServing.includes(id));
  const parts: string[] = [];
  if (waiting.length > 0) parts.push(`waiting while drained: ${listed(waiting)}`);
  if (lastServing.length > 0)
    parts.push(
      `no other replica would serve during a restart of ${listed(lastServing)}, so enable or stop the drained one`,
    );
  if (silent.length > 0) parts.push(`no answer from ${listed(silent)}`);
  return parts;
}

/**
 * A command that changes nothing is run again to learn whether its values are in force. They are not while any of them waits for a
 * restart, even if that came with an earlier release, so such a subscriber is reported as if the release had brought the value.
 */
export function asAnswerToRepetition(subscriber: Ack, scope: Scope, release: number): Ack {
  const { defaultsRelease, details, failed, restartPending } = subscriber;
  if (restartPending !== true || failed !== undefined || releaseOf(scope, subscriber) !== release) return subscriber;
  const keys = Array.isArray(details?.waitingKeys) ? details.waitingKeys : [];
  return {
    ...subscriber,
    ...NO_RELEASE,
    failed: { release: subscriber.release, defaultsRelease, ...pendingReason(keys) },
  };
}

/** Returns the report of a withdrawn release. It counts no subscriber, because none is meant to run that release. */
export function withdrawnReport(scope: Scope, release: number, reason: string): AcknowledgementReport {
  const summary = `release ${release} of ${describeScope(scope)} was ${reason}`;
  return { ...reportOf(scope, release, [], 1), summary, reached: false };
}

/** A release whose changes nobody reads has had no effect, so its report must not call it applied. */
export function withUnreadKeys(report: AcknowledgementReport, names: readonly string[]): AcknowledgementReport {
  if (names.length === 0) return report;
  const summary = `release ${report.release} is stored, but ${unreadInWords(names)}`;
  return { ...report, summary, unreadKeys: names.slice(0, NAMES_MAX) };
}
