import { linkSignals, pauseUnlessAborted, unlessAborted } from '@corral/client/internal';
import type { GroupTree, GroupZnode, TreeListener } from '@corral/failover/internal';
import { Listeners } from '@corral/primitives';
import { FAILOVER_CANDIDATES } from '../../contract/failover/candidates.js';
import type { GroupZnodes } from '../../contract/failover/responses.js';
import { routesOf } from '../routes.js';
import type { RoleContext } from './retries.js';

/** A poll waits this long for a change. It is short, because a standby at a platform that hangs would miss its turn meanwhile. */
const WAIT_MS = 4000;
const ANSWER_MS = 5000;
const RETRY_MS = 250;

/**
 * The znodes of a failover group, read by long polls. Each answer includes every write from before its request, and only one request is
 * under way at a time. The tree therefore never goes back in time, whichever platform answers.
 */
export class PolledTree implements GroupTree {
  isStale = true;
  failure: Error | undefined;
  readonly #context: RoleContext;
  readonly #group: string;
  readonly #listeners = new Listeners<Parameters<TreeListener>>();
  readonly #ended = new AbortController();
  #znodes: ReadonlyMap<string, GroupZnode> = new Map();
  #revision: string | undefined;
  /** These callers of `refresh` wait for a request that has yet to begin. */
  #refreshes: (() => void)[] = [];
  /** This cuts short a poll that waits for a change. */
  #waiting: AbortController | undefined;

  constructor(
    context: RoleContext,
    group: string,
    readonly writeRecord: GroupTree['writeRecord'],
  ) {
    this.#context = context;
    this.#group = group;
    void this.#follow();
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
    this.#waiting?.abort();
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

  async #follow(): Promise<void> {
    const { clock, reachability } = this.#context.connection;
    while (!this.ended.aborted) {
      const refreshes = this.#refreshes.splice(0);
      const waiting = (this.#waiting = refreshes.length > 0 || this.isStale ? undefined : new AbortController());
      const { release, signal } = linkSignals(this.ended, waiting?.signal);
      try {
        await this.#read(waiting === undefined ? undefined : this.#revision, signal);
        for (const resolve of refreshes) resolve();
      } catch (error) {
        this.#refreshes.push(...refreshes);
        if (signal.aborted) continue;
        if (!reachability.isOutage(error)) return this.fail(error);
        this.isStale = true;
        this.#listeners.emit();
      } finally {
        release();
      }
      if (this.isStale) await pauseUnlessAborted(clock, RETRY_MS, this.ended);
    }
  }

  /** With `index`, the platform answers when the group differs from that revision. */
  async #read(index: string | undefined, signal: AbortSignal): Promise<void> {
    const { znodes } = routesOf(this.#context.connection, FAILOVER_CANDIDATES);
    const wait = index === undefined ? undefined : WAIT_MS;
    let isStale = false;
    const limit = { signal, timeoutMs: ANSWER_MS + (wait ?? 0), onStale: (value: boolean) => void (isStale = value) };
    const answer = await znodes({ group: this.#group, index, wait }, limit);
    if (answer.revision !== this.#revision) this.#replace(answer);
    // Listeners are also told of a refresh that finds no change, because the candidate may have just learned that a znode is its own.
    else if (index !== undefined && isStale === this.isStale) return;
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
