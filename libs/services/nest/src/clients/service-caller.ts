/**
 * Carries the calls of a TCP or gRPC client. The rules are those of HTTP calls, in `tryInstances` of the registry and `tryActive` of the SDK.
 * This file adds what transports with a lasting connection share, so that a transport only has to exchange messages on an open link.
 */
import { systemTimers, type Timers } from '@corral/client';
import { outcomeOfStatus } from '@corral/live-config/internal';
import { type Key, keyText } from '@corral/primitives';
import { CallFailedError, isServing, NoInstanceError, type ServiceInstance } from '@corral/registry';
import {
  type Attempt,
  type AttemptLimits,
  CALL_TIMEOUT_MS_DEFAULT,
  CONNECT_MS_MAX,
  currentLane,
  type MakeAttempt,
  MISDIRECTED,
  namedPort,
  outsideLanes,
  portFor,
  tryInstances,
} from '@corral/registry/internal';
import { endsWithin, onAbort, unlessAborted, withDeadline } from '@corral/timing';
import { ActivePool } from '../failover/active-pool.js';
import { checkClientSettings, type ServiceClientSettings } from './check-client-settings.js';
import {
  InstancesUnknownError,
  NoShardOwnerError,
  ServiceTimeoutError,
  ServiceUnreachableError,
} from './client-errors.js';
import { type Connection, type InstanceAddress, InstanceLinks } from './instance-links.js';
import { LightController } from './light-controller.js';
import type { ServicePool } from './service-pool.js';

/** A message waits this long for the list of instances, or for the owner of its shard, unless `timeoutMs` is set. */
const LOOKUP_MS_DEFAULT = 5000;

/** The last answer of a call, with the HTTP status that it stands for. It is held back, because the call may be repeated. */
export interface LastAnswer<T> {
  readonly value: T;
  readonly status: number;
}

/** Sends a call on an open link, and calls `onAnswer` for each answer before the last. It must stop when the signal aborts. */
export type Exchange<Link, T> = (link: Link, signal: AbortSignal, onAnswer: () => void) => Promise<LastAnswer<T>>;

export interface LinkCall {
  readonly key?: Key | undefined;
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for each answer. By default, there is no limit. */
  readonly silenceMs?: number | undefined;
  /** How much of its wait for an active the call has spent in a queue. */
  readonly waitedMs?: number | undefined;
}

export interface Transport<Link> {
  readonly protocol: 'grpc' | 'tcp';
  readonly makeLink: (where: InstanceAddress) => Link;
  readonly timers?: Timers | undefined;
}

export class ServiceCaller<Link extends Connection> {
  readonly #links: InstanceLinks<Link>;
  readonly #timers: Timers;
  readonly #lookupMs: number;
  readonly #waitMs: number;
  #isReady = false;

  /** @throws InvalidOptionError */
  constructor(
    private readonly service: string,
    private readonly pool: ServicePool,
    private readonly settings: ServiceClientSettings,
    private readonly transport: Transport<Link>,
  ) {
    checkClientSettings(service, settings);
    this.#timers = transport.timers ?? systemTimers;
    this.#lookupMs = settings.timeoutMs ?? LOOKUP_MS_DEFAULT;
    this.#waitMs = settings.timeoutMs ?? CALL_TIMEOUT_MS_DEFAULT;
    this.#links = new InstanceLinks(transport.makeLink, this.#timers);
  }

  /** The owner of the pool calls this method after each change. */
  poolChanged(): void {
    const { instances, laneInstances = [] } = this.pool;
    this.#links.keep([...instances, ...laneInstances].flatMap((instance) => this.#addressOf(instance) ?? []));
  }

  closeLinks(): void {
    this.#links.closeAll();
  }

