import { onAbort } from '@corral/timing';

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
