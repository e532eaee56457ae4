import type { GroupTree, GroupZnode, TreeListener } from '@corral/failover/internal';
import { Listeners } from '@corral/primitives';
import { linkSignals, unlessAborted } from '@corral/timing';
import type { GroupZnodes } from '../../contract/failover/responses.js';
import type { Follower } from '../link/link-parts.js';
import { Link } from '../link/link.js';
import type { RoleContext } from './retries.js';

/** The znodes of a failover group, as the link brings them. The tree never goes back in time, whichever platform answers. */
export class LinkedTree implements GroupTree {
  isStale = true;
  failure: Error | undefined;
  readonly #context: RoleContext;
  readonly #group: string;
  readonly #listeners = new Listeners<Parameters<TreeListener>>();
  readonly #ended = new AbortController();
  #znodes: ReadonlyMap<string, GroupZnode> = new Map();
  #revision: string | undefined;
  /** These callers of `refresh` wait for the first state of the present watch. */
  #refreshes: (() => void)[] = [];
  #watch: AbortController | undefined;

  constructor(
    context: RoleContext,
    group: string,
    readonly writeRecord: GroupTree['writeRecord'],
  ) {
    this.#context = context;
    this.#group = group;
    this.#follow();
  }

  get isFilled(): boolean {
    return this.#revision !== undefined;
  }

  /** This signal aborts when the tree is closed or has failed. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  get(path: string): GroupZnode | undefined {
    return this.#znodes.get(path);
  }

  children(path: string): readonly string[] {
    const paths = [...this.#znodes.keys()].filter((each) => each.startsWith(`${path}/`));
    return paths.map((each) => each.slice(path.length + 1));
  }

  onChange(listener: TreeListener): void {
    this.#listeners.add(listener);
  }

  refresh(signal?: AbortSignal): Promise<void> {
    const refreshed = new Promise<void>((resolve) => this.#refreshes.push(resolve));
    this.#follow();
    const linked = linkSignals(this.ended, signal);
    return unlessAborted(refreshed, linked.signal).finally(linked.release);
  }

  /** Ends the tree, and with it the candidacy, because of an error that a retry would not resolve. */
  fail(error: unknown): void {
    if (this.ended.aborted) return;
    this.failure = error as Error;
    this.isStale = true;
    this.#ended.abort(error);
    this.#listeners.emit();
  }

  close(): void {
    this.#ended.abort();
  }

  /** Begins a new watch, whose first state includes every earlier write. The previous one ends afterwards, which keeps the link open. */
  #follow(): void {
    const { connection } = this.#context;
    const previous = this.#watch;
    const { signal } = linkSignals(this.ended, (this.#watch = new AbortController()).signal);
    const follower: Follower = {
      kind: 'candidates',
      request: { group: this.#group },
      onAnswer: (events, isStale) => {
        const refreshes = this.#refreshes.splice(0);
        this.#show(events.at(-1)?.data as GroupZnodes | undefined, isStale);
        for (const resolve of refreshes) resolve();
      },
      onError: (error) => (connection.reachability.isOutage(error) ? this.#show(undefined, true) : this.fail(error)),
    };
    Link.of(connection).follow(follower, signal);
    previous?.abort();
  }

  /** Listeners are also told of a refresh that finds no change, because the candidate may have just learned that a znode is its own. */
  #show(state: GroupZnodes | undefined, isStale: boolean): void {
    if (state === undefined && isStale === this.isStale) return;
    if (state !== undefined && state.revision !== this.#revision) this.#replace(state);
    this.isStale = isStale;
    this.#listeners.emit();
  }

  /** The tree counts as stale while listeners are told of the znodes one by one, so that no decision rests on a part of the change. */
  #replace({ revision, znodes }: GroupZnodes): void {
    const before = this.#znodes;
    this.isStale = true;
    this.#revision = revision;
    this.#znodes = new Map(znodes.map(({ data, path, ...stat }) => [path, { data: Buffer.from(data), stat }]));
    for (const path of new Set([...before.keys(), ...this.#znodes.keys()]))
      this.#listeners.emit({ path, znode: this.get(path) });
  }
}
