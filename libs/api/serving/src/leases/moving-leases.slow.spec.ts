import { OpCode } from '@corral/model';
import { RegistryStage } from '@corral/registry/testing';
import { kill, LEASES, listAsEarlierPlatform, type Platform, platformOn } from '@corral/serving/testing';
import { describe, expect, it, jest } from '@jest/globals';
import { LeaseKeeper } from './lease-keeper.js';

const TTL_MS = 12_000;
const BEAT_MS = TTL_MS / 3;

/** A stage that counts the requests of all clients, apart from their pings. */
class CountingStage extends RegistryStage {
  readonly requests: OpCode[];

  constructor() {
    const requests: OpCode[] = [];
    super({ memberCount: 1, onRequest: (type) => void (type === OpCode.ping || requests.push(type)) });
    this.requests = requests;
  }

  async grant({ leases }: Platform, count: number, ttlMs = TTL_MS, owner?: string): Promise<string[]> {
    const one = (index: number) =>
      leases.grant({ service: `web-${index % 2}`, id: `i${index}`, address: '127.0.0.1', port: 80 }, ttlMs, { owner });
    const granted = await this.result(Promise.all(Array.from({ length: count }, (_, index) => one(index))));
    return granted.map(({ leaseId }) => leaseId);
  }

  /** Renews the leases so many times, at the platform that `at` chooses for each round. */
  async beat(leaseIds: readonly string[], count: number, at: (round: number) => Platform, everyMs = BEAT_MS) {
    for (let round = 0; round < count; round += 1) {
      await this.ensemble.pass(everyMs);
      await this.result(Promise.all(leaseIds.map((leaseId) => at(round).leases.renew(leaseId))));
    }
  }

  async running({ client }: Platform): Promise<number> {
    return (await this.result(client.children(LEASES))).length;
  }
}

