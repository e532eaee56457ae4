/**
 * A grant, such as a lock or a leadership, is an ephemeral znode, and passes on when its holder's session expires. A holder that is cut off
 * is not told of that, so it must stop by its own clock. It keeps asking the leader to confirm its session, and ends the grant 5 % before
 * the confirmed session could expire. A follower's answer is not enough, because a partitioned follower still answers pings. The holder's
 * signal therefore aborts before an expiry gives the grant to another process. A write that is already under way can still arrive later,
 * and the servers reject it if it carries the grant's fence.
 *
 * `../contenders/contender-queue.ts` orders the contenders, `session-guard.ts` obtains the confirmations, and `clockedSignal` covers a
 * process that wakes from a stall. For processes without a session, see `libs/api/serving/src/presence/grants/grant-leases.ts`.
 */

import { type Client, type Fence, NoNodeError, type WatchEvent } from '@corral/client';
import { clockedSignal } from './derived-grant.js';
import { type Grant, type GrantEnd, GrantLostError } from './grant.js';
import type { SessionGuard } from './session-guard.js';

/** A grant that rests on an ephemeral znode: the holder's place in line. */
export class HeldGrant implements Grant {
  readonly fence: Fence;
  readonly #guard: SessionGuard;
  readonly #deleteZnode: () => Promise<void>;
  #endedBy: GrantEnd | undefined;
  /** What follows is made when it is asked for: most locks are held too briefly for that, and it would take longer than the requests. */
  #controller: AbortController | undefined;
  #lostError: GrantLostError | undefined;
  #isWatched = false;
  #stopWatching = (): void => undefined;
  #deletion: Promise<void> | undefined;

  constructor(guard: SessionGuard, fence: Fence, deleteZnode: () => Promise<void>) {
    this.#guard = guard;
    this.fence = fence;
    this.#deleteZnode = deleteZnode;
    guard.add(this);
  }

  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      clockedSignal(this.#controller, () => {
        this.#guard.check();
      });
      if (!this.isHeld) this.#controller.abort(this.#reason);
    }
    return this.#controller.signal;
  }

  get isHeld(): boolean {
    if (this.#endedBy === undefined) this.#guard.check();
    return this.#endedBy === undefined;
  }

  throwIfLost(): void {
    if (!this.isHeld) throw this.#reason;
  }

  get #reason(): GrantLostError {
    return (this.#lostError ??= new GrantLostError(this.fence.path, this.#endedBy!));
  }

  /** From now on the grant ends when its znode is deleted, by an operator for example. */
  watchZnode(client: Client): void {
    if (this.#isWatched) return;
    this.#isWatched = true;
    const { path } = this.fence;
    const onEvent = ({ type }: Pick<WatchEvent, 'type'>): void => {
      this.#isWatched = false;
      if (type === 'deleted') this.end('znode-deleted');
    };
    this.#stopWatching = () => {
      client.removeWatcher(path, onEvent);
    };
    client.getWithWatch(path, onEvent).catch((error: unknown) => {
      onEvent({ type: error instanceof NoNodeError ? 'deleted' : 'changed' });
    });
  }

  /** The process holds it no longer. Its znode goes too: the session may live on after all. */
  end(reason: GrantEnd): void {
    if (this.#endedBy !== undefined) return;
    this.#stop(reason);
    // Only a caller of `release` is told.
    this.#delete().catch(() => undefined);
  }

  /** A listener of the signal may call `release` before `end` gets here. */
  #delete(): Promise<void> {
    return (this.#deletion ??= this.#deleteZnode());
  }

  /** Ends the grant in this process. Its znode stays: from now on the caller is responsible for it. @throws GrantLostError */
  handOver(): void {
    this.throwIfLost();
    this.#deletion = Promise.resolve();
    this.#stop('released');
  }

  #stop(reason: GrantEnd): void {
    this.#endedBy = reason;
    this.#guard.remove(this);
    this.#stopWatching();
    this.#controller?.abort(this.#reason);
  }

  release(): Promise<void> {
    this.end('released');
    return this.#delete();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}
