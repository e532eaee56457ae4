import type { ReleaseRef } from './content.js';
import type { RequestSurvey } from './counts.js';
import type { InstanceIdentity } from './rollout-spec.js';

/** A release is watched for this long, unless it names another time. */
export const WATCH_MS_DEFAULT = 600_000;
export const [WATCH_MS_MIN, WATCH_MS_MAX] = [1000, 86_400_000];
/** This label names what a subscriber runs, so that a replica which cannot start differs from a script which fails. */
export const PROGRAM = 'corral.program';
/** A suspected release keeps the alert firing for this long, unless another release follows. */
const ALERT_MS = 3_600_000;
/** A release inherits the watches of at most this many before it. */
const INHERITED_MAX = 3;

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

/** The replicas that run an earlier release, to show whether that helps. */
export interface GoingBack extends ReleaseRef {
  readonly replicas: readonly string[];
  /** If replicas crash, only these stay on the release, so every process that starts goes back too. */
  readonly staying?: readonly string[] | undefined;
  /** The programs of the replicas. A process that names another one is a script, and never goes back. */
  readonly programs?: readonly string[] | undefined;
}

/** The observation of a release that is in force. */
export interface ReleaseWatch extends JudgingOptions {
  readonly release: number;
  /** The release that was in force before. */
  readonly base: number;
  /** The bases of the earlier releases whose watch this one has inherited, newest first. */
  readonly earlierBases?: readonly number[] | undefined;
  /** A watch ends as `suspected` if it has a `reason`. */
  readonly status: 'watching' | 'passed' | 'suspected';
  /** What has got worse since the release. */
  readonly reason?: string | undefined;
  /** When the release first became a suspect. */
  readonly suspectedAtMs?: number | undefined;
  /** The experiment that is under way. */
  readonly goingBack?: GoingBack | undefined;
  /** What the last experiment has shown. */
  readonly result?: string | undefined;
  /** The release to which all replicas go back, because that has helped. */
  readonly restores?: number | undefined;
  /** Why that rollback has failed. */
  readonly rollbackError?: string | undefined;
  /** When the watch ends, or has ended. The field is absent until a platform has begun to watch. */
  readonly endsAtMs?: number | undefined;
  /** When the inherited watch would have ended. */
  readonly endsAfterMs?: number | undefined;
  /** The subscribers that are to report their requests, and the round that they are asked for. @hidden */
  readonly survey?: Pick<RequestSurvey, 'asked' | 'isCumulative' | 'round'> | undefined;
}

/** Returns the releases to which a watch may go back, newest first. */
export const basesOf = ({ base, earlierBases = [] }: ReleaseWatch): number[] => [base, ...earlierBases];

/** Starts the watch of a release, which inherits one that is still running. A first release has nothing to go back to. */
export function startWatch(
  release: number,
  base: number,
  options: JudgingOptions,
  before?: ReleaseWatch,
): ReleaseWatch | undefined {
  if (base === 0) return undefined;
  const watch = { release, base, status: 'watching', ...judgingOf(options) } as const;
  if (before?.status !== 'watching') return watch;
  const inherited = {
    earlierBases: basesOf(before).slice(0, INHERITED_MAX),
    endsAfterMs: before.endsAtMs ?? before.endsAfterMs,
  };
  return { ...judgingOf({ ...before, watchMs: undefined }), ...watch, ...inherited };
}

/** Returns a running watch as it goes on under a release without changes, or after the rollout that interrupts it. */
export const continueWatch = (watch: ReleaseWatch | undefined, release = watch?.release): ReleaseWatch | undefined =>
  watch?.status === 'watching' ? { ...watch, release: release!, goingBack: undefined, survey: undefined } : undefined;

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

/** Says where a watch stands. */
export function watchInWords({ goingBack, reason, release, result, status }: ReleaseWatch): string {
  if (reason === undefined)
    return status === 'passed'
      ? `nothing got worse while release ${release} was watched`
      : `release ${release} is being watched, and goes back if it does harm`;
  const test =
    goingBack && `release ${goingBack.release} is being tried on ${goingBack.replicas.join(', ') || 'new processes'}`;
  return [`release ${release} may be bad: ${reason}`, result, test].filter(Boolean).join('; ');
}

export const isAlerting = ({ endsAtMs = 0, reason }: ReleaseWatch, wallClockMs: number): boolean =>
  reason !== undefined && wallClockMs < endsAtMs + ALERT_MS;
