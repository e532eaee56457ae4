import { Client, type ClientOptions, type ConnectionState, isConnected } from '@corral/client';
import { sendFourLetterWord } from '@corral/net';
import { Listeners, type Logger } from '@corral/primitives';
import { type HostClock, onAbort } from '@corral/timing';
import { setMaxListeners } from 'node:events';
import { ClockWitness } from './clock-witness.js';

/** Where clients look for an ensemble that runs on the same machine. */
export const DEFAULT_CONNECT = '127.0.0.1:2181';

/** How long a caller waits for the ensemble before it is told that the ensemble is unreachable. */
export const ANSWER_MS_MAX = 5_000;
const PROBE_MS_MAX = 3_000;
/** The time limit of a stale read. It is shorter than the usual timeout of a readiness probe. */
const STALE_MS_MAX = 800;
/** An election, or a move to another member, ends sooner than this. */
const CUT_OFF_MS = 1_500;
const EXTENSIONS_MAX = 6;

/** The connection to the ensemble, which everything in this platform shares. */
export class Ensemble {
  readonly client: Client;
  /** The clock of the host that the client runs on. Timers that wait for the ensemble use this clock. */
  readonly clock: HostClock;
  /** The options with which the client connects. */
  readonly options: ClientOptions;
  /** Whether the members confirm this host's wall clock. Ask before deleting anything because of its age. */
  readonly isClockConfirmed: () => Promise<boolean>;
  readonly #listeners = new Listeners();
  readonly #answers: SharedDeadlines;
  #changedAtMs: number;

  constructor(
    client: Client,
    log: Logger,
    options: ClientOptions = { connect: DEFAULT_CONNECT },
    askMember = sendFourLetterWord,
  ) {
    this.client = client;
    this.clock = client.lifetime.host.clock;
    this.options = options;
    this.isClockConfirmed = new ClockWitness(client, options, askMember, log).isConfirmed;
    this.#answers = new SharedDeadlines(this.clock, ANSWER_MS_MAX, () => timeoutError(this.isConnected));
    this.#changedAtMs = this.clock.nowMs();
    let wasConnected = isConnected(client.state);
    client.onState((state) => {
      log(isConnected(state) ? 'info' : 'warn', `connection to the ensemble: ${state}`);
      if (isConnected(state) === wasConnected || state === 'closed') return;
      wasConnected = !wasConnected;
      this.#changedAtMs = this.clock.nowMs();
      this.#listeners.emit();
    });
  }

  /** Starts to connect and returns at once. The client keeps trying until the ensemble is reachable. */
  static open(options: ClientOptions & { readonly logger: Logger }, askMember: typeof sendFourLetterWord): Ensemble {
    return new Ensemble(new Client(options).start(), options.logger, options, askMember);
  }

  get state(): ConnectionState {
    return this.client.state;
  }

  get isConnected(): boolean {
    return isConnected(this.client.state);
  }

  /** Whether the ensemble has been unreachable for so long that clients should try another platform. */
  get isCutOff(): boolean {
    return !this.isConnected && this.clock.nowMs() - this.#changedAtMs >= CUT_OFF_MS;
  }

  /** Calls the listener whenever `isConnected` changes. The returned function removes it. */
  onConnection(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  /**
   * Waits for a connection, or returns `undefined` if there is one already. Work that accepts no abort signal must wait for this first.
   * Otherwise a long outage would queue every retry of every caller, and all of them would run when it ends. @throws DOMException
   * TimeoutError
   */
  connected(ms = ANSWER_MS_MAX): Promise<void> | undefined {
    return this.isConnected ? undefined : this.client.connected({ signal: this.deadline(ms) });
  }

  /**
   * Reads from a member that has no quorum. Resolves with `undefined` if the ensemble is connected, or if no such member answers in time.
   */
  async readStale<T>(read: (reader: Client) => Promise<T>): Promise<T | undefined> {
    return this.isConnected ? undefined : this.client.readStale(read, { signal: this.deadline(STALE_MS_MAX) });
  }

  /** Returns a signal for one request, which aborts when the ensemble takes too long to answer. */
  deadline(ms = ANSWER_MS_MAX): AbortSignal {
    if (ms === ANSWER_MS_MAX) return this.#answers.signal();
    const late = new AbortController();
    this.clock.background.setTimeout(() => late.abort(timeoutError(this.isConnected)), ms);
    return late.signal;
  }

  /** Waits for work that takes no signal. @throws DOMException TimeoutError when the ensemble takes too long */
  within<T>(work: Promise<T>, ms = ANSWER_MS_MAX): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = this.clock.setTimeout(() => reject(timeoutError(this.isConnected)), ms);
      work.then(
        (result) => {
          this.clock.clearTimeout(timer);
          resolve(result);
        },
        (error: Error) => {
          this.clock.clearTimeout(timer);
          reject(error);
        },
      );
    });
  }

  /**
   * Runs work that also takes this platform's own time, such as parsing large documents on a busy machine. The deadline is meant for the
   * ensemble, so it is extended while the ensemble answers and `isWorking` holds, up to `EXTENSIONS_MAX` times.
   */
  async allowingWork<T>(
    { deadline, isWorking = () => true }: { readonly deadline: AbortSignal; readonly isWorking?: () => boolean },
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const late = new AbortController();
    let isDone = false;
    const extend = async (): Promise<void> => {
      for (let count = 0; count < EXTENSIONS_MAX && !isDone && isWorking() && (await this.#isAnswering()); count += 1) {
        await this.clock.background.sleep(ANSWER_MS_MAX);
      }
      if (!isDone) late.abort(timeoutError(this.isConnected));
    };
    const stop = onAbort(deadline, () => void extend());
    try {
      return await work(late.signal);
    } finally {
      isDone = true;
      stop();
    }
  }

  /**
   * Checks with a round trip that the ensemble answers, because a connection can look alive for seconds after its member froze or lost the
   * leader.
   */
  async #isAnswering(): Promise<boolean> {
    if (!this.isConnected) return false;
    return this.client.sync('/', { signal: this.deadline(PROBE_MS_MAX) }).then(
      () => true,
      () => false,
    );
  }

  close(): Promise<void> {
    return this.client.close();
  }
}

/** Signals that are asked for within this time are one. */
const SLOT_MS = 100;

/**
 * Signals that abort after a fixed time, at most `SLOT_MS` later. `AbortSignal.timeout` costs more than many a request: it cannot be
 * cancelled, and so makes an exception for each request that was answered long ago.
 */
class SharedDeadlines {
  readonly #clock: HostClock;
  readonly #ms: number;
  readonly #reason: () => Error;
  #current: AbortSignal | undefined;

  constructor(clock: HostClock, ms: number, reason: () => Error) {
    this.#clock = clock.background;
    this.#reason = reason;
    this.#ms = ms;
  }

  signal(): AbortSignal {
    this.#current ??= this.#open();
    return this.#current;
  }

  #open(): AbortSignal {
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    this.#clock.setTimeout(() => (this.#current = undefined), SLOT_MS);
    this.#clock.setTimeout(() => controller.abort(this.#reason()), this.#ms + SLOT_MS);
    return controller.signal;
  }
}

/** The message of a timeout while the platform has no connection to the ensemble. */
export const UNREACHABLE = 'the ensemble is unreachable or has no quorum';

export class UnreachableTimeout extends DOMException {}

/** An error like that of `AbortSignal.timeout`. */
export function timeoutError(isConnected = true): DOMException {
  if (isConnected) return new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  return new UnreachableTimeout(UNREACHABLE, 'TimeoutError');
}
