import type { ReleaseRef } from './content.js';
import type { RequestSurvey } from './counts.js';
import type { InstanceIdentity } from './rollout-spec.js';

/** A release is watched for this long, unless it names another time. */
export const WATCH_MS_DEFAULT = 600_000;
export const WATCH_MS_MIN = 1000;
export const WATCH_MS_MAX = 86_400_000;
/** This label names what a subscriber runs, so that a replica which cannot start differs from a script which fails. */
export const PROGRAM = 'corral.program';
/** A suspected release keeps the alert firing for this long, unless another release follows. */
const ALERT_MS = 3_600_000;
/** A watch keeps at most this many releases from the collector. */
export const UNPROVEN_MAX = 1000;
/** Every subscriber reads the watch, so it times only this many releases apart. Any further one passes together with its successor. */
const TIMED_MAX = 16;

/** What a release says about the changes that it intends, and about the time after its rollout. */
export interface JudgingOptions {
  /** Says that the release is meant to refuse more requests, as with 401 or 429, so that the gates do not compare refusals. */
  readonly allowRefusals?: boolean | undefined;
  /** Says that the release is meant to be slower, so that the gates do not compare durations. */
  readonly allowSlower?: boolean | undefined;
  /** For how long the release is watched after all subscribers were given it. A wait then includes that time. Default: 10 minutes. */
  readonly watchMs?: number | undefined;
}

/** Picks these options from a larger object. */
export const judgingOf = ({ allowRefusals, allowSlower, watchMs }: JudgingOptions): JudgingOptions => ({
  ...(allowRefusals === true && { allowRefusals }),
  ...(allowSlower === true && { allowSlower }),
  ...(watchMs !== undefined && { watchMs }),
});

/** The replicas that run without some changes, to show whether that helps. They run an earlier release, or one that was made for the test. */
export interface GoingBack extends ReleaseRef {
  /** The releases whose keys these replicas lack. */
  readonly without?: readonly number[] | undefined;
  /** The release whose other keys they have, as far as they read them. */
  readonly standsFor?: number | undefined;
  readonly replicas: readonly string[];
  /** If replicas crash, only these stay on the release, so every process that starts goes back too. */
  readonly staying?: readonly string[] | undefined;
  /** The programs of the replicas. A process that names another one is a script, and never goes back. */
  readonly programs?: readonly string[] | undefined;
}

/** A release that has not passed its watch yet. The entry also stands for the releases between the one before and itself. */
export interface UnprovenRelease {
  readonly release: number;
  /** For how long it must still be observed. */
  readonly leftMs: number;
  /** Set if the release has named `watchMs`, so that a wait includes its watch. */
  readonly isAwaited?: boolean | undefined;
}

/** The observation of the release in force, and of the unproven ones before it. */
export interface ReleaseWatch extends JudgingOptions {
  readonly release: number;
  /** The release that was in force before. */
  readonly base: number;
  /** Set if `base` is unproven too. The last item is the baseline, which is the last release that has passed its watch. */
  readonly earlierBases?: readonly number[] | undefined;
  /** The releases after the baseline, oldest first. */
  readonly unproven?: readonly UnprovenRelease[] | undefined;
  /** Every release after this one has passed its watch, up to the baseline. */
  readonly passedAfter?: number | undefined;
  /** The requests are compared with those on this release, which was the baseline when the observation began. */
  readonly countsFrom?: number | undefined;
  /** For how long platforms have observed the replicas. */
  readonly observedMs?: number | undefined;
  /** A watch ends as `suspected` if it has a `reason`. */
  readonly status: 'watching' | 'passed' | 'suspected';
  /** What has got worse since the release. */
  readonly reason?: string | undefined;
  /** When the release first became a suspect. */
  readonly suspectedAtMs?: number | undefined;
  /** The release that was in force at that time. */
  readonly suspectedRelease?: number | undefined;
  /** Set while the symptom goes on, and no experiment is under way. The field outlasts the watch. */
  readonly isStanding?: boolean | undefined;
  /** The experiment that is under way. */
  readonly goingBack?: GoingBack | undefined;
  /** What the last experiment has shown. */
  readonly result?: string | undefined;
  /** The releases whose keys go back on all replicas, because that has helped. */
  readonly undoes?: readonly number[] | undefined;
  /** The release to which all replicas go back, if no other change has followed those. */
  readonly restores?: number | undefined;
  /** Why that rollback has failed. */
  readonly rollbackError?: string | undefined;
  /** Some of the groups that have counted no request, job or call. */
  readonly unseen?: readonly string[] | undefined;
  /** Set if no group has counted any. */
  readonly isUnseen?: boolean | undefined;
  /** When the watch will end if it is not interrupted, or has ended. The field is absent until a platform has begun to watch. */
  readonly endsAtMs?: number | undefined;
  /** The subscribers that are to report their requests, and the round that they are asked for. @hidden */
  readonly survey?: WatchSurvey | undefined;
}

