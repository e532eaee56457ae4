import { type ChangeListener, ChangeSignal } from '@corral/serving';
import type { Feed, FeedEvent } from './feed.js';

/** Changes kept for watchers that resume. A watcher that is further behind gets the whole state. */
const CHANGES_MAX = 256;
const ENCODED_CHANGES = 2;

/** A change whose text is made when a transport encodes it, so that it holds no copy of what the feed's state has anyway. */
class Delta implements FeedEvent {
  readonly kind = 'delta';

  constructor(
    readonly revision: string,
    readonly change: object | string,
  ) {}

  get text(): string {
    return typeof this.change === 'string' ? this.change : JSON.stringify(this.change);
  }
}

/** A feed that tells what has changed, and the whole state to watchers that are too far behind. */
export abstract class DeltaFeed implements Feed {
  readonly #changes: Delta[] = [];
  readonly #signal = new ChangeSignal();
  #revision: string | undefined;
  /** Watchers that arrive together share this copy of the state, and the garbage collector frees it afterwards. */
  #full: WeakRef<FeedEvent> | undefined;
  /** The revision before the first of the changes. */
  #changesFrom = '';

  /** The whole state as JSON. */
  protected abstract textOf(revision: string): string;

  /** How many changes are kept. */
  protected get changesMax(): number {
    return CHANGES_MAX;
  }

  /** The whole state as an event; `undefined` until the first has come. */
  get full(): FeedEvent | undefined {
    return this.#revision === undefined ? undefined : this.#fullEvent(this.#revision);
  }

  async ready(signal: AbortSignal): Promise<void> {
    if (this.#revision === undefined) await this.#signal.wait(signal);
  }

  onChange(listener: ChangeListener): () => void {
    return this.#signal.listen(listener);
  }

  since(revision: string | undefined): readonly FeedEvent[] {
    if (this.#revision === undefined || revision === this.#revision) return [];
    if (revision === this.#changesFrom && this.#changes.length > 0) return this.#changes;
    // Nearly all watchers have the last but one.
    const seen = this.#changes.findLastIndex((change) => change.revision === revision);
    return seen < 0 ? [this.#fullEvent(this.#revision)] : this.#changes.slice(seen + 1);
  }

  /** Nothing more will come. */
  end(reason: unknown): void {
    this.#signal.end(reason);
  }

  /** There is a new state. `change` gives what differs from the last one, as JSON or as an immutable object; without it, all watchers get the whole state. */
  protected put(revision: string, change?: () => object | string): void {
    const before = this.#revision;
    if (change === undefined) {
      this.#changes.length = 0;
      this.#changesFrom = revision;
    } else if (revision !== before) {
      if (this.#changes.length === 0) this.#changesFrom = before ?? '';
      this.#changes.push(new Delta(revision, change()));
      // Transports keep an event's encoded bytes as long as its object lives. Few watchers ask for an older one again.
      const older = this.#changes.length - 1 - ENCODED_CHANGES;
      const encoded = this.#changes[older];
      if (encoded !== undefined) this.#changes[older] = new Delta(encoded.revision, encoded.change);
      while (this.#changes.length > this.changesMax) this.#changesFrom = this.#changes.shift()?.revision ?? '';
    }
    if (revision === before) return;
    this.#revision = revision;
    this.#full = undefined;
    this.#signal.wake();
  }

  #fullEvent(revision: string): FeedEvent {
    let full = this.#full?.deref();
    if (full === undefined) this.#full = new WeakRef((full = { revision, kind: 'full', text: this.textOf(revision) }));
    return full;
  }
}
