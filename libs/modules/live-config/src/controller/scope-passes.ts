import type { Scope } from '../values/names.js';

/** Rollouts advance between two slices, so their pace does not depend on the number of applications. */
export const SLICE_SCOPES_MAX = 100;

/** The scopes that one step of a pass covers. */
export interface ScopeSlice {
  readonly scopes: readonly Scope[];
  readonly beginsPass: boolean;
}

/** Passes over all scopes, a slice at a time. A pass begins at most once per interval, and never before the previous one has ended. */
export class ScopePasses {
  readonly #list: (signal: AbortSignal) => Promise<Scope[]>;
  readonly #intervalMs: number;
  #remaining: Scope[] = [];
  #begunAtMs = -Infinity;

  constructor(list: (signal: AbortSignal) => Promise<Scope[]>, intervalMs: number) {
    this.#list = list;
    this.#intervalMs = intervalMs;
  }

  /** Returns the next slice, or `undefined` between passes. */
  async next(nowMs: number, signal: AbortSignal): Promise<ScopeSlice | undefined> {
    const beginsPass = this.#remaining.length === 0;
    if (beginsPass) {
      if (nowMs - this.#begunAtMs < this.#intervalMs) return undefined;
      this.#begunAtMs = nowMs;
      this.#remaining = await this.#list(signal);
    }
    return { scopes: this.#remaining.splice(0, SLICE_SCOPES_MAX), beginsPass };
  }
}
