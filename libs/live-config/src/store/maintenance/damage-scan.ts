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
  /** The state of each scope in the last pass, and in this one. */
  #before = new Map<string, string>();
  #seen = new Map<string, string>();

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
      // What was changed in place, or further below, shows in none of the stats.
      this.#before = this.#pass % PASSES_PER_FULL_LOOK === 0 ? new Map<string, string>() : this.#seen;
      this.#seen = new Map();
    }
    const indexes = await Promise.all([this.#rollouts, this.#removed].map((marks) => marks.scopes(signal)));
    const marked = new Set(indexes.flat().map(describeScope));
    const stats = await unlessAborted(Promise.all(scopes.map((scope) => this.#statsOf(scope))), signal);
    let repaired = 0;
    for (const [index, scope] of scopes.entries()) {
      const id = describeScope(scope);
      const state = `${stats[index]},${marked.has(id)}`;
      if (this.#before.get(id) !== state) repaired += (await this.#store.repair(scope, { signal })).length;
      this.#seen.set(id, state);
    }
    return repaired;
  }

  async #statsOf(scope: Scope): Promise<string> {
    const { current, releases, contents } = this.#reader.paths(scope);
    const stats = await Promise.all([current, releases, contents].map((path) => this.#client.exists(path)));
    return stats.map((stat) => `${stat?.mzxid},${stat?.pzxid}`).join();
  }
}
