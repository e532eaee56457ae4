/** This file keeps a flapping check from filling the timeline, whose size limit all teams share. It does no I/O. */
import type { Observation } from './backlog.js';

/** This many changes of one znode are recorded in full. The count starts again after the znode has been quiet for `QUIET_MS`. */
const CHANGES_MAX = 20;
const QUIET_MS = 600_000;
/** A state that lasts this long is recorded in any case. */
const STABLE_MS = 120_000;
/** While a znode keeps flapping, its state is recorded at intervals that double from this minimum up to the maximum. */
const HOLD_MS_MIN = 60_000;
const HOLD_MS_MAX = 3_600_000;

interface History {
  count: number;
  changedAtMs: number;
  /** The fact of the last change, recorded or not. */
  fact: string | undefined;
  holdMs: number;
  /** The newest change that has not been recorded, and the time at which it must be. */
  held: { readonly change: Observation; readonly untilMs: number } | undefined;
}

/**
 * Holds changes back instead of dropping their events. The log's checkpoint then still has the earlier state, so the final state is
 * recorded even if another platform takes the recording over.
 */
export class FlapDamper {
  /** The history of each path, the least recently changed first. */
  readonly #histories = new Map<string, History>();
  readonly #holding = new Set<History>();

  /**
   * Decides what to do with a change. `record` means that it is described now, and `hold` that it is held back. `begin` is like `hold`, and
   * also says that the znode has just started to flap.
   */
  admit(change: Observation, nowMs: number): 'record' | 'begin' | 'hold' {
    const { fact, path } = change;
    this.#forgetQuiet(nowMs);
    const history = this.#histories.get(path) ?? {
      count: 0,
      changedAtMs: nowMs,
      fact: undefined,
      holdMs: HOLD_MS_MIN,
      held: undefined,
    };
    this.#histories.delete(path);
    if (fact === undefined) {
      // The end of an instance or of its record always matters, and makes what is held back obsolete.
      this.#holding.delete(history);
      return 'record';
    }
    this.#histories.set(path, history);
    const isChange = fact !== history.fact;
    Object.assign(history, { fact, count: history.count + Number(isChange), changedAtMs: nowMs });
    if (history.count <= CHANGES_MAX) return 'record';
    history.held = { change, untilMs: history.held?.untilMs ?? nowMs + history.holdMs };
    this.#holding.add(history);
    return isChange && history.count === CHANGES_MAX + 1 ? 'begin' : 'hold';
  }

  hasDue(nowMs: number): boolean {
    return [...this.#holding].some((history) => isDue(history, nowMs));
  }

  /** The held changes that must be recorded now. */
  takeDue(nowMs: number): Observation[] {
    return [...this.#holding]
      .filter((history) => isDue(history, nowMs))
      .map((history) => {
        const { change } = history.held!;
        this.#holding.delete(history);
        history.held = undefined;
        history.holdMs = Math.min(HOLD_MS_MAX, history.holdMs * 2);
        return change;
      });
  }

  #forgetQuiet(nowMs: number): void {
    for (const [path, { changedAtMs, held }] of this.#histories) {
      if (nowMs - changedAtMs < QUIET_MS || held !== undefined) return;
      this.#histories.delete(path);
    }
  }
}

const isDue = ({ changedAtMs, held }: History, nowMs: number): boolean =>
  held !== undefined && (nowMs >= held.untilMs || nowMs - changedAtMs >= STABLE_MS);
