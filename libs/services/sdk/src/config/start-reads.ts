import type { ConfigSnapshot } from '@corral/live-config';
import { isDeepStrictEqual } from 'node:util';

/** Paths may be built in a loop, so there is a limit to how many are remembered. */
const READS_MAX = 10_000;

type Read = (snapshot: ConfigSnapshot) => unknown;

/** Code that is called again and again, such as an interval. It reads its values anew until it ends, and may keep the last ones then. */
export interface RepeatedCode {
  hasEnded(): boolean;
}

/** A path that the start has read. */
interface ReadPath {
  readonly read: Read;
  /** Who has read it. `undefined` stands for all code that is not known to be repeated. */
  readonly readers: Set<RepeatedCode | undefined>;
}

/** What a framework knows about the start of its application. */
interface StartObserver {
  /** Returns the repeated code that is running, if any. */
  readonly repeatedCode?: () => RepeatedCode | undefined;
  readonly onEnd?: (() => void) | undefined;
}

export const covers = (outer: string, path: string): boolean => outer === '' || `${path}.`.startsWith(`${outer}.`);

/**
 * Knows which values the application has read while it was being created. A provider that has read one has probably kept it, so a release that
 * changes it would reach only the other readers, and the two parts of the program would disagree.
 *
 * No later read makes such a value live, because a connection that is retried reads its address again too, and then keeps it.
 */
export class StartReads {
  readonly #paths = new Map<string, ReadPath>();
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
    return !this.#isOver && !this.#isUnnoted;
  }

  /** `read` returns what the reader of the path would have got from a snapshot. */
  note(path: string, read: Read): void {
    if (!this.isStarting || this.#paths.size >= READS_MAX) return;
    const readers = this.#paths.get(path)?.readers ?? new Set();
    this.#paths.set(path, { read, readers: readers.add(this.observer.repeatedCode?.()) });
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

  /** Returns the paths that the start has kept, and that have another value in `snapshot` than in `running`. */
  changedPaths(snapshot: ConfigSnapshot, running: ConfigSnapshot): string[] {
    return [...this.#paths]
      .filter(([path, { readers }]) => !this.isFollowed(path) && [...readers].some((each) => each?.hasEnded() ?? true))
      .filter(([, { read }]) => !isDeepStrictEqual(read(snapshot), read(running)))
      .map(([path]) => path);
  }
}
