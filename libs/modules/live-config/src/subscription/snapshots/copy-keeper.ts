import { LocalCopy } from '@corral/recipes/internal';
import { isSame, type ReleaseNumbers } from '../../records/acknowledgement.js';
import type { SubscriptionSettings } from '../subscription-settings.js';
import type { LocalCopyOptions } from '../types.js';
import { decodeCopy, encodeCopy, type LocalCopy as SavedCopy, type SavedState } from './local-copy.js';

const SAVE_RETRY_MS = 10_000;

/** A release that the local copy is to hold. A fallback is older than the stable release, which it has replaced. */
interface Unsaved {
  readonly state: SavedState;
  readonly numbers: ReleaseNumbers;
  readonly isFallback: boolean;
}

interface CopyOwner {
  readonly closed: AbortSignal;
  /** Whether the process has shown that it can start on what it runs. */
  isProven(): boolean;
  isRefused(numbers: ReleaseNumbers): boolean;
  stable(): Promise<ReleaseNumbers | undefined>;
}

/** Saves a release once it is stable, because a staged one may yet be withdrawn, and a start during an outage would bring it back. */
export class CopyKeeper {
  readonly #copy: LocalCopy<SavedCopy>;
  readonly #clock: SubscriptionSettings['clock'];
  readonly #owner: CopyOwner;
  readonly #saves = new Set<Promise<void>>();
  #unsaved: Unsaved | undefined;
  #cancelRetry: (() => void) | undefined;

  constructor({ encrypt, store }: LocalCopyOptions, settings: SubscriptionSettings, owner: CopyOwner) {
    const { clock, keys, logger, scope } = settings;
    this.#clock = clock;
    this.#owner = owner;
    this.#copy = new LocalCopy<SavedCopy>({
      store,
      subject: 'the configuration',
      encode: (copy) => encodeCopy(copy, scope, encrypt === true ? keys : undefined),
      decode: (bytes) => decodeCopy(bytes, scope, keys, store.name),
      logger,
    });
  }

  read(): Promise<SavedCopy | undefined> {
    return this.#copy.read();
  }

  /** Replaces the release that waits to be saved. */
  keep(unsaved: Unsaved): Promise<void> {
    this.#unsaved = unsaved;
    return this.#save(unsaved);
  }

  /** Call this when the waiting release may have become stable. */
  reconsider(): void {
    if (this.#unsaved !== undefined) void this.#save(this.#unsaved);
  }

  /** Waits for the saves under way, because a job can end before its release is in the copy, and its next run may meet an outage. */
  async close(): Promise<void> {
    this.#cancelRetry?.();
    await Promise.allSettled(this.#saves);
  }

  #save(unsaved: Unsaved): Promise<void> {
    const saving = this.#saveIfStable(unsaved).finally(() => this.#saves.delete(saving));
    this.#saves.add(saving);
    return saving;
  }

  async #saveIfStable(unsaved: Unsaved): Promise<void> {
    if (!this.#owner.isProven()) return;
    const { isFallback, numbers, state } = unsaved;
    const stable = await this.#owner.stable();
    if (stable === undefined || this.#unsaved !== unsaved || this.#owner.isRefused(numbers)) return;
    const isEarlier = numbers.release <= stable.release && numbers.defaultsRelease <= stable.defaultsRelease;
    if (!(isFallback ? isEarlier : isSame(numbers, stable))) return;
    this.#unsaved = undefined;
    this.#copy.save(() => ({ state, savedAtMs: this.#clock.wallClockMs() }));
    await this.#copy.flush();
    if (!this.#copy.isFailing || this.#owner.closed.aborted) return;
    // The cause may pass, as a full disk does, and the next release may be months away.
    this.#unsaved ??= unsaved;
    this.#cancelRetry?.();
    this.#cancelRetry = this.#clock.after(SAVE_RETRY_MS, () => this.reconsider());
  }
}
