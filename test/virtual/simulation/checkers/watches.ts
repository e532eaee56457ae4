import { formatZxid, type Zxid } from '@corral/primitives';
import { EventType } from '@corral/model';
import { InvariantViolationError } from './invariant-violation.js';
import type { Moment, ReferenceTree } from './reference-tree.js';

/** What triggers a watch: changed data or deletion; creation; changed children or deletion. */
export type WatchKind = 'data' | 'exist' | 'child';

const KINDS: readonly WatchKind[] = ['data', 'exist', 'child'];

/** The kinds of watch that an event triggers. */
const ENDS: Readonly<Record<number, readonly WatchKind[]>> = {
  [EventType.nodeCreated]: ['exist'],
  [EventType.nodeDataChanged]: ['data'],
  [EventType.nodeChildrenChanged]: ['child'],
  [EventType.nodeDeleted]: ['data', 'child'],
};

/**
 * The watches of one client. After a change no answer may show the new state before the watch event has arrived. So no event is lost or late.
 * Events must also be true.
 */
export class WatchesChecker {
  readonly #client: string;
  readonly #tree: ReferenceTree;
  readonly #watches: Readonly<Record<WatchKind, Map<string, Zxid>>> = {
    data: new Map(),
    exist: new Map(),
    child: new Map(),
  };
  /** The client has reconnected and set its watches again. They are compared with the current state, not with each change. */
  #isResetting = false;
  events = 0;

  constructor(client: string, tree: ReferenceTree) {
    this.#client = client;
    this.#tree = tree;
  }

  /** A watch was set in this state. */
  set(kind: WatchKind, path: string, zxid: Zxid): void {
    this.#watches[kind].set(path, zxid);
  }

  paths(kind: WatchKind): string[] {
    return [...this.#watches[kind].keys()];
  }

  get count(): number {
    return KINDS.reduce((sum, kind) => sum + this.#watches[kind].size, 0);
  }

  /** The session has ended, and its watches with it. */
  clear(): void {
    for (const kind of KINDS) this.#watches[kind].clear();
  }

  /** Between setWatches and its answer. */
  resetting(isResetting: boolean): void {
    this.#isResetting = isResetting;
  }

  /** An event has arrived. @throws InvariantViolationError if it is untrue, or if no watch waits for it. */
  event(type: number, path: string): void {
    this.events += 1;
    const ended = (ENDS[type] ?? []).filter((kind) => this.#watches[kind].has(path));
    // After setWatches each kind of watch gets its own event for a deleted znode, as in ZooKeeper. Otherwise they share one.
    const kinds = this.#isResetting ? ended.slice(0, 1) : ended;
    if (kinds.length === 0) this.#broken(path, `event ${String(type)} comes without a watch`);
    for (const kind of kinds) {
      const since = this.#watches[kind].get(path)!;
      const first = this.#changes(kind, path, since).at(0);
      // After setWatches only the last state counts: a znode that was deleted and created again has changed.
      const isTrue = this.#isResetting ? first !== undefined : first !== undefined && first.type === type;
      if (!isTrue)
        this.#broken(path, `event ${String(type)} comes, and nothing like it happened since ${formatZxid(since)}`);
      this.#watches[kind].delete(path);
    }
  }

  /** An answer shows this state. @throws InvariantViolationError if an event should have arrived before. */
  shows(zxid: Zxid): void {
    for (const kind of KINDS) {
      for (const [path, since] of this.#watches[kind]) {
        const first = this.#changes(kind, path, since).at(0);
        if (first === undefined || first.zxid > zxid) continue;
        const when = `${formatZxid(first.zxid)} changed it, and ${formatZxid(zxid)} is shown`;
        this.#broken(path, `the ${kind} watch of ${formatZxid(since)} is not told: ${when}`);
      }
    }
  }

  /** All watches are set again, as of this state. */
  reset(zxid: Zxid): void {
    this.#isResetting = false;
    // A znode that was created and deleted meanwhile causes no event.
    for (const path of this.#watches.exist.keys()) {
      if (this.#tree.at(path, zxid) !== undefined)
        this.#broken(path, `the exist watch is not told at ${formatZxid(zxid)}`);
      this.#watches.exist.set(path, zxid);
    }
    this.shows(zxid);
    for (const kind of KINDS) for (const path of this.#watches[kind].keys()) this.#watches[kind].set(path, zxid);
  }

  /** The event that a watch of this kind gets first after a state. */
  #changes(kind: WatchKind, path: string, since: Zxid): { zxid: Zxid; type: number }[] {
    const moments = this.#tree.momentsOf(path);
    const changes: { zxid: Zxid; type: number }[] = [];
    moments.forEach((moment, place) => {
      const type = moment.zxid > since ? eventOf(kind, moments[place - 1], moment) : undefined;
      if (type !== undefined) changes.push({ zxid: moment.zxid, type });
    });
    return changes;
  }

  #broken(path: string, why: string): never {
    throw new InvariantViolationError('Watch', `${this.#client} watches ${path}: ${why}`);
  }
}

/** The effect of a change on a watch of this kind. */
function eventOf(kind: WatchKind, before: Moment | undefined, { znode }: Moment): number | undefined {
  const old = before?.znode;
  if (kind === 'exist') return old === undefined && znode !== undefined ? EventType.nodeCreated : undefined;
  if (znode === undefined) return old === undefined ? undefined : EventType.nodeDeleted;
  if (old === undefined) return kind === 'data' ? EventType.nodeDataChanged : EventType.nodeChildrenChanged;
  if (kind === 'data') return old.mzxid === znode.mzxid ? undefined : EventType.nodeDataChanged;
  return old.pzxid === znode.pzxid ? undefined : EventType.nodeChildrenChanged;
}
