/** The features of `@corral/nest` with a session, through platforms, and with replicas of both kinds. */
import 'reflect-metadata';
import { directApi } from '@corral/api';
import { type ActiveConnection, FailoverGroup } from '@corral/failover';
import * as corral from '@corral/nest';
import { Registry } from '@corral/registry';
import { ShardGroup } from '@corral/sharding';
import { describe, expect, it } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { once } from 'node:events';
import { GRANT, restartPlatforms, start, two, type Way } from './replicas.js';

const INSTANCES = '/v1/registry/services/shop-cart/instances';
const CART = { name: 'shop-cart', address: '127.0.0.1', port: 80 };

describe.each<[Way, Way]>([
  ['platform', 'session'],
  ['session', 'platform'],
])('one replica with a %s and one with a %s', (firstWay, secondWay) => {
  it('drains until the caller has finished its call, and no longer', async () => {
    const called = await start(firstWay, { registerService: CART });
    const imports = [corral.CorralModule.forClients([{ provide: 'cart', service: 'shop-cart' }])];
    const caller = await start(secondWay, { processName: 'web-1' }, { imports });
    const pool = caller.app.get<corral.ServiceClient>('cart').unwrap<corral.ServicePool>();
    await two.stage.sleep(2000);
    const call = pool.pick();
    const closing = called.app.close();
    await two.stage.sleep(2500);
    expect((await two.apis[0].get(INSTANCES)).body.instances).toMatchObject([{ status: 'DRAINING' }]);
    expect(() => pool.pick()).toThrow(corral.NoInstanceError);
    call.done('success');
    await two.stage.sleep(400);
    expect((await two.apis[0].get(INSTANCES)).body.instances).toEqual([]);
    await two.stage.wait(closing);
    await caller.close();
  });

  it('has one leader through restarts of the platforms, and the next only after the first has stopped', async () => {
    const terms: corral.Leadership[] = [];
    let overlaps = 0;
    @Injectable()
    class Billing {
      @corral.Leader('shop-billing')
      settle(leadership: corral.Leadership) {
        overlaps += terms.filter(({ isHeld }) => isHeld).length;
        terms.push(leadership);
      }
    }
    const first = await start(firstWay, {}, { providers: [Billing] });
    const second = await start(secondWay, {}, { providers: [Billing] });
    await restartPlatforms();
    await two.stage.sleep(60_000);
    expect(terms.map(({ isHeld }) => isHeld)).toEqual([true]);
    two.stage.cluster.cutOff(first.host);
    await two.stage.cluster.until('the second leads', () => terms.length === 2);
    expect([overlaps, terms[1]!.fence.token > terms[0]!.fence.token]).toEqual([0, true]);
    two.stage.cluster.heal(first.host);
    await two.stage.sleep(20_000);
    await second.close();
    await two.stage.sleep(500);
    expect(terms.map(({ isHeld }) => isHeld)).toEqual([false, false, true]);
    await first.close();
  });

  it('moves a leadership and the next firing away from an evacuated host', async () => {
    const work: string[] = [];
    const replica = async (way: Way, host: string) => {
      @Injectable()
      class Billing {
        @corral.Leader('shop-billing')
        async settle({ signal }: corral.Leadership) {
          work.push(`${host} leads`);
          await once(signal, 'abort');
          await two.stage.clock.sleep(8000);
          work.push(`${host} has finished`);
        }
        @corral.Exclusive('shop-report', { hasSchedule: true })
        async report() {
          work.push(`${host} reports`);
        }
      }
      process.env['CORRAL_HOST_NAME'] = host;
      const started = await start(way, { registerService: CART }, { providers: [Billing] });
      delete process.env['CORRAL_HOST_NAME'];
      return { ...started, report: () => started.app.get(Billing).report() };
    };
    const replicas = [await replica(firstWay, 'web-a'), await replica(secondWay, 'web-b')];
    await two.stage.sleep(15_000);
    const { hosts } = directApi(two.stage.connectClient());
    while ((await two.stage.wait(hosts.evacuate({ host: 'web-a' }))).state !== 'safe') await two.stage.sleep(500);
    expect(work.slice(0, 2)).toEqual(['web-a leads', 'web-a has finished']);
    await two.stage.wait(Promise.all(replicas.map(({ report }) => report())));
    expect(work.slice(2).sort()).toEqual(['web-b leads', 'web-b reports']);
    await two.stage.wait(hosts.undoEvacuation({ host: 'web-a' }));
    for (const { close } of replicas) await close();
  });

  it('runs each firing of a job once, also while platforms restart', async () => {
    const runs: number[] = [];
    @Injectable()
    class Jobs {
      @corral.Exclusive('shop-cleanup', { hasSchedule: true })
      async clean(firing: number) {
        runs.push(firing);
        await two.stage.clock.sleep(300);
      }
    }
    const replicas = [
      await start(firstWay, {}, { providers: [Jobs] }),
      await start(secondWay, {}, { providers: [Jobs] }),
    ];
    const [realNow, firings] = [Date.now, [0, 1, 2, 3, 4, 5]];
    for (const firing of firings) {
      // A firing is known by the wall clock at its call, which virtual time does not move.
      Date.now = () => 1_000_000 + firing * 2000;
      const fired = Promise.all(replicas.map(({ app }) => app.get(Jobs).clean(firing)));
      Date.now = realNow;
      await two.stage.sleep(100);
      if (firing % 3 === 1) await two.platforms[firing % 2 === 1 ? 0 : 1].restart();
      expect(await two.timeOf(fired)).toBeLessThan(1900);
    }
    expect(runs).toEqual(firings);
    for (const { close } of replicas) await close();
  });

  it('shares shards without an overlap, keeps them through restarts of the platforms, and routes to their owners', async () => {
    const served: corral.OwnedShard[] = [];
    let overlaps = 0;
    const held = () => served.filter(({ signal }) => !signal.aborted);
    const indexer = (shards: number) => {
      @Injectable()
      class Indexer {
        readonly mine: corral.OwnedShard[] = [];
        @corral.ServeShards('shop-cart', { shards })
        async index(owned: corral.OwnedShard) {
          overlaps += held().filter(({ shard }) => shard === owned.shard).length;
          served.push(owned);
          this.mine.push(owned);
          await once(owned.signal, 'abort');
        }
      }
      return Indexer;
    };
    const [Old, New] = [indexer(2), indexer(4)];
    const first = await start(firstWay, { registerService: CART }, { providers: [Old] });
    const imports = [corral.CorralModule.forClients([{ provide: 'cart', service: 'shop-cart', route: String }])];
    const second = await start(secondWay, { registerService: { ...CART, port: 81 } }, { providers: [New], imports });
    await two.stage.sleep(10_000);
    const mine = () => second.app.get(New).mine.filter(({ signal }) => !signal.aborted);
    expect([held().length, mine().length]).toEqual([4, 2]);
    const startCount = served.length;
    await restartPlatforms();
    await two.stage.sleep(30_000);
    expect([served.length, held().length]).toEqual([startCount, 4]);
    const pool = second.app.get<corral.ServiceClient>('cart').unwrap<corral.ServicePool>();
    for (const key of 'abcdefgh')
      expect(pool.pick({ key }).instance.port).toBe(mine().some(({ hasKey }) => hasKey(key)) ? 81 : 80);
    two.stage.cluster.cutOff(first.host);
    await two.stage.cluster.until('the second has all shards', () => mine().length === 4);
    two.stage.cluster.heal(first.host);
    await two.stage.cluster.until('the first has shards again', () => mine().length === 2 && held().length === 4);
    await first.close();
    await two.stage.sleep(1000);
    expect([mine().length, overlaps]).toEqual([4, 0]);
    await second.close();
    expect((await two.stage.wait(new ShardGroup(two.stage.client, 'shop-cart').status())).unserved).toHaveLength(4);
  });

  it('declares its group of shards again when the tree has lost it, as after a restore', async () => {
    const served: corral.OwnedShard[] = [];
    @Injectable()
    class Indexer {
      @corral.ServeShards('shop-cart', { shards: 2 })
      index(owned: corral.OwnedShard) {
        served.push(owned);
      }
    }
    const replica = await start(firstWay, {}, { providers: [Indexer] });
    await two.stage.sleep(5000);
    await two.stage.wait(two.stage.client.deleteRecursive('/sharding/shop-cart'));
    await two.stage.sleep(15_000);
    expect(served.map(({ signal }) => signal.aborted)).toEqual([true, true, false, false]);
    await replica.close();
  });

  it('warns in the log and in the problems while two services share a job', async () => {
    const jobsWith = (name: string, scope: 'cluster' | 'service') => {
      @Injectable()
      class Jobs {
        @corral.Exclusive(name, { scope, hasSchedule: true })
        async clean() {}
      }
      return { providers: [Jobs] };
    };
    const cart = await start(
      firstWay,
      { registerService: { ...CART, drainGraceMs: 0 } },
      jobsWith('cleanup', 'service'),
    );
    const other = { registerService: { ...CART, name: 'shop-users' } };
    const users = await start(secondWay, other, jobsWith('shop-cart.cleanup', 'cluster'));
    const problems = async (): Promise<unknown> => (await two.apis[1].get('/v1/overview/problems')).body.problems;
    // All applications of a process log to the logger of the last one.
    expect(users.warnings.filter((line) => line.startsWith('another service uses the same name'))).toHaveLength(1);
    await restartPlatforms();
    const text = expect.stringContaining('the job shop-cart.cleanup is used by the services shop-cart and shop-users');
    expect(await problems()).toMatchObject([
      { kind: 'service', name: 'shop-cart', text },
      { kind: 'service', name: 'shop-users', text },
    ]);
    await cart.close();
    // A platform that has crashed keeps its users listed until its session has expired.
    await two.stage.sleep(15_000);
    expect(await problems()).toEqual([]);
    await users.close();
  });
});

