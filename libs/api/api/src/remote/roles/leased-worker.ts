import { InvalidOptionError } from '@corral/client';
import { describeError } from '@corral/primitives';
import { ownHostName } from '@corral/recipes/internal';
import type {
  DrainOptions,
  ServeOptions,
  ShardHandler,
  ShardWorker,
  ShardWorkerOptions,
  WorkerChanges,
} from '@corral/sharding';
import {
  checkAmount,
  checkWorkerChanges,
  checkWorkerOptions,
  type Leftovers,
  staysInGroup,
} from '@corral/sharding/internal';
import { linkSignals, pauseUnlessAborted, unlessAborted } from '@corral/timing';
import { NAME } from '../../contract/input/names.js';
import { isProblem } from '../../contract/problem.js';
import type { WorkerLease } from '../../contract/sharding/responses.js';
import { SHARDING } from '../../contract/sharding/sharding.js';
import { routesOf } from '../routes.js';
import { TTL_MS, WAIT_MS } from './grants.js';
import { LeasedShards, type LeasedShardsParts, WORKER_TTL_MS } from './leased-shards.js';
import { REFUSED_RETRY_MS, type RoleContext, untilAnswered } from './retries.js';

/** A worker asks this often whether its group exists yet, and during its drain whether any other worker is left. */
const POLL_MS = 1000;

/** A shard worker that holds its place by a lease, with the methods of the library's `ShardWorker`. The platforms run the controller. */
export class LeasedWorker implements Pick<ShardWorker, keyof ShardWorker> {
  readonly id: string;
  readonly #context: RoleContext;
  readonly #group: string;
  readonly #stopping = new AbortController();
  readonly #leftovers: Leftovers = new Map();
  #fields: ReturnType<LeasedShardsParts['fields']>;
  #shards: LeasedShards | undefined;
  #serving: Promise<void> | undefined;

  /** @throws InvalidOptionError */
  constructor(context: RoleContext, group: string, options: ShardWorkerOptions) {
    const {
      capacities,
      host = ownHostName(),
      id,
      incarnation,
      isDraining,
      readiness,
      shardLoads,
      tags,
      weight,
      zone,
    } = checkWorkerOptions(options);
    if (!NAME.accepts(id)) throw new InvalidOptionError('id', `${NAME.rule}, to serve shards through a platform`);
    this.id = id;
    this.#context = context;
    this.#group = group;
    this.#fields = { capacities, host, incarnation, isDraining, readiness, shardLoads, tags, weight, zone };
  }

  serve(handler: ShardHandler, options: ServeOptions = {}): Promise<void> {
    const parts = {
      ...options,
      group: this.#group,
      handler,
      fields: () => this.#fields,
      leftovers: this.#leftovers,
    };
    return (this.#serving ??= this.#serve(parts));
  }

  update(changes: WorkerChanges): void {
    this.#fields = { ...this.#fields, ...checkWorkerChanges(changes) };
    this.#shards?.changed();
  }

  async drain({ mayReturn, moveTimeoutMs = 30_000 }: DrainOptions = {}): Promise<void> {
    checkAmount('moveTimeoutMs', moveTimeoutMs);
    this.update(mayReturn === true ? { readiness: 'stopping' } : { isDraining: true });
    const over = new AbortController();
    await Promise.race([
      this.#shards?.runs.emptied(),
      this.#untilAlone(over.signal),
      pauseUnlessAborted(this.#context.connection.clock, moveTimeoutMs, over.signal),
    ]);
    over.abort();
    await this.stop();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#serving;
  }

  /** Resolves when no other worker is there to take the shards, as when all replicas of a service stop at once. */
  async #untilAlone(signal: AbortSignal): Promise<void> {
    const { connection } = this.#context;
    while (!signal.aborted) {
      const reading = routesOf(connection, SHARDING).status({ group: this.#group }, { signal });
      const others = (await reading.catch(() => undefined))?.workers.filter(({ id }) => id !== this.id);
      if (others?.some(staysInGroup) === false) return;
      await pauseUnlessAborted(connection.clock, POLL_MS, signal);
    }
  }

  async #serve(parts: LeasedShardsParts): Promise<void> {
    const { closed, connection, logger } = this.#context;
    const { signal } = linkSignals(closed, this.#stopping.signal);
    while (!signal.aborted) {
      let pauseMs = POLL_MS;
      try {
        const lease = await this.#join(signal).catch(async (error: unknown) => {
          if (isProblem(error, 'not-found')) await parts.onMissingGroup?.();
          throw error;
        });
        await this.#hold(new LeasedShards(this.#context, parts, lease), signal);
      } catch (error) {
        if (!signal.aborted && !isProblem(error, 'not-found')) {
          logger('warn', 'failed to serve shards', { group: this.#group, cause: describeError(error) });
          pauseMs = REFUSED_RETRY_MS;
        }
      }
      await pauseUnlessAborted(connection.clock, pauseMs, signal);
    }
    await Promise.all(this.#leftovers.values());
  }

  #join(signal: AbortSignal): Promise<WorkerLease> {
    const { connection } = this.#context;
    const body = { ...this.#fields, id: this.id, ttlMs: WORKER_TTL_MS, waitMs: WAIT_MS };
    // The request is safe to repeat, because a lease whose answer was lost is never renewed, and so expires.
    const input = { path: { group: this.#group }, body, idempotent: true, signal, timeoutMs: WAIT_MS + TTL_MS / 2 };
    const join = (): Promise<unknown> => connection.request('post', '/v1/sharding/{group}/workers', input);
    return untilAnswered(connection, signal, join) as Promise<WorkerLease>;
  }

  /** Serves shards under one lease. */
  async #hold(shards: LeasedShards, stopping: AbortSignal): Promise<void> {
    this.#shards = shards;
    const kept = shards.keep();
    await unlessAborted(kept, stopping).catch(() => shards.stopShards());
    // Another worker can have the shards as soon as this one leaves, so their handlers must have ended by then.
    const handled = Promise.race([kept, Promise.all(this.#leftovers.values())]);
    await unlessAborted(handled, this.#context.closed).catch(() => undefined);
    await shards.leave();
  }
}
