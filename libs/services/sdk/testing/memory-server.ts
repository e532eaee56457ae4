/** Timers come from Node's modules, which the fake timers of test runners leave alone. */
import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { Client, type Timers } from '@corral/client';
import { LoneMember, MemoryConnection, type ServerTraits } from '@corral/client/testing';
import { markVolatile } from '@corral/live-config/internal';

const SESSION_TIMEOUT_MS = 600_000;

const TRAITS: ServerTraits = {
  lacking: new Set(),
  isMute: false,
  rejected: new Map(),
  onRequest: () => undefined,
  sessionTimeoutMsMax: () => Infinity,
};

/** The production member and clients, connected in memory, in real time. Sessions never expire, so a test can rest at a breakpoint. */
export class MemoryServer {
  readonly #clients: Client[] = [];
  #pendingCount = 0;

  readonly #post = (deliver: () => void): void => {
    this.#pendingCount += 1;
    setImmediate(() => {
      this.#pendingCount -= 1;
      deliver();
    });
  };

  /** These timers do not hold a process whose test closes nothing. Only work that is due now does, such as a client's first connection. */
  readonly #timers: Timers = {
    nowMs: () => performance.now(),
    setTimeout: (run, delayMs) => (delayMs > 0 ? setTimeout(run, delayMs).unref() : setTimeout(run, 0)),
    clearTimeout: (timer) => clearTimeout(timer as NodeJS.Timeout),
    defer: this.#post,
  };

  readonly #member = new LoneMember(
    { serverClock: { wallClockMs: () => Date.now(), monotonicMs: () => performance.now() }, defer: this.#post },
    {},
  );

  /** A client with a session of its own. */
  connect(): Client {
    const client = new Client({
      connect: 'memory:2181',
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      timers: this.#timers,
      transport: {
        connect: (_address, listener) => {
          const connection = new MemoryConnection(listener, this.#clients.length, this.#post, TRAITS);
          this.#post(() => this.#member.accept(connection));
          return connection;
        },
      },
    });
    markVolatile(client);
    this.#clients.push(client);
    return client.start();
  }

  /** Resolves when no request, reply or watch event is in flight. */
  async settle(): Promise<void> {
    for (let quietTurns = 0; quietTurns < 3; quietTurns = this.#pendingCount === 0 ? quietTurns + 1 : 0) {
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /** Polls the condition, then settles. @throws Error with the text if it does not hold in time */
  async until(failure: string, timeoutMs: number, holds: () => boolean | Promise<boolean>): Promise<void> {
    const endsAtMs = performance.now() + timeoutMs;
    while (!(await holds())) {
      if (performance.now() > endsAtMs) throw new Error(failure);
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    await this.settle();
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.splice(0).map((client) => client.close()));
  }
}