describe('through a platform', () => {
  it('stays registered through restarts, is degraded but ready during an outage, and recovers', async () => {
    const { app, close } = await start('platform', { registerService: CART });
    const health = () => ({
      ...app.get(corral.CorralHealthIndicator).check().corral,
      ready: app.get(corral.CorralReadinessIndicator).check().corral.status,
    });
    const [before] = (await two.apis[0].get(INSTANCES)).body.instances;
    await restartPlatforms();
    await two.stage.sleep(20_000);
    expect((await two.apis[0].get(INSTANCES)).body.instances).toMatchObject([{ lease: before.lease }]);
    for (const platform of two.platforms) platform.crash();
    await two.stage.sleep(20_000);
    expect(health()).toMatchObject({ status: 'up', isDegraded: true, connection: 'suspended', ready: 'up' });
    await two.platforms[1].start();
    await two.stage.sleep(20_000);
    expect(health()).toMatchObject({ status: 'up', isDegraded: false, registration: 'registered' });
    await close();
  });

  it('is neither live nor ready with a token that was never accepted, until it is', async () => {
    const { app, close } = await start('platform', {}, {}, 'late');
    expect(app.get(corral.CorralHealthIndicator).check().corral).toMatchObject({
      status: 'down',
      refusal: expect.stringContaining('token'),
    });
    two.tokens.add({ name: 'late', grants: [GRANT] });
    await two.stage.sleep(10_000);
    expect(app.get(corral.CorralHealthIndicator).check().corral).toMatchObject({ status: 'up', isDegraded: false });
    await close();
  });

  it('leads at once with a token that covers only the names of its service', async () => {
    let terms = 0;
    @Injectable()
    class Billing {
      @corral.Leader('billing')
      settle() {
        terms += 1;
      }
    }
    const uses = { jobScope: undefined, registerService: { ...CART, drainGraceMs: 0 } };
    const { close, warnings } = await start('platform', uses, { providers: [Billing] });
    expect([terms, warnings]).toEqual([1, []]);
    await close();
  });

  it('follows the active of a failover group', async () => {
    const imports = [corral.CorralModule.forActive([{ provide: 'db', group: 'shop-db', connect: ({ id }) => id }])];
    const { app, close } = await start('platform', {}, { imports });
    const stops = ['a', 'b'].map(() => new AbortController());
    for (const [index, id] of ['a', 'b'].entries()) {
      void new FailoverGroup(two.stage.connectClient(), 'shop-db', { id }).serve({ signal: stops[index]!.signal });
      await two.stage.sleep(1000);
    }
    const active = () => two.stage.wait(app.get<ActiveConnection<string>>('db').get());
    expect(await active()).toBe('a');
    stops[0]!.abort();
    await two.stage.sleep(1000);
    expect(await active()).toBe('b');
    await close();
  });

  it('offers the Api instead of the classes that require a session', async () => {
    const { app, close } = await start('platform', { registerService: { ...CART, drainGraceMs: 0 } });
    expect(() => app.get(Registry).pool('shop-cart')).toThrow('inject CorralApi');
    expect(await two.stage.wait(app.get(corral.CorralApi).registry.services())).toEqual({ services: ['shop-cart'] });
    await close();
  });

  it('fails the start for what requires a session', async () => {
    @Injectable()
    class Primary {
      @corral.RunWhileActive('shop-db', { root: '/other' })
      async serve() {}
    }
    await expect(start('platform', {}, { providers: [Primary] })).rejects.toThrow(
      /root.* does not work through a platform/,
    );
    const named = {
      processName: 'pod-a',
      registerService: { ...CART, id: 'cart-7' },
      config: { namespace: 'shop', application: 'cart' },
    };
    await expect(start('platform', named)).rejects.toThrow('must have the same name');
  });
});
