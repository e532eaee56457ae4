import type { ConfigSnapshot } from '@corral/live-config';
import { AsyncLocalStorage } from 'node:async_hooks';
import { isDeepStrictEqual } from 'node:util';

/** Paths may be built in a loop, so there is a limit to how many are remembered. */
const READS_MAX = 10_000;

type Read = (snapshot: ConfigSnapshot) => unknown;

export const covers = (outer: string, path: string): boolean => outer === '' || `${path}.`.startsWith(`${outer}.`);

/**
 * Knows which values the application has read while it was being created. A provider that has read one has probably kept it, so a release that
 * changes it would reach only the other readers, and the two parts of the program would disagree.
 */
export class StartReads {
  readonly #reads = new Map<string, Read>();
  /** The application handles changes of these paths, and of all paths below them, so they need no restart. */
  readonly #followed: Set<string>;
  /** It has a value within `unnoted`, and in all that continues from there. */
  readonly #exempt = new AsyncLocalStorage<true>();
  #isOver = false;

  constructor(ignored: boolean | readonly string[] = false) {
    this.#followed = new Set(ignored === true ? [''] : ignored || []);
  }

  /** Whether a read by the running code belongs to the start. */
  get isStarting(): boolean {
    return !this.#isOver && this.#exempt.getStore() === undefined;
  }

  /** `read` returns what the reader of the path would have got from a snapshot. */
  note(path: string, read: Read): void {
    if (this.isStarting && this.#reads.size < READS_MAX) this.#reads.set(path, read);
  }

  /** Runs code that keeps no value, such as the handler of a message. Its reads are not recorded, even after an `await`. */
  unnoted<T>(run: () => T): T {
    return this.#isOver ? run() : this.#exempt.run(true, run);
  }

  follow(path: string): void {
    if (!this.#isOver) this.#followed.add(path);
  }

  isFollowed(path: string): boolean {
    return [...this.#followed].some((outer) => covers(outer, path));
  }

  end(): void {
    this.#isOver = true;
    // An enabled storage slows down every promise of the process.
    this.#exempt.disable();
  }

  /** Returns the paths that were read during the start, and that have another value in `snapshot` than in `running`. */
  changedPaths(snapshot: ConfigSnapshot, running: ConfigSnapshot): string[] {
    return [...this.#reads]
      .filter(([path, read]) => !this.isFollowed(path) && !isDeepStrictEqual(read(snapshot), read(running)))
      .map(([path]) => path);
  }
}
