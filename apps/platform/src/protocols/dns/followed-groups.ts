import type { Failover, GroupStatus } from '@corral/failover';
import { once } from 'node:events';
import type { Ensemble } from '../../core/ensemble/ensemble.js';

/** Groups beyond this number are not followed, and have no names. */
const GROUPS_MAX = 1_000;
/** How old the list of groups may be when a name is looked up that is not followed yet. */
const LIST_MS_MAX = 1_000;

interface FollowedGroup extends EventTarget {
  status?: GroupStatus;
}

/** The failover groups whose names were asked for. Answers come from memory, also while the ensemble is away. */
export class FollowedGroups {
  readonly #failover: Failover;
  readonly #ensemble: Ensemble;
  readonly #closed = new AbortController();
  /** By their names in lower case. */
  readonly #groups = new Map<string, FollowedGroup>();
  #list: { readonly names: Promise<readonly string[]>; readonly readAtMs: number } | undefined;

  constructor(failover: Failover, ensemble: Ensemble) {
    this.#failover = failover;
    this.#ensemble = ensemble;
  }

  close(): void {
    this.#closed.abort();
  }

  /** `undefined`: there is no such group. @throws DOMException TimeoutError when the ensemble is away and the group was never seen */
  async find(lowerCaseName: string): Promise<GroupStatus | undefined> {
    const group = this.#groups.get(lowerCaseName) ?? (await this.#follow(lowerCaseName));
    if (group === undefined) return undefined;
    if (group.status === undefined) await once(group, 'status', { signal: this.#ensemble.deadline() });
    return group.status;
  }

  isFollowed(lowerCaseName: string): boolean {
    return this.#groups.has(lowerCaseName);
  }

  /** Whether the name of a group, in lower case, passes the test. */
  async some(fits: (lowerCaseName: string) => boolean): Promise<boolean> {
    return [...this.#groups.keys()].some(fits) || (await this.#names()).some((name) => fits(name.toLowerCase()));
  }

  async #follow(lowerCaseName: string): Promise<FollowedGroup | undefined> {
    const names = await this.#names();
    const name = names.find((each) => each.toLowerCase() === lowerCaseName);
    if (name === undefined || this.#groups.size >= GROUPS_MAX) return undefined;
    const known = this.#groups.get(lowerCaseName);
    if (known !== undefined) return known;
    const group: FollowedGroup = new EventTarget();
    this.#groups.set(lowerCaseName, group);
    void this.#keepCurrent(name, group).finally(() => this.#groups.delete(lowerCaseName));
    return group;
  }

  #names(): Promise<readonly string[]> {
    const nowMs = this.#ensemble.clock.nowMs();
    if (this.#list === undefined || nowMs - this.#list.readAtMs > LIST_MS_MAX) {
      const names = this.#ensemble.within(this.#failover.groups());
      this.#list = { names, readAtMs: nowMs };
    }
    return this.#list.names;
  }

  async #keepCurrent(name: string, group: FollowedGroup): Promise<void> {
    try {
      for await (const status of this.#failover.watch(name, { signal: this.#closed.signal })) {
        group.status = status;
        group.dispatchEvent(new Event('status'));
      }
    } catch {
      // The next query follows the group anew.
    }
  }
}
