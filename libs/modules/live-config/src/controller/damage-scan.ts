import { unlessAborted } from '@corral/timing';
import { removedPath, rolloutsPath } from '../records/paths.js';
import type { ConfigStore } from '../store/config-store.js';
import { ScopeIndex } from '../store/maintenance/scope-index.js';
import { describeScope, type Scope } from '../values/names.js';
import type { ConfigClient } from '../znodes/client-port.js';
import type { ScopeReader } from '../znodes/scope-reader.js';

/** A scope is due for a full inspection after this many passes, even if nothing suggests damage. */
const PASSES_PER_INSPECTION = 12;
/**
 * An inspection takes about 17 requests, so at most this many scopes of a slice get one without a sign of change. Otherwise a controller
 * that takes over would read every application just when the platforms are busiest.
 */
const ROUTINE_INSPECTIONS_MAX = 10;

/** What the last pass has found out about a scope. */
interface ScanResult {
  readonly state: string;
  readonly lookedAtPass: number;
}

/**
 * Finds damaged scopes without reading them. Three stats and the indexes show whether a znode of the scope was written, created or deleted
 * since the last pass. Only then, or when a routine inspection is due, is the scope inspected and repaired.
 */
export class DamageScan {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #store: ConfigStore;
  readonly #rollouts: ScopeIndex;
  readonly #removed: ScopeIndex;
  #pass = 0;
  /** `#before` has what the last pass has seen of each scope, and `#seen` what the current pass has. */
  #before = new Map<string, ScanResult>();
  #seen = new Map<string, ScanResult>();

  constructor(client: ConfigClient, reader: ScopeReader, store: ConfigStore) {
    this.#client = client;
    this.#reader = reader;
    this.#store = store;
    this.#rollouts = new ScopeIndex(client, rolloutsPath(reader.root));
    this.#removed = new ScopeIndex(client, removedPath(reader.root));
  }

  /** Scans a slice of the scopes, and returns how many znodes were rebuilt. */
  async run({ beginsPass, scopes }: ScopeSlice, signal: AbortSignal): Promise<number> {
    if (beginsPass) {
      this.#pass += 1;
      this.#before = this.#seen;
      this.#seen = new Map();
    }
    const indexes = await Promise.all([this.#rollouts, this.#removed].map((marks) => marks.scopes(signal)));
    const marked = new Set(indexes.flat().map(describeScope));
    const stats = await unlessAborted(Promise.all(scopes.map((scope) => this.#statsOf(scope))), signal);
    let repaired = 0;
    let routineLeft = ROUTINE_INSPECTIONS_MAX;
    for (const [index, scope] of scopes.entries()) {
      const id = describeScope(scope);
      const state = `${stats[index]},${marked.has(id)}`;
      const { lookedAtPass = -Infinity, state: before = state } = this.#before.get(id) ?? {};
      const isSuspect = before !== state || (lookedAtPass === -Infinity && state.includes('undefined'));
      // Routine inspections are needed, because a change to the data of a record or a content, or further below, shows in none of the
      // stats.
      const isDue = this.#pass - lookedAtPass >= PASSES_PER_INSPECTION;
      const looks = isSuspect || (isDue && (routineLeft -= 1) >= 0);
      if (looks) repaired += (await this.#store.repair(scope, { signal })).length;
      this.#seen.set(id, { state, lookedAtPass: looks ? this.#pass : lookedAtPass });
    }
    return repaired;
  }

  async #statsOf(scope: Scope): Promise<string> {
    const { current, releases, contents } = this.#reader.paths(scope);
    const stats = await Promise.all([current, releases, contents].map((path) => this.#client.exists(path)));
    return stats.map((stat) => `${stat?.mzxid},${stat?.pzxid}`).join();
  }
}

/** Rollouts advance between two slices, so their pace does not depend on the number of applications. */
const SLICE_SCOPES_MAX = 100;

/** The scopes that one step of a pass covers. */
interface ScopeSlice {
  readonly scopes: readonly Scope[];
  readonly beginsPass: boolean;
}

/** The least times from the beginning of a pass to that of the next one, and between any two slices. */
export interface PassPace {
  readonly passMs?: number;
  readonly sliceMs?: number;
}

/** Passes over all scopes, a slice at a time. A pass never begins before the previous one has ended. */
export class ScopePasses {
  readonly #list: (signal: AbortSignal) => Promise<Scope[]>;
  readonly #pace: PassPace;
  #remaining: Scope[] = [];
  #begunAtMs = -Infinity;
  #slicedAtMs = -Infinity;

  constructor(list: (signal: AbortSignal) => Promise<Scope[]>, pace: PassPace) {
    this.#list = list;
    this.#pace = pace;
  }

  /** Returns the next slice, or `undefined` if none is due. */
  async next(nowMs: number, signal: AbortSignal): Promise<ScopeSlice | undefined> {
    const { passMs = 0, sliceMs = 0 } = this.#pace;
    if (nowMs - this.#slicedAtMs < sliceMs) return undefined;
    const beginsPass = this.#remaining.length === 0;
    if (beginsPass && nowMs - this.#begunAtMs < passMs) return undefined;
    this.#slicedAtMs = nowMs;
    if (beginsPass) {
      this.#begunAtMs = nowMs;
      this.#remaining = await this.#list(signal);
    }
    return { scopes: this.#remaining.splice(0, SLICE_SCOPES_MAX), beginsPass };
  }
}
