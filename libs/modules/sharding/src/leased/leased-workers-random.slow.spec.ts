/** Remote workers beside one with a session, while connections break, and reports are lost, late and repeated. */
import { expect, it } from '@jest/globals';
import type { Client } from '@corral/client';
import fc from 'fast-check';
import { GrantLeases } from '@corral/serving';
import { LeaseEndedError } from '@corral/presence';
import type { Holding } from '../protocol/group-state.js';
import { type Actor, GROUP, ShardingStage } from '../sharding-stage.fake.js';
import { type LeasedWorker, LeasedWorkers } from './leased-workers.js';

const TTL_MS = 6000;
const RUN_COUNT = 2;
const STEPS = 80;

interface Platform {
  readonly client: Client;
  readonly leases: GrantLeases;
  readonly workers: LeasedWorkers;
}

/** A program that serves what it was told, until it is told otherwise or its lease is over by its own clock. */
class Remote {
  /** Requests that arrive once more, some time. */
  readonly late: (() => void)[] = [];
  readonly #has = new Map<string, Holding>();
  acquiredCount = 0;
  #lease: LeasedWorker['lease'] | undefined;
  #version = 0;
  #endsAtMs = 0;
  #isJoining = false;

  constructor(
    readonly id: string,
    private readonly stage: ShardingStage,
    client: Client,
  ) {
    // The judge of the stage sees it like any other worker.
    const get = (shard: string): Holding | undefined => {
      this.look();
      return this.#has.get(shard);
    };
    stage.actors.push({ id, client, owned: { get } } as unknown as Actor);
  }

  /** Reports at a platform, or joins there. `isLost`: no answer arrives. */
  ask({ workers }: Platform, isLost: boolean): void {
    const lease = this.#lease;
    if (lease === undefined) {
      if (!this.#isJoining) void this.#join(workers);
      return;
    }
    const askedAtMs = this.stage.wallClockMs();
    const report = { version: this.#version, worker: { id: this.id }, holdings: new Map(this.#has) };
    const send = async (): Promise<void> => {
      const { version } = await workers.report(lease, report);
      const ordered = await workers.ordered(lease);
      if (isLost || this.#lease !== lease || version < this.#version) return;
      this.#version = version;
      this.#endsAtMs = Math.max(askedAtMs + TTL_MS, this.#endsAtMs);
      this.#obey(ordered ?? new Map());
    };
    send().catch((error: unknown) => {
      if (error instanceof LeaseEndedError && this.#lease === lease) this.#lease = undefined;
    });
    this.late.push(() => void workers.report(lease, report).catch(() => undefined));
  }

  async #join(workers: LeasedWorkers): Promise<void> {
    this.#isJoining = true;
    const joined = await workers.join(GROUP, { id: this.id }, { ttlMs: TTL_MS }).catch(() => undefined);
    if (joined !== undefined) ({ lease: this.#lease, version: this.#version } = joined);
    this.#isJoining = false;
  }

  #obey(ordered: ReadonlyMap<string, Holding>): void {
    this.look();
    if (this.stage.wallClockMs() >= this.#endsAtMs) return;
    for (const [shard, { epoch }] of this.#has) if (ordered.get(shard)?.epoch !== epoch) this.#has.delete(shard);
    for (const [shard, holding] of ordered) {
      if (this.#has.has(shard)) continue;
      const owner = this.stage.actors.find(({ owned }) => owned.get(shard) !== undefined);
      if (owner !== undefined) this.stage.violations.push(`${this.id} gets ${shard} while ${owner.id} owns it`);
      this.#has.set(shard, holding);
      this.acquiredCount += 1;
    }
  }

  /** Its work looks at the time. */
  private look(): void {
    if (this.stage.wallClockMs() >= this.#endsAtMs) this.#has.clear();
  }
}

/** What a step does beside a report, by chance. */
const step = fc.record({
  platform: fc.nat(1),
  remote: fc.nat(1),
  isSilent: fc.nat(3).map((number) => number === 0),
  isLost: fc.nat(4).map((number) => number === 0),
  event: fc.oneof(
    { weight: 10, arbitrary: fc.constant('none') },
    { weight: 8, arbitrary: fc.constantFrom('late', 'late', 'drain', 'undrain', 'heal') },
    { weight: 1, arbitrary: fc.constantFrom('cut', 'pause') },
  ),
  worker: fc.constantFrom('w1', 'r0', 'r1'),
  passMs: fc.nat(1000),
});

it('no shard has two owners, whatever is lost, late or cut off', async () => {
  let acquiredCount = 0;
  const steps = fc.array(step, { minLength: STEPS, maxLength: STEPS, size: 'max' });
  const property = fc.asyncProperty(steps, async (happenings) => {
    const stage = await ShardingStage.open({ patienceMs: 0 });
    await stage.worker('w1');
    const platforms: Platform[] = [];
    for (let at = 0; at < 2; at += 1) {
      const client = await stage.ensemble.connect();
      const leases = new GrantLeases(client);
      leases.start();
      platforms.push({ client, leases, workers: new LeasedWorkers(client, leases) });
    }
    const remotes = platforms.map(({ client }, at) => new Remote(`r${at}`, stage, client));
    for (const { event, isLost, isSilent, passMs, platform: at, remote: id, worker } of happenings) {
      const [platform, remote] = [platforms[at]!, remotes[id]!];
      if (!isSilent) remote.ask(platform, isLost);
      if (event === 'late') remote.late.at(-1 - (passMs % 20))?.();
      if (event === 'cut') stage.ensemble.cut(platform.client);
      if (event === 'heal') for (const { client } of platforms) stage.ensemble.heal(client);
      if (event === 'drain') void stage.group.drain(worker).catch(() => undefined);
      if (event === 'undrain') void stage.group.undrain(worker).catch(() => undefined);
      await stage.ensemble.pass(event === 'pause' ? 2 * TTL_MS : passMs);
    }
    for (const { client, leases } of platforms) {
      stage.ensemble.heal(client);
      leases.stop();
    }
    await stage.close();
    acquiredCount += remotes.reduce((sum, each) => sum + each.acquiredCount, 0);
    expect(stage.violations).toEqual([]);
  });
  await fc.assert(property, { numRuns: RUN_COUNT, seed: 1, endOnFailure: true });
  expect(acquiredCount).toBeGreaterThan(20 * RUN_COUNT);
}, 60_000);
