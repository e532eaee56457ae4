import type { Fence } from '@corral/client';

/** Something that one process holds and others wait for: a lock, a permit, leadership. */
export interface Grant extends AsyncDisposable {
  /**
   * Aborts before the servers can give the grant to another process, with a `GrantLostError` as its reason: when the session could end soon,
   * when the holder's znode was deleted, and on `release()`. A process that was stopped finds `aborted` true when it reads it.
   */
  readonly signal: AbortSignal;
  /** Increases with each grant. A write that carries it fails with `FencedError` once the grant has passed on. */
  readonly fence: Fence;
  /** Whether the process still holds it, by the clock and not by the last event. */
  readonly isHeld: boolean;
  /** @throws GrantLostError unless the process still holds it */
  throwIfLost(): void;
  /**
   * Releases the grant, and resolves when the next process in line can have it. Idempotent. A caller that does not wait for it can
   * acquire again at once: the client sends both in order.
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
