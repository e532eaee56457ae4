import { decodeRecord } from '@corral/primitives';
import { TreeCache } from '@corral/recipes';
import { type InstanceStatus, Registry } from '@corral/registry';
import { drainsInstances } from '@corral/registry/internal';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { Ensemble } from '../../core/ensemble/ensemble.js';

/** A copy of the records of evacuations, so that a registration needs no read. */
@Injectable()
export class EvacuatedHosts implements OnApplicationShutdown {
  readonly #cache: TreeCache;

  constructor(
    { client }: Ensemble,
    private readonly registry: Registry,
  ) {
    this.#cache = new TreeCache(client, registry.layout.evacuations, { maxDepth: 1 });
  }

  has(host: string): boolean {
    return this.#dataOf(host) !== undefined;
  }

  isFinished(host: string): boolean {
    const data = this.#dataOf(host);
    return drainsInstances(data) && decodeRecord(String(data))?.['completedAtMs'] !== undefined;
  }

  /** The fields, with DRAINING in place of UP if the host is evacuated. */
  admitted<Fields extends { readonly status?: InstanceStatus }>(host: string | undefined, fields: Fields): Fields {
    const isHeld = host !== undefined && (fields.status ?? 'UP') === 'UP' && drainsInstances(this.#dataOf(host));
    return isHeld ? { ...fields, status: 'DRAINING' } : fields;
  }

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
