import type { CallOptions, Timers } from '@corral/client';
import { checkPositive, withinTimeout } from '@corral/client/internal';
import { keyText, kindOf } from '@corral/primitives';
import { isServing } from '@corral/probes';
import type { Reach } from '@corral/recipes/internal';
import type { Balancer, PoolEntry } from '../balancing/balancer.js';
import { AnswerStreaks, Ejector } from '../balancing/ejection.js';
import { makeBalancer, RegionFirst } from '../balancing/make-balancer.js';
import type { PoolCaller } from '../callers/pool-caller.js';
import type { checkPoolOptions } from '../check-options.js';
import { whole } from '../check-value.js';
import { InvalidInstanceError, NoInstanceError, RegistryClosedError } from '../errors.js';
import { type InstanceFilter, matchesFilter } from '../instance/instance-filter.js';
import type { ServiceInstance } from '../instance/instance.js';
import { limits } from '../instance/limits.js';
import { namedPort, portFor } from '../instance/named-ports.js';
import { currentLane } from '../lanes/current-lane.js';
import { checkOptionNames, POOL_CALL_OPTIONS } from '../option-names.js';
import type { CallOutcome, CallTarget, InstancePool, PickedInstance, PickOptions, PoolCallOptions } from '../types.js';
import { attemptHttp } from './attempt-http.js';
import { urlOf } from './http.js';
import { type InstanceSource, RejoiningSource } from './rejoining-source.js';
import { CALL_TIMEOUT_MS_DEFAULT, type MakeAttempt, RetryBudget, tryInstances } from './try-instances.js';

/** What all pools of a registry share. */
export interface PoolParts {
  readonly timers: Timers;
  readonly random: () => number;
  /** Aborted when the registry is closed. */
  readonly closed: AbortSignal;
  /** The region of the consumer. */
  readonly region?: string | undefined;
  readonly reach: Reach;
}

/** A pool over a view: works out the candidates when something changes, and leaves each choice to the balancer. */
export class ViewPool implements InstancePool {
  readonly #view: InstanceSource;
  readonly #caller: PoolCaller;
  readonly #reach: Reach;
  readonly #filter: InstanceFilter | undefined;
  readonly #portName: string | undefined;
  /** The instances that match the filter. `of` is the list from which they were taken, which is a new array after every change. */
  #matching:
    | {
        readonly of: readonly ServiceInstance[];
        readonly revision: number;
        readonly instances: readonly ServiceInstance[];
      }
    | undefined;
  /** The reason why no instance is available. It is cached, because every call asks for it during an outage. */
  #reason: { readonly of: readonly ServiceInstance[]; readonly text: string } | undefined;
  readonly #balancer: Balancer;
  readonly #streaks = new AnswerStreaks();
  readonly #ejector: Ejector | undefined;
  readonly #timers: Timers;
  /** The candidates are kept by id, so that an instance's count of outstanding calls survives when another instance comes or goes. */
  readonly #byId = new Map<string, PoolEntry>();
  #candidates: readonly PoolEntry[] = [];
  /** The ejected instances, which are a last resort unless the options allow all instances to be ejected. */
  #reserve: readonly PoolEntry[] = [];
  #withoutHttp: readonly string[] = [];
  readonly #mayEjectAll: boolean;
  #isOutdated = true;
  #isReady = false;
  readonly #stopListening: () => void;
  readonly #registryClosed: AbortSignal;
  readonly #retries = new RetryBudget();
  #isClosed = false;

