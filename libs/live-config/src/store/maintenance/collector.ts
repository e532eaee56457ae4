import { type MultiOperation, ops } from '@corral/client';
import type { HostClock } from '@corral/client/internal';
import { type ConfigClient, withSignal } from '../../ensemble/client-port.js';
import { pruneEndings } from '../../ensemble/endings.js';
import { childrenOf } from '../../ensemble/ensure-znodes.js';
import { partPath, type ScopeReader } from '../../ensemble/scope-reader.js';
import { releaseOfName } from '../../layout/paths.js';
import type { CurrentRelease } from '../../layout/current-release.js';
import type { Scope } from '../../names.js';
import { isRace } from '../publishing/release-writer.js';

/** How old a content must be before it counts as left over: its publisher may be about to release it. */
const GRACE_MS = 3_600_000;
const DELETES_MAX = 100;
const READS_MAX = 100;
/** How long the releases of a removed configuration are kept. */
const REMOVED_RETAINED_MS = 30 * 86_400_000;

/** What was removed. */
export interface Collected {
  readonly releases: number;
  readonly contents: number;
}

/**
 * Removes releases over the retention, and contents that no release has: those of removed releases, and those whose publisher
 * died before releasing. Every removal checks the current release's version, so a release that is made meanwhile makes it fail, not the release:
 * what is left over is collected the next time.
 */
export class Collector {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: HostClock;
  readonly #retained: number;

  constructor(client: ConfigClient, reader: ScopeReader, clock: HostClock, releasesRetained: number) {
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
    this.#retained = releasesRetained;
  }

  /** Collects in one scope. */
  async collect(scope: Scope, signal?: AbortSignal): Promise<Collected> {
    await pruneEndings(this.#client, this.#reader.paths(scope), signal);
    const { current, version, damage } = await this.#reader.current(scope, signal);
    if (version === undefined || damage !== undefined) return { releases: 0, contents: 0 };
    const paths = this.#reader.paths(scope);
    const guard = ops.check(paths.current, version);
    const children = await childrenOf(this.#client, paths.releases, signal);
    const names = children.filter((name) => releaseOfName(name) !== undefined);
    const removedForMs = current.removal === undefined ? 0 : this.#clock.wallClockMs() - current.removal.atMs;
    const expired = expiredReleases(names, current, removedForMs > REMOVED_RETAINED_MS ? 0 : this.#retained);
    const deletions = expired.map((name) => [ops.delete(`${paths.releases}/${name}`)]);
    const releases = await this.#delete(guard, deletions, signal);
    if (releases < expired.length) return { releases, contents: 0 };
    const kept = names.filter((name) => !expired.includes(name)).map(Number);
    const leftovers = await this.#leftovers(scope, kept, signal);
    return { releases, contents: await this.#delete(guard, leftovers, signal) };
  }

  /** The deletions of each content that no release has, parts first. */
  async #leftovers(
    scope: Scope,
    releases: readonly number[],
    signal: AbortSignal | undefined,
  ): Promise<MultiOperation[][]> {
    const used = new Set<string>();
    for (const release of releases) {
      const record = await this.#reader.intactRecord(scope, release, signal);
      // Which contents a damaged record has is not known: all stay until it goes over the retention.
      if (record === undefined) return [];
      for (const { content } of record.documents) used.add(content.hash);
      for (const { hash } of Object.values(record.schemas)) used.add(hash);
    }
    const { contents } = this.#reader.paths(scope);
    const deletions: MultiOperation[][] = [];
    const unused = (await childrenOf(this.#client, contents, signal)).filter((hash) => !used.has(hash));
    // A burst of releases leaves thousands of young contents, and a publisher waits for each look at them.
    for (let from = 0; from < unused.length; from += READS_MAX) {
      const batch = unused.slice(from, from + READS_MAX).map((hash) => `${contents}/${hash}`);
      const stats = await Promise.all(batch.map((path) => this.#client.exists(path, withSignal(signal))));
      for (const [index, path] of batch.entries()) {
        const stat = stats[index];
        if (stat === undefined || this.#clock.wallClockMs() - stat.ctimeMs < GRACE_MS) continue;
        const parts = Array.from({ length: stat.numChildren }, (_, i) => ops.delete(partPath(path, i)));
        deletions.push([...parts, ops.delete(path)]);
      }
    }
    return deletions;
  }

  /** Deletes in groups, each in one multi with the guard. Says how many; fewer than all when the world moved on. */
  async #delete(guard: MultiOperation, groups: readonly MultiOperation[][], signal?: AbortSignal): Promise<number> {
    let deleted = 0;
    let at = 0;
    while (at < groups.length) {
      const batch: MultiOperation[] = [guard];
      const from = at;
      while (at < groups.length && (at === from || batch.length + groups[at]!.length <= DELETES_MAX)) {
        batch.push(...groups[at]!);
        at += 1;
      }
      try {
        await this.#client.multi(batch, withSignal(signal));
      } catch (error) {
        if (isRace(error)) return deleted;
        throw error;
      }
      deleted += at - from;
    }
    return deleted;
  }
}

/** The oldest, as many as are too many, but never one that subscribers see. */
export function expiredReleases(names: readonly string[], current: CurrentRelease, retained: number): string[] {
  const seen = [current.stable?.release, current.rollout?.candidate.release];
  const sorted = [...names].sort();
  return sorted.slice(0, Math.max(0, sorted.length - retained)).filter((name) => !seen.includes(Number(name)));
}
