import type { CallOptions, Timers } from '@corral/client';
import { withinTimeout } from '@corral/client/internal';
import { lanesServiceOf, Listeners, parseLaneId } from '@corral/primitives';
import { isServing } from '@corral/probes';
import { NoInstanceError, RegistryClosedError } from '../errors.js';
import type { ServiceInstance } from '../instance/instance.js';
import { whyNoWork } from '../pool/instance-pool.js';
import { CALL_TIMEOUT_MS_DEFAULT } from '../pool/try-instances.js';
import type { CallTarget, InstancePool, PickedInstance, PickOptions, PoolCallOptions, PoolOptions } from '../types.js';
import { currentLane, outsideLanes } from './current-lane.js';

type OpenPool = (service: string, options: PoolOptions) => InstancePool;

/** The pools of the hidden service. A filter hides the claims, so those then need a pool of their own. */
interface HiddenPools {
  readonly calls: InstancePool;
  readonly claims: InstancePool;
}

/** What one lane has of the service. */
interface LaneShare {
  readonly lane: string;
  /** The names of the processes that have claimed the service. */
  readonly claimants: readonly string[];
  readonly instances: readonly ServiceInstance[];
  /** The ids of everything else in the hidden service. */
  readonly foreignIds: ReadonlySet<string>;
}

/** An error names at most this many processes. */
const NAMED_MAX = 3;

/**
 * Sends each call to the instances of the current lane if that has claimed the service, and otherwise to the ordinary ones. It follows the
 * lanes of its service only from the first call in a lane on, and all with one watch, so an unknown name costs no memory.
 */
export class LanePool implements InstancePool {
  readonly #ordinary: InstancePool;
  readonly #openPool: OpenPool;
  readonly #options: PoolOptions;
  readonly #timers: Timers;
  readonly #laneChanges = new Listeners();
  #hidden: HiddenPools | undefined;
  #areLanesKnown = false;
  #shares: { readonly of: readonly object[]; readonly byLane: ReadonlyMap<string, LaneShare> } | undefined;
  #isClosed = false;

  /** @throws InvalidInstanceError */
  constructor(service: string, options: PoolOptions, openPool: OpenPool, timers: Timers) {
    this.#ordinary = outsideLanes(() => openPool(service, options));
    this.#openPool = openPool;
    this.#options = options;
    this.#timers = timers;
  }

  get service(): string {
    return this.#ordinary.service;
  }

  /** The ordinary instances. */
  get instances(): readonly ServiceInstance[] {
    return this.#ordinary.instances;
  }

  /** The entries of all lanes, so that a transport can keep its connections to them. */
  get laneInstances(): readonly ServiceInstance[] {
    return this.#hidden?.calls.instances ?? [];
  }

