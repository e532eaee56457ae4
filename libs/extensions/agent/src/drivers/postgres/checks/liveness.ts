import { isIP } from 'node:net';
import { type Connections, isDenied } from '../server/connections.js';

const INTERVAL_MS = 2000;
const HUNG_AFTER_MS = 5000;

/** Logs in anew from time to time: a session that stays open notices neither a postmaster that hangs nor a password that has changed. */
export class Liveness {
  readonly #connections: Connections;
  readonly #hasName: boolean;
  #dueAtMs = 0;
  #wasCutShort = false;
  /** Why the server turns the agent away. */
  problem: string | undefined;

  constructor(connections: Connections, host: string) {
    this.#hasName = isIP(host) === 0;
    this.#connections = connections;
  }

  /** Waits for as long as the server does not answer. Any other failure may concern only the agent. @throws if the server takes no connections */
  async confirm(signal: AbortSignal): Promise<void> {
    if (performance.now() < this.#dueAtMs) return;
    const logIn = async (): Promise<void> => {
      const address = await this.#connections.logIn('select host(inet_server_addr())', signal, {
        connect_timeout: '0',
      });
      if (this.#hasName && isIP(address) !== 0) this.#connections.ownAddress = address;
    };
    this.#wasCutShort = true;
    // An administrator who terminates all sessions may hit this one.
    const error = await logIn()
      .catch(logIn)
      .then(
        () => undefined,
        (cause: Error) => cause,
      );
    const isRejecting = error !== undefined && (await this.#connections.isRejecting(signal));
    this.#wasCutShort = false;
    if (error !== undefined && isRejecting) throw error;
    this.problem =
      error && `the agent cannot log in; check passwordFile, pg_hba.conf and free connections: ${error.message}`;
    this.#dueAtMs = performance.now() + INTERVAL_MS;
  }

  /** Whether a session has failed to open although the server may well serve others. */
  async isTurnedAway(error: unknown, signal: AbortSignal): Promise<boolean> {
    if ((error as Error).message.includes('could not translate host name')) return true;
    return isDenied(error) && !(await this.#connections.isRejecting(signal));
  }

  /** Whether the last login got no answer, and another gets none either. */
  async isHung(signal: AbortSignal): Promise<boolean> {
    if (!this.#wasCutShort) return false;
    const limit = AbortSignal.timeout(HUNG_AFTER_MS);
    await this.confirm(AbortSignal.any([signal, limit])).catch(() => signal.throwIfAborted());
    return limit.aborted;
  }
}
