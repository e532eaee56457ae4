import { type MultiOperation, ops } from '@corral/client';
import { indexEntryOf, scopeOfIndexEntry } from '../../records/paths.js';
import type { Scope } from '../../values/names.js';
import { childrenOf, type ConfigClient, ensureZnode, withSignal } from '../../znodes/client-port.js';

/**
 * An index of scopes: a child of one znode for each. What counts is in the current releases, so a mark may be missing or left over.
 * Therefore no write depends on one being there.
 */
export class ScopeIndex {
  readonly #client: ConfigClient;
  readonly #parent: string;

  constructor(client: ConfigClient, parent: string) {
    this.#client = client;
    this.#parent = parent;
  }

  /** The marked scopes. */
  async scopes(signal?: AbortSignal): Promise<Scope[]> {
    return (await childrenOf(this.#client, this.#parent, signal)).flatMap((mark) => scopeOfIndexEntry(mark) ?? []);
  }

  /** What marks a scope, for the multi that makes it true. Nothing when it is marked. */
  async adding(scope: Scope, signal?: AbortSignal): Promise<MultiOperation[]> {
    if (await this.#has(scope, signal)) return [];
    await ensureZnode(this.#client, this.#parent, signal);
    return [ops.create(this.#pathOf(scope))];
  }

  /** What takes the mark away. Nothing when there is none. */
  async removing(scope: Scope, signal?: AbortSignal): Promise<MultiOperation[]> {
    return (await this.#has(scope, signal)) ? [ops.delete(this.#pathOf(scope))] : [];
  }

  async #has(scope: Scope, signal: AbortSignal | undefined): Promise<boolean> {
    return (await this.#client.exists(this.#pathOf(scope), withSignal(signal))) !== undefined;
  }

  #pathOf(scope: Scope): string {
    return `${this.#parent}/${indexEntryOf(scope)}`;
  }
}
