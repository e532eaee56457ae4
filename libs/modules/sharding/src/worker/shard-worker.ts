import { type Client, ClientClosedError, InvalidOptionError } from '@corral/client';
import { checkFunction, checkOneOf, checkOptionNames, logWarnings } from '@corral/client/internal';
import { describeError, type Logger, type OptionNames } from '@corral/primitives';
import { type Grant, Mutex } from '@corral/recipes';
import { checkProcessReference, ownHostName, PROCESS_REFERENCE_OPTIONS } from '@corral/recipes/internal';
import { keepTrying, onAbort, pause, type RetryPolicy } from '@corral/timing';
import { type ControllerOptions, ShardController } from '../controller/shard-controller.js';
import { checkAmount, checkAmounts, checkFlag, checkTexts } from '../model/check-values.js';
import { staysInGroup, type Worker } from '../model/worker.js';
import { decodeRoster } from '../znodes/data.js';
import { checkName, Layout } from '../znodes/layout.js';
import type { ServeOptions, ShardHandler } from './shard-run.js';
import type { Leftovers } from './shard-runs.js';
import { WorkerSession } from './worker-session.js';

/** After an error of the server, such as a missing permission, which an operator may correct. */
const RETRY_MS = 5000;

type Handlers = ServeOptions & { readonly handler: ShardHandler };

export interface DrainOptions {
  /**
   * How long other workers may take to acquire the shards. After that, the remaining shards are released without a new owner. Default:
   * 30,000.
   */
  readonly moveTimeoutMs?: number;
  /** @internal Leaves the shards in place if the group has `patienceMs`, because a process with this id may return. */
  readonly mayReturn?: boolean;
}

/**
 * A process that serves shards of a group.
 *
 * ```ts
 * const worker = new ShardWorker(client, 'indexer', { id: 'w7' });
 * await worker.serve(async ({ shard, signal }) => { … });
 * ```
 *
 * | Event at a worker | Its shards |
 * | --- | --- |
 * | The connection drops | Stay. Without a reconnect, their signals abort before the session can expire |
 * | It crashes or stalls | Move after the session timeout plus `patienceMs` |
 * | More than `lostWorkersMax` of the workers vanish at once | Move after 30 s, or after `patienceMs` if that is longer |
 * | It restarts with the same id within `patienceMs` | Return to it |
 * | `drain()` | Move to other workers first, for up to `moveTimeoutMs` (30 s) |
 * | `stop()` | Are released, and `patienceMs` starts |
 * | A handler throws | Stay; the handler is retried with backoff. They count as not served until a call has lasted 30 s |
 * | A handler returns | Stay; the handler is not called again |
 * | A handler ignores its signal | Cannot move until it returns or the session ends. This is reported after 10 s, and `reassign()` of the group then moves it |
 * | The ensemble is unreachable | Their signals abort. `ShardMap` keeps its last state and is `isStale` |
 *
 * @example
 * ```ts
 * import { once } from 'node:events';
 * import { Client } from '@corral/client';
 * import { ShardWorker } from '@corral/sharding';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * await new ShardWorker(client, 'indexer', { id: 'w1' }).serve(async ({ shard, signal }) => {
 *   console.log('serving', shard);
 *   await once(signal, 'abort');
 * });
 * ```
 */
export class ShardWorker {
  readonly id: string;
  readonly #client: Client;
  readonly #group: string;
  readonly #layout: Layout;
  readonly #seat: Mutex;
  readonly #controller: ShardController | undefined;
  readonly #logger: Logger;
  readonly #stopping = new AbortController();
  readonly #leftovers: Leftovers = new Map();
  #worker: Worker;
  #session: WorkerSession | undefined;
  #serving: Promise<void> | undefined;

  /** @throws InvalidOptionError */
  constructor(client: Client, group: string, options: ShardWorkerOptions) {
    const { controls = true, logger = logWarnings, root, wallClockMs, ...worker } = checkWorkerOptions(options);
    this.#client = client;
    this.#group = group;
    this.#layout = new Layout(group, { root });
    this.#seat = new Mutex(client, this.#layout.worker(worker.id));
    this.#controller = controls
      ? new ShardController(client, group, { id: worker.id, logger, root, wallClockMs })
      : undefined;
    this.#logger = logger;
    this.#worker = { ...worker, host: worker.host ?? ownHostName() };
    this.id = worker.id;
  }

