import { type Connections, isDenied } from './connections.js';

const INTERVAL_MS = 2000;
const HUNG_AFTER_MS = 5000;

/** Logs in anew from time to time: a session that stays open notices neither a postmaster that hangs nor a password that has changed. */
export class Liveness {
  readonly #connections: Connections;
  #dueAtMs = 0;
  #wasCutShort = false;
  /** Why the server turns the agent away. */
  problem: string | undefined;

  constructor(connections: Connections) {
    this.#connections = connections;
  }

  /** Waits for as long as the server does not answer. @throws if it takes no connections */
  async confirm(signal: AbortSignal): Promise<void> {
    if (performance.now() < this.#dueAtMs) return;
    try {
      const logIn = (): Promise<string> => this.#connections.logIn('select', signal, { connect_timeout: '0' });
      // An administrator who terminates all sessions may hit this one.
      await logIn().catch(logIn);
      this.problem = undefined;
    } catch (error) {
      this.#wasCutShort = signal.aborted;
      if (!(await this.isTurnedAway(error, signal))) throw error;
      this.problem = `the agent cannot log in; check passwordFile and pg_hba.conf: ${(error as Error).message}`;
    }
    this.#wasCutShort = false;
    this.#dueAtMs = performance.now() + INTERVAL_MS;
  }

  /** Whether this error means that the server serves others, and has refused only the agent. */
  async isTurnedAway(error: unknown, signal: AbortSignal): Promise<boolean> {
    return isDenied(error) && this.#connections.isAccepting(signal);
  }

  /** Whether the last login got no answer, and another gets none either. */
  async isHung(signal: AbortSignal): Promise<boolean> {
    if (!this.#wasCutShort) return false;
    const limit = AbortSignal.timeout(HUNG_AFTER_MS);
    await this.confirm(AbortSignal.any([signal, limit])).catch(() => signal.throwIfAborted());
    return limit.aborted;
  }
}
