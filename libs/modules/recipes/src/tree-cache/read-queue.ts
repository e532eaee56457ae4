/** Reads that are under way at once: enough to fill a connection, few enough to leave room for others. */
const UNDER_WAY_MAX = 4000;

/**
 * Reads one path at a time, many paths at once. A path that is asked for while it is being read is read again afterwards, and the first
 * reading is thrown away: it may be older than the event that asked for another read.
 */
export class ReadQueue {
  readonly #read: (path: string) => Promise<() => void>;
  readonly #onIdle: () => void;
  readonly #failed: (error: unknown, path: string) => void;
  readonly #budget: ReadBudget;
  readonly #waiting = new Set<string>();
  /** Paths under way, and how often they were asked for meanwhile. */
  readonly #underWay = new Map<string, { asked: number }>();
  /** Called when nothing about their path is under way any more. */
  readonly #waiters = new Map<string, (() => void)[]>();
  #cursor: Iterator<string> | undefined;
  #isStopped = false;

  /** `read` gives what applies its result. `onIdle` is called whenever the last read is done. */
  constructor(
    read: (path: string) => Promise<() => void>,
    onIdle: () => void,
    failed: (error: unknown, path: string) => void,
    budget = new ReadBudget(),
  ) {
    this.#budget = budget;
    this.#read = read;
    this.#onIdle = onIdle;
    this.#failed = failed;
  }

  get isIdle(): boolean {
    return this.#waiting.size === 0 && this.#underWay.size === 0;
  }

  isPending(path: string): boolean {
    return this.#underWay.has(path) || this.#waiting.has(path);
  }

  /** Has the path read. */
  ask(path: string): void {
    if (this.#isStopped) return;
    const underWay = this.#underWay.get(path);
    if (underWay !== undefined) underWay.asked += 1;
    else if (this.#underWay.size < UNDER_WAY_MAX) void this.#run(path);
    else this.askInTurn(path);
  }

  /** Has the path read when the budget allows it: for reading a whole tree. */
  askInTurn(path: string): void {
    if (this.#underWay.has(path)) return this.ask(path);
    if (this.#isStopped) return;
    this.#waiting.add(path);
    this.#budget.request(this.#readNext);
  }

  /**
   * The path is being created by this client: what comes back stands for its first reading. The one event that the write causes is
   * not news; after another event, or without a result, the path is read.
   */
  expect(path: string, written: Promise<(() => void) | undefined>): void {
    if (!this.#isStopped && !this.#underWay.has(path)) void this.#run(path, written);
  }

  /** Resolves when the path has been read as often as it was asked for, or when nothing is read any more. */
  settled(path: string): Promise<void> {
    if (!this.isPending(path)) return Promise.resolve();
    return new Promise((resolve) => {
      const waiters = this.#waiters.get(path);
      if (waiters === undefined) this.#waiters.set(path, [resolve]);
      else waiters.push(resolve);
    });
  }

  /** What is under way for the path, if anything, tells nothing any more. */
  outdate(path: string): void {
    const underWay = this.#underWay.get(path);
    if (underWay !== undefined) underWay.asked += 1;
  }

  /** Nothing is read any more, and what is under way is thrown away. */
  stop(): void {
    this.#isStopped = true;
    this.#waiting.clear();
    for (const path of [...this.#waiters.keys()]) this.#wake(path);
  }

  async #run(path: string, written?: Promise<(() => void) | undefined>): Promise<void> {
    const state = { asked: written === undefined ? 0 : -1 };
    this.#waiting.delete(path);
    this.#underWay.set(path, state);
    let failure: { readonly error: unknown } | undefined;
    let first = written;
    let isStale: boolean;
    do {
      failure = undefined;
      try {
        const apply = await (first ?? this.#read(path));
        isStale = state.asked > 0 || apply === undefined;
        if (!this.#isStopped && !isStale) apply?.();
      } catch (error) {
        failure = { error };
        isStale = state.asked > 0;
      }
      if (this.#isStopped) return;
      first = undefined;
      state.asked = 0;
    } while (isStale);
    // Before the failure is reported: the listener may have the path read again.
    this.#underWay.delete(path);
    if (failure !== undefined) this.#failed(failure.error, path);
    if (this.#waiters.size > 0 && !this.#underWay.has(path)) this.#wake(path);
    if (this.isIdle && !this.#isStopped) this.#onIdle();
  }

  #wake(path: string): void {
    const waiters = this.#waiters.get(path) ?? [];
    this.#waiters.delete(path);
    for (const wake of waiters) wake();
  }

  readonly #readNext = (): Promise<void> | undefined => {
    // An iterator that is kept does not skip the deleted entries again for each path.
    let next = this.#cursor?.next();
    if (next?.done !== false) next = (this.#cursor = this.#waiting.values()).next();
    return next.done === true ? undefined : this.#run(next.value);
  };
}

/** Enough to fill a connection, and few enough that a write behind them waits only milliseconds. */
export const READS_MAX = 1000;

/** Starts the next read of a cache. `undefined`: it has none. The promise never rejects. */
type ReadNext = () => Promise<void> | undefined;

const budgets = new WeakMap<object, ReadBudget>();

/**
 * Bounds the reads with which the caches of one client fill themselves. After a reconnect all caches read everything again, and a client
 * may have thousands. They are served in the order in which they asked, so each becomes current as early as possible.
 */
export class ReadBudget {
  readonly #asking = new Set<ReadNext>();
  #underWay = 0;

  static of(client: object): ReadBudget {
    const budget = budgets.get(client) ?? new ReadBudget();
    budgets.set(client, budget);
    return budget;
  }

  /** Calls `readNext` whenever there is room, until it has nothing to read. */
  request(readNext: ReadNext): void {
    this.#asking.add(readNext);
    this.#serve();
  }

  #serve(): void {
    if (this.#underWay >= READS_MAX) return;
    for (const readNext of this.#asking) {
      for (let read = readNext(); read !== undefined; read = readNext()) {
        this.#underWay += 1;
        void read.then(this.#done);
        if (this.#underWay >= READS_MAX) return;
      }
      this.#asking.delete(readNext);
    }
  }

  readonly #done = (): void => {
    this.#underWay -= 1;
    this.#serve();
  };
}
