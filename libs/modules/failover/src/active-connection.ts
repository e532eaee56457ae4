import { type CallOptions, ClientClosedError } from '@corral/client';
import { type CallClient, checkOptionNames, withinTimeout } from '@corral/client/internal';
import type { OptionNames } from '@corral/primitives';
import { unlessAborted } from '@corral/timing';
import type { Active, GroupStatus } from './group/group-status.js';

/** How to open and close a connection to the active. */
export interface ConnectionOptions<T> {
  /** Connects to the active, which is at `active.address`. Called when the connection is needed. */
  readonly connect: (active: Active) => Promise<T> | T;
  /** Closes a connection. It is called when another candidate becomes active, and when the `ActiveConnection` is closed. */
  readonly close?: (connection: T) => unknown;
}

const CONNECTION_OPTIONS: OptionNames<ConnectionOptions<unknown>> = { connect: true, close: true };

/** A connection to the active of a failover group, which is replaced when another candidate becomes active. `Failover.connection` makes it. */
export class ActiveConnection<T> implements AsyncDisposable {
  readonly #group: string;
  readonly #options: ConnectionOptions<T>;
  readonly #client: CallClient;
  readonly #ending = new AbortController();
  #active: Active | undefined;
  #connection: Promise<T> | undefined;
  #onActive: (() => void)[] = [];

  /** `watch` yields the changes of the group until its signal aborts. `client` must be the client that `watch` uses. */
  constructor(
    group: string,
    options: ConnectionOptions<T>,
    client: CallClient,
    watch: (signal: AbortSignal) => AsyncIterable<GroupStatus>,
  ) {
    this.#group = group;
    this.#options = checkOptionNames(options, CONNECTION_OPTIONS);
    this.#client = client;
    void this.#follow(watch(this.#ending.signal));
  }

  /**
   * Resolves with the connection to the active, and waits while there is none. Ask again for each use: an earlier connection may have been closed.
   * @throws CallTimeoutError, the signal's reason, what `connect` throws; ClientClosedError after `close`
   */
  get(call: CallOptions = {}): Promise<T> {
    return withinTimeout(this.#client, `connect to the active of ${this.#group}`, call, async ({ signal }) => {
      for (;;) {
        this.#ending.signal.throwIfAborted();
        const active = this.#active;
        if (active === undefined) {
          await unlessAborted(new Promise<void>((resolve) => this.#onActive.push(resolve)), signal);
          continue;
        }
        const connection = (this.#connection ??= this.#connect(active));
        try {
          const opened = await unlessAborted(connection, signal);
          if (connection === this.#connection) return opened;
        } catch (error) {
          if (signal?.aborted === true) throw error;
          // If the connection was replaced, another candidate has become active meanwhile, so the loop tries that one.
          if (connection !== this.#connection) continue;
          this.#connection = undefined;
          throw error;
        }
      }
    });
  }

  async #connect(active: Active): Promise<T> {
    return this.#options.connect(active);
  }

  async #follow(statuses: AsyncIterable<GroupStatus>): Promise<void> {
    let end: unknown = new ClientClosedError(`connection to the active of ${this.#group}`);
    try {
      for await (const { active } of statuses) {
        // In maintenance mode, another database can become the active under the same token.
        if (active?.token !== this.#active?.token || active?.id !== this.#active?.id) this.#replace(active);
      }
    } catch (error) {
      end = error;
    }
    this.#ending.abort(end);
    this.#replace(undefined);
  }

  #replace(active: Active | undefined): void {
    const former = this.#connection;
    this.#connection = undefined;
    this.#active = active;
    // An error from closing is ignored, because the caller has no further use for the old connection.
    former?.then((connection) => this.#options.close?.(connection)).catch(() => undefined);
    const waiting = this.#onActive;
    this.#onActive = [];
    for (const wake of waiting) wake();
  }

  /** Closes the connection, and ends the watch of the group. */
  close(): void {
    this.#ending.abort(new ClientClosedError(`connection to the active of ${this.#group}`));
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.close();
    return Promise.resolve();
  }
}
