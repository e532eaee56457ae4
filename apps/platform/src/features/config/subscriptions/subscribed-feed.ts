import { ProblemError } from '@corral/api';
import type { ConfigSnapshot } from '@corral/live-config';
import {
  choiceFor,
  type CurrentReleases,
  type InstanceChoice,
  type InstanceIdentity,
} from '@corral/live-config/internal';
import { Listeners } from '@corral/primitives';
import type { ConfigListener, ServedConfig } from '@corral/serving';
import { unlessAborted } from '@corral/timing';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { ConfigFeed, effectiveDocument } from './config-feed.js';
import type { SharedEvents } from './shared-events.js';

/** A feed with the row of the `ConfigTable` that drives it. All readers who are to see the same releases share one. */
export class SubscribedFeed extends ConfigFeed implements ConfigListener {
  /** Whether the feed has ended because its configuration does not fit into the memory that feeds may take. */
  isRefused = false;
  readonly #config: ServedConfig;
  readonly #events: SharedEvents;
  /** The event that this feed has taken from the shared ones, and must release. */
  #taken: FeedEvent | undefined;
  #isUnservable = false;
  /** The calls of `started` that wait. */
  #waiting: (() => void)[] | undefined;
  /** How many of this platform's writes the feed is known to reflect. */
  #shownWrites: number;
  /** The first state of the feed, if it had to start on an earlier release. */
  #fallback: FeedEvent | undefined;
  #catchingUp: { readonly writes: number; readonly done: Promise<void> } | undefined;
  #current: CurrentReleases | undefined;
  readonly #rolloutListeners = new Listeners();

  constructor(writes: number, events: SharedEvents, open: (listener: ConfigListener) => ServedConfig) {
    super();
    this.#events = events;
    this.#config = open(this);
    this.#shownWrites = writes;
  }

  /** Records the current releases when their numbers have been read, before their content is loaded. */
  onCurrent(current: CurrentReleases): void {
    const before = this.#current;
    this.#current = current;
    const isRolling = (each?: CurrentReleases): boolean =>
      [each?.own, each?.defaults].some((level) => (level?.rollout ?? level?.watch?.goingBack) !== undefined);
    if (before !== undefined && !isRolling(before) && !isRolling(current)) return;
    this.#rolloutListeners.emit();
  }

  /** Calls the listener when `choiceFor` may name other candidates. The returned function removes it. */
  onRollouts(listener: () => void): () => void {
    return this.#rolloutListeners.add(listener);
  }

  /** Returns the releases that an instance should see, or `undefined` until the current releases have been read. */
  choiceFor(instance: InstanceIdentity): InstanceChoice | undefined {
    return this.#current && choiceFor(this.#current, instance);
  }

  /** Whether the feed reflects the first `writes` writes of this platform. */
  shows(writes: number): boolean {
    return this.#shownWrites >= writes;
  }

  /**
   * Resolves when the feed reflects the first `writes` writes of this platform. Concurrent calls share one read, because all long polls
   * come back together after a release.
   */
  catchUp(writes: number): Promise<void> {
    if (this.#catchingUp?.writes === writes) return this.#catchingUp.done;
    const done = this.#read(writes).finally(() => {
      if (this.#catchingUp?.done === done) this.#catchingUp = undefined;
    });
    this.#catchingUp = { writes, done };
    return done;
  }

  /** Resolves when the feed shows the releases that the platform's member has now. */
  async reread(): Promise<void> {
    await this.#config.caughtUp();
  }

  async #read(writes: number): Promise<void> {
    await this.reread();
    this.#shownWrites = Math.max(this.#shownWrites, writes);
  }

  override get isStale(): boolean {
    return this.#config.isStale;
  }

  /** Whether a znode of the configuration is damaged. */
  get isDamaged(): boolean {
    return this.#config.damage !== undefined;
  }

  /** Whether the first state can still be expected, because neither reading nor parsing has failed. */
  get isLoading(): boolean {
    return !this.isDamaged && this.#config.failure === undefined;
  }

  /**
   * Waits for the first state. If every release has failed, it throws at once with the cause, instead of timing out. @throws ProblemError
   */
  async started(signal: AbortSignal): Promise<void> {
    if (this.event === undefined && !this.#isUnservable) {
      const settled = new Promise<void>((resolve) => (this.#waiting ??= []).push(resolve));
      await unlessAborted(settled, signal).catch(() => undefined);
    }
    const problem = this.event === undefined ? this.#problem() : undefined;
    if (problem !== undefined) throw problem;
    await this.ready(signal);
  }

  /**
   * Throws if the feed fell back to an earlier release only because this platform lacks a key. Serving that release would be wrong, because
   * the current one is intact and other platforms serve it. @throws ProblemError
   */
  checkKey(): void {
    const problem = this.event === this.#fallback ? this.#problem() : undefined;
    if (problem?.kind === 'key-missing') throw problem;
  }

  #problem(): ProblemError | undefined {
    const { damage, failure } = this.#config;
    const reason = failure?.error ?? damage;
    if (reason === undefined) return undefined;
    if (failure?.keyMissing !== true)
      return new ProblemError('ensemble-refused', `the configuration cannot be read: ${reason}`);
    const remedy = 'give the platform the key that encrypted it, in platform.config.keyFile or CORRAL_CONFIG_KEYS';
    return new ProblemError('key-missing', `the configuration cannot be decrypted: ${reason}; ${remedy}`);
  }

  onSnapshot(snapshot: ConfigSnapshot): void {
    const isFallback = this.event === undefined && this.#config.failure !== undefined;
    this.#releaseEvent();
    try {
      this.#taken = this.#events.take(effectiveDocument(snapshot));
    } catch (error) {
      this.isRefused = true;
      this.end(error);
      return this.onUnservable();
    }
    this.put(this.#taken);
    if (isFallback) this.#fallback = this.event;
    this.#wake();
  }

  onUnservable(): void {
    this.#isUnservable = true;
    this.#wake();
  }

  onClosed(): void {
    this.#releaseEvent();
    this.end(new DOMException('the watch has ended', 'AbortError'));
    this.onUnservable();
  }

  close(): void {
    this.#config.close();
  }

  #releaseEvent(): void {
    if (this.#taken !== undefined) this.#events.release(this.#taken);
    this.#taken = undefined;
  }

  #wake(): void {
    for (const resolve of this.#waiting ?? []) resolve();
    this.#waiting = undefined;
  }
}
