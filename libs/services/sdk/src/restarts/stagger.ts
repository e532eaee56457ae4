import { type Api, type Hold, isProblem, isTransient } from '@corral/api';
import { isSame, type ReleaseNumbers } from '@corral/live-config/internal';
import type { Logger } from '@corral/primitives';
import { type ServiceInstance, servingOf } from '@corral/registry';
import { endsWithin, type HostClock, pauseUnlessAborted } from '@corral/timing';

/** A drain without a fixed time is expected to take this long. */
const USUAL_DRAIN_MS = 5000;
const RETRY_MS = 1000;
const DRAINED_MS = 5000;
const RANDOM_DELAY_MS_MAX = 10_000;
const RELEASE_MS_MAX = 5000;

/** Ends a turn to restart. */
export type EndTurn = () => Promise<unknown>;

/** The releases before and after a restart. They are the same for a change of instances. */
export interface Restart {
  readonly from: ReleaseNumbers;
  readonly to: ReleaseNumbers;
  /** The longest time from the end of the drain until the replica serves again. By default, that follows from the timeouts. */
  readonly loadMsMax?: number | undefined;
}

type PutOff = 'drained' | 'last-serving';

export interface StaggerOptions {
  readonly api: Api;
  readonly config?:
    { readonly namespace: string; readonly application: string; readonly instanceId: string } | undefined;
  readonly host: { readonly clock: HostClock; readonly random: () => number };
  readonly instance?: { readonly service: string; readonly id: string } | undefined;
  readonly isGuest?: boolean | undefined;
  readonly logger: Logger;
  readonly maxUnavailable: { readonly count: number } | { readonly percent: number };
  /** Receives the kind of drain that holds back a restart, and `undefined` when the wait ends. */
  readonly onPutOff?: ((kind: PutOff | undefined) => void) | undefined;
  readonly timing: Readonly<Record<'minHealthyMs' | 'startTimeoutMs' | 'stopTimeoutMs', number>> & {
    readonly drainMs?: number | undefined;
  };
}

/**
 * Limits how many replicas restart at once. Replicas are the instances of the service, or else the subscribers of the application.
 *
 * Each restarting replica holds either the lock `restart.GROUP` or a permit of the semaphore with that name, which has one permit less
 * than the limit. The lock admits one replica at a time, so a restart begins even while the limit is still being counted.
 */
export class Stagger {
  readonly #options: StaggerOptions;
  readonly #id: string | undefined;
  /**
   * The names to try for the lock. A token is granted the names with a prefix, and the second name suits a token whose prefix is that of
   * its services.
   */
  readonly #lockNames: readonly string[];

  constructor(options: StaggerOptions) {
    const { config, instance } = options;
    const group = instance?.service ?? (config && `${config.namespace}.${config.application}`) ?? 'unnamed';
    this.#options = options;
    this.#id = instance?.id ?? config?.instanceId;
    this.#lockNames = [`restart.${group}`, `${group}.restart`];
  }

  /** Whether an operator has taken this replica out of service. A restart would undo that, whereas an evacuation outlasts it. */
  async isDrained(signal?: AbortSignal): Promise<boolean> {
    const own = (await this.#instances(signal).catch(() => [])).find(({ id }) => id === this.#id);
    const serving = own && servingOf(own);
    if (serving?.isServing !== false) return false;
    if (serving.cause !== 'drained') return serving.cause === 'disabled';
    const evacuated = await this.#options.api.hosts.evacuations({}, { signal }).then(
      ({ evacuations }) => evacuations,
      () => [],
    );
    return !evacuated.some(({ host }) => host === own!.host);
  }

