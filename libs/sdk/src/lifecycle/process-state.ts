import type { RequestOutcome } from '@corral/live-config';
import { errorMonitor, type EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import { type CountingOptions, countRequests } from '../config/request-counting.js';
import type { Subscription } from '../ports/configuration.js';

/** A shutdown that begins so soon after an uncaught exception counts as caused by it. */
const CRASH_MS = 10_000;
/** An application may never call `listen()`, as behind a serverless adapter. Its start counts as complete when it has run for this long. */
const LISTEN_MS_MAX = 30_000;

/** One listener serves all applications of the process, so that none has to be removed after a failed start. */
let lastUncaughtAtMs = -Infinity;
const noteUncaught = (): void => void (lastUncaughtAtMs = performance.now());

/** Tells rollouts whether this application works, so that a canary which never finishes starting, or crashes, passes no stage. */
export class ProcessState {
  readonly #createdAtMs = performance.now();
  readonly #onStartComplete: (() => void)[] = [];
  readonly #subscriptions = new Map<Pick<Subscription, 'countRequest' | 'setHealthy'>, CountingOptions>();
  readonly #httpServers: Server[] = [];
  /** The servers that do not listen yet. */
  readonly #waiting = new Set<object>();
  #isStartComplete = false;
  #state: 'starting' | 'running' | 'stopping' | 'failed' = 'starting';

  /** Calls the listener once the application has started and every server listens. */
  onStartComplete(listener: () => void): void {
    if (this.#isStartComplete) listener();
    else this.#onStartComplete.push(listener);
  }

  /** Whether the application ends for another reason than a graceful shutdown. */
  get hasFailed(): boolean {
    return this.#state !== 'stopping';
  }

  reportTo(subscription: Pick<Subscription, 'countRequest' | 'setHealthy'>, counting: CountingOptions): void {
    this.#subscriptions.set(subscription, counting);
    for (const server of this.#httpServers) countRequests(server, subscription, counting);
    subscription.setHealthy(this.#state === 'running');
    if (!process.listeners('uncaughtExceptionMonitor').includes(noteUncaught)) {
      process.on('uncaughtExceptionMonitor', noteUncaught);
    }
  }

  /** Counts the requests of the server, and watches whether it listens, because a release can name a port that is taken. */
  attachHttp(server: Server): void {
    this.#httpServers.push(server);
    for (const [subscription, counting] of this.#subscriptions) countRequests(server, subscription, counting);
    (server as EventEmitter).on(errorMonitor, () => {
      if (!server.listening && this.#state === 'running') this.#become('failed');
    });
    // An application recovers from a failed `listen()` if it succeeds on another port.
    server.on('listening', () => {
      if (this.#state === 'failed') this.#become('running');
    });
    if (!server.listening) server.once('listening', this.expectServer(server));
  }

  /** Counts requests that have come by another transport than HTTP. */
  countRequest(outcome: RequestOutcome, count?: number): void {
    for (const subscription of this.#subscriptions.keys()) subscription.countRequest(outcome, count);
  }

  /** Makes the start wait for a server, and returns the function to call when it listens. */
  expectServer(server: object): () => void {
    this.#waiting.add(server);
    return () => {
      this.#waiting.delete(server);
      if (this.#waiting.size === 0) this.#completeStart();
    };
  }

  /** Records that the application's own start has ended. Its servers may begin to listen afterwards. */
  started(): void {
    if (this.#state !== 'starting') return;
    this.#become('running');
    if (this.#waiting.size === 0) this.#completeStart();
    else setTimeout(() => this.#completeStart(), LISTEN_MS_MAX).unref();
  }

  /** Records that a shutdown begins. Handlers of uncaught exceptions often close the application, which must not hide the crash. */
  stopping(): void {
    const hasCrashed = lastUncaughtAtMs > Math.max(this.#createdAtMs, performance.now() - CRASH_MS);
    this.#become(this.#state === 'running' && !hasCrashed && !Number(process.exitCode) ? 'stopping' : 'failed');
  }

  #completeStart(): void {
    if (this.#state !== 'running') return;
    this.#isStartComplete = true;
    for (const listener of this.#onStartComplete.splice(0)) listener();
  }

  #become(state: 'running' | 'stopping' | 'failed'): void {
    this.#state = state;
    for (const subscription of this.#subscriptions.keys()) subscription.setHealthy(state === 'running');
  }
}
