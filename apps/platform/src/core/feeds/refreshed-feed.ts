import { createHash } from 'node:crypto';
import { StateFeed } from './state-feed.js';

const REVISION_LENGTH = 16;

/** A feed that reads its whole state at every change, and whenever a caller wants to be sure that it is current. */
export abstract class RefreshedFeed<State extends object> extends StateFeed {
  readonly #abort = new AbortController();
  #lastReading: Promise<void> = Promise.resolve();
  #nextReading: Promise<void> | undefined;

  /** Returns streams that yield whenever the state may have changed, until the signal aborts. */
  protected abstract changes(signal: AbortSignal): readonly AsyncIterable<unknown>[];

  /** Reads the current state from the ensemble. */
  protected abstract read(signal: AbortSignal): Promise<State>;

  /** Refreshes the feed at every change, until the feed is closed. */
  async drive(): Promise<void> {
    try {
      await Promise.all(this.changes(this.#abort.signal).map((changes) => this.#follow(changes)));
      this.end(new DOMException('the watch has ended', 'AbortError'));
    } catch (error) {
      // Reads in progress fail with the same cause, so that their callers see an outage instead of an internal error.
      this.#abort.abort(error);
      this.end(error);
    }
  }

  /** Resolves when the feed shows everything that was acknowledged before the call. Calls during a reading share the next one. */
  refresh(): Promise<void> {
    if (this.#nextReading === undefined) {
      this.#nextReading = this.#lastReading.then(async () => {
        this.#nextReading = undefined;
        this.#accept(await this.read(this.#abort.signal));
      });
      this.#lastReading = this.#nextReading.catch(() => undefined);
    }
    return this.#nextReading;
  }

  close(): void {
    this.#abort.abort();
  }

  async #follow(changes: AsyncIterable<unknown>): Promise<void> {
    for await (const _change of changes) await this.refresh();
  }

  #accept(state: State): void {
    const revision = createHash('sha256').update(JSON.stringify(state)).digest('hex').slice(0, REVISION_LENGTH);
    if (revision !== this.event?.revision) {
      this.put({ revision, kind: 'full', text: JSON.stringify({ revision, ...state }) });
    }
  }
}
