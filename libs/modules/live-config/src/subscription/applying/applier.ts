import { messageOf } from '@corral/primitives';
import type { ReleaseNumbers } from '../../records/acknowledgement.js';
import type { ConfigSnapshot, SubscriptionOptions } from '../types.js';

export type Application =
  { readonly kind: 'applied' | 'superseded' } | { readonly kind: 'failed'; readonly error: string };

/** The reason of `superseded` if subscribers are to go back to an earlier release. */
export class ReleaseWithdrawnError extends Error {}

/** Returns a signal that aborts with `superseded`, but only if the release was withdrawn. One that is only overtaken may still run. */
export function withdrawalOf(superseded: AbortSignal | undefined): AbortSignal {
  const withdrawal = new AbortController();
  const follow = (): void =>
    void (superseded?.reason instanceof ReleaseWithdrawnError && withdrawal.abort(superseded.reason));
  superseded?.addEventListener('abort', follow, { once: true });
  follow();
  return withdrawal.signal;
}

/** Calls the option `apply`. */
export class Applier {
  readonly #apply: NonNullable<SubscriptionOptions['apply']>;
  #queue: Promise<unknown> = Promise.resolve();
  #superseded = new AbortController();
  readonly #delivered = new WeakSet<ConfigSnapshot>();

  constructor(apply: NonNullable<SubscriptionOptions['apply']>) {
    this.#apply = apply;
  }

  /** Runs changes one at a time, because the local copy and the ensemble may offer a snapshot at the same moment. */
  inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(() => {
      this.#superseded = new AbortController();
      return change();
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Tells the change in progress that another release is wanted. */
  supersede(applying: ReleaseNumbers | undefined, wanted: ReleaseNumbers): void {
    const goesBack =
      applying !== undefined &&
      (wanted.release < applying.release || wanted.defaultsRelease < applying.defaultsRelease);
    this.#superseded.abort(goesBack ? new ReleaseWithdrawnError('the release was withdrawn') : undefined);
  }

  isUnconfirmed(snapshot: ConfigSnapshot): boolean {
    return this.#delivered.has(snapshot);
  }

  /** Applies a snapshot. Call it only from within `inTurn`. */
  async apply(snapshot: ConfigSnapshot): Promise<Application> {
    const { signal } = this.#superseded;
    try {
      if ((await this.#apply(snapshot, signal)) === 'delivered') this.#delivered.add(snapshot);
      return { kind: 'applied' };
    } catch (error) {
      return signal.aborted && error === signal.reason
        ? { kind: 'superseded' }
        : { kind: 'failed', error: messageOf(error) };
    }
  }
}
