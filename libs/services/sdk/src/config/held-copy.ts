import type { LocalCopyStore } from '@corral/live-config';
import { type Logger, messageOf } from '@corral/primitives';
import { HostClock, keepTrying } from '@corral/timing';

const RETRY_MS = 10_000;

/**
 * A local copy that is not written until the application's servers listen. A release can name a port that is taken, and a copy of that
 * release would then fail every start during an outage. Writes are kept in memory meanwhile, so that they hold up no release.
 */
export class HeldCopy implements LocalCopyStore {
  readonly #store: LocalCopyStore;
  #isHeld = true;
  /** The newest bytes that the store does not have yet. */
  #pending: Uint8Array | undefined;
  #flushed: Promise<void> = Promise.resolve();

  constructor(
    store: LocalCopyStore,
    private readonly log: Logger,
  ) {
    this.#store = store;
  }

  get name(): string {
    return this.#store.name;
  }

  read(): Promise<Uint8Array | undefined> {
    return this.#store.read();
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.#pending = this.#isHeld ? bytes : undefined;
    if (this.#isHeld) return;
    await this.#flushed;
    await this.#store.write(bytes);
  }

  /** Writes what was kept, and lets later writes through. */
  release(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    const log = (error: unknown, retryMs: number): void => {
      const fields = { file: this.name, error: messageOf(error), retryMs };
      this.log('warn', 'failed to save the local copy of the configuration', fields);
    };
    void keepTrying({ timers: HostClock.system.background, pauseMs: RETRY_MS, log }, () => this.#flush());
  }

  async #flush(): Promise<void> {
    if (this.#pending === undefined) return;
    const written = this.#store.write(this.#pending);
    this.#flushed = written.catch(() => undefined);
    await written;
    this.#pending = undefined;
  }
}
