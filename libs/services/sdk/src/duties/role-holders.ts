import type { Active, Transition } from '@corral/failover';
import type { Key } from '@corral/primitives';
import type { InstancePool } from '@corral/registry';
import { type HostClock, linkSignals, pauseUnlessAborted, unlessAborted } from '@corral/timing';
import type { Coordination, Discovery, ShardOwners } from '../ports/ports.js';
import { hostPortOf } from './candidacy.js';

/** A caller waits this long for the first state of a watch. After that, it gets the last known answer. */
const WATCH_MS_MAX = 1000;
const READY_MS_MAX = 30_000;
/** Each group has a watch, and a program may take the names of groups from its input. */
const GROUPS_MAX = 1000;
/** A loop that awaits nothing but `activeOf` would never let the news in, so every so many calls yield to the event loop. */
const READS_PER_TURN = 1000;

/** The worker that owns the shard of a key. */
export interface KeyOwner {
  /** The name of the worker's process. */
  readonly id: string;
  readonly shard: string;
  /** The `HOST:PORT` of its instance. It is `undefined` while the worker is not registered under the service. */
  readonly address: string | undefined;
}

/** The options of `ownerOf`. */
export interface OwnerOptions {
  /** The service under which the workers are registered. Default: the name of the group. */
  readonly service?: string | undefined;
}

interface KnownGroup {
  active: Active | undefined;
  transitions?: readonly Transition[];
  /** Resolves when the watch has its first state, or is overdue. It is `undefined` while there is no watch. */
  watched?: Promise<void> | undefined;
}

/**
 * Finds the active of a failover group, and the owner of a key. It follows each group in memory, so a call costs no request, and it keeps
 * its last answer while Corral is unreachable.
 *
 * @example
 * ```ts
 * import { RoleHolders } from '@corral/nest';
 * import { Injectable } from '@nestjs/common';
 *
 * @Injectable()
 * class Carts {
 *   constructor(private readonly holders: RoleHolders) {}
 *
 *   async addressOf(customer: string) {
 *     return (await this.holders.ownerOf('carts', customer))?.address;
 *   }
 * }
 * ```
 */
export class RoleHolders {
  readonly #coordination: Coordination;
  readonly #discovery: Discovery;
  readonly #clock: HostClock;
  readonly #closed = new AbortController();
  readonly #groups = new Map<string, KnownGroup>();
  readonly #firstReads = new Map<
    string,
    { readonly read: Promise<Active | undefined>; readonly signal: AbortSignal }
  >();
  readonly #owners = new Map<string, ShardOwners>();
  readonly #pools = new Map<string, InstancePool>();
  #readCount = 0;

  /** @internal */
  constructor(coordination: Coordination, discovery: Discovery, clock: HostClock) {
    this.#coordination = coordination;
    this.#discovery = discovery;
    this.#clock = clock;
  }

  /** Resolves with the active candidate of a failover group, if it has one. Only the first call for a group waits for Corral. */
  async activeOf(
    group: string,
    { signal }: { readonly signal?: AbortSignal | undefined } = {},
  ): Promise<Active | undefined> {
    const known = this.#groups.get(group);
    if (known !== undefined) {
      await (known.watched ??= this.#watch(group, known));
      if ((this.#readCount += 1) % READS_PER_TURN === 0) await this.#clock.nextTurn();
      return known.active;
    }
    // The first call starts no watch, because a script may ask only once.
    const limit = linkSignals(this.#closed.signal, signal);
    const active = await this.#readFirst(group, limit.signal).finally(limit.release);
    if (!this.#groups.has(group) && this.#groups.size < GROUPS_MAX) this.#groups.set(group, { active });
    return active;
  }

  /**
   * Resolves with the worker that owns the shard of a key, or with `undefined` while it has none. Only the first call for a group waits
   * for Corral, for up to 30 s. The token needs the role reader on the group and on the service.
   */
  async ownerOf(group: string, key: Key, { service = group }: OwnerOptions = {}): Promise<KeyOwner | undefined> {
    const { signal } = this.#closed;
    signal.throwIfAborted();
    const owners = openOnce(this.#owners, group, () => this.#coordination.shardOwners(group));
    const pool = openOnce(this.#pools, service, () => this.#discovery.pool(service, {}));
    await Promise.all([owners.ready({ timeoutMs: READY_MS_MAX }), pool.ready({ timeoutMs: READY_MS_MAX })]);
    const owner = owners.ownerOf(key);
    if (owner === undefined) return undefined;
    const instance = pool.instances.find(({ id }) => id === owner.instance);
    return { id: owner.instance, shard: owner.shard, address: instance && hostPortOf(instance) };
  }

  /** @internal Tells whether another process has taken over from this active, although it has not stopped in order. */
  async isLost(group: string, { id, sinceMs }: Active): Promise<boolean> {
    await this.activeOf(group);
    const transitions = this.#groups.get(group)?.transitions ?? [];
    const index = transitions.findLastIndex(({ activeAtMs, to }) => to === id && activeAtMs === sinceMs);
    const next =
      index < 0 ? undefined : transitions.slice(index + 1).find(({ isNewProcess, to }) => to !== id || isNewProcess);
    return next !== undefined && next.oldActive !== 'stopped';
  }

  /** @internal Ends the watches. */
  close(): void {
    this.#closed.abort(new Error('the connection to Corral is closed'));
    for (const each of [...this.#owners.values(), ...this.#pools.values()]) each.close();
    this.#groups.clear();
  }

  /** Parallel calls share one request and its error. Only if its sender gives up does the next call send another. */
  async #readFirst(group: string, signal: AbortSignal): Promise<Active | undefined> {
    signal.throwIfAborted();
    const shared = this.#firstReads.get(group);
    if (shared !== undefined)
      return unlessAborted(shared.read, signal).catch(() =>
        signal.aborted || shared.signal.aborted ? this.#readFirst(group, signal) : shared.read,
      );
    const read = this.#coordination.actives.activeOf(group, { signal }).finally(() => this.#firstReads.delete(group));
    this.#firstReads.set(group, { read, signal });
    return read;
  }

  #watch(group: string, known: KnownGroup): Promise<void> {
    const { signal } = this.#closed;
    const arrived = new AbortController();
    const follow = async (): Promise<void> => {
      const { actives } = this.#coordination;
      for await (const { active, transitions } of (actives.watchInBackground ?? actives.watch).call(actives, group, {
        signal,
      })) {
        Object.assign(known, { active, transitions });
        arrived.abort();
      }
    };
    // After a failed watch, the next call reads the group again, and so gets the error.
    follow().catch(() => this.#groups.delete(group));
    return pauseUnlessAborted(this.#clock, WATCH_MS_MAX, arrived.signal, signal);
  }
}

function openOnce<T>(open: Map<string, T>, name: string, create: () => T): T {
  if (!open.has(name)) {
    if (open.size >= GROUPS_MAX)
      throw new RangeError(`cannot follow ${name}: this process follows ${GROUPS_MAX} groups or services already`);
    open.set(name, create());
  }
  return open.get(name)!;
}