describe('clients that move to another platform', () => {
  it.each(['dies', 'stops', 'stays'])(
    'cost less than a twentieth of a request each if their first one %s',
    async (how) => {
      const stage = new CountingStage();
      const [first, second, third] = [await platformOn(stage), await platformOn(stage), await platformOn(stage)];
      const leaseIds = await stage.grant(first, 600);
      await stage.beat(leaseIds, 4, () => first);
      stage.requests.length = 0;
      if (how === 'dies') kill(stage, first);
      if (how === 'stops') await stage.result(first.leases.stop());
      await stage.beat(leaseIds, 6, () => second);
      expect(stage.requests.length).toBeLessThanOrEqual(how === 'stays' ? 60 : 30);
      expect(await stage.running(third)).toBe(600);
      await stage.ensemble.pass(TTL_MS + 1000);
      expect(await stage.running(third)).toBe(0);
    },
  );

  it('cost no write each if all platforms die, and are replaced before their sessions end', async () => {
    const stage = new CountingStage();
    const old = [await platformOn(stage), await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(old[0]!, 600);
    await stage.beat(leaseIds, 3, (round) => old[round]!);
    const fresh = [await platformOn(stage), await platformOn(stage), await platformOn(stage)];
    await stage.beat(leaseIds, 1, () => fresh[0]!);
    stage.requests.length = 0;
    for (const platform of old) kill(stage, platform);
    await stage.beat(leaseIds, 6, () => fresh[0]!);
    expect(stage.requests.filter((type) => type === OpCode.setData || type === OpCode.multi).length).toBeLessThan(30);
    expect(await stage.running(fresh[1]!)).toBe(600);
  });

  it('get back no more time than a short interruption of their platform has taken', async () => {
    const stage = new CountingStage();
    const platform = await platformOn(stage, {}, 10_000);
    await stage.grant(platform, 1);
    await stage.ensemble.pass(TTL_MS - 2000);
    await stage.running(platform);
    stage.ensemble.drop(platform.client);
    await stage.ensemble.pass(4000);
    expect(await stage.running(platform)).toBe(0);
  });

  it('are not kept by a platform that keeps crashing while it loads', async () => {
    const stage = new CountingStage();
    const [first] = [await platformOn(stage), await platformOn(stage)];
    await stage.grant(first, 1);
    for (let start = 0; start < 4; start += 1) {
      const loading = await stage.actor();
      const children = loading.client.watchChildren.bind(loading.client);
      const never = { [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => undefined) }) };
      loading.client.watchChildren = (path, call) => (path === '/services' ? never : children(path, call));
      await stage.result(new LeaseKeeper(loading.client, loading.registry).start());
      await stage.ensemble.pass(TTL_MS / 3);
      kill(stage, loading);
    }
    expect(await stage.running(first)).toBe(0);
  });

  it('end after the ensemble has refused a roll call for a while', async () => {
    const stage = new CountingStage();
    const platforms = [await platformOn(stage), await platformOn(stage)];
    await stage.grant(platforms[0]!, 1);
    const refusals = platforms.map(({ client }) => jest.spyOn(client, 'set').mockRejectedValue(new Error('throttled')));
    await stage.ensemble.pass(TTL_MS + 1000);
    for (const refusal of refusals) refusal.mockRestore();
    await stage.ensemble.pass(TTL_MS);
    expect(await stage.running(platforms[0]!)).toBe(0);
  });

  it('keep a long lease through an outage in which all platforms lose their sessions', async () => {
    const stage = new CountingStage();
    const platforms = [await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(platforms[0]!, 20, 120_000);
    await stage.beat(leaseIds, 1, () => platforms[0]!, 110_000);
    stage.ensemble.stop();
    await stage.ensemble.pass(12_000);
    stage.ensemble.restart();
    await stage.ensemble.pass(60_000);
    expect(await stage.running(platforms[1]!)).toBe(20);
  });

  it('cost nothing once they have settled', async () => {
    const stage = new CountingStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(first, 10);
    await stage.beat(leaseIds, 5, () => second);
    stage.requests.length = 0;
    await stage.beat(leaseIds, 9, () => second);
    expect(stage.requests).toEqual([]);
  });

  it.each([BEAT_MS, TTL_MS - 500])('keep their lease if they alternate every %i ms', async (everyMs) => {
    const stage = new CountingStage();
    const platforms = [await platformOn(stage), await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(platforms[0]!, 10);
    await stage.beat(leaseIds, 12, (round) => platforms[(round % 5) % 3]!, everyMs);
    expect(await stage.running(platforms[0]!)).toBe(10);
  });

  it('keep a lease that was in doubt, at the cost of one write', async () => {
    const stage = new CountingStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(first, 1);
    await stage.beat(leaseIds, 4, () => first);
    await stage.beat(leaseIds, 1, () => second, TTL_MS - 500);
    await stage.beat(leaseIds, 6, () => second);
    expect((await stage.result(first.client.get(`${LEASES}/${leaseIds[0]}`))).stat.version).toBe(1);
  });

  it('keep their lease at a platform that has joined after the roll call', async () => {
    const stage = new CountingStage();
    const [first] = [await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(first, 8);
    await stage.beat(leaseIds, 4, () => first);
    await stage.ensemble.pass(TTL_MS - 2000);
    const late = await platformOn(stage);
    await stage.beat(leaseIds, 6, () => late, 1000);
    expect(await stage.running(first)).toBe(8);
  });

  it.each([0.4, 0.75, 0.95])('keep their lease if one platform after another stops, %d TTL apart', async (share) => {
    const stage = new CountingStage();
    const platforms: Platform[] = [];
    while (platforms.length < 6) platforms.push(await platformOn(stage));
    const leaseIds = await stage.grant(platforms[0]!, 30);
    for (const platform of platforms) {
      await stage.beat(leaseIds, 2, () => platform, (share * TTL_MS) / 2);
      if (platform !== platforms.at(-1)) await stage.result(platform.leases.stop());
    }
    expect(await stage.running(platforms.at(-1)!)).toBe(30);
  });

  it('keep their lease while their heartbeats wait at a platform that is behind', async () => {
    const stage = new CountingStage();
    let isBehind = false;
    const [first, second] = [await platformOn(stage), await platformOn(stage, { isAccepting: () => isBehind })];
    await stage.grant(first, 8);
    isBehind = true;
    await stage.ensemble.pass(50_000);
    expect(await stage.running(first)).toBe(8);
    await stage.ensemble.pass(25_000);
    expect(await stage.running(second)).toBe(0);
  });
});

describe('a platform that is still loading', () => {
  async function startLoading(stage: RegistryStage, hasHeartbeat: boolean) {
    const actor = await stage.actor();
    const neverListed = { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => undefined) }) };
    jest.spyOn(actor.registry, 'watchNames').mockReturnValue(neverListed as never);
    const leases = new LeaseKeeper(actor.client, actor.registry, {
      timers: stage.ensemble.timers,
      isAccepting: () => true,
    });
    await stage.result(leases.start());
    if (hasHeartbeat) leases.renewHeld({ service: 'web-0', id: 'i0' });
    return { ...actor, leases };
  }

  it.each([4000, 7000, 11_000])('keeps leases whose first heartbeat reaches it after %i ms', async (silenceMs) => {
    const stage = new CountingStage();
    const first = await platformOn(stage);
    await stage.beat(await stage.grant(first, 8), 3, () => first);
    const { leases } = await startLoading(stage, false);
    await stage.ensemble.pass(silenceMs);
    leases.renewHeld({ service: 'web-0', id: 'i0' });
    await stage.ensemble.pass(50_000);
    expect(await stage.running(first)).toBe(8);
    await stage.ensemble.pass(25_000);
    expect(await stage.running(first)).toBe(0);
  });

  it.each([0, 3])('keeps dead instances for only one more minute if it keeps crashing (%i beats)', async (beats) => {
    const stage = new CountingStage();
    const first = await platformOn(stage);
    await stage.beat(await stage.grant(first, 8), beats, () => first);
    for (let passedMs = 0; passedMs < 60_000 + 2 * TTL_MS; passedMs += 6000) {
      const { client } = await startLoading(stage, true);
      await stage.ensemble.pass(6000);
      stage.ensemble.cut(client);
    }
    expect(await stage.running(first)).toBe(0);
  });

  it.each([
    ['keeps the others from ending leases once a heartbeat waits for it', true, 8],
    ['delays no ending while it gets no heartbeat', false, 0],
  ])('%s', async (_title, hasHeartbeat, keptCount) => {
    const stage = new CountingStage();
    const first = await platformOn(stage);
    await stage.grant(first, 8);
    await startLoading(stage, hasHeartbeat);
    await stage.ensemble.pass(50_000);
    expect(await stage.running(first)).toBe(keptCount);
    await stage.ensemble.pass(25_000);
    expect(await stage.running(first)).toBe(0);
  });
});

