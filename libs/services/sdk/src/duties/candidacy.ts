import type { ActiveTerm, CandidateOptions } from '@corral/failover';
import type { Registration, ServiceInstance } from '@corral/registry';
import { linkSignals, pauseUnlessAborted, unlessAborted, untilAborted } from '@corral/timing';
import type { Duty } from '../lifecycle/background-work.js';
import type { DutyContext } from './duty-context.js';

/** An application without a known server has this long to announce one, before it joins its group without an address. */
const ANNOUNCE_MS = 1000;
/** Callers find the active without the registry, so a drain does not wait for them. They get this long to learn of a handover. */
const CALLERS_MS = 1000;
/** `drainGraceMs` changes that time, up to this much, because the rest of a long grace period is for callers that use the registry. */
const CALLERS_MS_MAX = 4000;

type Inherited = Pick<CandidateOptions, 'fencing' | 'lifecycle' | 'logger' | 'replication' | 'root' | 'wallClockMs'>;

/**
 * How this instance takes part in a failover group. Give all replicas the same policies. It also accepts `fencing`, `logger` and
 * `wallClockMs` of the library's `CandidateOptions`, and on a direct connection `lifecycle`, `replication` and `root`.
 */
export interface ActiveMethodOptions extends Inherited {
  /** Names this instance in the group. Default: the name of the process. */
  readonly id?: string;
  /** Of the ready candidates, the one with the highest priority takes over. Default: 0. */
  readonly priority?: number;
  /** The `HOST:PORT` at which callers reach this instance while it is active. Default: its registered address. */
  readonly address?: string;
  /**
   * A candidate with a higher priority gets the role back after it was ready for this long. It need not be ready if the active was not ready
   * either when it took over, because the check may pass only on the active. By default, there is no fail-back.
   */
  readonly failBackAfterMs?: number;
  /**
   * A check in addition to the registered one: `{ probe, intervalMs, timeoutMs, rise, fall }`, where `probe` is an async function that
   * throws. A candidate that fails it never takes over, even if no other candidate can.
   */
  readonly healthCheck?: CandidateOptions['healthCheck'];
  /** A function that isolates the old active before this candidate acts. Without one, only the fencing token stops the old active. */
  readonly fence?: CandidateOptions['fence'];
  /**
   * How long the method may take to end after its signal. After that, the next candidate takes over if this one fails a health check, if
   * an operator forces it, or if there is a `fence` function. Default: 10,000.
   */
  readonly stopTimeoutMs?: number;
  /** The number of healthy candidates that an automatic failover requires. Default: 1. */
  readonly healthyMin?: number;
  /** Suspends automatic failover after too many: `{ failoversMax, windowMs, quarantineMs, quarantineMsMax }`. By default, it is never suspended. */
  readonly flapping?: CandidateOptions['flapping'];
}

/** Calls the action whenever this process is the active one of a failover group. @throws InvalidOptionError */
export function candidacy(
  context: DutyContext,
  group: string,
  call: (term: ActiveTerm) => unknown,
  options: ActiveMethodOptions,
): Duty {
  const { clock, coordination, log, registrar, role, state, uses } = context;
  const candidate = { logger: log, ...role, ...options, id: options.id ?? role.id, condition: state };
  // This call only checks the options, at a time when a mistake still fails the start.
  coordination.candidate(group, candidate);
  const join = async (address: string | undefined, signal: AbortSignal, registration?: Registration): Promise<void> => {
    let hasHandedOver = false;
    const act = async (term: ActiveTerm): Promise<void> => {
      try {
        await state.handlers.during(() => call(term));
        // Returning now would let another candidate run its method too.
        await untilAborted(term.signal);
      } finally {
        hasHandedOver = signal.aborted;
      }
    };
    try {
      await coordination.candidate(group, { ...candidate, address, registration }).run(act, { signal });
    } finally {
      const graceMs = Math.min(CALLERS_MS_MAX, uses.registerService?.drainGraceMs ?? CALLERS_MS);
      const isServer = state.hasServer || uses.registerService !== undefined;
      if (hasHandedOver && address !== undefined && isServer && graceMs > 0) await clock.sleep(graceMs);
    }
  };
  /** An application without a server may never register, so it takes part without an address until it does. */
  const joinUntilAnnounced = async (stopping: AbortSignal): Promise<void> => {
    const over = new AbortController();
    const { signal } = linkSignals(stopping, over.signal);
    void state.until(() => registrar?.state !== 'waiting', signal).then(() => over.abort());
    try {
      await pauseUnlessAborted(clock, ANNOUNCE_MS, signal);
      if (!signal.aborted) await join(undefined, signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      over.abort();
    }
  };
  /** The main port moves when a hybrid application listens on HTTP after its registration. */
  const joinUntilMoved = async (registration: Registration, stopping: AbortSignal): Promise<void> => {
    const address = hostPortOf(registration.instance);
    const moved = new AbortController();
    const { release, signal } = linkSignals(stopping, moved.signal);
    const stopListening = registration.onChange(() => hostPortOf(registration.instance) === address || moved.abort());
    try {
      await join(address, signal, registration);
    } catch (error) {
      if (!moved.signal.aborted) throw error;
    } finally {
      stopListening();
      release();
    }
    return moved.signal.aborted && !stopping.aborted ? joinUntilMoved(registration, stopping) : undefined;
  };
  return {
    run: async (signal) => {
      if (options.address !== undefined || registrar === undefined || registrar.state === 'none')
        return join(options.address, signal);
      const isServerless = (): boolean => !state.hasServer || registrar.isOnlyConsumer;
      await state.until(() => isServerless() || registrar.state !== 'waiting', signal);
      if (isServerless()) await joinUntilAnnounced(signal);
      return joinUntilMoved(await unlessAborted(registrar.whenRegistered, signal), signal);
    },
    failure: 'the work of the active candidate failed; another candidate takes over',
    facts: { group },
  };
}

/** Returns the `HOST:PORT` at which clients reach an instance, or `undefined` if it has no port. */
export function hostPortOf({ address, sslPort, port = sslPort }: ServiceInstance): string | undefined {
  return port === undefined ? undefined : `${address.includes(':') ? `[${address}]` : address}:${port}`;
}
