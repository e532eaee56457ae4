import type { ConfigSnapshot } from '@corral/live-config';
import { isDeepStrictEqual } from 'node:util';
import { currentSite, isSameSite, type ReadSite } from './read-site.js';

/** Paths may be built in a loop, so there is a limit to how many are remembered. */
const READS_MAX = 10_000;
/** Finding a site is slow, so a path that the start reads more often than this is kept for good. */
const START_READS_MAX = 10_000;
/** Each request may read a kept value, so only this many reads of a path are compared, after the start and after each change. */
const COMPARISONS_MAX = 2000;

type Read = (snapshot: ConfigSnapshot) => unknown;

/** A path that the start has read. */
interface KeptPath {
  read: Read;
  startReadCount: number;
  /** The sites that have read it during the start and not since, by their JSON. */
  readonly sites: Map<string, ReadSite>;
  comparisonsLeft: number;
  /** Whether a release has had another value for it. */
  hasChanged: boolean;
}

/** What a framework knows about the start of its application. */
interface StartObserver {
  /** Whether the running code reads its values anew each time, as a timer or the handler of a message does. */
  readonly isBackgroundCode?: () => boolean;
  readonly onEnd?: (() => void) | undefined;
}

export const covers = (outer: string, path: string): boolean => outer === '' || `${path}.`.startsWith(`${outer}.`);

/**
 * Knows which values the application has read while it was being created. A provider that has read one has probably kept it, so a release that
 * changes it would reach only the other readers, and the two parts of the program would disagree.
 *
 * The first round of a loop looks the same. So a value counts as kept until each site that has read it during the start has read it again
 * afterwards, which a site that has made a copy does not do.
 */
export class StartReads {
  /** Called when a value turns out to be live after a release has changed it. */
  onLive: (() => void) | undefined;
  readonly #kept = new Map<string, KeptPath>();
  /** The application handles changes of these paths, and of all paths below them, so they need no restart. */
  readonly #followed: Set<string>;
  #isUnnoted = false;
  #isOver = false;

  constructor(
    ignored: boolean | readonly string[] = false,
    private readonly observer: StartObserver = {},
  ) {
    this.#followed = new Set(ignored === true ? [''] : ignored || []);
  }

  /** Whether a read by the running code belongs to the start. */
  get isStarting(): boolean {
    return !this.#isOver && !this.#isUnnoted && this.observer.isBackgroundCode?.() !== true;
  }

  /** Whether `note` must be told of a read of this path by the running code. */
  isNoting(path: string): boolean {
    return this.#isOver ? (this.#kept.get(path)?.comparisonsLeft ?? 0) > 0 : this.isStarting;
  }

  /** `read` returns what the reader of the path would have got from a snapshot. */
  note(path: string, read: Read): void {
    if (!this.isNoting(path)) return;
    const kept = this.#isOver ? this.#kept.get(path) : this.#keep(path, read);
    if (kept === undefined || kept.startReadCount > START_READS_MAX) return;
    // This call is itself part of the site, so both kinds of read must share it.
    const site = currentSite();
    if (this.#isOver) this.#compare(path, kept, site);
    else kept.sites.set(JSON.stringify(site), site);
  }

  #keep(path: string, read: Read): KeptPath | undefined {
    if (this.#kept.size >= READS_MAX) return undefined;
    const kept: KeptPath = this.#kept.get(path) ?? {
      read,
      startReadCount: 0,
      sites: new Map(),
      comparisonsLeft: COMPARISONS_MAX,
      hasChanged: false,
    };
    this.#kept.set(path, kept);
    kept.read = read;
    kept.startReadCount += 1;
    return kept;
  }

  #compare(path: string, kept: KeptPath, site: ReadSite): void {
    kept.comparisonsLeft -= 1;
    for (const [key, first] of kept.sites) if (isSameSite(first, site)) kept.sites.delete(key);
    if (kept.sites.size > 0) return;
    this.#kept.delete(path);
    if (kept.hasChanged) this.onLive?.();
  }

  /** Runs a synchronous read whose value nobody keeps. */
  unnoted<T>(read: () => T): T {
    this.#isUnnoted = true;
    try {
      return read();
    } finally {
      this.#isUnnoted = false;
    }
  }

  follow(path: string): void {
    if (!this.#isOver) this.#followed.add(path);
  }

  isFollowed(path: string): boolean {
    return [...this.#followed].some((outer) => covers(outer, path));
  }

  end(): void {
    this.#isOver = true;
    this.observer.onEnd?.();
  }

  /** Returns the paths that were read during the start, and that have another value in `snapshot` than in `running`. */
  changedPaths(snapshot: ConfigSnapshot, running: ConfigSnapshot): string[] {
    const changed = [...this.#kept].filter(
      ([path, { read }]) => !this.isFollowed(path) && !isDeepStrictEqual(read(snapshot), read(running)),
    );
    for (const [, kept] of changed) {
      kept.hasChanged = true;
      kept.comparisonsLeft = COMPARISONS_MAX;
    }
    return changed.map(([path]) => path);
  }
}
