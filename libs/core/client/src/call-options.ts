import type { OptionNames } from '@corral/primitives';
import { type LinkedSignal, onAbort, systemTimers, timedSignal, type Timers } from '@corral/timing';
import { checkOptionNames, checkPositive } from './check-option.js';
import { CallTimeoutError, type UnreachedServer } from './errors/connection-errors.js';

/** Limits how long a call may wait. The server may still carry out a request that was sent before the wait ended. */
export interface CallOptions {
  /** Ends the wait; the call then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Ends the wait after this many milliseconds, retries and reconnects included; the call then rejects with a `CallTimeoutError`. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Identifies a grant, such as a lock, a permit or a leadership. A server rejects writes that carry the fence once the grant has passed on.
 */
export interface Fence {
  /** The fencing token: the czxid of the holder's znode. It increases with each grant. */
  readonly token: number;
  /** The holder's znode. It exists as long as the grant does, and no later znode has its name. */
  readonly path: string;
}

/** Options of writes. */
export interface FencedCallOptions extends CallOptions {
  /**
   * The write fails with `FencedError` once the grant has passed on. The leader checks this together with the write, so a write that was
   * delayed in transit is rejected too. Requires ZooKeeper 3.5 or later.
   */
  readonly fence?: Fence | undefined;
}

/** Options of changes to an existing znode. */
export interface VersionOptions extends CallOptions {
  /** The call fails with `BadVersionError` if the znode has another version; any version by default. */
  readonly version?: number;
}

/** The names of the options, for `checkOptionNames`. */
export const CALL_OPTIONS: OptionNames<CallOptions> = { signal: true, timeoutMs: true };
export const FENCED_CALL_OPTIONS: OptionNames<FencedCallOptions> = { ...CALL_OPTIONS, fence: true };
export const VERSION_OPTIONS: OptionNames<VersionOptions> = { ...CALL_OPTIONS, version: true };
export const SIGNAL_OPTION: OptionNames<Pick<CallOptions, 'signal'>> = { signal: true };

/** The options of a call that has no others. @throws InvalidOptionError if a name is unknown */
export const checkCall = <Options extends CallOptions | undefined>(call: Options): Options =>
  checkOptionNames(call, CALL_OPTIONS);

/** What a call needs to know of its client; `client.lifetime` knows it. */
export interface CallClient {
  readonly timers: Timers;
  /** All servers while there is no connection, for the error of a call that times out. */
  readonly unreached?: readonly UnreachedServer[] | undefined;
}

/**
 * Runs a call of one or several requests within its `timeoutMs`. `run` gets the same options with a signal that covers both limits. Rejects if the
 * caller has given an option that is not among the `known` ones.
 */
export async function withinTimeout<Options extends CallOptions, T>(
  client: CallClient,
  call: string,
  options: Options,
  run: (options: Options) => Promise<T>,
  known: OptionNames<Options> = CALL_OPTIONS as OptionNames<Options>,
): Promise<T> {
  checkOptionNames(options, known);
  const { timeoutMs } = options;
  return timeoutMs === undefined ? run(options) : runLimited(client, call, { ...options, timeoutMs }, run);
}

async function runLimited<Options extends CallOptions, T>(
  client: CallClient,
  call: string,
  options: Options & { readonly timeoutMs: number },
  run: (options: Options) => Promise<T>,
): Promise<T> {
  const { signal, release } = limitedSignal(client, call, options, options.timeoutMs);
  try {
    return await run({ ...options, signal, timeoutMs: undefined });
  } finally {
    release();
  }
}

/** One signal for both limits of a call, for code that hands a signal on. The time begins now. `client`: that which the call waits for. */
export function callSignal(
  options: CallOptions,
  call = 'call',
  client?: Pick<CallClient, 'unreached'>,
): AbortSignal | undefined {
  if (options.timeoutMs === undefined) return options.signal;
  const detached: CallClient = {
    timers: unrefTimers,
    get unreached() {
      return client?.unreached;
    },
  };
  const { signal, release } = limitedSignal(detached, call, options, options.timeoutMs);
  onAbort(signal, release);
  return signal;
}

/** A call that is done must not keep the process alive. */
const unrefTimers: Timers = { ...systemTimers, setTimeout: (run, delayMs) => setTimeout(run, delayMs).unref() };

function limitedSignal(client: CallClient, call: string, { signal }: CallOptions, timeoutMs: number): LinkedSignal {
  checkPositive('timeoutMs', timeoutMs);
  return timedSignal(client.timers, timeoutMs, [signal], () => new CallTimeoutError(call, timeoutMs, client.unreached));
}