  /** Resolves when the instances are known. @throws InstancesUnknownError */
  async ready(): Promise<void> {
    // NestJS asks before each message.
    if (this.#isReady) return;
    await outsideLanes(() => this.#poolReady());
    this.#isReady = true;
  }

  #poolReady(): Promise<void> {
    return this.#lookUp(
      () => new InstancesUnknownError(this.service, this.#lookupMs),
      (signal) => this.pool.ready({ signal }),
    );
  }

  /** Resolves with the last answer. @throws the errors of `client-errors.ts`, NoInstanceError, the signal's reason, what `exchange` throws */
  async call<T>(exchange: Exchange<Link, T>, call: LinkCall): Promise<T> {
    if (!this.#isReady) await unlessAborted(this.ready(), call.signal);
    const unreached = new Set<string>();
    let last: Attempt<T> | undefined;
    const makeAttempt: MakeAttempt<T> = async (instance, limits) => {
      const where = this.#addressOf(instance);
      last =
        where === undefined
          ? { error: new Error(this.#noPort), isFailure: true, isUnsent: true }
          : await this.#attempt(where, exchange, limits, call.silenceMs);
      if (last.isUnsent === true) unreached.add(`${instance.address}:${where?.port ?? instance.port}`);
      return last;
    };
    try {
      if (this.pool instanceof ActivePool)
        return await this.pool.call(makeAttempt, this.#waitMs - (call.waitedMs ?? 0), call.signal);
      return await this.#tryInstances(makeAttempt, call);
    } catch (error) {
      const cause = error instanceof CallFailedError ? error.cause : error;
      const isUnreachable = last?.isUnsent === true && cause === last.error && call.signal?.aborted !== true;
      throw isUnreachable ? new ServiceUnreachableError(this.service, [...unreached], { cause }) : cause;
    }
  }

  async #tryInstances<T>(makeAttempt: MakeAttempt<T>, { key, signal }: LinkCall): Promise<T> {
    const { pool, service } = this;
    if (pool.ownerReady !== undefined) {
      // A routed message without a key has no owner, so `keyText` throws.
      const text = keyText(key!);
      const late = (): Error => new NoShardOwnerError(service, text, this.#lookupMs);
      await this.#lookUp(late, (limit) => pool.ownerReady?.(text, { signal: limit }));
    }
    // A pool learns of lanes only when a call needs them.
    if (currentLane() !== undefined && pool.laneInstances !== undefined) await unlessAborted(this.#poolReady(), signal);
    const instances = pool.callable ?? pool.instances;
    const serving = instances.filter(isServing);
    const unfit = serving.filter((instance) => this.#addressOf(instance) === undefined);
    if (unfit.length > 0 && unfit.length === serving.length)
      throw new NoInstanceError(service, instances.length, undefined, this.#noPort);
    return tryInstances(service, pool, makeAttempt, {
      key,
      signal,
      exclude: new Set(unfit.map(({ id }) => id)),
      areExcludedDown: true,
      attemptsMax: this.settings.attemptsMax,
      timers: this.#timers,
    });
  }

  async #attempt<T>(
    where: InstanceAddress,
    exchange: Exchange<Link, T>,
    { hasAlternative, signal: given }: AttemptLimits,
    silenceMs: number | undefined,
  ): Promise<Attempt<T>> {
    const ending = new LightController();
    const { signal } = ending;
    let releases: readonly (() => void)[] = [];
    let isUnsent = true;
    let hasAnswered = false;
    let timer: unknown;
    const restartTimer = (): void => {
      if (silenceMs === undefined) return;
      if (timer !== undefined) this.#timers.clearTimeout(timer);
      const late = (): Error => new ServiceTimeoutError(this.service, `${where.address}:${where.port}`, silenceMs);
      timer = this.#timers.setTimeout(() => ending.abort(late()), silenceMs);
    };
    try {
      const { link, lost, noteAnswer, release } = outsideLanes(() => this.#links.borrow(where));
      const end = (): void => ending.abort(given.aborted ? given.reason : lost.reason);
      releases = [release, onAbort(given, end), onAbort(lost, end)];
      const opening = outsideLanes(() => link.open());
      if (opening !== undefined) await this.#awaitOpen(opening, { signal, hasAlternative });
      signal.throwIfAborted();
      isUnsent = false;
      restartTimer();
      const onAnswer = (): void => {
        hasAnswered = true;
        noteAnswer();
        restartTimer();
      };
      const { status, value } = await unlessAborted(exchange(link, signal, onAnswer), signal);
      noteAnswer();
      const isFailure = outcomeOfStatus(status) === 'failed';
      return { answer: { value }, isFailure, isMisdirected: status === MISDIRECTED && !hasAnswered };
    } catch (error) {
      // A caller may leave a stream whenever it likes.
      return { error, isFailure: !(hasAnswered && given.aborted), isUnsent };
    } finally {
      if (timer !== undefined) this.#timers.clearTimeout(timer);
      for (const release of releases) release();
    }
  }

  async #awaitOpen(opening: Promise<void>, { hasAlternative, signal }: AttemptLimits): Promise<void> {
    const { connectTimeoutMs = CONNECT_MS_MAX } = this.settings;
    let waitedMs = 0;
    while (!(await endsWithin(this.#timers, connectTimeoutMs, opening, signal))) {
      signal.throwIfAborted();
      waitedMs += connectTimeoutMs;
      if (waitedMs >= this.#waitMs || hasAlternative()) throw new Error(`no connection within ${waitedMs} ms`);
    }
  }

  #lookUp(late: () => Error, wait: (signal: AbortSignal) => Promise<void> | undefined): Promise<void> {
    return withDeadline({ timeoutMs: this.#lookupMs, timers: this.#timers, late }, wait);
  }

  get #noPort(): string {
    return `no port for ${this.transport.protocol} is registered; start that transport, or name another port in portName`;
  }

  #addressOf(instance: ServiceInstance): InstanceAddress | undefined {
    const { portName, portOf } = this.settings;
    const { address, id, ownStatus, status } = instance;
    const named = portName === undefined ? portFor(instance, this.transport.protocol) : namedPort(instance, portName);
    const port = portOf === undefined ? named : portOf(instance);
    // An active is not lost by leaving its pool. Its group tells whether it has handed over in order.
    const leavesInOrder = (ownStatus ?? status) === 'DRAINING' || this.pool instanceof ActivePool;
    return port === undefined ? undefined : { id, address, port, ...(leavesInOrder && { leavesInOrder }) };
  }
}