describe('a dead instance', () => {
  it.each([0, 2, 4, 6, 8, 10])('leaves within twice its TTL if a platform vanishes %i s after it', async (seconds) => {
    for (const victim of [0, 1]) {
      const stage = new CountingStage();
      const platforms = [await platformOn(stage), await platformOn(stage)];
      await stage.beat(await stage.grant(platforms[0]!, 8), 4, () => platforms[0]!);
      await stage.ensemble.pass(seconds * 1000);
      stage.ensemble.cut(platforms[victim]!.client);
      await stage.ensemble.pass(2 * TTL_MS - seconds * 1000);
      expect(await stage.running(platforms[1 - victim]!)).toBe(0);
    }
  });

  it('gets no more time from a platform that returns with an old memory of it', async () => {
    const stage = new CountingStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    await stage.grant(first, 8);
    stage.ensemble.cut(first.client);
    await stage.ensemble.pass(TTL_MS);
    stage.ensemble.heal(first.client);
    await stage.ensemble.pass(first.client.sessionTimeoutMs + 3000);
    expect(await stage.running(second)).toBe(0);
  });

  it('leaves although a platform keeps crashing', async () => {
    const stage = new CountingStage();
    const steady = await platformOn(stage);
    await stage.grant(steady, 8);
    // Each platform is still listed when the next one has crashed too.
    for (let count = 0; count < 15; count += 1) {
      const crashing = await platformOn(stage);
      await stage.ensemble.pass(1000);
      stage.ensemble.cut(crashing.client);
      await stage.ensemble.pass(1000);
    }
    expect(await stage.running(steady)).toBe(0);
  });

  it('is ended with a few hundred others at a time', async () => {
    const stage = new CountingStage();
    const platform = await platformOn(stage);
    await stage.grant(platform, 600);
    const multi = platform.client.multi.bind(platform.client);
    let [underWay, peak] = [0, 0];
    jest.spyOn(platform.client, 'multi').mockImplementation((...args) => {
      peak = Math.max(peak, (underWay += 1));
      return multi(...args).finally(() => (underWay -= 1));
    });
    await stage.ensemble.pass(TTL_MS + 1000);
    expect([await stage.running(platform), peak]).toEqual([0, 256]);
  });
});

