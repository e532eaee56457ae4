import { decodeRecord } from '@corral/primitives';
import { TreeCache } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { drainedPlaceIn, type Located, type Place } from '@corral/registry/internal';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';

/** Caches the records of evacuations, so that a registration needs no read from the ensemble. */
@Injectable()
export class EvacuatedHosts implements OnApplicationShutdown {
  readonly #cache: TreeCache;
  /** The hosts in the phase `draining`. Every registration asks for them, so they are parsed once for each change. */
  #drained: readonly Place[] | undefined;

  constructor(
    { client }: Ensemble,
    private readonly registry: Registry,
  ) {
    this.#cache = new TreeCache(client, registry.layout.evacuations, { maxDepth: 1 });
    this.#cache.onChange(() => (this.#drained = undefined));
    this.#cache.onState(() => (this.#drained = undefined));
  }

  has(host: string): boolean {
    return this.#dataOf(host) !== undefined;
  }

  isFinished(host: string): boolean {
    const data = this.#dataOf(host);
    return drainedPlaceIn(data) !== undefined && decodeRecord(String(data))?.['completedAtMs'] !== undefined;
  }

  /** Whether an evacuation drains the instance. */
  readonly drains = (instance: Located): boolean => {
    this.#drained ??= [...this.#cache.paths()].flatMap((path) => drainedPlaceIn(this.#cache.get(path)?.data) ?? []);
    return this.#drained.some((place) => place.has(instance));
  };

  /** Calls the listener for each record that is there or changes. */
  onRecord(listener: (host: string) => void): void {
    const tell = (path: string): void => {
      const host = decodeRecord(String(this.#cache.get(path)?.data))?.['host'];
      if (typeof host === 'string') listener(host);
    };
    this.#cache.onChange(({ path }) => tell(path));
    for (const path of this.#cache.paths()) tell(path);
  }

  onApplicationShutdown(): void {
    this.#cache.close();
  }

  #dataOf(host: string): Buffer | undefined {
    return this.#cache.get(this.registry.layout.evacuation(host))?.data;
  }
}
