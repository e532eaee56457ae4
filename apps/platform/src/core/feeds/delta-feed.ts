import { type ChangeListener, ChangeSignal } from './change-signal.js';
import type { Feed, FeedEvent } from './feed.js';

/** Changes kept for watchers that resume. A watcher that is further behind gets the whole state. */
const CHANGES_MAX = 256;
const ENCODED_CHANGES = 2;

/** A feed that tells what has changed, and the whole state to watchers that are too far behind. */
export abstract class DeltaFeed implements Feed {
  readonly #changes: FeedEvent[] = [];
  readonly #signal = new ChangeSignal();
  #revision: string | undefined;
  #full: FeedEvent | undefined;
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

  /** There is a new state. `change` gives what differs from the last one, as JSON; without it, all watchers get the whole state. */
  protected put(revision: string, change?: () => string): void {
    const before = this.#revision;
    if (change === undefined) {
      this.#changes.length = 0;
      this.#changesFrom = revision;
    } else if (revision !== before) {
      if (this.#changes.length === 0) this.#changesFrom = before ?? '';
      this.#changes.push({ revision, kind: 'delta', text: change() });
      // Transports keep an event's encoded bytes as long as its object lives. Few watchers ask for an older one again.
      const older = this.#changes.length - 1 - ENCODED_CHANGES;
      if (older >= 0) this.#changes[older] = { ...this.#changes[older]! };
      while (this.#changes.length > this.changesMax) this.#changesFrom = this.#changes.shift()?.revision ?? '';
    }
    if (revision === before) return;
    this.#revision = revision;
    this.#full = undefined;
    this.#signal.wake();
  }

  #fullEvent(revision: string): FeedEvent {
    this.#full ??= { revision, kind: 'full', text: this.textOf(revision) };
    return this.#full;
  }
}
