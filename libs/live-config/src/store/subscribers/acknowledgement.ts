import { isKeyMissingText } from '../../encryption/key-missing.js';
import { describeScope, type Scope } from '../../names.js';
import type { RolloutOutcome } from '../../rollout/state.js';
import type { AcknowledgementReport, SubscriberInfo } from '../types.js';

/** Names listed in one report; the counts tell of all. */
const NAMES_MAX = 100;

/** Names in the summary. */
const SUMMARY_NAMES_MAX = 3;

/** What a subscriber made of a release. */
export type Answer = 'acknowledged' | 'failed' | 'lagging';

/** What a subscriber says of a release of a scope. Having a newer one is having it; refusing a newer one is refusing it. */
export function answerOf(subscriber: SubscriberInfo, scope: Scope, release: number): Answer {
  const { failed } = subscriber;
  const running = releaseOf(scope, subscriber);
  // It could not return from a withdrawn release.
  if (running > release && failed !== undefined && releaseOf(scope, failed) === release) return 'failed';
  if (running >= release) return 'acknowledged';
  return failed !== undefined && releaseOf(scope, failed) >= release ? 'failed' : 'lagging';
}

/** The number that counts for a scope: that of the application, or of the defaults. */
export function releaseOf(
  { application }: Scope,
  at: { readonly release: number; readonly defaultsRelease: number },
): number {
  return application === undefined ? at.defaultsRelease : at.release;
}

/** Sums the states up. Without subscribers, every share is reached. */
export function reportOf(
  scope: Scope,
  release: number,
  subscribers: readonly SubscriberInfo[],
  share: number,
): AcknowledgementReport {
  let rollbackTo = 0;
  const lagging: string[] = [];
  const failed: { instanceId: string; error: string }[] = [];
  for (const subscriber of subscribers) {
    const answer = answerOf(subscriber, scope, release);
    if (answer === 'lagging') lagging.push(subscriber.instanceId);
    if (answer !== 'failed') continue;
    failed.push({ instanceId: subscriber.instanceId, error: subscriber.failed!.error });
    if (releaseOf(scope, subscriber) < release) rollbackTo = Math.max(rollbackTo, releaseOf(scope, subscriber));
  }
  const acknowledged = subscribers.length - lagging.length - failed.length;
  const reach =
    subscribers.length === 0
      ? 'has reached no subscriber'
      : `is applied by ${acknowledged} of ${subscribers.length} subscribers`;
  const parts = [`release ${release} of ${describeScope(scope)} ${reach}`];
  if (lagging.length > 0) parts.push(`no answer from ${listed(lagging)}`);
  if (failed.length > 0) {
    parts.push(`rejected by ${listed(failed.map(({ instanceId, error }) => `${instanceId} (${error})`))}`);
    const remedy = failed.every(({ error }) => isKeyMissingText(error))
      ? 'give them the key'
      : 'publish a valid release';
    parts.push(`${remedy}${rollbackTo === 0 ? '' : `, or roll back to release ${rollbackTo}`}`);
  }
  return {
    summary: parts.join('; '),
    release,
    subscribers: subscribers.length,
    acknowledged,
    reached: acknowledged >= share * subscribers.length,
    lagging: lagging.slice(0, NAMES_MAX),
    failed: failed.slice(0, NAMES_MAX),
    ...(rollbackTo === 0 ? {} : { rollbackTo }),
    laggingCount: lagging.length,
    failedCount: failed.length,
  };
}

/** The report of a release whose rollout was aborted or rolled back: no subscriber is meant to run it. */
export function withdrawnReport(scope: Scope, { release, outcome, reason }: RolloutOutcome): AcknowledgementReport {
  const summary = `release ${release} of ${describeScope(scope)} was ${outcome.replace('-', ' ')}: ${reason}`;
  return { ...reportOf(scope, release, [], 1), summary, reached: false };
}

/** The first few names, and how many more there are. */
export function listed(names: readonly string[]): string {
  const more = names.length - SUMMARY_NAMES_MAX;
  return `${names.slice(0, SUMMARY_NAMES_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
