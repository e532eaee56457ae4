/**
 * A process can be an instance, a subscriber, a leader and a shard worker at once. If each of those judged the process for itself, it could
 * take a role that it is not ready for. So a process has one life cycle: starting, then ready or not ready, then stopping. The
 * application's start, its servers and its registration feed it, and everything else asks it. Rollouts learn whether a canary works.
 * Leaders, candidates, shard workers and jobs wait for the start, and leave their role to a ready process while this one is not.
 *
 * `../registration/registrar.ts` supplies the result of the health check. `background-work.ts` runs the roles in `../duties/`, and
 * `../jobs/` has the jobs. The shutdown, in which all handlers share one time limit, is in `finish-work.ts`.
 */

import { TrafficMeter } from '@corral/api/internal';
import type { RequestOutcome } from '@corral/live-config';
import { Listeners } from '@corral/primitives';
import type { ProcessCondition } from '@corral/recipes/internal';
import { HostClock, onAbort } from '@corral/timing';
import { errorMonitor, type EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import { countCalls } from '../config/call-counting.js';
import { type CountingOptions, countRequests } from '../config/request-counting.js';
import type { Subscription } from '../ports/ports.js';
import type { Registrar } from '../registration/registrar.js';
import { isEndingInFailure, watchForCrashes } from './crashes.js';
import { InProgress } from './in-progress.js';

/** An application may never call `listen()`, as behind a serverless adapter. Its start counts as complete when it has run for this long. */
const LISTEN_MS_MAX = 30_000;

type Reported = Pick<Subscription, 'countRequest' | 'setHealthy' | 'yieldsJobs'>;

type Registered = Pick<
  Registrar,
  'failsCheck' | 'hasChecks' | 'notServingReason' | 'onChange' | 'passesCheck' | 'registration' | 'state'
>;

/** Knows whether this process is starting, ready or stopping. */
export class ProcessState implements ProcessCondition {
  /** The running handlers of leaderships, failover groups and shards. A shutdown waits for them. */
  readonly handlers = new InProgress();
  readonly traffic = new TrafficMeter(
    () => HostClock.system.nowMs(),
    () => this.#countTraffic(),
  );
  readonly #changes = new Listeners();
  readonly #createdAtMs = performance.now();
  readonly #onStartComplete: (() => void)[] = [];
  readonly #subscriptions = new Map<Reported, CountingOptions>();
  #stopCountingCalls: (() => void) | undefined;
  readonly #httpServers: Server[] = [];
  /** The servers that do not listen yet. */
  readonly #waiting = new Set<object>();
  #registrar: Registered | undefined;
  #hasServer = false;
  #hasStarted = false;
  #isStopping = false;
  #wasFailing = false;
  #isStartComplete = false;
  #state: 'starting' | 'running' | 'stopping' | 'failed' = 'starting';

  /** Whether the application's own start has ended. */
  get mayRunRoles(): boolean {
    return this.#hasStarted;
  }

  /** Whether the application has a server that listens, or is expected to. */
  get hasServer(): boolean {
    return this.#hasServer;
  }

  /** Whether the process would register a service if it had a server, as a queue consumer that shares its module with one does. */
  get lacksServer(): boolean {
    return this.#registrar?.state === 'waiting' && !this.#hasServer;
  }

  /** A process is ready while it passes its check, or from its start if it has none. Its status and weight steer only calls. */
  get notReadyReason(): string | undefined {
    const registrar = this.#registrar;
    if (!this.#hasStarted) return 'the application has not started yet';
    // A shutdown gives the roles up by itself, and its drain must not pass for a failure.
    if (registrar === undefined || this.#isStopping) return undefined;
    const isInDoubt = registrar.registration === undefined ? registrar.hasChecks : registrar.failsCheck;
    if (!isInDoubt) return undefined;
    return this.lacksServer ? undefined : registrar.notServingReason;
  }

  /** Why leaderships and jobs should rather go to other processes. A drained instance gives way too, because its host may be about to stop. */
  get reasonToGiveWay(): string | undefined {
    const { ownStatus, status } = this.#registrar?.registration?.instance ?? {};
    const isDrained = status === 'DRAINING' && ownStatus === 'UP' && !this.#isStopping;
    return this.notReadyReason ?? (isDrained ? 'its instance is drained' : undefined);
  }

  /** A shutdown keeps the result that it began with, because many checks fail on purpose during one. */
  get isFailing(): boolean {
    return this.#isStopping ? this.#wasFailing : this.#registrar?.failsCheck === true;
  }

  /** Whether other replicas try a release, and should therefore get the jobs. */
  get yieldsJobs(): boolean {
    return [...this.#subscriptions.keys()].some(({ yieldsJobs }) => yieldsJobs);
  }

  get isPassing(): boolean {
    return this.#registrar?.passesCheck === true;
  }

  onChange(listener: () => void): () => void {
    return this.#changes.add(listener);
  }

  /** Resolves as soon as the condition holds after a change of this state, or when the signal aborts. */
  async until(isMet: () => boolean, signal: AbortSignal): Promise<void> {
    if (isMet()) return;
    let stops: (() => void)[] = [];
    await new Promise<void>((resolve) => {
      stops = [onAbort(signal, resolve), this.onChange(() => void (isMet() && resolve()))];
    });
    for (const stop of stops) stop();
  }

  /** Lets the registration and its health check decide whether the process is ready. */
  attachRegistrar(registrar: Registered): void {
    this.#registrar = registrar;
    registrar.onChange(() => this.#changes.emit());
    this.#changes.emit();
  }

  /** Calls the listener once the application has started and every server listens. */
  onStartComplete(listener: () => void): void {
    if (this.#isStartComplete) listener();
    else this.#onStartComplete.push(listener);
  }

  /** Whether the application ends for another reason than a graceful shutdown. */
  get hasFailed(): boolean {
    return this.#state !== 'stopping';
  }

  reportTo(subscription: Reported, counting: CountingOptions): void {
    this.#stopCountingCalls ??= countCalls(this);
    this.#subscriptions.set(subscription, counting);
    for (const server of this.#httpServers) countRequests(server, subscription, counting);
    subscription.setHealthy(this.#state === 'running');
    watchForCrashes();
  }

  /** Counts the requests of the server, and watches whether it listens, because a release can name a port that is taken. */
  attachHttp(server: Server): void {
    this.#hasServer = true;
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

  /** Counts requests that have come by another transport than HTTP, and the runs of jobs. */
  countRequest(outcome: RequestOutcome, count?: number, route?: string, durationMs?: number): void {
    for (const subscription of this.#subscriptions.keys()) subscription.countRequest(outcome, count, route, durationMs);
    this.traffic.countRequest(outcome, count, route, durationMs);
  }

  /** This runs when someone first looks at the traffic. The process is registered by then, so its server is known. */
  #countTraffic(): void {
    if (!this.#isStopping) this.#stopCountingCalls ??= countCalls(this);
    const [counting = { timers: HostClock.system.background }] = this.#subscriptions.values();
    for (const server of this.#httpServers) countRequests(server, this.traffic, counting, false);
  }

  /** Makes the start wait for a server, and returns the function to call when it listens. */
  expectServer(server: object): () => void {
    this.#hasServer = true;
    this.#waiting.add(server);
    return () => {
      this.#waiting.delete(server);
      if (this.#waiting.size === 0) this.#completeStart();
    };
  }

  /** Records that the application's own start has ended. Its servers may begin to listen afterwards. */
  started(): void {
    if (this.#hasStarted || (this.#state !== 'starting' && this.#state !== 'running')) return;
    this.#hasStarted = true;
    this.#become('running');
    if (this.#waiting.size === 0) this.#completeStart();
    else setTimeout(() => this.#completeStart(), LISTEN_MS_MAX).unref();
    this.#changes.emit();
  }

  /** Records that the application serves although its own start has not run. Rollouts then judge it, but roles still wait. */
  serving(): void {
    if (this.#state === 'starting') this.#become('running');
    this.#completeStart();
  }

  /** Records that a shutdown begins. Handlers of uncaught exceptions often close the application, which must not hide the crash. */
  stopping(): void {
    this.#stopCountingCalls?.();
    this.#wasFailing = this.isFailing;
    this.#isStopping = true;
    this.#become(this.#state === 'running' && !isEndingInFailure(this.#createdAtMs) ? 'stopping' : 'failed');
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
