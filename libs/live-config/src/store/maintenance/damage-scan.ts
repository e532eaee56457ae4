import { unlessAborted } from '@corral/client/internal';
import type { ConfigClient } from '../../ensemble/client-port.js';
import type { ScopeReader } from '../../ensemble/scope-reader.js';
import { removedPath, rolloutsPath } from '../../layout/paths.js';
import { describeScope, type Scope } from '../../names.js';
import type { ConfigStore } from '../config-store.js';
import { ScopeIndex } from './scope-index.js';
import type { ScopeSlice } from './scope-passes.js';

/** Every so many passes each scope is looked at. */
const PASSES_PER_FULL_LOOK = 12;
/**
 * A look takes about 17 requests, so only so many scopes of a slice get one that their stats do not call for. Otherwise a controller that
 * takes over would read every application just when the platforms are busiest.
 */
const ROUTINE_LOOKS_MAX = 10;

/** What the last pass has found out about a scope. */
interface Seen {
  readonly state: string;
  readonly lookedAtPass: number;
}

/**
 * Finds damaged scopes without reading them: three stats and the indexes say whether a znode of the scope was written, created or deleted since the last pass.
 * Only then is the scope looked at and repaired.
 */
export class DamageScan {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #store: ConfigStore;
  readonly #rollouts: ScopeIndex;
  readonly #removed: ScopeIndex;
  #pass = 0;
  /** By scope: what the last pass has seen, and what this one has. */
  #before = new Map<string, Seen>();
  #seen = new Map<string, Seen>();

  constructor(client: ConfigClient, reader: ScopeReader, store: ConfigStore) {
    this.#client = client;
    this.#reader = reader;
    this.#store = store;
    this.#rollouts = new ScopeIndex(client, rolloutsPath(reader.root));
    this.#removed = new ScopeIndex(client, removedPath(reader.root));
  }

  /** Gives how many znodes were rebuilt. */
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
    let routineLeft = ROUTINE_LOOKS_MAX;
    for (const [index, scope] of scopes.entries()) {
      const id = describeScope(scope);
      const state = `${stats[index]},${marked.has(id)}`;
      const { lookedAtPass = -Infinity, state: before = state } = this.#before.get(id) ?? {};
      const isSuspect = before !== state || (lookedAtPass === -Infinity && state.includes('undefined'));
      // What was changed in place, or further below, shows in none of the stats.
      const isDue = this.#pass - lookedAtPass >= PASSES_PER_FULL_LOOK;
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