interface WatchSurvey extends Pick<RequestSurvey, 'asked' | 'isCumulative' | 'round'> {
  /** The release whose counts the subscribers are to keep as their past. A controller of 0.7.0 names none. */
  readonly countsFrom?: number | undefined;
}

/** Returns the last release that has passed its watch. */
export const baselineOf = ({ base, earlierBases }: ReleaseWatch): number => earlierBases?.at(-1) ?? base;

/** Returns the unproven releases. 0.7.0 did not store the time that it had observed, so its watches have their whole time left. */
export function unprovenOf({ release, unproven = [], watchMs }: ReleaseWatch): UnprovenRelease[] {
  const newest = unproven.at(-1) ?? { leftMs: watchMs ?? WATCH_MS_DEFAULT, isAwaited: watchMs !== undefined };
  // A release without changes takes the place of the one before.
  return [...unproven.slice(0, -1), { ...newest, release }];
}

/** Whether the controller has found the guilty changes, and is about to undo them. */
export const isUndoing = ({ restores, rollbackError, undoes }: ReleaseWatch): boolean =>
  (restores ?? undoes) !== undefined && rollbackError === undefined;

/** Whether the releases of the watch are still unproven. */
export const isOpen = (watch: ReleaseWatch | undefined): boolean =>
  watch !== undefined && (watch.status === 'watching' || watch.isStanding === true || isUndoing(watch));

/** Starts the watch of a release, which inherits one that is still open. A first release has nothing to go back to. */
export function startWatch(
  release: number,
  base: number,
  options: JudgingOptions,
  before?: ReleaseWatch,
): ReleaseWatch | undefined {
  if (base === 0) return undefined;
  const watch = { release, base, status: 'watching', ...judgingOf(options) } as const;
  const own = { release, leftMs: options.watchMs ?? WATCH_MS_DEFAULT, isAwaited: options.watchMs !== undefined };
  if (before === undefined) return { ...watch, unproven: [own], passedAfter: base };
  const passedAfter = before.passedAfter ?? baselineOf(before);
  if (!isOpen(before)) return { ...watch, unproven: [own], passedAfter };
  const earlier = unprovenOf(before);
  // The experiment goes on, because a later release would otherwise restart it, and a bot would do that for ever.
  const { endsAtMs: _endsAtMs, watchMs: _watchMs, ...inherited } = withoutVerdict(before);
  return {
    ...inherited,
    ...watch,
    earlierBases: [baselineOf(before)],
    unproven: [...withRoomForOne(earlier), { ...own, leftMs: Math.max(own.leftMs, earlier.at(-1)!.leftMs) }],
    passedAfter,
  };
}

/** A verdict holds for the values on which it was reached, so the controller must repeat it after another release. */
function withoutVerdict(watch: ReleaseWatch): ReleaseWatch {
  return { ...watch, status: 'watching', undoes: undefined, restores: undefined, rollbackError: undefined };
}

function withRoomForOne(releases: readonly UnprovenRelease[]): readonly UnprovenRelease[] {
  if (releases.length < TIMED_MAX) return releases;
  const lastUnawaited = releases.findLastIndex(({ isAwaited }) => isAwaited !== true);
  return releases.toSpliced(lastUnawaited, 1);
}

/** Returns an open watch as it goes on under a release without changes. */
export const continueWatch = (watch: ReleaseWatch | undefined, release: number): ReleaseWatch | undefined =>
  isOpen(watch) ? { ...withoutVerdict(watch!), release } : undefined;

