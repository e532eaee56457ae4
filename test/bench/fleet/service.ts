/** A service as it really is, and as a consumer sees it. */
import { EventStream } from './event-stream.js';
import type { Network } from './route.js';

interface Listed {
  readonly id: string;
  readonly preserved?: true;
}

interface Update {
  readonly instances?: readonly Listed[];
  readonly added?: readonly Listed[];
  readonly updated?: readonly Listed[];
  readonly removed?: readonly string[];
}

export class Service {
  /** Instances whose registration was acknowledged, and that have not begun to leave. */
  readonly live = new Set<string>();
  readonly stream: EventStream;
  readonly #seen = new Set<string>();
  readonly #onDisappeared: (id: string) => void;

  /** `onDisappeared` is called when the watcher loses a live instance, or has it only through self-preservation. */
  constructor(
    readonly name: string,
    network: Network,
    onDisappeared: (id: string) => void,
  ) {
    this.#onDisappeared = onDisappeared;
    this.stream = new EventStream(network.route(), `${this.path}/watch`, (_kind, data) =>
      this.#accept(JSON.parse(data) as Update),
    );
  }

  get path(): string {
    return `/v1/registry/services/${this.name}`;
  }

  /** Whether the watcher is connected, and has exactly the live instances. */
  get isConverged(): boolean {
    if (this.stream.openedAtMs === undefined || this.#seen.size !== this.live.size) return false;
    for (const id of this.live) if (!this.#seen.has(id)) return false;
    return true;
  }

  #accept({ instances, added = [], updated = [], removed = [] }: Update): void {
    if (instances !== undefined) {
      const listed = new Set(instances.map(({ id }) => id));
      for (const id of this.#seen) if (!listed.has(id)) this.#remove(id);
    }
    for (const { id, preserved } of instances ?? [...added, ...updated]) {
      if (preserved === true) this.#remove(id);
      else this.#seen.add(id);
    }
    for (const id of removed) this.#remove(id);
  }

  #remove(id: string): void {
    if (this.#seen.delete(id) && this.live.has(id)) this.#onDisappeared(id);
  }
}
