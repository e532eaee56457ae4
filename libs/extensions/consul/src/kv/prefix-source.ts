import type { ChangeListener } from '@corral/serving';
import type { Indexed, IndexedView } from '../queries/indexed-view.js';
import type { KvSource } from './kv-query.js';
import type { KvResult } from './kv-results.js';
import type { VersionedScope } from './scope-tree.js';

export type ScopeList = Indexed<readonly VersionedScope[]>;

/** The source of a list whose keys may be in several scopes. It reads them again whenever one of the scopes has changed. */
export class PrefixSource implements KvSource {
  #loaded: { readonly scopes: ScopeList; readonly result: KvResult } | undefined;

  constructor(
    private readonly view: IndexedView<readonly VersionedScope[]>,
    private readonly load: (scopes: ScopeList) => Promise<KvResult>,
  ) {}

  /** The result exists only after `refresh` has resolved. */
  result(): KvResult {
    return this.#loaded!.result;
  }

  async refresh(): Promise<void> {
    const scopes = this.view.read();
    if (scopes === this.#loaded?.scopes) return;
    const result = await this.load(scopes);
    // Loads may overtake each other, and a result must never be replaced by an older one.
    if (this.#loaded === undefined || BigInt(scopes.index) > BigInt(this.#loaded.scopes.index))
      this.#loaded = { scopes, result };
  }

  async catchUp(): Promise<void> {
    await this.view.catchUp();
    await this.refresh();
  }

  listen({ changed, ended }: ChangeListener): () => void {
    const follow = (): void => void this.refresh().then(changed, ended);
    // A scope may have changed while the first result was being loaded.
    follow();
    return this.view.changes.listen({ changed: follow, ended });
  }
}
