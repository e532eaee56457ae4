import { ProblemError } from '@corral/api';
import { ServerError } from '@corral/client';
import {
  choiceFor,
  type ConfigSubscription,
  type CurrentReleases,
  type InstanceChoice,
  type InstanceIdentity,
  isKeyMissingText,
} from '@corral/live-config/internal';
import { Listeners } from '@corral/primitives';
import type { FeedEvent } from '../../../core/feeds/feed.js';
import { ConfigFeed } from './config-feed.js';

/** A feed with the subscription that drives it. All readers who are to see the same releases share one. */
export class SubscribedFeed extends ConfigFeed {
  #subscription: ConfigSubscription | undefined;
  /** How many of this platform's writes the feed is known to reflect. */
  #shownWrites: number;
  /** The first state of the feed, if the subscription had to start on an earlier release. */
  #fallback: FeedEvent | undefined;
  #catchingUp: { readonly writes: number; readonly done: Promise<void> } | undefined;
  #current: CurrentReleases | undefined;
  readonly #rolloutListeners = new Listeners();

  constructor(writes: number) {
    super();
    this.#shownWrites = writes;
  }

  /** Records the current releases when the subscription has read their numbers, before it has loaded their content. */
  noteCurrent(current: CurrentReleases): void {
    const before = this.#current;
    this.#current = current;
    const isRolling = (each?: CurrentReleases): boolean => (each?.own.rollout ?? each?.defaults.rollout) !== undefined;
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
    await this.#subscription?.caughtUp();
  }

  async #read(writes: number): Promise<void> {
    await this.reread();
    this.#shownWrites = Math.max(this.#shownWrites, writes);
  }

  override get isStale(): boolean {
    return this.#subscription?.isStale ?? false;
  }

  /** Whether a znode of the configuration is damaged. */
  get isDamaged(): boolean {
    return this.#subscription?.damage !== undefined;
  }

  /** Whether the first state can still be expected, because neither reading nor parsing has failed. */
  get isLoading(): boolean {
    return !this.isDamaged && this.#subscription?.lastFailure === undefined;
  }

  /**
   * Waits for the first state. If every release has failed, it throws at once with the cause, instead of timing out. @throws ProblemError
   */
  async started(signal: AbortSignal): Promise<void> {
    try {
      await this.#subscription?.started({ signal });
    } catch (error) {
      const cause = error instanceof ServerError ? error : this.#problem();
      if (cause !== undefined) throw cause;
    }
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
    const reason = this.#subscription?.lastFailure?.error ?? this.#subscription?.damage;
    if (reason === undefined) return undefined;
    if (!isKeyMissingText(reason))
      return new ProblemError('ensemble-refused', `the configuration cannot be read: ${reason}`);
    const remedy = 'give the platform the key that encrypted it, in platform.config.keyFile or CORRAL_CONFIG_KEYS';
    return new ProblemError('key-missing', `the configuration cannot be decrypted: ${reason}; ${remedy}`);
  }

  drive(subscription: ConfigSubscription): void {
    this.#subscription = subscription;
    subscription.onChange((snapshot) => this.accept(snapshot));
    subscription.ready().then(
      (snapshot) => {
        if (this.event === undefined) this.accept(snapshot);
        if (subscription.lastFailure !== undefined) this.#fallback = this.event;
      },
      (error: unknown) => this.end(error),
    );
  }

  close(): void {
    this.end(new DOMException('the watch has ended', 'AbortError'));
    void this.#subscription?.close();
  }
}
