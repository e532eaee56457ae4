import type { ServiceInstance } from '../instance/instance.js';

/** What changed from one state to the next. */
export interface ServiceChange {
  readonly added: readonly ServiceInstance[];
  readonly updated: readonly ServiceInstance[];
  readonly removed: readonly string[];
}

/** Ids alone: what an instance is now stands in the present state. */
interface Entry {
  /** The digest of the state before the change. */
  readonly before: string;
  readonly added: readonly string[];
  /** Those that were updated or removed. */
  readonly known: readonly string[];
}

/** A small service keeps this many changes; a larger one has one for every four instances. Beyond that, a full update costs little more. */
const ENTRIES_MIN = 32;
const ENTRIES_MAX = 1000;
const INSTANCES_MAX = 20_000;

const NO_IDS: readonly string[] = [];

/** The latest changes of a service, as far back as they are few enough, for watches that resume. */
export class History {
  #entries: Entry[] = [];
  #size = 0;

  push(before: string, change: ServiceChange, instanceCount: number): void {
    const added = change.added.length === 0 ? NO_IDS : change.added.map(idOf);
    const known =
      change.updated.length + change.removed.length === 0 ? NO_IDS : [...change.updated.map(idOf), ...change.removed];
    const entry = { before, added, known };
    this.#entries.push(entry);
    this.#size += sizeOf(entry);
    const entriesMax = Math.min(ENTRIES_MAX, Math.max(ENTRIES_MIN, instanceCount / 4));
    while (this.#entries.length > entriesMax || this.#size > INSTANCES_MAX) {
      this.#size -= sizeOf(this.#entries.shift()!);
    }
  }

  /** All that changed since the state with the digest, as one change to the present state; `undefined` when it is not known. */
  since(digest: string, present: ReadonlyMap<string, ServiceInstance>): ServiceChange | undefined {
    const start = this.#entries.findLastIndex(({ before }) => before === digest);
    if (start === -1) return undefined;
    // Whether an instance was there in the beginning shows in the first that happened to it.
    const wasThere = new Map<string, boolean>();
    for (const { added, known } of this.#entries.slice(start)) {
      for (const id of added) if (!wasThere.has(id)) wasThere.set(id, false);
      for (const id of known) if (!wasThere.has(id)) wasThere.set(id, true);
    }
    const change = { added: [] as ServiceInstance[], updated: [] as ServiceInstance[], removed: [] as string[] };
    for (const [id, was] of wasThere) {
      const instance = present.get(id);
      if (instance !== undefined) (was ? change.updated : change.added).push(instance);
      else if (was) change.removed.push(id);
    }
    return change;
  }
}

function idOf({ id }: ServiceInstance): string {
  return id;
}

function sizeOf({ added, known }: Entry): number {
  return added.length + known.length;
}
