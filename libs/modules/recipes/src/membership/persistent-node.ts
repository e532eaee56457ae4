import {
  BadVersionError,
  type CallOptions,
  type Client,
  ClientClosedError,
  MultiError,
  NodeExistsError,
  NoNodeError,
  ops,
  type ZnodeData,
} from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { ownershipOf } from '@corral/model';
import { unlessAborted } from '@corral/timing';
import { checkPlace } from '../check-path.js';
import { foreignAncestor, ForeignZnodeError, leave } from '../contenders/contender.js';
import { Wakeup } from '../contenders/wakeup.js';
import { isSessionTrouble } from '../session-trouble.js';

/** Before the next attempt after an error of the server, such as a missing permission, which an operator may correct. */
const RETRY_MS = 5000;

/** What calls of `start` and `set` wait for: that the znode has the present data. */
interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Keeps an ephemeral znode in place until this object is closed. The znode is created again when the session was lost, or an operator has
 * deleted it. Another process that keeps a znode at the same path takes it over, as with Curator's `PersistentNode`. This object then waits
 * until that process has gone.
 */
export class PersistentNode implements AsyncDisposable {
  readonly path: string;
  readonly #client: Client;
  readonly #wakeup: Wakeup;
  readonly #closing = new AbortController();
  readonly #waiters = new Set<Waiter>();
  #data: Buffer;
  #keeping: Promise<void> | undefined;
  /** Whether this object has created it before: then it takes over from no other process. */
  #isKnown = false;

  /** @throws InvalidPathError */
  constructor(client: Client, path: string, data: ZnodeData = '') {
    this.path = checkPlace(client, path);
    this.#client = client;
    this.#data = Buffer.from(data ?? '');
    this.#wakeup = new Wakeup(client);
  }

  /**
   * Begins to keep the znode, and resolves when it exists. If the call times out or is aborted, the znode is still kept until `close`.
   * @throws ForeignZnodeError or ServerError, after which it is tried again every 5 s; CallTimeoutError, the signal's reason,
   * ClientClosedError
   */
  start(call: CallOptions = {}): Promise<void> {
    return withinTimeout(this.#client.lifetime, `create ${this.path}`, call, ({ signal }) => {
      const placed = new Promise<void>((resolve, reject) => this.#waiters.add({ resolve, reject }));
      if (this.#closing.signal.aborted) this.#settle(new ClientClosedError(`keep ${this.path}`));
      else this.#keeping ??= this.#keep();
      this.#wakeup.now();
      return unlessAborted(placed, signal);
    });
  }

  /** Changes the data, and resolves when the znode has it. @throws what `start` does */
  set(data: ZnodeData, call?: CallOptions): Promise<void> {
    this.#data = Buffer.from(data ?? '');
    return this.start(call);
  }

  /** Deletes the znode, unless another process has taken it over. Without a connection, it is deleted after the next reconnect. */
  async close(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort(new ClientClosedError(`keep ${this.path}`));
    await this.#keeping;
    this.#wakeup.close();
    this.#settle(this.#closing.signal.reason);
    if (this.#keeping === undefined) return;
    try {
      const stat = await this.#client.exists(this.path);
      if (stat !== undefined && stat.ephemeralOwner === this.#client.sessionId) await leave(this.#client, this);
    } catch (error) {
      // The znode goes with the session.
      if (!isSessionTrouble(error) && !(error instanceof ClientClosedError)) throw error;
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #keep(): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      try {
        if (await this.#place()) await this.#wakeup.changed(signal);
      } catch (error) {
        if (signal.aborted || error instanceof ClientClosedError) break;
        if (isSessionTrouble(error)) continue;
        this.#settle(error);
        const retry = this.#client.lifetime.timers.setTimeout(this.#wakeup.now, RETRY_MS);
        await this.#wakeup.changed(signal).catch(() => undefined);
        this.#client.lifetime.timers.clearTimeout(retry);
      }
    }
    this.#settle(new ClientClosedError(`keep ${this.path}`));
  }

  /** One step towards a znode with the present data. Says whether there is nothing to do until something changes. */
  async #place(): Promise<boolean> {
    const { path } = this;
    const data = this.#data;
    const client = this.#client;
    try {
      const znode = await client.getWithWatch(path, this.#wakeup.watcherOf(path));
      const { ephemeralOwner, version } = znode.stat;
      if (ephemeralOwner === client.sessionId) {
        this.#isKnown = true;
        if (!znode.data.equals(data)) await client.set(path, data);
        else if (data === this.#data) this.#settle();
        return znode.data.equals(data) && data === this.#data;
      }
      if (ownershipOf(ephemeralOwner).kind !== 'ephemeral') throw new ForeignZnodeError(path, 'it is not ephemeral');
      if (this.#isKnown) return true;
      await client.multi([ops.delete(path, version), ops.create(path, data, { mode: 'ephemeral' })]);
    } catch (error) {
      const cause = error instanceof MultiError ? error.cause : error;
      if (cause instanceof NoNodeError) await this.#create(data);
      else if (!(cause instanceof BadVersionError || cause instanceof NodeExistsError)) throw error;
    }
    return false;
  }

  async #create(data: Buffer): Promise<void> {
    try {
      await this.#client.create(this.path, data, { mode: 'ephemeral', createParents: true });
    } catch (error) {
      if (!(error instanceof NodeExistsError)) throw foreignAncestor(error);
      // The follower that was asked lags behind.
      await this.#client.sync(this.path);
    }
  }

  #settle(error?: unknown): void {
    for (const waiter of this.#waiters) {
      if (error === undefined) waiter.resolve();
      else waiter.reject(error);
    }
    this.#waiters.clear();
  }
}
