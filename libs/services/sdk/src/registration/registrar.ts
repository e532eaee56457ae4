import type { Timers } from '@corral/client';
import { isLoopback, Listeners, type Logger, messageOf } from '@corral/primitives';
import { type InstanceSpec, type Registration, servingOf } from '@corral/registry';
import { allChecks, hasChecks, type Probes, reportActivity } from '@corral/registry/internal';
import { keepTrying, type RetryPolicy } from '@corral/timing';
import type { Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { Server as TlsServer } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { SHUTDOWN_TIMEOUT_MS_DEFAULT } from '../corral-options.js';
import type { ServerActivity } from '../lifecycle/server-activity.js';
import { advertisedAddress } from './advertised-address.js';
import { checkServiceOptions } from './check-service-options.js';
import { drainAndLeave } from './drain-and-leave.js';
import { type Listener, portsOf } from './listening-ports.js';
import type { ServiceOptions } from './service-options.js';
import { localAddressOf, StartupCheck, withStatusListener } from './startup-check.js';
import { StatusKeeper } from './status-keeper.js';

/**
 * `none`: this application registers no service. `waiting`: the server does not listen yet. `registering`: the request is in flight, or
 * the ensemble is unreachable. `left`: the registration was removed at shutdown.
 */
export type RegistrarState = 'none' | 'waiting' | 'registering' | 'registered' | 'leaving' | 'left';

/** Where a server listens. */
export interface Listening {
  readonly address?: string;
  readonly port?: number;
}

/** A registration that takes longer than this is logged, and Corral then counts as unreachable. */
export const UNREACHABLE_AFTER_MS = 3000;
/** An application that is still waiting for a server after this time is warned. */
const LISTEN_MS_MAX = 10_000;
/** A rejected registration is retried, because an operator may correct the ACL. */
const RETRY_AFTER_REFUSAL_MS = 5000;

/**
 * Registers this instance when it listens, and removes the registration before the server closes. An instance that declares a check is
 * `DOWN` until that has passed once.
 */
export class Registrar {
  readonly #options: ServiceOptions | undefined;
  readonly #parts: RegistrarParts;
  readonly #stop = new AbortController();
  readonly #listeners: Listener[] = [];
  readonly #changes = new Listeners();
  readonly #left = new AbortController();
  #registration: Registration | undefined;
  /** The attempt to register that is in progress, or has succeeded. */
  #attempt: Promise<Registration> | undefined;
  #warningTimer: unknown;
  #startupCheck: StartupCheck | undefined;
  /** Whether the application has set a status. Corral then no longer sets `UP` when the check passes. */
  #hasOwnStatus = false;
  #status: StatusKeeper<'UP' | 'DOWN'> | undefined;
  /** What the application has last said with `setReady`. */
  #isReady = true;
  #expectsNoServer = false;
  /** Why the last attempt to register was rejected. */
  #refusal: string | undefined;
  /** Whether the first registration has waited so long that the ensemble counts as unreachable. */
  #isOverdue = false;
  #tellRegistered: (registration: Registration) => void = () => undefined;
  /** Resolves with the first registration. It never resolves if this application registers no service. */
  readonly whenRegistered = new Promise<Registration>((resolve) => (this.#tellRegistered = resolve));
  #state: RegistrarState;

  /** @throws InvalidInstanceError for options that cannot be registered */
  constructor(options: ServiceOptions | undefined, parts: RegistrarParts) {
    const checked = options && checkServiceOptions(options);
    this.#options = parts.isGuest === true ? undefined : checked;
    this.#parts = parts;
    this.#state = this.#options === undefined ? 'none' : 'waiting';
  }

  /** A registration that was lost with its session is `registering` until it is restored. */
  get state(): RegistrarState {
    return this.#state === 'registered' && this.#registration?.isRegistered !== true ? 'registering' : this.#state;
  }

  /** The id under which this instance is or will be registered. It is `undefined` if the application registers no service. */
  get instanceId(): string | undefined {
    return this.#options?.id;
  }

  /** The registration, once there is one. Its metadata, status and weight can be changed. */
  get registration(): Registration | undefined {
    return this.#registration;
  }

  /**
   * Why Corral sends this instance no calls. It is `undefined` if the instance gets calls, or if only an outage of Corral prevents them.
   */
  get notServingReason(): string | undefined {
    if (this.#options === undefined) return undefined;
    if (this.#stop.signal.aborted) return 'the application is shutting down';
    if (!this.#isReady) return 'the application has reported that it is not ready';
    if (this.isOnlyConsumer) return undefined;
    const failure = this.#startupCheck?.failure;
    if (failure !== undefined) return `its health check has not passed yet: ${failure}`;
    if (this.#registration !== undefined) {
      const serving = servingOf(this.#registration.instance);
      return serving.isServing ? undefined : serving.reason;
    }
    if (this.#refusal !== undefined) return `its registration was rejected: ${this.#refusal}`;
    return this.#isOverdue ? undefined : 'it is not registered yet';
  }

  /** @internal Whether the application has started without a server of its own, so that there is nothing to register. */
  get isOnlyConsumer(): boolean {
    return this.#expectsNoServer && this.isUnannounced;
  }

  /**
   * Reports whether the application can work, which needs no health endpoint. While it cannot, the instance is `DOWN`, and leaves its roles
   * to ready replicas. Call it with `false` in a constructor or a hook to get no call before the first `true`.
   */
  setReady(isReady: boolean): void {
    if (isReady === this.#isReady) return;
    this.#isReady = isReady;
    this.#changes.emit();
    if (this.#status !== undefined) this.#reportReadiness(this.#status);
  }

  /** @internal Whether the service declares a health check. */
  get hasChecks(): boolean {
    return this.#options !== undefined && hasChecks(this.#options);
  }

  /** @internal Whether the health check fails, or has not passed yet. */
  get failsCheck(): boolean {
    return (
      !this.#isReady || this.#startupCheck?.failure !== undefined || this.#registration?.instance.health === 'failing'
    );
  }

  /** @internal Whether a health check has really passed, and none fails. A check without a result yet does not count. */
  get passesCheck(): boolean {
    const health = this.#registration?.instance.health;
    return (
      health !== undefined &&
      !this.failsCheck &&
      (health !== 'unknown' || this.#startupCheck !== undefined) &&
      this.hasChecks
    );
  }

  /** @internal Calls the listener when the state or `notServingReason` may have changed. The returned function removes it. */
  onChange(listener: () => void): () => void {
    return this.#changes.add(listener);
  }

  /** Whether no registration has been attempted yet. */
  protected get isUnannounced(): boolean {
    return this.#state === 'waiting' && this.#refusal === undefined;
  }

  protected expectNoServer(): void {
    this.#expectsNoServer = true;
    this.#parts.timers.clearTimeout(this.#warningTimer);
    this.#changes.emit();
  }

  /** @internal Adds the port of an HTTP server that listens. */
  addHttp(server: Server): void {
    const { address, port } = listeningAt(server);
    const protocol = server instanceof TlsServer ? 'https' : 'http';
    if (address !== undefined && port !== undefined) this.addListener({ protocol, address, port });
  }

  /** Registers in the background. Failures are logged and retried every 5 s; the service works meanwhile. */
  announce(server?: Server | Listening): void {
    void keepTrying(this.#retries('failed to register service'), () => this.register(server));
  }

  /** Logs every failure, because the instance gets no calls until an operator has removed the cause. */
  #retries(failure: string) {
    const { log, timers } = this.#parts;
    const service = this.#options?.name;
    const onFailure = (error: unknown): void =>
      log('error', failure, { service, error: messageOf(error), retryMs: RETRY_AFTER_REFUSAL_MS });
    return { timers, signal: this.#stop.signal, pauseMs: RETRY_AFTER_REFUSAL_MS, onFailure } satisfies RetryPolicy;
  }

  /**
   * Registers what listens at `server`, and resolves when clients can find it. Waits until the ensemble is reachable. A second call returns
   * the same registration, unless the first call failed.
   * @throws InvalidInstanceError, ServerError; the reason of the shutdown if the application stops meanwhile
   */
  async register(server?: Server | Listening): Promise<Registration | undefined> {
    if (this.#options === undefined || this.#state !== 'waiting') return this.#attempt;
    this.#state = 'registering';
    this.#changes.emit();
    this.#parts.timers.clearTimeout(this.#warningTimer);
    const { name } = this.#options;
    const timer = this.#parts.timers.setTimeout(() => {
      this.#isOverdue = true;
      this.#changes.emit();
      this.#parts.log('warn', 'Corral is not reachable; the service will be registered later', { service: name });
    }, UNREACHABLE_AFTER_MS);
    try {
      const hasPort = (this.#options.port ?? this.#options.sslPort) !== undefined;
      const where = server ?? (hasPort ? undefined : this.#parts.transportAddress?.());
      return await (this.#attempt = this.#registerAs(this.#options, listeningAt(where)));
    } catch (error) {
      this.#state = 'waiting';
      this.#refusal = messageOf(error);
      throw error;
    } finally {
      this.#parts.timers.clearTimeout(timer);
      this.#changes.emit();
    }
  }

  async #registerAs(options: ServiceOptions, listening: Listening): Promise<Registration> {
    const { name, drainGraceMs: minMs, leaveTimeoutMs: _leave, ...spec } = options;
    const { address, port } = await this.#placeOf(spec, listening);
    const { signal } = this.#stop;
    signal.throwIfAborted();
    const { activity, timers } = this.#parts;
    const ports = portsOf(this.#listeners, { ...spec, address, port });
    const listenerCount = this.#listeners.length;
    const instance: InstanceSpec = {
      ...spec,
      service: name,
      address,
      ...(port === undefined ? {} : { port }),
      ...(Object.keys(ports).length > 0 && { ports }),
      ...(activity !== undefined && { drain: { minMs, activity: 'unknown' } }),
    };
    const check = (this.#startupCheck ??= this.#startCheck(instance, listening));
    if (check !== undefined) await check.firstResult;
    const isStarting = check?.failure !== undefined;
    const wasReady = this.#isReady;
    const made = await this.#parts.registry.register(
      isStarting || !wasReady ? { ...instance, status: 'DOWN' } : instance,
      {
        signal,
      },
    );
    const registration = isStarting ? withStatusListener(made, () => (this.#hasOwnStatus = true)) : made;
    const status = (this.#status = this.#keeperOf(made));
    if (isStarting) void check.passed.then(() => this.#reportReadiness(status));
    if (this.#isReady !== wasReady) this.#reportReadiness(status);
    if (activity !== undefined) {
      const follow = (): void =>
        // The server keeps ending connections after the deregistration, because calls on them would meet the shutdown hooks.
        activity.setDraining(this.#left.signal.aborted || registration.instance.status !== 'UP');
      registration.onChange(follow);
      registration.onChange(() => this.#changes.emit());
      follow();
      reportActivity({ registration, activity: () => activity.read(), timers, signal: this.#left.signal });
    }
    this.#registration = registration;
    this.#state = 'registered';
    this.#tellRegistered(registration);
    this.#parts.log('info', 'registered service', { service: name, address, port });
    if (this.#listeners.length > listenerCount) this.#updatePorts(registration);
    return registration;
  }

  async #placeOf(spec: Listening, listening: Listening): Promise<{ address: string; port: number | undefined }> {
    const towardsEnsemble = await this.#parts.addressTowardsEnsemble(
      isLoopback(spec.address ?? listening.address ?? ''),
    );
    const address = advertisedAddress({
      configured: spec.address,
      bound: listening.address,
      towardsEnsemble,
      interfaces: Object.values(networkInterfaces()).flatMap((entries) => entries ?? []),
    });
    return { address, port: spec.port ?? listening.port };
  }

  /** The check goes to the server itself, because the registered address may be that of a proxy or a published port. */
  #startCheck(spec: InstanceSpec, listening: Listening): StartupCheck | undefined {
    const { log, probes, timers } = this.#parts;
    if (probes === undefined || allChecks(spec).every(({ kind }) => kind === 'ttl')) return undefined;
    const address = listening.address === undefined ? spec.address : localAddressOf(listening.address);
    const isPassingElsewhere = (): boolean =>
      ['passing', 'warning'].includes(this.#registration?.instance.health ?? '');
    return new StartupCheck(
      { ...spec, address, port: listening.port ?? spec.port },
      { probes, timers, log, isPassingElsewhere, signal: this.#stop.signal },
    );
  }

  /** The instance is `UP` while the checks have passed and the application is ready. */
  #reportReadiness(status: StatusKeeper<'UP' | 'DOWN'>): void {
    if (this.#stop.signal.aborted) return this.#changes.emit();
    status.set(this.#isReady && this.#startupCheck?.failure === undefined ? 'UP' : 'DOWN');
  }

  /** A status that the application has set stays. `registration` must have no status listener, or the keeper's would count as such. */
  #keeperOf(registration: Registration): StatusKeeper<'UP' | 'DOWN'> {
    const service = this.#options?.name;
    return new StatusKeeper({
      ...this.#retries('failed to report readiness'),
      write: async (status) => {
        if (this.#hasOwnStatus || registration.instance.ownStatus === 'DRAINING') return this.#changes.emit();
        await registration.update({ status }, { signal: this.#stop.signal });
        if (status === 'UP')
          this.#parts.log('info', 'own health check has passed; this instance is ready', { service });
      },
    });
  }

  /** @internal */
  warnUnlessAnnounced(remedy: string): void {
    const { log, timers } = this.#parts;
    if (this.#state !== 'waiting' || this.#expectsNoServer || this.#warningTimer !== undefined) return;
    const warn = (): void =>
      log('warn', 'service is not registered, because no server is known to listen', {
        service: this.#options?.name,
        remedy,
      });
    this.#warningTimer = timers.setTimeout(warn, LISTEN_MS_MAX);
    // A script that only creates the application must be able to exit.
    (this.#warningTimer as Partial<NodeJS.Timeout>).unref?.();
  }

  protected addListener(listener: Listener): void {
    this.#listeners.push(listener);
    if (this.#state === 'registered') this.#updatePorts(this.#registration!);
  }

  /** Gives the main port to another server, once the instance is registered. A configured address or port stays. */
  protected moveTo(server: Server): void {
    const options = this.#options!;
    void keepTrying(this.#retries('failed to register port'), async () => {
      const registration = await this.whenRegistered;
      const place = await this.#placeOf(options, listeningAt(server));
      const ports = portsOf(this.#listeners, { ...options, ...place });
      await registration.update({ ...place, ports }, { signal: this.#stop.signal });
    });
  }

  /** Adds the port of a server that began to listen after the registration. */
  #updatePorts(registration: Registration): void {
    const { instance } = registration;
    const ports = portsOf(this.#listeners, instance);
    if (isDeepStrictEqual(ports, instance.ports ?? {})) return;
    const { signal } = this.#stop;
    registration.update({ ports }, { signal }).catch((error: unknown) => {
      if (!signal.aborted)
        this.#parts.log('error', 'failed to register port', { service: instance.service, error: messageOf(error) });
    });
  }

  /** Drains the registration before the server closes, so that clients choose other instances first. */
  async leave(shutdownMs = SHUTDOWN_TIMEOUT_MS_DEFAULT): Promise<void> {
    this.#stop.abort(new Error('the application shuts down'));
    this.#parts.timers.clearTimeout(this.#warningTimer);
    const registration = this.#registration;
    if (registration === undefined || this.#options === undefined || this.#state !== 'registered') return;
    this.#state = 'leaving';
    await drainAndLeave(registration, this.#options, this.#parts, shutdownMs);
    this.#left.abort();
    this.#state = 'left';
  }
}

/** The dependencies of a registrar. */
export interface RegistrarParts {
  readonly registry: {
    register(spec: InstanceSpec, call: { readonly signal: AbortSignal }): Promise<Registration>;
  };
  addressTowardsEnsemble(mayListenOnLoopback?: boolean): Promise<string | undefined>;
  /** Where the application's TCP or gRPC microservice listens. */
  transportAddress?(): Server | Listening | undefined;
  /** Without the server's activity, the registrar cannot tell when the instance is idle. */
  readonly activity?: Pick<ServerActivity, 'read' | 'setDraining'>;
  /** Without probes, the instance is registered as `UP` as soon as it listens. */
  readonly probes?: Probes;
  /** A guest registers nothing. */
  readonly isGuest?: boolean;
  readonly timers: Timers;
  readonly log: Logger;
}

function listeningAt(server: Server | Listening | undefined): Listening {
  if (server === undefined) return {};
  const where = 'listen' in server ? server.address() : server;
  // The address of a pipe or a Unix socket is a string. It is ignored, because other machines cannot reach it.
  return where === null || typeof where === 'string' ? {} : where;
}