describe('the lease of a revoked token', () => {
  const HOUR_MS = 3_600_000;

  it.each([
    ['ends early', false],
    ['stays if another token renews it at another platform', true],
  ])('%s', async (_name, isRenewed) => {
    const stage = new CountingStage();
    const revocations = { names: new Set<string>() };
    const [first, second] = [await platformOn(stage, { revocations }), await platformOn(stage, { revocations })];
    const leaseIds = await stage.grant(first, 8, HOUR_MS, 'leaked');
    await stage.ensemble.pass(1000);
    revocations.names = new Set(['leaked']);
    await stage.beat(isRenewed ? leaseIds : [], 1, () => second, 20_000);
    expect(await stage.running(first)).toBe(8);
    await stage.ensemble.pass(7000);
    expect(await stage.running(first)).toBe(isRenewed ? 8 : 0);
  });

  it('ends although a platform vanishes before it has answered', async () => {
    const stage = new CountingStage();
    const revocations = { names: new Set<string>() };
    const [first, second] = [await platformOn(stage, { revocations }), await platformOn(stage, { revocations })];
    await stage.grant(first, 8, HOUR_MS, 'leaked');
    revocations.names = new Set(['leaked']);
    await stage.ensemble.pass(24_000);
    stage.ensemble.cut(second.client);
    await stage.ensemble.pass(30_000);
    expect(await stage.running(first)).toBe(0);
  });

  it.each([
    ['ends on time if a platform that has heard it only before the revocation', false],
    ['stays if the only platform at which another token has renewed it', true],
  ])('%s returns from an outage', async (_name, isRenewed) => {
    const stage = new CountingStage();
    const revocations = { names: new Set<string>() };
    const [first, second] = [await platformOn(stage, { revocations }), await platformOn(stage, { revocations })];
    const leaseIds = await stage.grant(second, 16, HOUR_MS, 'leaked');
    await stage.ensemble.pass(1000);
    revocations.names = new Set(['leaked']);
    await stage.beat(isRenewed ? leaseIds : [], 1, () => second, 2000);
    await stage.ensemble.pass(1000);
    kill(stage, second);
    await stage.ensemble.pass(15_000);
    stage.ensemble.heal(second.client);
    await stage.ensemble.pass(12_000);
    expect(await stage.running(first)).toBe(isRenewed ? 16 : 0);
  });

  it('ends although its platform restarts, and has then never heard of the token', async () => {
    const stage = new CountingStage();
    const revocations = { names: new Set<string>() };
    const [first, second] = [await platformOn(stage, { revocations }), await platformOn(stage, { revocations })];
    const leaseIds = await stage.grant(second, 16, HOUR_MS, 'leaked');
    await stage.beat(leaseIds, 1, () => second);
    revocations.names = new Set(['leaked']);
    await stage.ensemble.pass(1000);
    await platformOn(stage);
    kill(stage, second);
    await stage.ensemble.pass(30_000);
    expect(await stage.running(first)).toBe(0);
  });

  it('ends although the only platform that knows the token is cut off while the other restarts', async () => {
    const stage = new CountingStage();
    const revocations = { names: new Set<string>() };
    const [first, second] = [await platformOn(stage, { revocations }), await platformOn(stage, { revocations })];
    await stage.grant(second, 16, HOUR_MS, 'leaked');
    await stage.ensemble.pass(1000);
    stage.ensemble.cut(first.client);
    await stage.ensemble.pass(500);
    revocations.names = new Set(['leaked']);
    await platformOn(stage);
    kill(stage, second);
    await stage.ensemble.pass(1500);
    stage.ensemble.heal(first.client);
    await stage.ensemble.pass(30_000);
    expect(await stage.running(first)).toBe(0);
  });

  it('is not read again once another platform has vouched for its rotation', async () => {
    const stage = new CountingStage();
    const revocations = { names: new Set<string>() };
    const [first, second] = [await platformOn(stage, { revocations }), await platformOn(stage, { revocations })];
    const leaseIds = await stage.grant(first, 16, HOUR_MS, 'leaked');
    revocations.names = new Set(['leaked']);
    await stage.beat(leaseIds, 6, () => second, 10_000);
    const reads = [jest.spyOn(first.client, 'get'), jest.spyOn(first.client, 'getOrUndefined')];
    await stage.beat(leaseIds, 6, () => second, 10_000);
    expect(reads.flatMap(({ mock }) => mock.calls).filter(([path]) => path.startsWith(LEASES))).toEqual([]);
    expect(await stage.running(first)).toBe(16);
  });

  it('ends at once if it is granted after the revocation', async () => {
    const stage = new CountingStage();
    const platform = await platformOn(stage, { revocations: { names: new Set(['leaked']) } });
    await stage.grant(platform, 1, HOUR_MS, 'leaked');
    expect(await stage.running(platform)).toBe(0);
  });
});

