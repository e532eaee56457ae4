import type { Client, Timers } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { TreeCache } from '@corral/recipes';
import type { Registry, ServiceView } from '@corral/registry';
import { availabilityIn, processOf, type RegisteredInstance, removeAvailability } from '@corral/registry/internal';

const LOOK_MS = 60_000;
/** A process that has not been registered for so many looks, a day, is taken for dead. */
const ABSENT_LOOKS_MAX = 24 * 60;

export interface AvailabilitiesParts {
  readonly client: Client;
  readonly registry: Registry;
  readonly timers: Timers;
  readonly logger: Logger;
  viewOf(service: string): ServiceView | undefined;
}

/** A platform's copy of what operators have set, so that a registration needs no read. It deletes the records of processes that have ended. */
export class Availabilities {
  readonly #parts: AvailabilitiesParts;
  readonly #cache: TreeCache;
  /** By path. */
  #absentLooks = new Map<string, number>();
  #timer: unknown;

  constructor(parts: AvailabilitiesParts) {
    const { client, logger, registry } = (this.#parts = parts);
    this.#cache = new TreeCache(client, registry.layout.availabilities, { maxDepth: 2, logger });
    this.#lookLater();
  }

  mayHave({ id, service }: RegisteredInstance): boolean {
    const path = this.#parts.registry.layout.availability(service, id);
    // After an outage, processes register again before the copy is complete.
    return this.#cache.state !== 'current' || this.#cache.get(path) !== undefined;
  }

  close(): void {
    this.#parts.timers.clearTimeout(this.#timer);
    this.#cache.close();
  }

  #lookLater(): void {
    this.#timer = this.#parts.timers.setTimeout(() => {
      if (this.#cache.state === 'current') this.#look();
      this.#lookLater();
    }, LOOK_MS);
  }

  #look(): void {
    const { client, registry } = this.#parts;
    const { layout } = registry;
    const before = this.#absentLooks;
    this.#absentLooks = new Map();
    for (const service of this.#cache.children(layout.availabilities)) {
      for (const id of this.#cache.children(`${layout.availabilities}/${service}`)) {
        const path = layout.availability(service, id);
        const { data, stat } = this.#cache.get(path)!;
        const listed = this.#parts.viewOf(service)?.instance(id);
        if (listed !== undefined && processOf(listed) === availabilityIn(data)?.process) continue;
        const looks = (before.get(path) ?? 0) + 1;
        this.#absentLooks.set(path, looks);
        // Not at the first look: the view may have been behind the record.
        if (looks < (listed === undefined ? ABSENT_LOOKS_MAX : 2)) continue;
        removeAvailability(client, layout, { service, id }, { version: stat.version }).catch(() => undefined);
      }
    }
  }
}