  /** `options` must have been checked, with all defaults filled in. */
  constructor(
    view: InstanceSource,
    options: ReturnType<typeof checkPoolOptions>,
    parts: PoolParts,
    caller: PoolCaller,
  ) {
    this.#caller = caller;
    this.#reach = parts.reach;
    const { closed, random, region, timers } = parts;
    this.#view = new RejoiningSource(view, timers);
    this.#filter = options.filter;
    this.#portName = options.portName;
    this.#timers = timers;
    this.#registryClosed = closed;
    const near = makeBalancer(options.strategy, random, options.zone);
    // A zone of another region is not the consumer's, even if it has the same name.
    this.#balancer =
      region === undefined ? near : new RegionFirst(region, near, makeBalancer(options.strategy, random));
    this.#ejector = options.ejection === false ? undefined : new Ejector(options.ejection);
    this.#mayEjectAll = options.ejection !== false && options.ejection?.shareMax === 1;
    this.#stopListening = this.onChange(() => {
      this.#isOutdated = true;
      // The failures say nothing about an instance that has come since, and a quiet caller may not try it for a long time.
      if (caller.failingUntilMs !== undefined && this.#hasUntriedInstance()) caller.withdrawFailing();
    });
  }

  get service(): string {
    return this.#view.service;
  }

  get instances(): readonly ServiceInstance[] {
    const [all, filter, portName] = [this.#view.instances, this.#filter, this.#portName];
    const { revision } = this.#reach;
    if (this.#matching?.of !== all || this.#matching.revision !== revision) {
      const matches = (instance: ServiceInstance): boolean =>
        matchesFilter(instance, filter ?? {}) &&
        (portName === undefined || namedPort(instance, portName) !== undefined);
      const reached = this.#reach.select(all);
      const instances = filter === undefined && portName === undefined ? reached : reached.filter(matches);
      this.#matching = { of: all, revision, instances };
    }
    return this.#matching.instances;
  }

  get isStale(): boolean {
    return this.#view.isStale;
  }

  async ready(call?: CallOptions): Promise<void> {
    if (this.#isReady) return;
    await this.#view.ready(call);
    if (this.#reach.select(this.#view.instances) !== this.#view.instances) await this.#reach.settled();
    // The first state does not count as a change, so no listener has marked the candidates as outdated.
    this.#isReady = true;
    this.#isOutdated = true;
  }

  onChange(listener: () => void): () => void {
    const stops = [this.#view.onChange(listener), this.#reach.changes.add(listener)];
    return () => stops.forEach((stop) => stop());
  }

  close(): void {
    this.#isClosed = true;
    this.#stopListening();
    this.#view.close();
  }

  call<T>(send: (target: CallTarget) => T | Promise<T>, options: PoolCallOptions = {}): Promise<T> {
    return callInstance(this, send, options, {
      isReady: this.#isReady,
      retries: this.#retries,
      timers: this.#timers,
      portName: this.#portName,
      withoutHttp: () => {
        this.#refreshIfDue();
        return this.#withoutHttp;
      },
    });
  }

  pick({ areExcludedDown = false, exclude, key }: PickOptions = {}): PickedInstance {
    if (this.#isClosed || this.#registryClosed.aborted) throw new RegistryClosedError(`the pool of ${this.service}`);
    this.#refreshIfDue();
    // `null` is how a missing header or column arrives.
    const request = { exclude, key: key == null ? undefined : keyText(key) };
    const isNoneLeft = this.#candidates.every(({ instance }) => areExcludedDown && exclude?.has(instance.id) === true);
    const candidate = this.#balancer.pick(isNoneLeft ? this.#reserve : this.#candidates, request);
    // A preview may send requests that no instance can serve, so its calls prove nothing about one.
    const isInLane = currentLane() !== undefined;
    if (candidate === undefined) {
      // A retry that finds no other instance has counted as a failure already.
      if ((exclude?.size ?? 0) === 0 && !isInLane) this.#caller.failed();
      throw this.#noInstance();
    }
    candidate.outstanding += 1;
    this.#caller.began(candidate.instance.id);
    let isDone = false;
    return {
      instance: candidate.instance,
      done: (outcome) => {
        if (isDone) return;
        isDone = true;
        this.#done(candidate, isInLane ? 'ignored' : outcome);
      },
    };
  }

  hold(id: string): () => void {
    let isHeld = true;
    this.#caller.began(id);
    return () => {
      if (isHeld) this.#caller.ended(id);
      isHeld = false;
    };
  }

  #hasUntriedInstance(): boolean {
    return this.instances.some((instance) => isServing(instance) && !this.#byId.has(instance.id));
  }

  #noInstance(): NoInstanceError {
    const portName = this.#portName;
    const conditions = portName === undefined ? this.#filter : { ...this.#filter, portName };
    const { instances } = this;
    if (this.#reason?.of !== instances)
      this.#reason = { of: instances, text: whyNoWork(instances, 'ejected or already tried') };
    const all = this.#view.instances;
    const withheld = all.length - this.#reach.select(all).length;
    const foreign = all.length - this.#reach.selectByNamespace(all).length;
    const reasons = [
      this.#reason.text,
      foreign > 0 &&
        `${foreign} outside the namespace ${this.#reach.config?.namespace}, which has its own application for it (start that, or delete its configuration if the service has moved)`,
      withheld > foreign &&
        `${withheld - foreign} on the loopback of another host (let the service listen on all interfaces)`,
    ];
    const reason = reasons.filter(Boolean).join(', ') || undefined;
    return new NoInstanceError(this.service, instances.length + withheld, conditions, reason);
  }

  #done(candidate: PoolEntry, outcome: CallOutcome): void {
    candidate.outstanding -= 1;
    this.#caller.ended(candidate.instance.id);
    if (outcome === 'success') this.#streaks.noteAnswer(candidate.instance.id);
    if (outcome === 'unanswered' && !this.#streaks.noteSilence(candidate.instance.id)) return;
    if (outcome === 'ignored') return;
    if (outcome === 'success') this.#caller.succeeded();
    else this.#caller.failed();
    if (this.#ejector === undefined) return;
    const instances = this.#byId.size;
    const { id } = candidate.instance;
    const nowMs = this.#timers.nowMs();
    if (this.#ejector.note(id, outcome === 'success', nowMs, instances)) {
      this.#isOutdated = true;
      this.#caller.ejected(id, this.#ejector.lastEjection);
    } else if (outcome === 'success' && !this.#ejector.rests(id, nowMs)) this.#caller.recovered(id);
  }

  #refreshIfDue(): void {
    const nowMs = this.#timers.nowMs();
    if (!this.#isOutdated && nowMs < (this.#ejector?.wakesAtMs ?? Infinity)) return;
    this.#isOutdated = false;
    const able = this.instances.filter(isServing);
    const unfit = able.filter((each) => each.port !== undefined && portFor(each, 'http') === undefined);
    // If no instance serves HTTP, `call` is being used for another protocol.
    this.#withoutHttp = this.#portName === undefined && unfit.length < able.length ? unfit.map(({ id }) => id) : [];
    const ids = new Set(able.map(({ id }) => id));
    for (const id of this.#byId.keys()) if (!ids.has(id)) this.#byId.delete(id);
    this.#ejector?.retain(ids, nowMs);
    this.#streaks.retain(ids);
    const all = able.map((instance) => this.#candidateOf(instance));
    const rests = ({ instance }: PoolEntry): boolean => this.#ejector?.rests(instance.id, nowMs) === true;
    this.#candidates = all.filter((each) => !rests(each));
    this.#reserve = this.#mayEjectAll ? [] : all.filter(rests);
  }

  #candidateOf(instance: ServiceInstance): PoolEntry {
    const known = this.#byId.get(instance.id);
    if (known !== undefined) {
      known.instance = instance;
      return known;
    }
    const candidate: PoolEntry = { instance, outstanding: 0 };
    this.#byId.set(instance.id, candidate);
    return candidate;
  }
}

/** What the calls of one pool share. */
interface CallParts {
  /** Whether the instances are known, so that the call need not set up a wait. */
  readonly isReady: boolean;
  readonly retries: RetryBudget;
  readonly timers: Timers;
  /** The ids of the instances that do not serve HTTP, although others do. */
  readonly withoutHttp: () => readonly string[];
  readonly portName?: string | undefined;
}

/** See `InstancePool.call`. */
async function callInstance<T>(
  pool: InstancePool,
  send: (target: CallTarget) => T | Promise<T>,
  options: PoolCallOptions,
  { isReady, portName, retries, timers, withoutHttp }: CallParts,
): Promise<T> {
  if (typeof send !== 'function') {
    throw new InvalidInstanceError('send', `must be a function such as ({ url }) => fetch(url), not ${kindOf(send)}`);
  }
  checkOptionNames(options, POOL_CALL_OPTIONS);
  const { attemptsMax, exclude, idempotent, key, signal, timeoutMs = CALL_TIMEOUT_MS_DEFAULT } = options;
  if (attemptsMax !== undefined) whole('attemptsMax', attemptsMax, 1, limits.checksInARowMax);
  const endsAtMs = timers.nowMs() + timeoutMs;
  if (timeoutMs !== Infinity) checkPositive('timeoutMs', timeoutMs);
  if (!isReady) {
    const wait = { signal, timeoutMs: timeoutMs === Infinity ? CALL_TIMEOUT_MS_DEFAULT : timeoutMs };
    await withinTimeout({ timers }, `instances of ${pool.service}`, wait, (call) => pool.ready(call));
  }
  const unfit = withoutHttp();
  const attempt: MakeAttempt<T> = (instance, limit) => {
    const url = urlOf(instance, portName);
    return attemptHttp(url, () => send({ instance, url, signal: limit.signal }), limit);
  };
  const areExcludedDown = unfit.length > 0;
  return tryInstances(pool.service, pool, attempt, {
    attemptsMax,
    areExcludedDown,
    exclude: areExcludedDown ? new Set([...(exclude ?? []), ...unfit]) : exclude,
    idempotent,
    key,
    signal,
    endsAtMs,
    retries,
    timers,
  });
}

/** A large service can have as many reasons as instances. */
const REASONS_MAX = 3;

/** Why these instances get no call, the most frequent reasons first. `otherwise` applies to those that could take one. */
export function whyNoWork(instances: readonly ServiceInstance[], otherwise: string): string {
  const counts = new Map<string, number>();
  for (const instance of instances) {
    const reason = reasonOf(instance) ?? otherwise;
    counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  const reasons = [...counts].sort(([, a], [, b]) => b - a).map(([reason, count]) => `${count} ${reason}`);
  return [...reasons.slice(0, REASONS_MAX), ...(reasons.length > REASONS_MAX ? ['others for other reasons'] : [])].join(
    ', ',
  );
}

function reasonOf({ health, healthReason, status, weight }: ServiceInstance): string | undefined {
  if (status !== 'UP') return status;
  if (health === 'failing') return healthReason === undefined ? 'failing a check' : `failing a check (${healthReason})`;
  return weight === 0 ? 'with weight 0' : undefined;
}
