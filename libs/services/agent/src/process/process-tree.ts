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
  #sessions: Set<number | undefined> | undefined;
  /** The processes and groups that have had SIGTERM. */
  readonly #terminated = new Set<number>();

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

  /** Notes the processes that run now, so that they are survivors also when their parents have exited. */
  note(): void {
    this.#noted = this.#isGroup ? this.#inSessions().map(({ pid }) => pid) : this.survivors;
  }

  /** A child in another group, as under `timeout`, gets only SIGKILL, because its parent may pass other signals on. */
  signal(signal: NodeJS.Signals): void {
    const targets = [...this.scan()];
    if (signal === 'SIGKILL')
      targets.push(...(this.#isGroup ? this.#inSessions().map(({ group }) => -group) : this.survivors));
    for (const target of new Set(targets)) {
      trySignal(target, signal);
      if (signal === 'SIGTERM') this.#terminated.add(target);
    }
  }

  /**
   * Sends SIGTERM to the survivors that have had none and whose parent has ended. A parent, such as supervisord, stops its own children, and
   * a second SIGTERM would end many programs in their cleanup.
   */
  terminateSurvivors(): void {
    const { survivors } = this;
    for (const { group, parent, pid } of this.#inSessions()) {
      const isAsked = this.#terminated.has(pid) || this.#terminated.has(-group);
      if (isAsked || !survivors.includes(pid) || survivors.includes(parent)) continue;
      trySignal(pid, 'SIGTERM');
      this.#terminated.add(pid);
    }
  }

  /** Returns what to signal now. */
  scan(): readonly number[] {
    if (this.#isGroup) return [-this.#root];
    const table = liveProcesses();
    this.#seen = table ? withDescendants(this.#seen, table) : this.#seen.filter((pid) => trySignal(pid, 0));
    return this.#seen;
  }

  #inSessions(): ProcessEntry[] {
    const table = liveProcesses() ?? [];
    // The root of a group leads a session too. Any other root is in that of this process.
    const sessions = (this.#sessions ??= new Set([this.#isGroup ? this.#root : ownProcess()?.session]));
    for (const { name = '', pid, session } of table) {
      if (!sessions.has(session) || !CHANGES_USER.test(name)) continue;
      for (const child of table) if (child.parent === pid) sessions.add(child.session);
    }
    return table.filter(({ session }) => sessions.has(session));
  }
}

export const killTree = (root: number, isGroup: boolean): void => new ProcessTree(root, isGroup).signal('SIGKILL');
