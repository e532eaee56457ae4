import { ROOT_PATH } from '@corral/model';
import { ZXID_ZERO } from '@corral/primitives';
import { linkSignals, pause, unlessAborted } from '@corral/timing';
import { type ConnectionState, isConnected } from './connection-state.js';
import type { SessionDriver } from './session-driver.js';

/** How often a waiting read looks for a read-only member. */
const POLL_MS = 250;

/** What is needed of the second client. */
interface Reader {
  readonly state: ConnectionState;
  readonly lastZxid: number;
  exists(path: string): Promise<unknown>;
  close(): Promise<void>;
}

/** One outage of the client, from the first stale read until it is connected or closed. */
interface Outage<R> {
  readonly reader: R;
  readonly ended: AbortController;
}

/**
 * Reads from a member without a quorum while the client has no connection. The reads take a connection of their own, so the client keeps its
 * session and its order of requests, stays disconnected for all that depends on it, and can never take a lock on such data.
 */
export class StaleReads<R extends Reader> {
  readonly #driver: SessionDriver;
  readonly #open: () => R;
  #outage: Outage<R> | undefined;
  /** The reads that wait for the next change of state. */
  readonly #waiters = new Set<() => void>();

  /** `open` starts a client that accepts a read-only member. */
  constructor(driver: SessionDriver, open: () => R) {
    this.#driver = driver;
    this.#open = open;
    driver.states.listen((state) => {
      if (isConnected(state) || state === 'closed') this.#endOutage();
      for (const wake of [...this.#waiters]) wake();
    });
  }

  /** See `Client.readStale`. */
  async read<T>(read: (reader: R, signal: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T | undefined> {
    const { settings, states } = this.#driver;
    while (!signal.aborted && states.current !== 'closed') {
      if (isConnected(states.current)) {
        await this.#stateChange(signal);
        continue;
      }
      const outage = this.#currentOutage();
      if (outage?.reader.state === 'read-only') {
        const linked = linkSignals(signal, outage.ended.signal);
        try {
          if (await unlessAborted(this.#hasData(outage), linked.signal)) {
            return await unlessAborted(read(outage.reader, linked.signal), linked.signal);
          }
        } catch (error) {
          if (!linked.signal.aborted && outage.reader.state === 'read-only') throw error;
        } finally {
          linked.release();
        }
      }
      await pause(settings.timers, POLL_MS, signal).catch(() => undefined);
    }
    return undefined;
  }

  /** `undefined` until an attempt has failed: an ordinary start takes no second session. */
  #currentOutage(): Outage<R> | undefined {
    if (this.#outage === undefined && this.#driver.unreached.some(({ cause }) => cause !== undefined)) {
      this.#outage = { reader: this.#open(), ended: new AbortController() };
    }
    return this.#outage;
  }

  /** A member that has never synchronized would show an empty configuration and no instances. */
  async #hasData(outage: Outage<R>): Promise<boolean> {
    if (outage.reader.lastZxid === ZXID_ZERO) await outage.reader.exists(ROOT_PATH);
    return outage.reader.lastZxid !== ZXID_ZERO;
  }

  #endOutage(): void {
    const outage = this.#outage;
    this.#outage = undefined;
    outage?.ended.abort();
    void outage?.reader.close();
  }

  #stateChange(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiters.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.#waiters.add(wake);
      signal.addEventListener('abort', wake);
    });
  }
}
