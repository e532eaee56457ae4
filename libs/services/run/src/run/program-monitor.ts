import { type Logger, messageOf } from '@corral/primitives';
import { type HealthState, type Probe, stepHealth } from '@corral/probes';
import type { InstanceActivity } from '@corral/registry';
import { RESTARTS_MS_DEFAULT, SHUTDOWN_TIMEOUT_MS_DEFAULT } from '@corral/sdk/internal';
import { endsWithin, type HostClock, pauseUnlessAborted, withLimit } from '@corral/timing';
import type { RunOptions, Timing } from './options.js';
import { activityOf } from './program-activity.js';
import type { Registrar } from './registrar.js';
import { RELOADING } from './reload/reloading-instance.js';

const THRESHOLDS = { rise: 2, fall: 3 };
const STARTING_INTERVAL_MS = 250;
/** This wait stands in for callers that cannot confirm, and for calls that cannot be counted. */
const FIXED_WAIT_MS = 5000;
/** A frozen caller, a stream or a connection with unclear traffic may never end, so those get only this share of the limit. */
const ENDLESS_SHARE = 0.6;
/** A pool or a scraper keeps its connection for ever. The program must still get its signal within Docker's 10 s, to run its own hooks. */
const ANSWERED_SHARE = 0.25;

/** Resolves with why the check fails, if it does. */
export async function failureOf(clock: HostClock, check: Probe | undefined, timeoutMs: number, signal: AbortSignal) {
  try {
    if (check !== undefined) await withLimit(clock, timeoutMs, [signal], check);
    return undefined;
  } catch (error) {
    // With several addresses for a host name, the error has only a code.
    return messageOf(error) || String((error as NodeJS.ErrnoException).code);
  }
}

export interface HealthListener {
  /**
   * This callback gets `true` after a healthy process has passed a check. It gets `false` after any failed check, and when the process
   * drains or exits.
   */
  readonly onHealth: (isHealthy: boolean) => void;
  /** Called after each failed check of a process that has turned unhealthy. */
  readonly onUnhealthy: (error: string) => void;
}

/** Checks the health of a process, and keeps its registration in line with that. */
export class ProgramMonitor {
  readonly #registrar: Registrar | undefined;
  readonly #check: Probe | undefined;
  readonly #loadCheck: Probe | undefined;
  readonly #timing: Timing;
  readonly #clock: HostClock;
  readonly #logger: Logger;
  readonly #listener: HealthListener;
  readonly #activity: () => InstanceActivity | undefined;
  #monitoring: AbortController | undefined;
  #isInService = false;
  #firstPassMs: number | undefined;

  constructor(
    registrar: Registrar | undefined,
    {
      check,
      host,
      instance,
      loadCheck,
      logger,
      timing,
    }: Pick<RunOptions, 'check' | 'host' | 'instance' | 'loadCheck' | 'logger' | 'timing'>,
    listener: HealthListener,
  ) {
    this.#listener = listener;
    this.#registrar = registrar;
    this.#check = check;
    this.#loadCheck = loadCheck;
    this.#timing = timing;
    this.#clock = host.clock;
    this.#logger = logger;
    this.#activity = () => activityOf({ host, instance });
  }

  /** Whether the process has passed its check, and has not turned unhealthy, drained or exited since. */
  get isInService(): boolean {
    return this.#isInService;
  }

  /** How long the process needed to pass its first check, once it has. */
  get firstPassMs(): number | undefined {
    return this.#firstPassMs;
  }

  /** Registers the process as soon as it is healthy. Resolves after the first check and, if that check passed, after the registration. */
  enter(): Promise<void> {
    if (this.#monitoring !== undefined) return Promise.resolve();
    const { signal } = (this.#monitoring = new AbortController());
    return new Promise((resolve) => void this.#monitor(signal, resolve).finally(resolve));
  }

  /** Tells consumers to send nothing new, and waits until they have confirmed that and the program is idle, or for the drain time. */
  async drain(skip: AbortSignal, reason?: string): Promise<void> {
    this.#stopMonitoring();
    if (this.#registrar?.isRegistered !== true) return this.leave();
    const { drainMs, hasWholeShutdown, shutdownTimeoutMs } = this.#timing;
    const limitMs = shutdownTimeoutMs ?? SHUTDOWN_TIMEOUT_MS_DEFAULT;
    const graceMs = drainMs ?? Math.min(FIXED_WAIT_MS, limitMs);
    await endsWithin(this.#clock, graceMs, this.#registrar.set('DRAINING', reason), skip);
    if (drainMs !== undefined) return pauseUnlessAborted(this.#clock, drainMs, skip);
    const { awaitDrain } = await import('./await-drain.js');
    const ask = this.#registrar.confirmations;
    return awaitDrain({
      ask,
      activity: this.#activity,
      confirmWithinMs: limitMs * ENDLESS_SHARE,
      requestsWithinMs: limitMs,
      // TLS, HTTP/2 and a request right after an answer can hide a call, so the wait is cut short only if it may have to be.
      answeredWithinMs: hasWholeShutdown === true ? undefined : limitMs * ANSWERED_SHARE,
      restartsWithinMs: shutdownTimeoutMs ?? RESTARTS_MS_DEFAULT,
      graceMs,
      logger: this.#logger,
      signal: skip,
      timers: this.#clock,
    });
  }

  leave(): void {
    this.#stopMonitoring();
    void this.#registrar?.set(undefined);
  }

  #stopMonitoring(): void {
    this.#monitoring?.abort();
    this.#monitoring = undefined;
    this.#isInService = false;
    this.#listener.onHealth(false);
  }

  async #monitor(signal: AbortSignal, onChecked: () => void): Promise<void> {
    const { checkIntervalMs, checkTimeoutMs } = this.#timing;
    let state: HealthState | undefined;
    let waitedMs = 0;
    const startedMs = this.#clock.nowMs();
    while (!signal.aborted) {
      let error = await failureOf(this.#clock, this.#check, checkTimeoutMs, signal);
      if (state === undefined) error ??= await failureOf(this.#clock, this.#loadCheck, checkTimeoutMs, signal);
      if (signal.aborted) return;
      const before = state?.health;
      if (state !== undefined) state = stepHealth(state, error === undefined, THRESHOLDS);
      else if (error === undefined) state = { health: 'passing', against: 0 };
      // Some callers keep a reloading instance in their lists, so one that does not come back must say so.
      else if (this.#registrar?.reason === RELOADING) void this.#registrar.set('DOWN', error);
      this.#isInService = state?.health === 'passing';
      if (this.#isInService) this.#firstPassMs ??= this.#clock.nowMs() - startedMs;
      this.#listener.onHealth(error === undefined && this.#isInService);
      if (state?.health === before || this.#registrar === undefined) onChecked();
      else void this.#registrar.set(error === undefined ? 'UP' : 'DOWN', error).then(onChecked);
      if (state?.health !== before && error !== undefined) this.#logger('warn', 'the health check fails', { error });
      if (state?.health === 'failing' && error !== undefined) this.#listener.onUnhealthy(error);
      if (this.#check === undefined) return pauseUnlessAborted(this.#clock, Infinity, signal);
      const isStarting = state === undefined && waitedMs < this.#timing.startTimeoutMs;
      if (isStarting) waitedMs += STARTING_INTERVAL_MS;
      if (isStarting && waitedMs === 40 * STARTING_INTERVAL_MS) this.#logger('warn', 'not healthy yet', { error });
      await pauseUnlessAborted(
        this.#clock,
        isStarting ? Math.min(STARTING_INTERVAL_MS, checkIntervalMs) : checkIntervalMs,
        signal,
      );
    }
  }
}
