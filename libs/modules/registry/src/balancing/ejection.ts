import { backoffMs } from '@corral/primitives';
import type { EjectionOptions } from './strategy.js';

/** What applies by default. */
export const EJECTION_DEFAULTS: Required<EjectionOptions> = {
  consecutiveFailures: 5,
  errorRate: 0.5,
  callsMin: 20,
  windowMs: 10_000,
  baseMs: 5000,
  maxMs: 300_000,
  shareMax: 0.5,
};

interface Record {
  consecutiveFailures: number;
  windowStartMs: number;
  calls: number;
  failures: number;
  /** Ejections since it last held out. */
  ejections: number;
  restsUntilMs: number;
}

/**
 * Ejects instances that keep failing. After a while an instance is tried again. If it fails again, the next ejection lasts twice as long; if it
 * holds out for as long as the last ejection lasted, its history is forgotten.
 */
export class Ejector {
  readonly #options: Required<EjectionOptions>;
  readonly #records = new Map<string, Record>();
  #wakesAtMs = Infinity;
  /** Why the instance was ejected for which `note` has last returned true, and for how long. */
  lastEjection = { reason: '', restMs: 0 };

  constructor(options: EjectionOptions = {}) {
    this.#options = { ...EJECTION_DEFAULTS, ...options };
  }

  /** When the next ejection ends; Infinity when none is under way. */
  get wakesAtMs(): number {
    return this.#wakesAtMs;
  }

  /** Counts a call. @returns whether it ejected the instance; `instances` is how many the service has. */
  note(id: string, success: boolean, nowMs: number, instances: number): boolean {
    const record = this.#recordOf(id, nowMs);
    if (nowMs < record.restsUntilMs) return false;
    if (record.ejections > 0 && nowMs - record.restsUntilMs >= this.#restMs(record.ejections)) record.ejections = 0;
    if (nowMs - record.windowStartMs >= this.#options.windowMs) openWindow(record, nowMs);
    record.calls += 1;
    if (success) {
      record.consecutiveFailures = 0;
      return false;
    }
    record.failures += 1;
    record.consecutiveFailures += 1;
    if (!this.#isBad(record) || !this.#mayEject(nowMs, instances)) return false;
    record.ejections += 1;
    record.restsUntilMs = nowMs + this.#restMs(record.ejections);
    const isRow = record.consecutiveFailures >= this.#options.consecutiveFailures;
    const calls = isRow
      ? `${record.consecutiveFailures} calls in a row`
      : `${record.failures} of ${record.calls} calls`;
    this.lastEjection = { reason: `${calls} failed`, restMs: record.restsUntilMs - nowMs };
    record.consecutiveFailures = 0;
    openWindow(record, nowMs);
    this.#wakesAtMs = Math.min(this.#wakesAtMs, record.restsUntilMs);
    return true;
  }

  rests(id: string, nowMs: number): boolean {
    const record = this.#records.get(id);
    return record !== undefined && nowMs < record.restsUntilMs;
  }

  /** Forgets instances that are gone, and finds out when the next ejection ends. */
  retain(ids: ReadonlySet<string>, nowMs: number): void {
    this.#wakesAtMs = Infinity;
    for (const [id, { restsUntilMs }] of this.#records) {
      if (!ids.has(id)) this.#records.delete(id);
      else if (nowMs < restsUntilMs) this.#wakesAtMs = Math.min(this.#wakesAtMs, restsUntilMs);
    }
  }

  #isBad({ consecutiveFailures, calls, failures }: Record): boolean {
    const { consecutiveFailures: max, callsMin, errorRate } = this.#options;
    return consecutiveFailures >= max || (calls >= callsMin && failures / calls >= errorRate);
  }

  #mayEject(nowMs: number, instances: number): boolean {
    let resting = 0;
    for (const { restsUntilMs } of this.#records.values()) if (nowMs < restsUntilMs) resting += 1;
    return resting + 1 <= instances * this.#options.shareMax;
  }

  #restMs(ejections: number): number {
    const { baseMs, maxMs } = this.#options;
    return backoffMs(ejections - 1, { minMs: baseMs, maxMs });
  }

  #recordOf(id: string, nowMs: number): Record {
    let record = this.#records.get(id);
    if (record === undefined) {
      record = {
        consecutiveFailures: 0,
        windowStartMs: nowMs,
        calls: 0,
        failures: 0,
        ejections: 0,
        restsUntilMs: -Infinity,
      };
      this.#records.set(id, record);
    }
    return record;
  }
}

function openWindow(record: Record, nowMs: number): void {
  record.windowStartMs = nowMs;
  record.calls = 0;
  record.failures = 0;
}

/** So many answers in a row show that the callers wait long enough for an instance that works. */
const STREAK_MIN = 3;

/**
 * A caller may abort because its time is up, or because it has lost interest, and an abort does not say which. Callers that lose interest do
 * so at every instance, so an unanswered call counts against its instance only while another one leaves none unanswered.
 */
export class AnswerStreaks {
  readonly #streaks = new Map<string, number>();

  noteAnswer(id: string): void {
    this.#streaks.set(id, (this.#streaks.get(id) ?? 0) + 1);
  }

  /** Returns whether the call counts as a failure. */
  noteSilence(id: string): boolean {
    this.#streaks.delete(id);
    return [...this.#streaks.values()].some((streak) => streak >= STREAK_MIN);
  }

  retain(ids: ReadonlySet<string>): void {
    for (const id of this.#streaks.keys()) if (!ids.has(id)) this.#streaks.delete(id);
  }
}
