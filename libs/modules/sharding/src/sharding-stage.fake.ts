import type { Client } from '@corral/client';
import { TestEnsemble, type TestEnsembleOptions } from '@corral/client/testing';
import { silentLogger } from '@corral/primitives';
import { ShardGroup } from './group/shard-group.js';
import type { GroupOptions } from './model/define-group.js';
import type { OwnedShard, ShardHandler } from './worker/shard-run.js';
import { ShardWorker, type ShardWorkerOptions } from './worker/shard-worker.js';

export const GROUP = 'indexer';
export const SESSION_TIMEOUT_MS = 4000;

export const PATIENCE_MS = 10_000;

/** A worker with a process of its own. */
export interface Actor {
  readonly id: string;
  readonly client: Client;
  readonly worker: ShardWorker;
  /** Shards whose handler runs and whose signal has not aborted. */
  readonly owned: Map<string, OwnedShard>;
  /** Shards whose handler goes on although its signal has aborted. */
  readonly stuck: Set<string>;
  /** Ends the handlers of these. */
  readonly ends: Map<string, () => void>;
}

/** Workers on an ensemble of three in virtual time, and a judge who sees all of them. */
export class ShardingStage {
  readonly ensemble: TestEnsemble;
  readonly actors: Actor[] = [];
  /** For an operator. */
  group!: ShardGroup;
  /** Where two workers owned a shard at once. */
  readonly violations: string[] = [];

  constructor(options: TestEnsembleOptions = {}) {
    this.ensemble = new TestEnsemble({}, options);
  }

  static async open(options: Partial<GroupOptions> = {}, ensemble?: TestEnsembleOptions): Promise<ShardingStage> {
    const stage = new ShardingStage(ensemble);
    const client = await stage.ensemble.connect({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
    stage.group = new ShardGroup(client, GROUP, { wallClockMs: stage.wallClockMs });
    await stage.done(stage.group.create({ shards: 12, patienceMs: PATIENCE_MS, ...options }));
    return stage;
  }

  readonly wallClockMs = (): number => this.ensemble.timers.serverClock.wallClockMs();

  readonly done = <T>(promise: Promise<T>): Promise<T> => this.ensemble.result(promise);

  async worker(
    id: string,
    options: Partial<ShardWorkerOptions> = {},
    { handler, prepare }: { readonly handler?: ShardHandler; readonly prepare?: ShardHandler } = {},
  ): Promise<Actor> {
    const client = await this.ensemble.connect({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
    const worker = new ShardWorker(client, GROUP, {
      id,
      logger: silentLogger,
      wallClockMs: this.wallClockMs,
      ...options,
    });
    const actor: Actor = { id, client, worker, owned: new Map(), stuck: new Set(), ends: new Map() };
    this.actors.push(actor);
    void worker.serve(handler ?? ((shard) => this.#serve(actor, shard)), { prepare });
    await this.ensemble.settle();
    return actor;
  }

  async #serve({ ends, id, owned, stuck }: Actor, owner: OwnedShard): Promise<void> {
    const { shard, signal } = owner;
    for (const other of this.actors) {
      const rival = other.owned.get(shard);
      if (rival !== undefined) this.violations.push(`${id} gets ${shard} while ${other.id} owns it`);
    }
    owned.set(shard, owner);
    await new Promise<void>((resolve) => {
      signal.addEventListener('abort', () => {
        owned.delete(shard);
        if (stuck.has(shard)) ends.set(shard, resolve);
        else resolve();
      });
    });
  }

  /** A handler that was stuck ends. */
  release({ ends }: Actor, shard: string): void {
    ends.get(shard)!();
  }

  async close(): Promise<void> {
    for (const { client } of this.actors) this.ensemble.resume(client);
    await this.done(Promise.all(this.actors.map(({ client }) => client.close())));
  }

  /** How many shards each worker owns. */
  get counts(): Record<string, number> {
    return Object.fromEntries(this.actors.map(({ id, owned }) => [id, owned.size]));
  }

  /** As `kill -9`: nothing of the process reaches the ensemble any more. */
  kill(actor: Actor): void {
    this.ensemble.suspend(actor.client);
    this.ensemble.silence(actor.client);
    actor.owned.clear();
  }
}
