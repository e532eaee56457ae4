import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Client } from '@corral/client';
import { GrantLeases } from '@corral/serving';
import { LeaseEndedError } from '@corral/presence';
import { deleteGroup } from '../group/delete-group.js';
import { type Actor, GROUP, PATIENCE_MS, ShardingStage } from '../sharding-stage.fake.js';
import type { Holdings } from '../protocol/group-state.js';
import { type LeasedWorker, LeasedWorkers } from './leased-workers.js';

const TTL_MS = 6000;
/** How long after the time of a lease it is ended at the latest. */
const LATE_MS_MAX = 1500;

let stage: ShardingStage;
let w1: Actor;
let client: Client;
let leases: GrantLeases;
let workers: LeasedWorkers;

beforeEach(async () => {
  stage = await ShardingStage.open();
  w1 = await stage.worker('w1');
  client = await stage.ensemble.connect();
  leases = new GrantLeases(client);
  leases.start();
  workers = new LeasedWorkers(client, leases);
});

afterEach(async () => {
  expect(stage.violations).toEqual([]);
  leases.stop();
  await stage.close();
});

/** A program in another language: it knows what it was told, and reports what it has. */
class Remote {
  #version = 0;
  lease!: LeasedWorker['lease'];
  has: Holdings = new Map();

  constructor(readonly id: string) {}

  async join(): Promise<void> {
    const joined = (await stage.done(workers.join(GROUP, { id: this.id }, { ttlMs: TTL_MS })))!;
    ({ lease: this.lease, version: this.#version } = joined);
    await stage.ensemble.settle();
  }

  async ordered(): Promise<Holdings> {
    return (await stage.done(workers.ordered(this.lease))) ?? new Map();
  }

  async report(holdings = this.has, version = this.#version): Promise<boolean> {
    const report = { version, worker: { id: this.id }, holdings };
    const outcome = await stage.done(workers.report(this.lease, report));
    this.#version = outcome.version;
    await stage.ensemble.settle();
    return outcome.isAccepted;
  }

  /** Does what it is told, until there is nothing more to do. */
  async obey(): Promise<void> {
    for (let last = -1; last !== this.has.size;) {
      last = this.has.size;
      this.has = await this.ordered();
      await this.report();
    }
  }

  get version(): number {
    return this.#version;
  }
}

async function joined(id = 'remote'): Promise<Remote> {
  const remote = new Remote(id);
  await remote.join();
  await remote.obey();
  return remote;
}

describe('a worker with a lease', () => {
  it('has its part of the shards, each with a higher epoch than the owner before', async () => {
    const before = new Map([...w1.owned].map(([shard, { fence }]) => [shard, fence.token]));
    const remote = await joined();
    expect([remote.has.size, w1.owned.size]).toEqual([6, 6]);
    for (const [shard, { epoch }] of remote.has) {
      expect(w1.owned.has(shard)).toBe(false);
      expect(epoch).toBeGreaterThan(before.get(shard)!);
    }
  });

  it('keeps them as long as it reports, and no other worker gets them before its time is over', async () => {
    const remote = await joined();
    for (let turn = 0; turn < 4; turn += 1) {
      await stage.ensemble.pass(TTL_MS * 0.9);
      await remote.report();
    }
    await stage.ensemble.pass(TTL_MS);
    expect(w1.owned.size).toBe(6);
    await stage.ensemble.pass(LATE_MS_MAX + PATIENCE_MS);
    expect(w1.owned.size).toBe(12);
    await expect(remote.ordered()).rejects.toBeInstanceOf(LeaseEndedError);
    await expect(remote.report()).rejects.toBeInstanceOf(LeaseEndedError);
  });

  it('gives up a shard only when it says so', async () => {
    const remote = await joined();
    await stage.done(stage.group.drain('remote'));
    await stage.ensemble.settle();
    expect([(await remote.ordered()).size, w1.owned.size]).toEqual([0, 6]);
    const [[shard, holding]] = [...remote.has] as [[string, never]];
    await remote.report(new Map([[shard, holding]]));
    expect([w1.owned.size, w1.owned.has(shard)]).toEqual([11, false]);
    await remote.report(new Map());
    expect(w1.owned.size).toBe(12);
  });

  it('has not given up a shard because an old report arrives late', async () => {
    const remote = new Remote('remote');
    await remote.join();
    const { version } = remote;
    await remote.obey();
    const { has, version: last } = remote;
    // It is sent again after a lost reply.
    expect(await remote.report(has, last - 1)).toBe(true);
    await stage.done(stage.group.drain('remote'));
    await stage.ensemble.settle();
    expect(await remote.report(new Map(), version)).toBe(false);
    expect(w1.owned.size).toBe(6);
    // The answer had the version of now.
    await remote.report(has);
    expect(w1.owned.size).toBe(6);
    await remote.report(new Map());
    expect(w1.owned.size).toBe(12);
  });

  it('can report at any process', async () => {
    const remote = await joined();
    const other = await stage.ensemble.connect();
    const otherLeases = new GrantLeases(other);
    otherLeases.start();
    const before = workers;
    for (let turn = 0; turn < 4; turn += 1) {
      workers = turn % 2 === 0 ? new LeasedWorkers(other, otherLeases) : before;
      await remote.report();
      await stage.ensemble.pass(TTL_MS * 0.9);
    }
    otherLeases.stop();
    expect(w1.owned.size).toBe(6);
  });

  it('is one process at a time', async () => {
    const remote = await joined();
    const again = { id: 'remote' };
    expect(await stage.done(workers.join(GROUP, again, { ttlMs: TTL_MS }))).toBeUndefined();
    await stage.done(workers.leave(remote.lease));
    await stage.done(workers.leave(remote.lease));
    const next = await joined();
    // It is back in time, and has its own shards again.
    expect([...next.has.keys()].sort()).toEqual([...remote.has.keys()].sort());
  });
});

it('a group is deleted when it has no workers, and stays so', async () => {
  const remote = await joined();
  await expect(stage.done(deleteGroup(client, GROUP))).rejects.toThrow('stop remote, w1 first');
  await stage.done(workers.leave(remote.lease));
  await stage.done(w1.worker.stop());
  await stage.done(deleteGroup(client, GROUP));
  await stage.ensemble.pass(PATIENCE_MS);
  expect(await stage.done(client.children('/sharding'))).toEqual([]);
  await expect(stage.done(deleteGroup(client, GROUP))).rejects.toThrow('there is no group of shards indexer');
});
