import type { Scope } from '@corral/live-config';
import { ChangeSignal, numbersOf } from '@corral/serving';
import { keepTrying } from '@corral/timing';
import type { Ensemble, SubscriberFeed } from '../platform.js';
import { sharedBarrier } from '../queries/barrier.js';
import type { KeysState } from './indexes/key-history.js';
import type { ReleaseLoader } from './release-loader.js';

const RETRY_MS = 1_000;

/** Holds the keys of one scope, at the release that a feed shows. */
export class ApplicationView {
  readonly changes = new ChangeSignal();
  #state: KeysState | undefined;
  #revision: string | undefined;
  #following: AbortController | undefined;
  #hasEnded = false;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly feed: SubscriberFeed,
    private readonly loader: ReleaseLoader,
    private readonly target: { readonly scope: Scope; readonly isMasked: boolean },
  ) {
    const ended = new Promise<void>((resolve) => {
      const end = (): void => {
        this.#hasEnded = true;
        resolve();
      };
      feed.onChange({ changed: () => this.#follow(), ended: end });
    });
    loader.retain(target.scope, ended);
  }

  /** The revision names the releases of the application and of the defaults that `read` shows. */
  get revision(): string {
    return this.#revision!;
  }

  read(): KeysState {
    return this.#state!;
  }

  /**
   * Returns a promise that a read must await if the view is behind its feed. While the ensemble is unreachable, the last loaded release is
   * served.
   */
  loading(): Promise<void> | undefined {
    if (this.#revision === this.feed.event!.revision) return undefined;
    return this.#revision === undefined || this.ensemble.isConnected ? this.#update() : undefined;
  }

  /** Resolves when the view shows all that the ensemble had acknowledged before the call. */
  readonly catchUp = sharedBarrier(async () => {
    await this.ensemble.client.sync('/', { signal: this.ensemble.deadline() });
    await this.ensemble.within(this.feed.reread());
    await this.#update();
  });

  /**
   * Updates the view after a change, and retries on failure for the sake of blocking queries. Other reads report the failure themselves.
   */
  #follow(): void {
    this.#following?.abort('replaced');
    const { signal } = (this.#following = new AbortController());
    const timers = this.ensemble.clock.background;
    void keepTrying({ timers, signal, pauseMs: RETRY_MS, isFinal: () => this.#hasEnded }, this.#update);
  }

  readonly #update = sharedBarrier(async () => {
    while (this.#revision !== this.feed.event!.revision) {
      const { revision } = this.feed.event!;
      this.#state = await this.loader.load(this.target.scope, numbersOf(revision), this.target.isMasked);
      this.#revision = revision;
      this.changes.wake();
    }
  });
}
