import type { Logger } from 'pino';
import type { Ensemble } from './ensemble/ensemble.js';

/** A platform waits this long for its first connection, which is enough for members that start at the same time to elect a leader. */
const CONNECT_MS_MAX = 5_000;
/** After this time the platform reports ready without its load, so that neither a supervisor nor an operator waits for ever. */
const LOAD_MS_MAX = 60_000;

/**
 * Keeps clients away until the platform has read the fleet. A refused connection costs nothing, and its client tries the next platform. An
 * accepted one would wait, time out and return, and so take the CPU time that the load needs.
 */
export class InitialLoad {
  #isRunning = false;
  #served: Promise<void> | undefined;
  #delaysClientsUntilMs = -Infinity;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly log: Logger,
  ) {}

  /** Whether the load is under way, or still waits for the ensemble. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  /**
   * Whether renewals may be late because of the load. The time of leases runs behind the closed ports too, so their holders afterwards get
   * as long to arrive as they were kept away.
   */
  get delaysClients(): boolean {
    return this.ensemble.clock.nowMs() < this.#delaysClientsUntilMs;
  }

  /** Resolves when `delaysClients` has ended, for background work that would compete with the load and with the returning clients. */
  async clientsReturned(): Promise<void> {
    const { background } = this.ensemble.clock;
    await this.#served;
    if (this.delaysClients) await background.sleep(this.#delaysClientsUntilMs - background.nowMs());
  }

  /**
   * Calls `openPorts` after the load, or without an ensemble, so that the platform can say why it cannot serve. The ports stay closed for at
   * most `closedMsMax`, because liveness probes and the holders of locks need them too.
   */
  async run<T>(load: () => Promise<unknown>, openPorts: () => Promise<T>, closedMsMax: number): Promise<T> {
    const { ensemble, log } = this;
    this.#isRunning = true;
    const connected = ensemble.client.connected();
    const loaded = connected.then(() => this.#load(load));
    const warn = (): void =>
      log.warn('the ensemble is unreachable; requests are answered with 503 until it is reached');
    const awaited = ensemble.within(connected, CONNECT_MS_MAX).then(() => loaded, warn);
    const opened = ensemble
      .within(awaited, closedMsMax)
      .catch(() => log.warn('accepting clients during the load; platform.limits.closedAtStartMsMax allows more time'))
      .then(openPorts);
    this.#served = Promise.all([loaded, opened]).then(
      ([startMs]) => {
        const nowMs = ensemble.clock.nowMs();
        this.#delaysClientsUntilMs = nowMs + (nowMs - startMs);
      },
      // The platform has stopped, or has failed to start.
      () => void (this.#delaysClientsUntilMs = -Infinity),
    );
    return opened;
  }

  /** Resolves with the time at which the load began, whether or not it has succeeded. */
  async #load(load: () => Promise<unknown>): Promise<number> {
    const { ensemble, log } = this;
    const startMs = ensemble.clock.nowMs();
    this.#delaysClientsUntilMs = Infinity;
    let stopListening = (): void => undefined;
    // The load resumes by itself after an outage, and the ports must not stay closed for that long.
    const interrupted = new Promise((_, reject) => {
      stopListening = ensemble.client.onState(() => {
        if (!ensemble.isConnected) ensemble.connected(CONNECT_MS_MAX)?.catch(reject);
      });
    });
    try {
      await ensemble.within(Promise.race([load(), interrupted]), LOAD_MS_MAX);
      log.info({ durationMs: Math.round(ensemble.clock.nowMs() - startMs) }, 'loaded the fleet');
    } catch (error) {
      if (ensemble.state !== 'closed')
        log.warn({ cause: String(error) }, 'failed to load the fleet before reporting ready');
    } finally {
      stopListening();
      this.#isRunning = false;
    }
    return startMs;
  }
}
