import type { Ack } from '../layout/ack.js';
import { needsRestart } from '../subscription/needs-restart.js';
import { stageOf } from './state.js';
import { releaseAt, soakKey, type Trial, trialKey } from './trials.js';

/**
 * `unanswered` means that the subscriber has run the release for the soak time, provided that it is still alive. Only a roll call can tell
 * that.
 */
export type Proof = 'none' | 'unanswered' | 'soaked';

interface Observation {
  readonly run: string | undefined;
  readonly setbacks: number;
  readonly sinceMs: number;
  /** The first roll call that can begin after the subscriber's soak time. */
  rollCall?: number;
}

/**
 * Whether a subscriber has survived the soak time of one stage. Its acknowledgement does not prove that: the record of a crashed
 * process stays until its time to live has passed.
 *
 * | subscriber | measured by | sign of life afterwards |
 * | --- | --- | --- |
 * | confirms, with an incarnation | itself | its confirmation |
 * | library of an earlier release | this class | its confirmation, which may come early |
 * | other client of a platform | this class | its platform answers a roll call |
 * | client of an earlier platform | this class | its record, which goes with its connection |
 */
export class SoakEvidence {
  #observed = new Map<string, Observation>();

  /** Call it in each round with every selected subscriber: one that is missing or not running the release starts from zero. */
  judge(trial: Trial, selected: ReadonlyMap<string, Ack>, nowMs: number): Map<string, Proof> {
    const before = this.#observed;
    this.#observed = new Map();
    return new Map([...selected].map(([key, one]) => [key, this.#proofOf(trial, key, one, before.get(key), nowMs)]));
  }

  /** Whether one of these subscribers waits for a roll call that has not begun. */
  needsRollCall({ state }: Trial, keys: readonly string[]): boolean {
    return keys.some((key) => (this.#observed.get(key)?.rollCall ?? 0) > (state.rollCall ?? 0));
  }

  #proofOf(trial: Trial, key: string, one: Ack, known: Observation | undefined, nowMs: number): Proof {
    if (!isRunning(trial, one)) return 'none';
    const { details, hosting, incarnation } = one;
    const hasConfirmed = details?.soaked?.includes(soakKey(trial)) === true;
    if (details !== undefined && incarnation !== undefined) return hasConfirmed ? 'soaked' : 'none';
    const [run, setbacks] = [hosting?.run, hosting?.setbacks?.[trial.level] ?? 0];
    const isUnbroken = known !== undefined && known.run === run && known.setbacks === setbacks;
    const seen: Observation = isUnbroken ? known : { run, setbacks, sinceMs: nowMs };
    this.#observed.set(key, seen);
    if (nowMs - seen.sinceMs < stageOf(trial.state).soakMs) return 'none';
    if (details !== undefined) return hasConfirmed ? 'soaked' : 'none';
    if (hosting === undefined) return 'soaked';
    seen.rollCall ??= (trial.state.rollCall ?? 0) + 1;
    return (hosting.answers?.[trialKey(trial)] ?? 0) >= seen.rollCall ? 'soaked' : 'unanswered';
  }
}

export function isRunning(trial: Trial, one: Ack): boolean {
  return releaseAt(trial.level, one) === trial.state.release && !isRetracting(trial, one);
}

export function isRejecting({ level, state }: Trial, one: Ack): boolean {
  const { failed } = one;
  if (failed == null || releaseAt(level, failed) !== state.release || isRunning({ level, state }, one)) return false;
  return !isEntangled({ level, state }, one) && !needsRestart(failed.error);
}

/**
 * Whether the subscriber rejects the defaults on trial together with a new release of its application. It does not say which is at
 * fault. The application's release takes the blame, and once that is withdrawn, the subscriber judges the defaults alone.
 */
export function isEntangled({ level, state }: Trial, { defaultsRelease, failed, release }: Ack): boolean {
  if (level === 'own' || failed?.defaultsRelease !== state.release || defaultsRelease === state.release) return false;
  return failed.release > release && release + defaultsRelease > 0;
}

/**
 * Whether the subscriber rejects the release that it has acknowledged, even if together with an earlier release of the other level. A
 * rejection of a newer release of the other level is not about this rollout.
 */
function isRetracting({ level, state }: Trial, { defaultsRelease, failed, release }: Ack): boolean {
  if (failed == null || failed.release > release || failed.defaultsRelease > defaultsRelease) return false;
  return releaseAt(level, failed) === state.release;
}