  /** The instances among which a call in the current lane is placed. `ready` must have resolved in that lane. */
  get callable(): readonly ServiceInstance[] {
    const lane = currentLane();
    return (lane === undefined ? undefined : this.#shareOf(lane)?.instances) ?? this.instances;
  }

  get isStale(): boolean {
    return this.#ordinary.isStale;
  }

  ready(call?: CallOptions): Promise<void> {
    if (currentLane() === undefined) return this.#ordinary.ready(call);
    return Promise.all([this.#ordinary.ready(call), this.#lanesReady(call)]).then(() => undefined);
  }

  call<T>(send: (target: CallTarget) => T | Promise<T>, options?: PoolCallOptions): Promise<T> {
    const lane = currentLane();
    return lane === undefined ? this.#ordinary.call(send, options) : this.#callInLane(lane, send, options ?? {});
  }

  pick(options?: PickOptions): PickedInstance {
    const lane = currentLane();
    if (lane === undefined) return this.#ordinary.pick(options);
    if (!this.#areLanesKnown) {
      this.#lanesReady().catch(() => undefined);
      throw this.#noInstance(lane, 'its lanes are not known yet; await ready() before pick()');
    }
    const share = this.#shareOf(lane);
    if (share === undefined) return this.#ordinary.pick(options);
    return this.#hidden!.calls.pick({ ...options, exclude: this.#excludedFrom(share, options?.exclude) });
  }

  hold(id: string): () => void {
    const isOfLane = this.laneInstances.some((each) => each.id === id);
    return (isOfLane ? this.#hidden!.calls : this.#ordinary).hold(id);
  }

  onChange(listener: () => void): () => void {
    const stops = [this.#ordinary.onChange(listener), this.#laneChanges.add(listener)];
    return () => stops.forEach((stop) => stop());
  }

  close(): void {
    this.#isClosed = true;
    this.#ordinary.close();
    this.#hidden?.calls.close();
    this.#hidden?.claims.close();
  }

  async #callInLane<T>(
    lane: string,
    send: (target: CallTarget) => T | Promise<T>,
    options: PoolCallOptions,
  ): Promise<T> {
    if (!this.#areLanesKnown) {
      const { signal, timeoutMs = Infinity } = options;
      const wait = { signal, timeoutMs: Math.min(timeoutMs, CALL_TIMEOUT_MS_DEFAULT) };
      await withinTimeout({ timers: this.#timers }, `lanes of ${this.service}`, wait, (call) => this.#lanesReady(call));
    }
    const share = this.#shareOf(lane);
    if (share === undefined) return this.#ordinary.call(send, options);
    return this.#hidden!.calls.call(send, { ...options, exclude: this.#excludedFrom(share, options.exclude) });
  }

  async #lanesReady(call?: CallOptions): Promise<void> {
    if (this.#isClosed) throw new RegistryClosedError(`the pool of ${this.service}`);
    const { calls, claims } = (this.#hidden ??= outsideLanes(() => this.#openHidden()));
    await Promise.all([calls.ready(call), claims.ready(call)]);
    this.#areLanesKnown = true;
  }

  #openHidden(): HiddenPools {
    const name = lanesServiceOf(this.service);
    const { filter, portName } = this.#options;
    // The bounds of ejection would count the instances of all lanes together, and a broken preview should show its own errors.
    const calls = this.#openPool(name, { ...this.#options, ejection: false });
    calls.onChange(() => this.#laneChanges.emit());
    return { calls, claims: (filter ?? portName) === undefined ? calls : this.#openPool(name, {}) };
  }

  /** Returns `undefined` if the lane has no claim on the service. */
  #shareOf(lane: string): LaneShare | undefined {
    if (this.#hidden === undefined) return undefined;
    const entries = this.#hidden.calls.instances;
    const claims = this.#hidden.claims.instances;
    if (this.#shares?.of[0] !== entries || this.#shares.of[1] !== claims)
      this.#shares = { of: [entries, claims], byLane: divideByLane(entries, claims) };
    return this.#shares.byLane.get(lane);
  }

  /** @throws NoInstanceError if no instance of the lane takes calls */
  #excludedFrom(share: LaneShare, tried: ReadonlySet<string> | undefined): ReadonlySet<string> {
    if (!share.instances.some(isServing)) throw this.#noInstance(share.lane, this.#whyUnserved(share));
    return tried === undefined ? share.foreignIds : new Set([...share.foreignIds, ...tried]);
  }

  #whyUnserved({ claimants, instances, lane }: LaneShare): string {
    if (instances.length > 0) return whyNoWork(instances, 'already tried');
    const isRegistered = this.#hidden!.claims.instances.some(({ id }) => {
      const entry = parseLaneId(id);
      return entry.lane === lane && !entry.isClaim;
    });
    if (isRegistered) return "it does not match the caller's filter or port name";
    const names = claimants.slice(0, NAMED_MAX).join(', ');
    return `${names} has crashed, is still starting, or listens on the loopback of another host; start it, or run "corral lane remove ${lane}"`;
  }

  #noInstance(lane: string, reason: string): NoInstanceError {
    // With no known instance, callers would take the name for that of a host.
    const error = new NoInstanceError(this.service, 1, undefined, reason);
    error.message = `service ${this.service} has no serving instance in lane ${lane}: ${reason}`;
    return error;
  }
}

function divideByLane(entries: readonly ServiceInstance[], claims: readonly ServiceInstance[]): Map<string, LaneShare> {
  const claimants = new Map<string, string[]>();
  for (const { isClaim, lane, process } of claims.map(({ id }) => parseLaneId(id)))
    if (isClaim) claimants.set(lane, [...(claimants.get(lane) ?? []), process]);
  const parsed = entries.map((instance) => ({ instance, ...parseLaneId(instance.id) }));
  const shareOf = (lane: string, names: readonly string[]): LaneShare => {
    const isOwn = (entry: (typeof parsed)[number]): boolean => entry.lane === lane && !entry.isClaim;
    let foreignIds: ReadonlySet<string> | undefined;
    return {
      lane,
      claimants: names,
      instances: parsed.filter(isOwn).map(({ instance }) => instance),
      // The sets of all lanes together would grow with the square of their number, so only a lane that is called gets one.
      get foreignIds() {
        return (foreignIds ??= new Set(parsed.filter((each) => !isOwn(each)).map(({ instance }) => instance.id)));
      },
    };
  };
  return new Map([...claimants].map(([lane, names]) => [lane, shareOf(lane, names)]));
}
