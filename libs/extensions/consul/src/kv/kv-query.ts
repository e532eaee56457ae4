import type { ChangeListener } from '@corral/serving';
import { type Indexed, IndexedView } from '../queries/indexed-view.js';
import { hashOf, mergedIndex, nextIndex } from '../queries/query-index.js';
import type { KvResult } from './kv-results.js';

/** A source has the present result of one read. */
export interface KvSource {
  result(): KvResult;
  /** The listener is told whenever the result may have changed. The returned function removes it. */
  listen(listener: ChangeListener): () => void;
  /** Resolves when the result shows all that the ensemble had acknowledged before the call. */
  catchUp(): Promise<void>;
}

/**
 * The view of one request. The index of a result follows from the history of releases, so nothing about it has to be kept between requests.
 * The view only makes sure that the index rises for this client, even when an aborted rollout brings older values back.
 */
export class KvQuery extends IndexedView<KvResult> {
  #result: KvResult;
  #index: bigint;

  /** With `wakesWhileEmpty`, a query for keys that do not exist ends whenever its index moves. In Consul, such a query keeps waiting. */
  constructor(
    private readonly source: KvSource,
    private readonly wakesWhileEmpty: boolean,
  ) {
    super();
    this.#result = source.result();
    this.#index = this.#result.index;
  }

  override read(): Indexed<KvResult> {
    return { value: this.#result, index: String(this.#index) };
  }

  async catchUp(): Promise<void> {
    await this.source.catchUp();
    this.update();
  }

  override merge(seen: bigint, zxid: number): void {
    this.#index = mergedIndex(this.#index, seen, zxid);
  }

  /** Moves the index of an unchanged result, so that a client that waits on it loads the result again. */
  outbid(): void {
    this.#index = nextIndex(this.#index, 0, hashOf(this.#index));
  }

  /** Takes the source's present result. It returns whether that has ended the wait. */
  update(): boolean {
    const [before, next] = [this.#result, this.source.result()];
    this.#result = next;
    const isSame = next.index === before.index && next.answer.body.equals(before.answer.body);
    if (isSame || (before.isEmpty && next.isEmpty && !this.wakesWhileEmpty)) {
      if (next.index > this.#index) this.#index = next.index;
      return false;
    }
    this.#index = next.index > this.#index ? next.index : nextIndex(this.#index, 0, hashOf(next.index));
    this.changes.wake();
    return true;
  }
}
