/** Keeps a check that flaps from filling the timeline, whose size all teams share. Pure. */
import type { Observation } from './backlog.js';

/** So many changes of one znode are recorded in full, unless it has been quiet in between. */
const CHANGES_MAX = 20;
const QUIET_MS = 600_000;
/** A state that lasts this long is recorded in any case. */
const STABLE_MS = 120_000;
/** While it goes on changing, its state is recorded after these times, which double. */
const HOLD_MS_MIN = 60_000;
const HOLD_MS_MAX = 3_600_000;

interface History {
  count: number;
  changedAtMs: number;
  /** The fact of the last change, recorded or not. */
  fact: string | undefined;
  holdMs: number;
  /** The newest change that has not been recorded, and when that is due. */
  held: { readonly change: Observation; readonly untilMs: number } | undefined;
}

/**
 * Holds changes back instead of dropping their events. The log's checkpoint then still has the earlier state, so the final state is
 * recorded even if another platform takes the recording over.
 */
export class FlapDamper {
  /** By path, the least recently changed first. */
  readonly #histories = new Map<string, History>();
  readonly #holding = new Set<History>();

  /** `record`: describe the change now. `begin`: the znode has just turned out to flap, and the change is held back, as with `hold`. */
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
