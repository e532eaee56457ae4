import { type MultiOperation, ops } from '@corral/client';
import type { HostClock } from '@corral/timing';
import { findUndoneReleases } from '../../plan/undone-changes.js';
import type { CurrentRelease } from '../../records/current-release.js';
import { releaseOfName } from '../../records/paths.js';
import { baselineOf, isOpen, UNPROVEN_MAX } from '../../records/release-watch.js';
import type { Scope } from '../../values/names.js';
import { childrenOf, type ConfigClient, withSignal } from '../../znodes/client-port.js';
import { pruneDeclarations } from '../../znodes/declaration-store.js';
import { pruneEndings } from '../../znodes/endings.js';
import { partPath, type ScopeReader } from '../../znodes/scope-reader.js';
import { isRace } from '../publishing/release-writer.js';
import { readLineage, readSupplies } from '../reading/read-supplies.js';

/** An unused content is kept until it is this old, because its publisher may be about to release it. */
const GRACE_MS = 3_600_000;
const DELETES_MAX = 100;
const READS_MAX = 100;
/** How long the releases of a removed configuration are kept. */
const REMOVED_RETAINED_MS = 30 * 86_400_000;

/** The numbers of releases and contents that were removed. */
export interface Collected {
  readonly releases: number;
  readonly contents: number;
}

/**
 * Removes the releases that exceed the retention limit, and the contents that no release uses. Such contents belong to removed releases, or
 * to a publisher that died before releasing. Every removal checks the version of the current release. A concurrent release therefore
 * succeeds, the removal fails, and the next collection removes what is left.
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

  /** Removes what one scope no longer needs. */
  async collect(scope: Scope, signal?: AbortSignal): Promise<Collected> {
    await pruneEndings(this.#client, this.#reader.paths(scope), signal);
    await pruneDeclarations(this.#client, this.#reader.paths(scope), this.#clock.wallClockMs(), signal);
    const { current, version, damage } = await this.#reader.current(scope, signal);
    if (version === undefined || damage !== undefined) return { releases: 0, contents: 0 };
    const paths = this.#reader.paths(scope);
    const guard = ops.check(paths.current, version);
    const children = await childrenOf(this.#client, paths.releases, signal);
    const names = children.filter((name) => releaseOfName(name) !== undefined);
    const removedForMs = current.removal === undefined ? 0 : this.#clock.wallClockMs() - current.removal.atMs;
    const surplus = expiredReleases(names, current, removedForMs > REMOVED_RETAINED_MS ? 0 : this.#retained);
    const needed = surplus.length === 0 ? [] : await this.#neededBySources(scope, current, signal);
    const expired = surplus.filter((name) => !needed.includes(Number(name)));
    const deletions = expired.map((name) => [ops.delete(`${paths.releases}/${name}`)]);
    const releases = await this.#delete(guard, deletions, signal);
    if (releases < expired.length) return { releases, contents: 0 };
    const kept = names.filter((name) => !expired.includes(name)).map(Number);
    const leftovers = await this.#leftovers(scope, kept, signal);
    return { releases, contents: await this.#delete(guard, leftovers, signal) };
  }

  /** Returns the release that holds the supplies, and those from which the undone changes of the sources are read. */
  async #neededBySources(scope: Scope, { stable }: CurrentRelease, signal: AbortSignal | undefined): Promise<number[]> {
    const base = stable?.release ?? 0;
    const supplies = await readSupplies(this.#reader, scope, base, signal);
    const needed = [supplies.release];
    for (const [id, supply] of Object.entries(supplies.byId)) {
      const { releases } = await findUndoneReleases(id, supply, readLineage(this.#reader, scope, base, signal));
      // A rollout that was not completed is undone by no release, but the next one records that.
      for (const { record, undoneBy } of releases)
        needed.push(record.parent, record.release, Math.max(undoneBy!, record.release + 1));
    }
    return needed;
  }

  /** Returns the operations that delete each unused content, with its parts first. */
  async #leftovers(
    scope: Scope,
    releases: readonly number[],
    signal: AbortSignal | undefined,
  ): Promise<MultiOperation[][]> {
    const { note } = await this.#reader.supplyNote(scope, signal);
    const noted = releases.includes(note?.follows ?? 0) ? Object.values(note!.supplied) : [];
    const used = new Set(noted.flatMap(({ documents }) => documents.map(({ content }) => content.hash)));
    for (const release of releases) {
      const record = await this.#reader.intactRecord(scope, release, signal);
      // A damaged record does not show which contents it uses, so all contents stay until that record has expired.
      if (record === undefined) return [];
      for (const { documents } of [record, ...Object.values(record.supplied ?? {})])
        for (const { content } of documents) used.add(content.hash);
      for (const { hash } of Object.values(record.schemas)) used.add(hash);
    }
    const { contents } = this.#reader.paths(scope);
    const deletions: MultiOperation[][] = [];
    const unused = (await childrenOf(this.#client, contents, signal)).filter((hash) => !used.has(hash));
    // The contents are checked in batches, because a burst of releases leaves thousands of young ones, and a publisher waits for this.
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

  /**
   * Deletes the groups in batches, each in one multi with the guard. Returns how many groups were deleted, which is fewer than all after a
   * concurrent change.
   */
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

/** Returns the oldest releases beyond the number to retain, except for those that subscribers see, or that the watch may have to undo. */
export function expiredReleases(names: readonly string[], current: CurrentRelease, retained: number): string[] {
  const { lastRelease, rollout, stable, watch } = current;
  const seen = [stable?.release, rollout?.candidate.release, watch?.goingBack?.release];
  // No platform may be running, and then nothing is observed or undone.
  const isObserved = isOpen(watch) && watch!.observedMs !== undefined;
  const watchedFrom = isObserved ? Math.max(baselineOf(watch!), lastRelease - UNPROVEN_MAX) : Infinity;
  const isNeeded = (release: number): boolean => seen.includes(release) || release >= watchedFrom;
  const sorted = [...names].sort();
  return sorted.slice(0, Math.max(0, sorted.length - retained)).filter((name) => !isNeeded(Number(name)));
}
