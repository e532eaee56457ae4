import type { CallOptions, Timers } from '@corral/client';
import { keyText } from '@corral/primitives';
import { isServing } from '@corral/probes';
import type { Reach } from '@corral/recipes/internal';
import type { Balancer, PoolEntry } from '../balancing/balancer.js';
import { AnswerStreaks } from '../balancing/answer-streaks.js';
import { Ejector } from '../balancing/ejection.js';
import { makeBalancer } from '../balancing/make-balancer.js';
import { RegionFirst } from '../balancing/region-first.js';
import type { checkPoolOptions } from '../check-options.js';
import { NoInstanceError, RegistryClosedError } from '../errors.js';
import type { ServiceInstance } from '../instance/instance.js';
import { type InstanceFilter, matchesFilter } from '../instance/instance-filter.js';
import { namedPort, portFor } from '../instance/named-ports.js';
import type { CallOutcome, CallTarget, InstancePool, PickedInstance, PickOptions, PoolCallOptions } from '../types.js';
import type { ServiceView } from '../watch/service-view.js';
import { callInstance } from './call-instance.js';
import { RetryBudget } from './retry-budget.js';
import { whyNoWork } from './why-no-work.js';
import type { PoolCaller } from '../callers/pool-caller.js';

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

/** Where a pool gets its instances from. `instances` must be a new array after each change, because the pool caches by its identity. */
export interface InstanceSource extends Pick<ServiceView, 'close' | 'instances' | 'isStale' | 'ready' | 'service'> {
  onChange(listener: () => void): () => void;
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
    this.#view = view;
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
    if (candidate === undefined) throw this.#noInstance();
    candidate.outstanding += 1;
    this.#caller.began(candidate.instance.id);
    let isDone = false;
    return {
      instance: candidate.instance,
      done: (outcome) => {
        if (isDone) return;
        isDone = true;
        this.#done(candidate, outcome);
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

  #noInstance(): NoInstanceError {
    const portName = this.#portName;
    const conditions = portName === undefined ? this.#filter : { ...this.#filter, portName };
    const { instances } = this;
    if (this.#reason?.of !== instances)
      this.#reason = { of: instances, text: whyNoWork(instances, 'ejected or already tried') };
    const all = this.#view.instances;
    const withheld = all.length - this.#reach.select(all).length;
    if (withheld === 0) return new NoInstanceError(this.service, instances.length, conditions, this.#reason.text);
    const reasons = [this.#reason.text, `${withheld} of another namespace, or on the loopback of another host`];
    return new NoInstanceError(
      this.service,
      instances.length + withheld,
      conditions,
      reasons.filter(Boolean).join(', '),
    );
  }

  #done(candidate: PoolEntry, outcome: CallOutcome): void {
    candidate.outstanding -= 1;
    this.#caller.ended(candidate.instance.id);
    if (outcome === 'success') this.#streaks.noteAnswer(candidate.instance.id);
    if (outcome === 'unanswered' && !this.#streaks.noteSilence(candidate.instance.id)) return;
    if (outcome === 'ignored' || this.#ejector === undefined) return;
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
