import { type ChangeListener, ChangeSignal } from '@corral/serving';
import type { Feed, FeedEvent } from './feed.js';

/** A feed whose every event is the whole state: watchers that are behind get the last one. */
export class StateFeed implements Feed {
  readonly #signal = new ChangeSignal();
  #event: FeedEvent | undefined;

  /** The latest; `undefined` until the first has come. */
  get event(): FeedEvent | undefined {
    return this.#event;
  }

  async ready(signal: AbortSignal): Promise<void> {
    if (this.#event === undefined) await this.#signal.wait(signal);
  }

  onChange(listener: ChangeListener): () => void {
    return this.#signal.listen(listener);
  }

  since(revision: string | undefined): readonly FeedEvent[] {
    return this.#event === undefined || this.#event.revision === revision ? [] : [this.#event];
  }

  /** Nothing more will come. */
  end(reason: unknown): void {
    this.#signal.end(reason);
  }

  protected put(event: FeedEvent): void {
    this.#event = event;
    this.#signal.wake();
  }
}
