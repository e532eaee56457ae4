/** The running rollouts, as a subscriber and its platform see them. */
import type { ReleaseNumbers } from '../records/acknowledgement.js';
import type { CountQuestion } from '../records/counts.js';
import type { CurrentRelease } from '../records/current-release.js';
import { earlierReleaseFor, type ReleaseWatch } from '../records/release-watch.js';
import type { InstanceIdentity } from '../records/rollout-spec.js';
import { type RolloutState, stageOf } from '../records/rollout-state.js';
import { seesCandidate } from '../records/select.js';

/** A release belongs to one of two levels: the application itself, or the defaults of its namespace. */
export type Level = 'defaults' | 'own';

/** The current stage of one rollout. */
export interface Trial {
  readonly level: Level;
  readonly state: RolloutState;
}

/** A soak time that a subscriber is asked to confirm. */
export interface Soak {
  /** The key to list under `soaked` in an acknowledgement. */
  readonly key: string;
  /** Whether `release` is one of the application, or of its namespace's defaults. */
  readonly level: Level;
  readonly release: number;
  /** For how long the process must run that release and pass its checks without a break, from now on. @fractional */
  readonly soakMs: number;
}

/** The rollouts that select an instance. */
export function trialsOf(current: Partial<Record<Level, CurrentRelease>>, instance: InstanceIdentity): Trial[] {
  return (['defaults', 'own'] as const).flatMap((level) => {
    const state = current[level]?.rollout?.state;
    return state !== undefined && seesCandidate(state, instance) ? [{ level, state }] : [];
  });
}

/** Returns the request counts that a gate or a watch asks of an instance, which need not be a canary. */
export function countQuestionsOf(
  current: Partial<Record<Level, CurrentRelease>>,
  instance: InstanceIdentity,
): CountQuestion[] {
  return (['defaults', 'own'] as const).flatMap((level) => {
    const { rollout, watch } = current[level] ?? {};
    const survey = rollout ? rollout.state.requests : watch?.survey;
    if (survey?.asked.includes(instance.instanceId) !== true) return [];
    const key = rollout ? trialKey({ level, state: rollout.state }) : watchKey(level, watch!);
    const yieldsJobs = rollout
      ? !seesCandidate(rollout.state, instance)
      : watch!.goingBack !== undefined && earlierReleaseFor(watch, instance) === undefined;
    return [{ key, round: survey.round, byRoute: true, isCumulative: true, ...(yieldsJobs && { yieldsJobs }) }];
  });
}

export const levelOf = ({ application }: { readonly application?: string | undefined }): Level =>
  application === undefined ? 'defaults' : 'own';

export const releaseAt = (level: Level, numbers: ReleaseNumbers): number =>
  level === 'own' ? numbers.release : numbers.defaultsRelease;

/** Names a rollout. */
export const trialKey = ({ level, state }: Trial): string => `${level}:${state.release}`;

/** Names the watch of a completed release. The last part tells a process which of its counts to keep as its past. */
const watchKey = (level: Level, { release, survey }: ReleaseWatch): string =>
  `${level}:${release}:watch${survey?.countsFrom === undefined ? '' : `:${survey.countsFrom}`}`;

/** Whether a key names a watch of this level. The counts are those of the release that a process runs, whichever one the key names. */
export const isWatchKey = (level: Level, key: string): boolean => key.startsWith(`${level}:`) && key.includes(':watch');

/** Names one stage of a rollout. */
export const soakKey = (trial: Trial): string => `${trialKey(trial)}:${trial.state.stage}`;

export function soakOf(trial: Trial): Soak {
  const { level, state } = trial;
  return { key: soakKey(trial), level, release: state.release, soakMs: stageOf(state).soakMs };
}
