import { type GateVerdict, type RolloutState, stageOf } from '../records/rollout-state.js';

/** A program may answer badly for this long after it has got a release, while it reconnects or fills its caches. */
export const WARM_UP_MS = 10_000;
/** A gate gets at most this time to recover from an incident, because queries of metrics rarely look further back. */
const RECOVERY_MS_MAX = 300_000;

/** What a gate has measured. The cause of a bad result may be older than the release. */
export interface GateReading {
  readonly result: 'fail' | 'pass' | 'unknown';
  /** What the gate saw, such as a status or a value. */
  readonly seen?: string | undefined;
}

/** What a gate answers. Only a `failure` is known to be the fault of the release. */
export type GateAnswer = GateReading | GateVerdict;

/** How many of the canaries that a stage waits for run its release. */
export type Uptake = 'all' | 'none' | 'some';

/** Follows the answers of one stage's gate, and decides which of them are about the release. */
export class GateWatch {
  /** Whether the gate has failed in each answer so far. It is absent until the gate has decided once. */
  #hasAlwaysFailed: boolean | undefined;
  #firstRunsSinceMs = Infinity;
  #allRunSinceMs = Infinity;
  /** Since when the gate has failed without a good answer in between. */
  #failsSinceMs = Infinity;

  /**
   * Interprets one answer of the gate. A result of `fail` ends the rollout, and `seen` is then the whole reason. Otherwise `seen` says why
   * the gate is undecided.
   */
  judge(state: RolloutState, answer: GateAnswer, uptake: Uptake, nowMs: number): GateReading {
    const { gate, soakMs } = stageOf(state);
    if (typeof answer === 'object' && 'failure' in answer) return { result: 'fail', seen: answer.failure };
    if (gate === undefined) return { result: 'pass' };
    const { result, seen }: GateReading = typeof answer === 'string' ? { result: answer } : answer;
    // The gate was asked before the subscribers were read, so the answer of this round may be older than their release.
    const hasBegun = this.#firstRunsSinceMs < Infinity;
    if (uptake !== 'none') this.#firstRunsSinceMs = Math.min(this.#firstRunsSinceMs, nowMs);
    this.#allRunSinceMs = uptake === 'all' ? Math.min(this.#allRunSinceMs, nowMs) : Infinity;
    if (result !== 'unknown') this.#hasAlwaysFailed = result === 'fail' && this.#hasAlwaysFailed !== false;
    if (result !== 'unknown') this.#failsSinceMs = result === 'pass' ? Infinity : Math.min(this.#failsSinceMs, nowMs);
    if (result !== 'fail') return { result: hasBegun ? result : 'unknown', seen };
    const failure = `gate ${gate} failed${seen === undefined ? '' : ` (${seen})`}`;
    if (state.status === 'awaiting-promotion') return { result, seen: failure };
    // If the gate has failed from the start, there is an incident that predates the release, and the release gets time to repair it.
    const countsFromMs = this.#hasAlwaysFailed
      ? this.#allRunSinceMs + Math.min(soakMs, RECOVERY_MS_MAX)
      : // Replicas take turns, and each has a warm-up of its own. Until the last is over, a failure must outlast one.
        Math.max(this.#firstRunsSinceMs, Math.min(this.#allRunSinceMs, this.#failsSinceMs));
    if (nowMs < countsFromMs + WARM_UP_MS) return { result: 'unknown', seen: seen ?? 'it fails' };
    return { result, seen: this.#hasAlwaysFailed ? `${failure} from the start` : failure };
  }
}
