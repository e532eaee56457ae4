import { namesBelow } from '@corral/api/internal';
import { inBatches } from '@corral/timing';
import type { Logger } from 'pino';
import type { Ensemble } from '../ensemble/ensemble.js';
import { problemOf } from '../errors/problem-of.js';
import { sharedRead } from '../feeds/shared-read.js';

/** A scrape waits this long for a count. A slower count goes on, and a later scrape reports it. */
const WAIT_MS_MAX = 1000;
/** Scrapes share a count for this long, because it reads every group. */
const SHARED_MS = 5000;
const LOGGED_MAX = 20;

export interface CountedGroups {
  /** The parent znode of the groups. */
  readonly root: string;
  /** The log line that names the groups whose count has risen above 0. */
  readonly finding: string;
  count(group: string): Promise<number>;
}

/** Sums a count of faults over all groups, for a gauge. The names of the groups go only to the log, because every token may read the metrics. */
export class GroupCounts {
  /** The last known count of each group that has a fault. It stands while the group cannot be read. */
  #counts: ReadonlyMap<string, number> = new Map();
  readonly #sharedRefresh: () => Promise<void>;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly log: Logger,
    private readonly groups: CountedGroups,
  ) {
    this.#sharedRefresh = sharedRead(
      SHARED_MS,
      () => ensemble.clock.nowMs(),
      () => this.#refresh(),
    );
  }

  async total(): Promise<number> {
    await this.ensemble.within(this.#sharedRefresh(), WAIT_MS_MAX).catch(() => undefined);
    return [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
  }

  async #refresh(): Promise<void> {
    const names = await namesBelow(this.ensemble.client, this.groups.root, this.ensemble.deadline());
    const counts = await inBatches(names, async (name) => [name, await this.#count(name)] as const);
    const faulty = new Map(counts.filter(([, count]) => count > 0));
    const added = [...faulty.keys()].filter((name) => !this.#counts.has(name));
    if (added.length > 0)
      this.log.warn({ groups: added.slice(0, LOGGED_MAX).join(','), count: added.length }, this.groups.finding);
    this.#counts = faulty;
  }

  #count(group: string): Promise<number> {
    return this.groups
      .count(group)
      .catch((error: unknown) => (problemOf(error).kind === 'not-found' ? 0 : (this.#counts.get(group) ?? 0)));
  }
}
