import type { ConfigSnapshot } from '@corral/live-config';
import { isDeepStrictEqual } from 'node:util';

/** Paths may be built in a loop, so there is a limit to how many are remembered. */
const READS_MAX = 10_000;

type Read = (snapshot: ConfigSnapshot) => unknown;

/** A task that has ended cannot read its values anew, so it has kept them. One that outlasts the start is taken for a worker's loop. */
interface Task {
  readonly isRunning: boolean;
}

/** What a framework knows about the start of its application. */
interface StartObserver {
  /** Whether the running code reads its values anew each time, as a timer or the handler of a message does. */
  readonly isBackgroundCode?: () => boolean;
  /** Returns the task of the running code, if the start has begun that task and does not wait for it. */
  readonly unawaitedTask?: () => Task | undefined;
  readonly onEnd?: (() => void) | undefined;
}

export const covers = (outer: string, path: string): boolean => outer === '' || `${path}.`.startsWith(`${outer}.`);

/**
 * Knows which values the application has read while it was being created. A provider that has read one has probably kept it, so a release that
 * changes it would reach only the other readers, and the two parts of the program would disagree.
 */
export class StartReads {
  readonly #reads = new Map<string, Read>();
  readonly #readsOfTasks = new Map<Task, Map<string, Read>>();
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

  /** `read` returns what the reader of the path would have got from a snapshot. */
  note(path: string, read: Read): void {
    if (!this.isStarting) return;
    const task = this.observer.unawaitedTask?.();
    const reads = task === undefined ? this.#reads : (this.#readsOfTasks.get(task) ?? new Map<string, Read>());
    if (task !== undefined) this.#readsOfTasks.set(task, reads);
    if (reads.size < READS_MAX) reads.set(path, read);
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
    for (const [task, reads] of this.#readsOfTasks)
      if (!task.isRunning) for (const [path, read] of reads) this.#reads.set(path, read);
    this.#readsOfTasks.clear();
    this.observer.onEnd?.();
  }

  /** Returns the paths that were read during the start, and that have another value in `snapshot` than in `running`. */
  changedPaths(snapshot: ConfigSnapshot, running: ConfigSnapshot): string[] {
    return [...this.#reads]
      .filter(([path, read]) => !this.isFollowed(path) && !isDeepStrictEqual(read(snapshot), read(running)))
      .map(([path]) => path);
  }
}
