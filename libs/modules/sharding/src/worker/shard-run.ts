import type { Fence, Timers } from '@corral/client';
import { Backoff, describeError, type Key, keyText } from '@corral/primitives';
import { type GrantEnd, GrantLostError } from '@corral/recipes';
import { clockedSignal, OVERDUE_AFTER_MS, type ProcessCondition } from '@corral/recipes/internal';
import { pause } from '@corral/timing';
import { hasKey } from '../keys/shard-keys.js';
import type { ShardKeys } from '../model/shard-keys.js';
import type { Holding } from '../protocol/group-state.js';

const RETRY_LIMITS = { minMs: 100, maxMs: 30_000 };

/** A shard that this worker owns. */
export interface OwnedShard {
  readonly shard: string;
  /** The keys that the shard has. They stay the same until `signal` aborts. */
  readonly keys: ShardKeys;
  /** Whether the shard has a key. */
  readonly hasKey: (key: Key) => boolean;
  /** The worker's role for the shard, from the group's state model, `online` by default. */
  readonly role: string;
  /**
   * Aborts, with a `GrantLostError` as its reason, before another worker can own the shard in a role that only one worker may have. A
   * process that resumes after a pause finds `aborted` true as soon as it reads the property.
   */
  readonly signal: AbortSignal;
  /**
   * The fencing token, which grows from one owner of the shard to the next. A write that carries it fails with `FencedError` once the
   * session of this worker has ended.
   */
  readonly fence: Fence;
}

/**
 * A handler serves a shard until its signal aborts, and then ends. A handler that throws is called again. If it returns early, the worker
 * keeps the shard.
 */
export type ShardHandler = (shard: OwnedShard) => Promise<unknown> | unknown;

export interface ServeOptions {
  /**
   * Runs before the handler, for example to copy the data of the shard. The shard counts as acquired only when this function has ended.
   * Until then, a standby does not become the leader, and no other replica is removed in its favour. If the function throws, it is called
   * again.
   */
  readonly prepare?: ShardHandler | undefined;
  /** @internal The SDK passes the condition of the worker's process. */
  readonly condition?: ProcessCondition | undefined;
  /** @internal Runs when the worker wants to join and finds no group. A restore can take away a group that the process has declared. */
  readonly onMissingGroup?: (() => Promise<void>) | undefined;
}

/** What all runs of a session share. */
export interface RunContext extends ServeOptions {
  readonly handler: ShardHandler;
  /** The grant of the session. */
  readonly session: { readonly signal: AbortSignal; readonly fence: Fence };
  readonly timers: Timers;
  readonly random: () => number;
  readonly onProblem: (shard: string, problem: string | undefined) => void;
  readonly onAcquired: () => void;
}

/** The handler of one shard, from the order to its end. */
export class ShardRun implements Holding {
  readonly role: string;
  readonly epoch: number;
  readonly keys: ShardKeys;
  /** Resolves when the handler has ended after its signal, or has been abandoned. */
  readonly ended: Promise<void>;
  readonly #context: RunContext;
  readonly #controller = new AbortController();
  readonly #aborted: Promise<void>;
  readonly #owned: OwnedShard;
  readonly #backoff: Backoff;
  #isAcquired: boolean;
  #isEnding = false;
  #isOverdue = false;
  #isRevoked = false;
  #late: unknown;
  #stopWatching: (() => void) | undefined;
  #resolveEnded: () => void = () => undefined;

  constructor(shard: string, { epoch, keys, role }: Holding, context: RunContext) {
    const { fence, signal } = context.session;
    this.role = role;
    this.epoch = epoch;
    this.keys = keys;
    this.#context = context;
    this.#isAcquired = context.prepare === undefined;
    this.#aborted = new Promise((resolve) => {
      this.#controller.signal.addEventListener('abort', () => resolve());
    });
    this.#backoff = new Backoff(RETRY_LIMITS, context.random);
    this.#owned = {
      shard,
      keys,
      hasKey: (key) => hasKey(shard, keys, keyText(key)),
      role,
      // Reading the signal of the session has it look at the clock. When it aborts, the worker ends all runs at once.
      signal: clockedSignal(this.#controller, () => signal.aborted),
      fence: { token: epoch, path: fence.path },
    };
    this.ended = new Promise<void>((resolve) => (this.#resolveEnded = resolve)).then(() => {
      context.timers.clearTimeout(this.#late);
      this.#stopWatching?.();
      context.onProblem(shard, undefined);
    });
    void this.#run().then(this.#resolveEnded);
  }

  /** Whether the worker may say that it has the shard. */
  get isAcquired(): boolean {
    return this.#isAcquired;
  }

  /** The signal aborts. Calling it again does nothing. */
  end(reason: GrantEnd): void {
    if (this.#isEnding) return;
    this.#isEnding = true;
    const { condition, onProblem, timers } = this.#context;
    this.#late = timers.setTimeout(() => {
      onProblem(this.#owned.shard, `its handler has not ended within ${OVERDUE_AFTER_MS} ms after its signal`);
      this.#isOverdue = true;
      this.#stopWatching = condition?.onChange(this.#abandonIfDue);
      this.#abandonIfDue();
    }, OVERDUE_AFTER_MS);
    this.#controller.abort(new GrantLostError(this.#owned.fence.path, reason));
  }

  /** Records that an operator has stopped waiting for the handler. */
  revoke(): void {
    this.#isRevoked = true;
    this.#abandonIfDue();
  }

  /** Once a handler that ignores its signal is abandoned, only the fence protects the next owner of the shard. */
  readonly #abandonIfDue = (): void => {
    if (this.#isOverdue && (this.#isRevoked || this.#context.condition?.isFailing === true)) this.#resolveEnded();
  };

  async #run(): Promise<void> {
    const { onProblem, timers } = this.#context;
    const { shard, signal } = this.#owned;
    while (!signal.aborted) {
      const recovered = timers.setTimeout(() => {
        this.#backoff.reset();
        // A handler that ignores its signal lasts too, but has not recovered.
        if (!this.#isOverdue) onProblem(shard, undefined);
      }, RETRY_LIMITS.maxMs);
      try {
        await this.#serve();
      } catch (error) {
        if (signal.aborted) break;
        // Waiting for the next call is no sign of recovery.
        timers.clearTimeout(recovered);
        onProblem(shard, `its handler has failed: ${describeError(error)}`);
        await pause(timers, this.#backoff.nextDelayMs(), signal).catch(() => undefined);
      } finally {
        timers.clearTimeout(recovered);
      }
    }
  }

  /** Resolves when the signal has aborted and the handler has ended. @throws what the handler throws */
  async #serve(): Promise<void> {
    const { handler, onAcquired, prepare } = this.#context;
    if (!this.#isAcquired) {
      await prepare!(this.#owned);
      if (this.#owned.signal.aborted) return;
      this.#isAcquired = true;
      onAcquired();
    }
    await handler(this.#owned);
    await this.#aborted;
  }
}
