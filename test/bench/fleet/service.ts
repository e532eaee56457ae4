/** A service as it really is, and as its watcher sees it. */
import type { Consumer } from './clients.js';
import type { Faults, Network } from './network.js';

export interface LiveService {
  readonly name: string;
  /** Instances whose registration was acknowledged, and that have not begun to leave. */
  readonly live: Set<string>;
}

/** The part of a service to which its watcher reports. */
export type ServiceObserver = Pick<Service, 'keepOnly' | 'listed' | 'live' | 'name' | 'unlisted'>;

export class Service<Watcher extends Pick<Consumer, 'isCurrent'> = Consumer> implements LiveService {
  readonly watcher: Watcher;
  readonly #seen = new Set<string>();
  readonly #faults: Faults;
  /** An instance that has died, and that the watcher may still list without being behind. */
  #dead: { readonly id: string; readonly onUnlisted: () => void } | undefined;

  constructor(
    readonly name: string,
    clients: { readonly network: Network; watch(service: ServiceObserver): Watcher },
    readonly live = new Set<string>(),
  ) {
    this.#faults = clients.network.faults;
    this.watcher = clients.watch(this);
  }

  /** Whether the watcher is connected, and has exactly the live instances. */
  get isConverged(): boolean {
    if (!this.watcher.isCurrent || this.#seen.size !== this.live.size) return false;
    for (const id of this.live) if (!this.#seen.has(id)) return false;
    return true;
  }

  /** Leaves a dead instance out of the convergence, and calls `onUnlisted` when the watcher no longer lists it. */
  expectExpiry(id: string, onUnlisted: () => void): void {
    this.#seen.delete(id);
    this.#dead = { id, onUnlisted };
  }

  /** The watcher has received an instance. A live one that is listed only through self-preservation has been lost. */
  listed(id: string, isPreserved = false): void {
    if (id === this.#dead?.id) return;
    if (isPreserved) this.unlisted(id);
    else this.#seen.add(id);
  }

  unlisted(id: string): void {
    if (this.#seen.delete(id) && this.live.has(id)) this.#faults.disappeared.push(id);
    if (id !== this.#dead?.id) return;
    this.#dead.onUnlisted();
    this.#dead = undefined;
  }

  /** The watcher has received the whole list, which has only these instances. */
  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#seen) if (!ids.has(id)) this.unlisted(id);
    if (this.#dead !== undefined && !ids.has(this.#dead.id)) this.unlisted(this.#dead.id);
  }
}
