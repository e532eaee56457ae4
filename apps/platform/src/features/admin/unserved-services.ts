import type { Client } from '@corral/client';
import { noneIfMissing } from '@corral/client/internal';
import { isLanesService, type Logger } from '@corral/primitives';
import { type CallEdge, isServing } from '@corral/registry';
import { type Layout } from '@corral/registry/internal';
import type { AllServices } from '@corral/serving';

/** A scrape must not wait long for an ensemble that does not answer. */
const READ_MS_MAX = 1000;
const LOGGED_MAX = 20;

export interface UnservedSources {
  readonly client: Client;
  readonly layout: Layout;
  readonly services: Pick<AllServices, 'get' | 'loaded'>;
  /**
   * Returns the calls that go through this platform. Other platforms see other calls, so the alert takes the highest count of all
   * platforms.
   */
  readonly ownEdges: () => readonly CallEdge[];
  readonly logger: Logger;
}

/**
 * Finds the services that have callers and no serving instance. Every token may read the metrics, so each gets only the names that it may see.
 */
export class UnservedServices {
  #isLoaded = false;
  #names: readonly string[] = [];

  constructor(private readonly sources: UnservedSources) {
    void sources.services.loaded.then(() => (this.#isLoaded = true));
  }

  /** The names that the last `count` has found. */
  get names(): readonly string[] {
    return this.#names;
  }

  /** How many services have callers and no serving instance. While the ensemble does not answer, it is the last number that was known. */
  async count(): Promise<number> {
    const names = this.#isLoaded ? await this.#read().catch(() => this.#names) : [];
    const added = names.filter((name) => !this.#names.includes(name));
    if (added.length > 0) {
      const services = added.slice(0, LOGGED_MAX).join(',');
      this.sources.logger('warn', 'services have callers and no serving instance', { services, count: added.length });
    }
    this.#names = names;
    return names.length;
  }

  async #read(): Promise<string[]> {
    const { client, layout, ownEdges, services } = this.sources;
    const call = { timeoutMs: READ_MS_MAX };
    const isUnserved = (service: string): boolean => {
      if (isLanesService(service)) return false;
      const view = services.get(service);
      return view === undefined || (view.isReady && !view.instances.some(isServing));
    };
    // The folder of a service outlives its last caller for a while, so only folders with children count.
    const followed = (await client.children(layout.callers, call).catch(noneIfMissing)).filter(isUnserved);
    const stats = await Promise.all(followed.map((service) => client.exists(layout.callersOf(service), call)));
    const direct = followed.filter((_, index) => (stats[index]?.numChildren ?? 0) > 0);
    return [
      ...new Set([
        ...direct,
        ...ownEdges()
          .map(({ to }) => to)
          .filter(isUnserved),
      ]),
    ];
  }
}
