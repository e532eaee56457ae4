import { errorMonitor, type EventEmitter } from 'node:events';
import type { Server } from 'node:http';
import type { ConfigSubscription } from '@corral/live-config';
import { Inject, Injectable, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import { type CountingOptions, countRequests } from '../config/request-counting.js';
import { CorralProcess } from './corral-process.js';
import { ServersListening } from './servers-listening.js';

/** A shutdown that begins so soon after an uncaught exception counts as caused by it. */
const CRASH_MS = 10_000;
/** An application may never call `listen()`, as behind a serverless adapter. Its start counts as complete when it has run for this long. */
const LISTEN_MS_MAX = 30_000;

/** One listener serves all applications of the process, so that none has to be removed after a failed start. */
let lastUncaughtAtMs = -Infinity;
const noteUncaught = (): void => void (lastUncaughtAtMs = performance.now());

/** Tells rollouts whether this application works, so that a canary which never finishes starting, or crashes, passes no stage. */
@Injectable()
export class ProcessHealth implements OnModuleInit {
  readonly #createdAtMs = performance.now();
  readonly #servers: ServersListening;
  #onStartComplete: (() => void) | undefined;
  #subscription: Pick<ConfigSubscription, 'countRequest' | 'setHealthy'> | undefined;
  #counting: CountingOptions | undefined;
  #state: 'starting' | 'running' | 'stopping' | 'failed' = 'starting';

  constructor(
    @Inject(HttpAdapterHost) private readonly http: HttpAdapterHost,
    @Inject(CorralProcess) readonly identity: CorralProcess,
    @Inject(ModulesContainer) modules: ModulesContainer,
  ) {
    this.#servers = new ServersListening(modules, () => this.#checkStart(this.#servers.isComplete));
  }

  /** Calls the listener once the bootstrap hooks have ended and every server listens. The listener may be called more than once. */
  onStartComplete(listener: () => void): void {
    this.#onStartComplete = listener;
  }

  /** Whether the application ends for another reason than a graceful shutdown. */
  get hasFailed(): boolean {
    return this.#state !== 'stopping';
  }

  reportTo(subscription: Pick<ConfigSubscription, 'countRequest' | 'setHealthy'>, counting: CountingOptions): void {
    this.#counting = counting;
    this.#subscription = subscription;
    subscription.setHealthy(this.#state === 'running');
    if (!process.listeners('uncaughtExceptionMonitor').includes(noteUncaught)) {
      process.on('uncaughtExceptionMonitor', noteUncaught);
    }
  }

  /** Watches the HTTP server, because it starts to listen only after the last hook, and a release can name a port that is taken. */
  onModuleInit(): void {
    const server = this.http.httpAdapter?.getHttpServer() as Server | undefined;
    if (typeof server?.on !== 'function') return;
    if (this.#subscription !== undefined) countRequests(server, this.#subscription, this.#counting!);
    (server as EventEmitter).on(errorMonitor, () => {
      if (!server.listening && this.#state === 'running') this.#become('failed');
    });
    // An application recovers from a failed `listen()` if it succeeds on another port.
    server.on('listening', () => {
      if (this.#state === 'failed') this.#become('running');
    });
    this.#servers.addHttp(server);
  }

  /** Records that the bootstrap hooks of all modules have ended. */
  started(): void {
    if (this.#state !== 'starting') return;
    this.#become('running');
    if (this.#onStartComplete === undefined) return;
    this.#checkStart(this.#servers.isComplete);
    setTimeout(() => this.#checkStart(true), LISTEN_MS_MAX).unref();
  }

  /** Records that a shutdown begins. Handlers of uncaught exceptions often close the application, which must not hide the crash. */
  stopping(): void {
    const hasCrashed = lastUncaughtAtMs > Math.max(this.#createdAtMs, performance.now() - CRASH_MS);
    this.#become(this.#state === 'running' && !hasCrashed && !Number(process.exitCode) ? 'stopping' : 'failed');
  }

  #checkStart(isComplete: boolean): void {
    if (isComplete && this.#state === 'running') this.#onStartComplete?.();
  }

  #become(state: 'running' | 'stopping' | 'failed'): void {
    this.#state = state;
    this.#subscription?.setHealthy(state === 'running');
  }
}