  /**
   * Calls the handler for each shard that this worker owns, until `stop()` is called or the client is closed. The promise never rejects.
   * This worker waits while another process, or a session that has not ended yet, has the same id.
   * @throws InvalidOptionError
   */
  serve(handler: ShardHandler, options: ServeOptions = {}): Promise<void> {
    checkFunction('handler', handler);
    const { prepare } = checkOptionNames(options, { condition: true, onMissingGroup: true, prepare: true });
    if (prepare !== undefined) checkFunction('prepare', prepare);
    return (this.#serving ??= this.#serve({ ...options, handler }));
  }

  /** Changes what the controller knows about this worker, for example the load of its shards. @throws InvalidOptionError */
  update(changes: WorkerChanges): void {
    this.#worker = { ...this.#worker, ...checkWorkerChanges(changes) };
    this.#session?.update();
  }

  /** Moves all shards to other workers, and stops when they have moved or the timeout has passed. @throws InvalidOptionError */
  async drain(options: DrainOptions = {}): Promise<void> {
    const { mayReturn, moveTimeoutMs = 30_000 } = checkOptionNames(options, { mayReturn: true, moveTimeoutMs: true });
    checkAmount('moveTimeoutMs', moveTimeoutMs);
    this.update(mayReturn === true ? { readiness: 'stopping' } : { isDraining: true });
    const over = new AbortController();
    const timeIsUp = pause(this.#client.lifetime.timers, moveTimeoutMs, over.signal);
    await Promise.race([this.#moved(over.signal).catch(() => timeIsUp), timeIsUp]);
    over.abort();
    await this.stop();
  }

  /** Resolves when all shards have moved, or no other worker is there to have them: all of a service may stop at once. */
  async #moved(signal: AbortSignal): Promise<void> {
    for await (const znode of this.#client.watchData(this.#layout.roster, { signal })) {
      const roster = (znode && decodeRoster(znode.data)) ?? [];
      const own = roster.find(({ id }) => id === this.id);
      if (own === undefined) {
        await this.#session?.emptied();
        return;
      }
      if (!roster.some(staysInGroup)) return;
    }
  }

  /**
   * Aborts the signals of all shards, waits until the handlers have ended, and releases the shards. A worker that starts with the same id
   * within the group's `patienceMs` gets them back. If a handler does not end, closing the client releases the shards anyway.
   */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#serving;
  }

  async #serve(handlers: Handlers): Promise<void> {
    const { signal } = this.#stopping;
    const controlling = this.#controller?.run({ signal });
    const retries: RetryPolicy = {
      timers: this.#client.lifetime.timers,
      signal,
      pauseMs: RETRY_MS,
      isFinal: (error) => error instanceof ClientClosedError,
      log: (error) =>
        this.#logger('warn', 'failed to serve shards', { group: this.#group, cause: describeError(error) }),
    };
    await keepTrying(retries, async () => {
      while (!signal.aborted) {
        const { onMissingGroup } = handlers;
        if (onMissingGroup && !(await this.#client.exists(this.#layout.definition, { signal }))) await onMissingGroup();
        await this.#hold(await this.#acquireSeat(signal), handlers);
      }
    });
    await Promise.all([controlling, this.#handlersEnded()]);
  }

  async #acquireSeat(signal: AbortSignal): Promise<Grant> {
    const seat = await this.#seat.tryAcquire({ signal });
    if (seat !== undefined) return seat;
    this.#logger('warn', 'waiting for the end of another process with this id', { group: this.#group, id: this.id });
    return this.#seat.acquire({ signal });
  }

  async #handlersEnded(): Promise<void> {
    await Promise.all(this.#leftovers.values());
  }

  /** Serves shards in one session. */
  async #hold(grant: Grant, handlers: Handlers): Promise<void> {
    const session = new WorkerSession({
      client: this.#client,
      orderPath: this.#layout.order(this.id),
      grant,
      ...handlers,
      worker: () => this.#worker,
      leftovers: this.#leftovers,
      onProblem: this.#noteProblem,
      logger: this.#logger,
    });
    this.#session = session;
    const stop = onAbort(this.#stopping.signal, () => {
      session.end('released');
    });
    try {
      await session.run();
    } finally {
      stop();
      if (!grant.isHeld && !this.#stopping.signal.aborted)
        this.#logger('warn', 'lost all shards, and will join the group again', { group: this.#group });
      // Another worker can have the shards as soon as this one gives up its session.
      if (grant.isHeld) await this.#handlersEnded();
      await grant.release();
    }
  }

  readonly #noteProblem = (shard: string, problem: string | undefined): void => {
    if (problem !== undefined) this.#logger('warn', 'failed to serve shard', { group: this.#group, shard, problem });
  };
}

export interface ShardWorkerOptions extends Omit<Worker, 'awaySinceMs'>, Omit<ControllerOptions, 'id'> {
  /** Whether this process can be elected as the controller of the group. At least one process must be electable. Default: `true`. */
  readonly controls?: boolean;
}

/** What a worker may change about itself while it runs. */
export type WorkerChanges = Partial<Omit<Worker, 'id' | 'incarnation' | 'host' | 'awaySinceMs'>>;

const CHANGES: OptionNames<WorkerChanges> = {
  zone: true,
  weight: true,
  tags: true,
  capacities: true,
  shardLoads: true,
  isDraining: true,
  readiness: true,
};
const OPTIONS: OptionNames<ShardWorkerOptions> = {
  ...CHANGES,
  ...PROCESS_REFERENCE_OPTIONS,
  id: true,
  controls: true,
  logger: true,
  root: true,
  wallClockMs: true,
};

/** @throws InvalidOptionError */
export function checkWorkerOptions(options: ShardWorkerOptions | undefined): ShardWorkerOptions {
  if (options === undefined)
    throw new InvalidOptionError('id', "is missing: give the worker a name, such as { id: 'w1' }");
  const { controls, id, logger, wallClockMs } = checkOptionNames(options, OPTIONS);
  checkName('id', id);
  checkProcessReference(options);
  checkFlag('controls', controls);
  if (logger !== undefined) checkFunction('logger', logger);
  if (wallClockMs !== undefined) checkFunction('wallClockMs', wallClockMs);
  checkValues(options);
  return options;
}

/** @throws InvalidOptionError */
export function checkWorkerChanges(changes: WorkerChanges): WorkerChanges {
  checkValues(checkOptionNames(changes, CHANGES));
  return changes;
}

function checkValues(changes: WorkerChanges): void {
  const { capacities = {}, isDraining, shardLoads = {}, tags = [], weight = 1, zone = '' } = changes;
  if (typeof zone !== 'string') throw new InvalidOptionError('zone', 'must be a text');
  checkTexts('tags', tags);
  checkFlag('isDraining', isDraining);
  if (changes.readiness !== undefined) checkOneOf('readiness', changes.readiness, ['not-ready', 'stopping']);
  checkAmount('weight', weight);
  checkAmounts('capacities', capacities);
  checkAmounts('shardLoads', shardLoads);
}
