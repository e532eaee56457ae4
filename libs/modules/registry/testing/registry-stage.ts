import type { Client } from '@corral/client';
import { TestEnsemble, type TestEnsembleOptions } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { Registry, type RegistryOptions } from '@corral/registry';

/** A registry on a client of its own. */
export interface Actor {
  readonly client: Client;
  readonly registry: Registry;
}

/** Registries on an ensemble in memory, in virtual time. */
export class RegistryStage {
  readonly ensemble: TestEnsemble;

  constructor(options: TestEnsembleOptions = {}) {
    this.ensemble = new TestEnsemble({}, options);
  }

  async actor(options: RegistryOptions = {}, sessionTimeoutMs = 4000): Promise<Actor> {
    const { timers } = this.ensemble;
    const client = await this.ensemble.connect({ sessionTimeoutMs });
    return { client, registry: new Registry(client, { timers, random: () => 0, logger: silentLogger, ...options }) };
  }

  /** What the promise gives, once everything that is due has happened. */
  result<T>(promise: Promise<T>): Promise<T> {
    return this.ensemble.result(promise);
  }
}

/** Reads everything from an iterable into a list that grows by itself. */
export function collect<T>(items: AsyncIterable<T>): T[] {
  const collected: T[] = [];
  void (async () => {
    for await (const item of items) collected.push(item);
  })();
  return collected;
}
