/** Reads from the status of a scope how the watch of one release has ended. */
import type { ScopeStatus } from '@corral/live-config';
import { baselineOf, isUndoing, passInWords, unprovenOf, watchInWords } from '@corral/live-config/internal';

type Watch = NonNullable<ScopeStatus['watch']>;

export interface WatchOutcome {
  /** `standing` means that the release stays, although its suspicion does too. */
  readonly kind: 'passed' | 'standing' | 'failed';
  readonly text: string;
}

export const isWatchedBy = (watch: Watch, release: number): boolean =>
  baselineOf(watch) < release && release <= watch.release;

/** Whether the release has named `watchMs`, so that a wait includes its watch. Later releases may have inherited that already. */
export function isAwaited(watch: Watch | undefined, release: number): boolean {
  return watch !== undefined && unprovenOf(watch).some((each) => each.release === release && each.isAwaited === true);
}

/** Returns `undefined` while the watch goes on. The release must not have been withdrawn. */
export function findWatchOutcome(
  { lastRelease, rollout, watch }: Pick<ScopeStatus, 'lastRelease' | 'rollout' | 'watch'>,
  release: number,
): WatchOutcome | undefined {
  if (watch !== undefined && isWatchedBy(watch, release)) return findOwnOutcome(watch, release);
  const hasBecomeBaseline =
    watch !== undefined && (watch.passedAfter ?? Infinity) < release && release <= baselineOf(watch);
  if (hasBecomeBaseline && watch.isStanding === true) return { kind: 'standing', text: watchInWords(watch) };
  if (hasBecomeBaseline) return { kind: 'passed', text: passInWords(watch, release) };
  if (lastRelease > release)
    return { kind: 'failed', text: `release ${lastRelease} has ended the watch early, so the outcome is unknown` };
  // A member that lags may still show the rollout.
  const isUnwatched = watch === undefined && rollout === undefined && lastRelease === release;
  return isUnwatched ? { kind: 'passed', text: 'the release was not watched' } : undefined;
}

function findOwnOutcome(watch: Watch, release: number): WatchOutcome | undefined {
  const { isStanding, reason, rollbackError, status } = watch;
  if (rollbackError !== undefined)
    return { kind: 'failed', text: `${reason!}; the rollback failed with ${rollbackError}, so roll back by hand` };
  if (isUndoing(watch)) return undefined;
  // Later releases may keep the watch going for ever, so the time of this one is what counts.
  const isTimeOver = status !== 'watching' || unprovenOf(watch).find((each) => each.release >= release)!.leftMs <= 0;
  if (isTimeOver && isStanding === true) return { kind: 'standing', text: watchInWords(watch) };
  return status === 'watching' ? undefined : { kind: 'passed', text: watchInWords(watch) };
}
