import type { Fence } from '@corral/client';

/** Something that one process holds and others wait for: a lock, a permit, leadership. */
export interface Grant extends AsyncDisposable {
  /**
   * This signal aborts before the servers can give the grant to another process, with a `GrantLostError` as its reason. That happens when
   * the session could end soon, when the holder's znode was deleted, and on `release()`. A process that was paused for too long finds
   * `aborted` true as soon as it reads it.
   */
  readonly signal: AbortSignal;
  /**
   * The token of this fence increases with each grant. A write that carries the fence fails with `FencedError` once the grant has passed
   * on.
   */
  readonly fence: Fence;
  /** Whether the process still holds the grant. This is decided by the clock, so it does not depend on an event having arrived. */
  readonly isHeld: boolean;
  /** @throws GrantLostError unless the process still holds it */
  throwIfLost(): void;
  /**
   * Releases the grant, and resolves when the next process in line can have it. It is idempotent. A caller may acquire again without
   * awaiting the release, because the client sends both in order.
   * @throws ServerError if the server does not let the client delete its znode; then the grant ends with the session
   */
  release(): Promise<void>;
}

/** Why a grant has ended. */
export type GrantEnd = 'released' | 'session-ended' | 'znode-deleted' | 'client-closed';

const DESCRIPTIONS: Readonly<Record<GrantEnd, string>> = {
  released: 'the holder has released it',
  'session-ended': 'its session or lease has ended, or may end soon',
  'znode-deleted': 'the znode of the holder was deleted',
  'client-closed': 'the client was closed',
};

/** The process no longer holds what it was granted; another process may hold it. */
export class GrantLostError extends Error {
  override readonly name = 'GrantLostError';

  constructor(
    /** The znode of the holder. */
    readonly path: string,
    readonly reason: GrantEnd,
  ) {
    super(`grant ${path} lost: ${DESCRIPTIONS[reason]}`);
  }
}

/**
 * Runs the action, releases the grant, and gives what the action has returned. When both fail, the error of the action is thrown: the server
 * deletes the znode with the session.
 */
export async function thenRelease<T>(grant: Grant, action: () => Promise<T>): Promise<T> {
  let result: T;
  try {
    result = await action();
  } catch (error) {
    await grant.release().catch(() => undefined);
    throw error;
  }
  await grant.release();
  return result;
}