/** Returns an open watch as it waits for the end of a rollout. */
export function suspendWatch(watch: ReleaseWatch | undefined): ReleaseWatch | undefined {
  if (!isOpen(watch)) return undefined;
  return { ...withoutVerdict(watch!), goingBack: undefined, survey: undefined, endsAtMs: undefined };
}

/** Returns the watch of the changes that remain unproven after an emergency, such as the controller's undoing of others. */
export function watchAfterEmergency(watch: ReleaseWatch, release: number, base: number): ReleaseWatch {
  const { countsFrom, observedMs, passedAfter, survey } = watch;
  const earlier = unprovenOf(watch);
  const unproven = [...withRoomForOne(earlier), { release, leftMs: earlier.at(-1)!.leftMs }];
  const kept = { ...judgingOf(watch), countsFrom, observedMs, passedAfter, survey };
  return { ...kept, release, base, earlierBases: [baselineOf(watch)], unproven, status: 'watching' };
}

/** Returns the earlier release if the instance is to run that one. */
export function earlierReleaseFor(
  watch: ReleaseWatch | undefined,
  { instanceId, labels }: InstanceIdentity,
): ReleaseRef | undefined {
  const { goingBack: back } = watch ?? {};
  const isScript = labels[PROGRAM] !== undefined && back?.programs?.includes(labels[PROGRAM]) === false;
  const goesBack =
    back?.replicas.includes(instanceId) === true || (back?.staying?.includes(instanceId) === false && !isScript);
  return goesBack ? { release: back.release, record: back.record } : undefined;
}

/** Names one release or several, as in `releases 2 and 4`. */
export function releasesInWords(releases: readonly number[]): string {
  if (releases.length === 1) return `release ${releases[0]!}`;
  if (releases.length > 4) return `${releases.length} releases from ${releases[0]!} to ${releases.at(-1)!}`;
  return `releases ${releases.slice(0, -1).join(', ')} and ${releases.at(-1)!}`;
}

/** Says what the watch has seen of a release that it has found no fault with. */
export function passInWords({ isUnseen, unseen }: ReleaseWatch, release: number): string {
  if (isUnseen === true)
    return `nothing was seen while release ${release} was watched, because no replica counted a request, a job or a call`;
  const gap = unseen === undefined ? '' : `, but nothing was seen of ${unseen.join(', ')}`;
  return `nothing got worse while release ${release} was watched${gap}`;
}

/** Names the guilty releases once they are known. Until then, any unproven release may be the cause. */
export function suspectsInWords(watch: ReleaseWatch): string {
  const { release, suspectedRelease = release, undoes } = watch;
  if (undoes !== undefined) return releasesInWords(undoes);
  const hasEarlier = unprovenOf(watch)[0]!.release < suspectedRelease;
  return hasEarlier ? `release ${suspectedRelease} or an earlier one` : `release ${suspectedRelease}`;
}

/** Says where a watch stands. */
export function watchInWords(watch: ReleaseWatch): string {
  const { goingBack, isStanding, reason, release, result, status } = watch;
  if (reason === undefined && status === 'passed') return passInWords(watch, release);
  // The newest of several releases may be an emergency, which never goes back.
  if (reason === undefined && unprovenOf(watch).length > 1)
    return `the changes up to release ${release} are being watched`;
  if (reason === undefined) return `release ${release} is being watched, and goes back if it does harm`;
  const test = goingBack && testInWords(goingBack);
  const standing = isStanding === true && 'the symptom goes on';
  return [`${suspectsInWords(watch)} may be bad: ${reason}`, result, test, standing].filter(Boolean).join('; ');
}

function testInWords({ release, replicas, without }: GoingBack): string {
  const lacking = without === undefined ? '' : `, which lacks the keys of ${releasesInWords(without)},`;
  return `release ${release}${lacking} is being tried on ${replicas.join(', ') || 'new processes'}`;
}

export const isAlerting = ({ endsAtMs = 0, isStanding, reason }: ReleaseWatch, wallClockMs: number): boolean =>
  reason !== undefined && (isStanding === true || wallClockMs < endsAtMs + ALERT_MS);