  /** Whether this replica and another one are serving, so that the other can take its calls. */
  async hasStandIn(signal: AbortSignal): Promise<boolean> {
    const serving = await this.#servingIds(signal).catch(() => []);
    return serving.length > 1 && serving.some((id) => id === this.#id);
  }

  /** Whether no other replica would serve during a restart of this one. That is assumed while Corral is unreachable. */
  async isLastServing(): Promise<boolean> {
    const serving = await this.#servingIds().catch(() => undefined);
    return serving === undefined || (serving.length === 1 && serving[0] === this.#id);
  }

  /** Resolves when it is this replica's turn to restart, and no drain stands in the way. */
  async takeTurnUnlessDrained(restart: Restart, signal: AbortSignal): Promise<EndTurn> {
    const { host, logger, onPutOff } = this.#options;
    for (;;) {
      const endTurn = await this.takeTurn(restart, signal);
      let drain = await this.#drainInTheWay(restart, signal);
      if (drain === undefined && !signal.aborted) return endTurn;
      await endTurn();
      signal.throwIfAborted();
      logger('warn', `put off the restart, because ${drain!.reason}`, {});
      try {
        for (; drain !== undefined; drain = await this.#drainInTheWay(restart, signal)) {
          onPutOff?.(drain.kind);
          await host.clock.sleep(DRAINED_MS, signal);
        }
      } finally {
        onPutOff?.(undefined);
      }
    }
  }

  /** A replica that is down is no reason to wait, because the release may be what repairs it. */
  async #drainInTheWay(restart: Restart, signal: AbortSignal): Promise<{ kind: PutOff; reason: string } | undefined> {
    if (await this.isDrained(signal)) return { kind: 'drained', reason: 'it would end the drain; enable the instance' };
    const states = (await this.#instances(signal).catch(() => [])).map((each) => ({ id: each.id, ...servingOf(each) }));
    const serving = states.filter((each) => each.isServing);
    const drained = states.find((each) => !each.isServing && ['disabled', 'drained'].includes(each.cause));
    if (drained === undefined || serving.length !== 1 || serving[0]!.id !== this.#id) return undefined;
    return (await this.#isRepair(restart, signal))
      ? undefined
      : { kind: 'last-serving', reason: `no other replica would serve meanwhile; enable or stop ${drained.id}` };
  }

  /** Whether the restart undoes harm, as it does for a rollback, an emergency, or a list of instances that is outdated. */
  async #isRepair({ from, to }: Restart, signal: AbortSignal): Promise<boolean> {
    const { api, config } = this.#options;
    if (config === undefined || (to.release <= from.release && to.defaultsRelease <= from.defaultsRelease)) return true;
    const record = await api.config.release(changedIn(config, { from, to }), { signal }).catch(() => undefined);
    return (record?.rollbackOf ?? record?.emergency) !== undefined;
  }

  /** Resolves when this replica may restart. */
  async takeTurn(restart: Restart, signal: AbortSignal): Promise<EndTurn> {
    const { api, isGuest, logger } = this.#options;
    // A guest serves nobody, and the replicas must not wait for the start of a laptop.
    if (isGuest === true) return async () => undefined;
    let denial: unknown;
    for (const name of this.#lockNames) {
      try {
        // A lost lock or permit only lets one more restart overlap.
        const acquire = (): Promise<Hold> => api.coordination.acquire({ kind: 'lock', name }, { signal });
        return this.#tradeForPermit(name, await this.#despiteOutages(acquire, signal));
      } catch (error) {
        signal.throwIfAborted();
        denial ??= error;
        if (!isProblem(error, 'forbidden')) break;
      }
    }
    logger('warn', 'failed to take the restart lock; restarting in the order of the ids', {
      lock: this.#lockNames[0],
      error: denial,
    });
    await this.#waitInOrder(restart, signal);
    signal.throwIfAborted();
    return async () => undefined;
  }

  /** The restart begins under the lock. As soon as this replica has a permit instead, it releases the lock for the next replica. */
  #tradeForPermit(name: string, lock: Hold): EndTurn {
    const ended = new AbortController();
    const held = this.#permit(name, ended.signal).then(
      (permit) => {
        if (permit !== undefined) lock.release().catch(() => undefined);
        return permit ?? lock;
      },
      (error: unknown) => {
        if (!ended.signal.aborted) this.#options.logger('warn', 'failed to take a restart permit', { name, error });
        return lock;
      },
    );
    return () => {
      ended.abort();
      const released = held.then((hold) => hold.release());
      return endsWithin(this.#options.host.clock, RELEASE_MS_MAX, released).catch(() => false);
    };
  }

  /** Acquires a permit, or resolves with `undefined` if only one replica may restart. */
  #permit(name: string, signal: AbortSignal): Promise<Hold | undefined> {
    const { api, maxUnavailable } = this.#options;
    const semaphore = { kind: 'semaphore', name } as const;
    const replicaCount = async (): Promise<number> => {
      // The holders count too, because a replica is not registered while it restarts.
      const { holders } = await api.coordination.holders(semaphore, { signal });
      return new Set([...holders.map(({ id }) => id), ...(await this.#replicas(signal))]).size;
    };
    return this.#despiteOutages(async () => {
      const permits = this.#limitFor('count' in maxUnavailable ? 0 : await replicaCount()) - 1;
      return permits === 0 ? undefined : api.coordination.acquire({ ...semaphore, id: this.#id, permits }, { signal });
    }, signal);
  }

  /**
   * Without a lock, replicas restart in the order of their ids. Each waits for as long as the restarts before its own can take,
   * unless the acknowledgements show earlier that they are over.
   */
  async #waitInOrder(restart: Restart, signal: AbortSignal): Promise<void> {
    const { host, timing } = this.#options;
    const replicas = await this.#despiteOutages(() => this.#replicas(signal), signal).catch(() => undefined);
    if (replicas === undefined || this.#id === undefined) {
      return pauseUnlessAborted(host.clock, host.random() * RANDOM_DELAY_MS_MAX, signal);
    }
    const limit = this.#limitFor(replicas.length);
    const loadMsMax = restart.loadMsMax ?? timing.stopTimeoutMs + timing.startTimeoutMs + timing.minHealthyMs;
    const restartMsMax = (timing.drainMs ?? USUAL_DRAIN_MS) + loadMsMax;
    const turnAtMs = host.clock.nowMs() + Math.floor(replicas.indexOf(this.#id) / limit) * restartMsMax;
    while (host.clock.nowMs() < turnAtMs && !signal.aborted) {
      const lagging = await this.#lagging(restart, signal).catch((): string[] => []);
      if (lagging.slice(0, limit).includes(this.#id)) return;
      await pauseUnlessAborted(host.clock, RETRY_MS, signal);
    }
  }

  /** The sorted ids of the subscribers that still have to apply the release. */
  async #lagging({ from, to }: Restart, signal: AbortSignal): Promise<string[]> {
    const { api, config } = this.#options;
    if (config === undefined || isSame(from, to)) return [];
    return (await api.config.acknowledgement(changedIn(config, { from, to }), { signal })).lagging.toSorted();
  }

  /** The sorted ids of the replicas, with this one. */
  async #replicas(signal: AbortSignal): Promise<string[]> {
    const { api, config, instance } = this.#options;
    const ids = new Set(this.#id === undefined ? [] : [this.#id]);
    if (instance !== undefined) {
      for (const { id } of await this.#instances(signal)) ids.add(id);
    } else if (config !== undefined) {
      const { application, namespace } = config;
      const { subscribers } = await api.config.subscribers({ namespace, application }, { signal });
      for (const { instanceId } of subscribers) ids.add(instanceId);
    }
    return [...ids].sort();
  }

  /** The instances of this replica's service. There are none if it registers no service. */
  async #instances(signal?: AbortSignal): Promise<readonly ServiceInstance[]> {
    const { api, instance } = this.#options;
    return instance ? api.registry.instances({ service: instance.service }, { signal, isObserver: true }) : [];
  }

  async #servingIds(signal?: AbortSignal): Promise<string[]> {
    return (await this.#instances(signal)).filter((each) => servingOf(each).isServing).map(({ id }) => id);
  }

  #limitFor(replicaCount: number): number {
    const { maxUnavailable: limit } = this.#options;
    return 'count' in limit ? limit.count : Math.max(1, Math.floor((replicaCount * limit.percent) / 100));
  }

  async #despiteOutages<T>(call: () => Promise<T>, signal: AbortSignal): Promise<T> {
    for (;;) {
      try {
        return await call();
      } catch (error) {
        if (!isTransient(error) && !hasLeaseEnded(error)) throw error;
      }
      await pauseUnlessAborted(this.#options.host.clock, RETRY_MS, signal);
      signal.throwIfAborted();
    }
  }
}

/** The release that causes a restart, which is the application's own or that of its namespace's defaults. */
const changedIn = (
  { application, namespace }: NonNullable<StaggerOptions['config']>,
  { from, to }: Restart,
): { namespace: string; application?: string; release: number } =>
  to.release === from.release
    ? { namespace, release: to.defaultsRelease }
    : { namespace, application, release: to.release };

/** A lease can end before its first renewal, if its platform stops in between. */
const hasLeaseEnded = (error: unknown): boolean => isProblem(error, 'fenced', 'not-found');