describe('a platform', () => {
  it('stays stopped although renewals were waiting', async () => {
    const stage = new CountingStage();
    const [first, second] = [await platformOn(stage), await platformOn(stage)];
    const leaseIds = await stage.grant(first, 300);
    await listAsEarlierPlatform(stage, first.client);
    const renewals = Promise.allSettled(leaseIds.map((leaseId) => second.leases.renew(leaseId)));
    await stage.result(second.leases.stop());
    await stage.result(renewals);
    await stage.ensemble.pass(1000);
    expect(first.registry.membership.living).not.toContain(second.registry.membership.id);
  });

  it('does not list all leases when a service appears', async () => {
    const stage = new CountingStage();
    const platform = await platformOn(stage);
    await stage.ensemble.pass(1000);
    const children = jest.spyOn(platform.client, 'children');
    await stage.grant(platform, 3);
    await stage.ensemble.pass(1000);
    expect(children.mock.calls.filter(([path]) => path === LEASES)).toEqual([]);
  });

  it('deregisters an instance in one write', async () => {
    const stage = new CountingStage();
    const platform = await platformOn(stage);
    const leaseIds = await stage.grant(platform, 3);
    await stage.result(platform.leases.revoke(leaseIds[0]!));
    const lastZxid = async (): Promise<number> => (await stage.result(platform.client.get(LEASES))).stat.pzxid;
    const before = await lastZxid();
    await stage.result(platform.leases.revoke(leaseIds[2]!));
    expect(await lastZxid()).toBe(before + 1);
  });
});
