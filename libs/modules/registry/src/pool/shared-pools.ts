import type { CallOptions } from '@corral/client';
import { RegistryClosedError } from '../errors.js';
import type { ServiceInstance } from '../instance/instance.js';
import type { CallTarget, InstancePool, PickedInstance, PickOptions, PoolCallOptions } from '../types.js';

/**
 * Pools that are opened with the same options share one state. So a caller that opens a pool for each of its requests takes turns, knows
 * which instances fail, and uses no more memory.
 */
export class SharedPools {
  readonly #states = new Map<string, { readonly pool: InstancePool; users: number }>();

  /** `key` names the service and all options; `create` is called for the first pool of a key. */
  open(key: string, create: () => InstancePool): InstancePool {
    const state = this.#states.get(key) ?? { pool: create(), users: 0 };
    this.#states.set(key, state);
    state.users += 1;
    return new SharedPool(state.pool, () => {
      state.users -= 1;
      if (state.users > 0) return;
      this.#states.delete(key);
      state.pool.close();
    });
  }
}

class SharedPool implements InstancePool {
  readonly #pool: InstancePool;
  readonly #release: () => void;
  readonly #stops = new Set<() => void>();
  #isClosed = false;

  constructor(pool: InstancePool, release: () => void) {
    this.#pool = pool;
    this.#release = release;
  }

  get service(): string {
    return this.#pool.service;
  }

  get instances(): readonly ServiceInstance[] {
    return this.#pool.instances;
  }

  get isStale(): boolean {
    return this.#pool.isStale;
  }

  async ready(call?: CallOptions): Promise<void> {
    this.#checkOpen();
    await this.#pool.ready(call);
  }

  async call<T>(send: (target: CallTarget) => T | Promise<T>, options?: PoolCallOptions): Promise<T> {
    this.#checkOpen();
    return this.#pool.call(send, options);
  }

  pick(options?: PickOptions): PickedInstance {
    this.#checkOpen();
    return this.#pool.pick(options);
  }

  hold(id: string): () => void {
    return this.#pool.hold(id);
  }

  onChange(listener: () => void): () => void {
    const stop = this.#pool.onChange(listener);
    this.#stops.add(stop);
    return () => {
      this.#stops.delete(stop);
      stop();
    };
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const stop of this.#stops) stop();
    this.#release();
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new RegistryClosedError(`the pool of ${this.service}`);
  }
}
