import { setMaxListeners } from 'node:events';
import type { Timers } from './timers.js';

const nothing = (): void => undefined;

/**
 * Calls the listener when the signal aborts, or at once if it has aborted. The returned function removes the listener. Node's warning about more
 * than ten listeners is turned off for the signal.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined) return nothing;
  if (signal.aborted) {
    listener();
    return nothing;
  }
  try {
    setMaxListeners(Infinity, signal);
  } catch {
    // Signals that are not Node's own give no warning.
  }
  signal.addEventListener('abort', listener, { once: true });
  return () => {
    signal.removeEventListener('abort', listener);
  };
}

/** Resolves when the signal aborts, or at once if it has aborted. */
export const untilAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => onAbort(signal, () => resolve()));

/** Waits for a promise that others may wait for too. @throws the signal's reason when it aborts first */
export function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = onAbort(signal, () => {
      reject(abortReason(signal));
    });
    promise.then(stop, stop);
    promise.then(resolve, reject);
  });
}

/** Resolves after `delayMs`. @throws the signal's reason when it aborts first */
export async function pause(timers: Timers, delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  let timer: unknown;
  const elapsed = new Promise<void>((resolve) => (timer = timers.setTimeout(resolve, delayMs)));
  try {
    await unlessAborted(elapsed, signal);
  } finally {
    timers.clearTimeout(timer);
  }
}

/**
 * Works like `pause`, but resolves early when one of the signals aborts, and never throws. The caller must check its signals afterwards.
 */
export async function pauseUnlessAborted(
  timers: Timers,
  delayMs: number,
  ...signals: readonly (AbortSignal | undefined)[]
): Promise<void> {
  if (signals.some((signal) => signal?.aborted === true)) return;
  let timer: unknown;
  let stops: (() => void)[] = [];
  await new Promise<void>((resolve) => {
    if (delayMs !== Infinity) timer = timers.setTimeout(resolve, delayMs);
    stops = signals.map((signal) => onAbort(signal, resolve));
  });
  timers.clearTimeout(timer);
  for (const stop of stops) stop();
}

/** A signal that follows others until it is released. */
export interface LinkedSignal {
  readonly signal: AbortSignal;
  /** Removes its listeners from the other signals. */
  readonly release: () => void;
}

/**
 * Returns a signal that aborts as soon as any of these does. Unlike `AbortSignal.any` of Node.js 20, it leaves nothing behind in a
 * long-lived source once it is released.
 */
export function linkSignals(first: AbortSignal, ...others: readonly (AbortSignal | undefined)[]): LinkedSignal {
  if (others.every((other) => other === undefined)) return { signal: first, release: nothing };
  const linked = new AbortController();
  return { signal: linked.signal, release: follow(linked, [first, ...others]) };
}

/** Aborts the controller with the first of the sources. That abort, or the returned function, removes the listeners. */
export function follow(controller: AbortController, sources: readonly (AbortSignal | undefined)[]): () => void {
  const stops: (() => void)[] = [];
  const release = (): void => {
    for (const stop of stops) stop();
  };
  for (const source of sources) {
    if (source === undefined || controller.signal.aborted) continue;
    const abort = (): void => {
      release();
      controller.abort(source.reason);
    };
    stops.push(onAbort(source, abort));
  }
  return release;
}

/** The reason of a signal; as an error, even if it is another value. */
export function abortReason(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  // In a `vm` context, such as a Jest test, a DOMException is no instance of that context's Error.
  return reason instanceof Error || reason instanceof DOMException
    ? reason
    : new Error(`aborted: ${String(reason)}`, { cause: reason });
}
