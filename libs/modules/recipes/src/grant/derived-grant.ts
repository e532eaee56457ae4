import type { Fence } from '@corral/client';
import { onAbort } from '@corral/timing';
import { type Grant, GrantLostError } from './grant.js';

/** A grant that rests on one or more others. */
export class DerivedGrant implements Grant {
  readonly signal: AbortSignal;
  readonly fence: Fence;
  readonly #release: () => Promise<void>;
  #released: Promise<void> | undefined;

  /** `release` is called once. The signal may go on when another owner shares what is held. */
  constructor(signal: AbortSignal, fence: Fence, release: () => Promise<void>) {
    this.signal = signal;
    this.fence = fence;
    this.#release = release;
  }

  get isHeld(): boolean {
    return this.#released === undefined && !this.signal.aborted;
  }

  throwIfLost(): void {
    this.signal.throwIfAborted();
    if (this.#released !== undefined) throw new GrantLostError(this.fence.path, 'released');
  }

  release(): Promise<void> {
    return (this.#released ??= this.#release());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

/**
 * The controller's signal, which looks at the clock when it is asked. After a stall, timers run in the order in which they were due: code of
 * the holder may run before the timer that aborts the signal. `check` aborts it if it is time to.
 */
export function clockedSignal({ signal }: AbortController, check: () => void): AbortSignal {
  const isAborted = (): boolean => Reflect.get(AbortSignal.prototype, 'aborted', signal);
  const now = (): boolean => {
    if (!isAborted()) check();
    return isAborted();
  };
  return Object.defineProperties(signal, {
    aborted: { get: now },
    throwIfAborted: {
      value: () => {
        if (now()) throw signal.reason;
      },
    },
  });
}

/** Aborts with the first of these signals. In contrast to `AbortSignal.any` it asks them when it is asked, so that their clocks count. */
export function firstOf(signals: readonly AbortSignal[]): AbortSignal {
  const controller = new AbortController();
  const stops = signals.map((signal) =>
    onAbort(signal, () => {
      controller.abort(signal.reason);
    }),
  );
  // One of the signals may live as long as the process.
  onAbort(controller.signal, () => {
    for (const stop of stops) stop();
  });
  return clockedSignal(controller, () => signals.some(({ aborted }) => aborted));
}
