import { liveProcesses, ownProcess, type ProcessEntry } from './process-table.js';

/** These programs give their command a session of its own, although it is no daemon. */
const CHANGES_USER = /^(?:su|sudo|runuser)$/;

/** Signals a process, or a group if `pid` is negative. Returns whether there was one to signal. */
export function trySignal(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

/** Those of `roots` that are in the table, and their descendants. */
export function withDescendants(roots: readonly number[], table: readonly ProcessEntry[]): number[] {
  const found = new Set(table.flatMap(({ pid }) => (roots.includes(pid) ? pid : [])));
  for (const ancestor of found) for (const { parent, pid } of table) if (parent === ancestor) found.add(pid);
  return [...found];
}

/** A process and the processes that it started: its group if it leads one, otherwise its descendants. */
export class ProcessTree {
  readonly #root: number;
  readonly #isGroup: boolean;
  /** A descendant whose parent has exited can be found only by having been seen before. */
  #seen: readonly number[];
  #noted: readonly number[];
  /** The sessions of the commands that `su` and the like were running at a call of `note`. */
  readonly #userSessions = new Set<number>();
  readonly #sessionsBySwitcher = new Map<number, number>();

  constructor(root: number, isGroup: boolean) {
    this.#root = root;
    this.#isGroup = isGroup;
    this.#seen = [root];
    this.#noted = [root];
  }

  get isAlive(): boolean {
    if (!this.#isGroup) return this.scan().length > 0;
    // A group of zombies can still be signalled.
    return trySignal(-this.#root, 0) && (liveProcesses()?.some(({ group }) => group === this.#root) ?? true);
  }

  /** The noted processes that still run, and their descendants. A daemon, which has a session of its own, is not among them. */
  get survivors(): readonly number[] {
    return (this.#noted = withDescendants(this.#noted, this.#inSessions()));
  }

  /** Looks at the processes before any signal, because Ctrl-C can end a parent before `note` is called. */
  observe(): void {
    const [table, { survivors }] = [liveProcesses() ?? [], this];
    const switchers = table.flatMap(({ name = '', pid }) =>
      survivors.includes(pid) && CHANGES_USER.test(name) ? pid : [],
    );
    for (const { parent, session } of table)
      if (switchers.includes(parent) && session !== this.#ownSession) this.#sessionsBySwitcher.set(parent, session);
  }

  /** Notes the processes that run now, so that they are survivors also when their parents have exited. */
  note(): void {
    if (this.#isGroup) this.#noted = this.#inSessions().map(({ pid }) => pid);
    this.observe();
    // What a finished `su` has left behind is a daemon.
    for (const [pid, session] of this.#sessionsBySwitcher)
      if (this.#noted.includes(pid)) this.#userSessions.add(session);
    const ofUsers = this.#inSessions().flatMap(({ pid, session }) => (this.#userSessions.has(session) ? pid : []));
    this.#noted = [...this.#noted, ...ofUsers];
  }

  /** A child in another group, as under `timeout`, gets only SIGKILL, because its parent may pass other signals on. */
  signal(signal: NodeJS.Signals): void {
    const targets = [...this.scan()];
    if (signal === 'SIGKILL')
      targets.push(...(this.#isGroup ? this.#inSessions().map(({ group }) => -group) : this.survivors));
    for (const target of new Set(targets)) trySignal(target, signal);
  }

  /** Returns what to signal now. */
  scan(): readonly number[] {
    if (this.#isGroup) return [-this.#root];
    const table = liveProcesses();
    this.#seen = table ? withDescendants(this.#seen, table) : this.#seen.filter((pid) => trySignal(pid, 0));
    return this.#seen;
  }

  /** The root of a group leads a session too. Any other root is in that of this process. */
  get #ownSession(): number | undefined {
    return this.#isGroup ? this.#root : ownProcess()?.session;
  }

  #inSessions(): ProcessEntry[] {
    const own = this.#ownSession;
    return liveProcesses()?.filter(({ session }) => session === own || this.#userSessions.has(session)) ?? [];
  }
}

export const killTree = (root: number, isGroup: boolean): void => new ProcessTree(root, isGroup).signal('SIGKILL');
