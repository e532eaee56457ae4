import type { CallOptions } from '@corral/client';
import type { Key } from '@corral/primitives';
import { NoInstanceError, type PickedInstance, type PickOptions, type ServiceInstance } from '@corral/registry';
import type { ShardOwners } from '@corral/sdk/internal';
import type { ServicePool } from '../clients/service-pool.js';

/** A pool that picks the instance which owns the shard of a key. The owner is registered under the id of its worker. */
export class OwnerPool implements ServicePool {
  readonly #pool: ServicePool;
  readonly #shards: ShardOwners;
  /** Messages that wait for an owner. */
  readonly #waiting = new Set<() => void>();

  constructor(pool: ServicePool, shards: ShardOwners) {
    this.#pool = pool;
    this.#shards = shards;
    pool.onChange(this.#wake);
    void this.#follow();
  }

  readonly #wake = (): void => {
    for (const look of [...this.#waiting]) look();
  };

  /** Wakes the waiting messages after each change of an owner, until the shard map is closed. */
  async #follow(): Promise<void> {
    for await (const _change of this.#shards.watch()) this.#wake();
  }

  get instances(): readonly ServiceInstance[] {
    return this.#pool.instances;
  }

  async ready(call?: CallOptions): Promise<void> {
    await Promise.all([this.#pool.ready(call), this.#shards.ready(call)]);
  }

  onChange(listener: () => void): () => void {
    return this.#pool.onChange(listener);
  }

  ownerReady(key: string, { signal }: { readonly signal: AbortSignal }): Promise<void> | undefined {
    if (this.#ownerOf(key) !== undefined) return undefined;
    return new Promise((resolve, reject) => {
      const end = (): void => {
        this.#waiting.delete(look);
        signal.removeEventListener('abort', giveUp);
      };
      const look = (): void => {
        if (this.#ownerOf(key) === undefined) return;
        end();
        resolve();
      };
      const giveUp = (): void => {
        end();
        reject(signal.reason as Error);
      };
      this.#waiting.add(look);
      signal.addEventListener('abort', giveUp);
    });
  }

  /** @throws NoInstanceError while the shard of the key has no registered owner */
  pick({ exclude, key = '' }: PickOptions = {}): PickedInstance {
    const instance = this.#ownerOf(key);
    if (instance === undefined || exclude?.has(instance.id) === true) {
      throw new NoInstanceError(this.#pool.instances[0]?.service ?? '', this.#pool.instances.length);
    }
    return { instance, done: () => undefined };
  }

  #ownerOf(key: Key): ServiceInstance | undefined {
    const owner = this.#shards.ownerOf(key);
    return owner && this.#pool.instances.find(({ id }) => id === owner.instance);
  }

  close(): void {
    this.#pool.close();
    this.#shards.close();
  }
}
