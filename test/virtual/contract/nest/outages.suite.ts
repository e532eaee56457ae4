/** A service behind one URL, while its platform hangs or rejects its token. */
import 'reflect-metadata';
import * as corral from '@corral/nest';
import { PlatformClient } from '@corral/platform-client';
import { describe, expect, it } from '@jest/globals';
import { Injectable, type ModuleMetadata } from '@nestjs/common';
import { once } from 'node:events';
import { GRANT, start, two } from './replicas.js';

const CART = { name: 'shop-cart', address: '127.0.0.1', port: 80, drainGraceMs: 0 };

/** Starts a replica behind a load balancer, which sends new connections to the first platform until `hang` freezes that. */
async function startBalanced(uses: corral.CorralUses, parts: ModuleMetadata) {
  let target = new URL(two.platforms[0].url);
  let misrouted: URL[] = [];
  const replica = await start(
    (host) =>
      new PlatformClient({
        urls: ['http://corral:8181'],
        token: 'service',
        timers: host.clock,
        random: host.random,
        createConnection: () => {
          const { hostname, port } = misrouted.pop() ?? target;
          return two.stage.cluster.network.connect(host, { address: hostname, port: Number(port) });
        },
      }),
    uses,
    parts,
  );
  /** Freezes the first platform. `misroutedCount` further connections still go to it. */
  const hang = (misroutedCount = 0): void => {
    misrouted = Array.from({ length: misroutedCount }, () => target);
    two.platforms[0].freeze();
    target = new URL(two.platforms[1].url);
  };
  return { ...replica, hang };
}

function leaderClass(terms: corral.Leadership[]) {
  @Injectable()
  class Billing {
    @corral.Leader('shop-billing')
    settle(leadership: corral.Leadership) {
      terms.push(leadership);
    }
  }
  return Billing;
}

describe('a service behind one URL', () => {
  it('learns of a new instance within 20 s of a hang, although it sends nothing itself', async () => {
    const imports = [corral.CorralModule.forClients([{ provide: 'cart', service: 'shop-cart' }])];
    const caller = await startBalanced({}, { imports });
    const pool = caller.app.get<corral.ServiceClient>('cart').unwrap<corral.ServicePool>();
    await two.stage.sleep(3000);
    caller.hang();
    const called = await start('session', { registerService: CART });
    await two.stage.sleep(19_500);
    expect(pool.instances).toHaveLength(1);
    two.platforms[0].resume();
    for (const { close } of [caller, called]) await close();
  });

  it('logs each outage once, also after a long rest', async () => {
    const { close, warnings } = await start('platform', { registerService: CART });
    const counts = [];
    for (let outage = 0; outage < 2; outage += 1) {
      await two.stage.sleep(60_000);
      for (const platform of two.platforms) platform.freeze();
      await two.stage.sleep(25_000);
      counts.push(warnings.filter((line) => line.includes('failed to reach Corral')).length);
      for (const platform of two.platforms) platform.resume();
    }
    expect(counts).toEqual([1, 2]);
    await two.stage.sleep(30_000);
    await close();
  });

  it('leads within 20 s of a hang of the platform at which it has waited', async () => {
    const terms: corral.Leadership[] = [];
    const providers = [leaderClass(terms)];
    const [leader, follower] = [await start('session', {}, { providers }), await startBalanced({}, { providers })];
    follower.hang();
    await leader.close();
    await two.stage.sleep(20_000);
    expect(terms.map(({ isHeld }) => isHeld)).toEqual([false, true]);
    two.platforms[0].resume();
    await follower.close();
  });

  it('stays the leader although five new connections in a row reach the platform that hangs', async () => {
    const terms: corral.Leadership[] = [];
    const leader = await startBalanced({}, { providers: [leaderClass(terms)] });
    await two.stage.sleep(3000);
    leader.hang(5);
    await two.stage.sleep(30_000);
    expect(terms.map(({ isHeld }) => isHeld)).toEqual([true]);
    two.platforms[0].resume();
    await leader.close();
  });

  it('keeps its shards although five new connections in a row reach the platform that hangs', async () => {
    const served: corral.OwnedShard[] = [];
    @Injectable()
    class Indexer {
      @corral.ServeShards('shop-cart', { shards: 2 })
      async index(owned: corral.OwnedShard) {
        served.push(owned);
        await once(owned.signal, 'abort');
      }
    }
    const worker = await startBalanced({}, { providers: [Indexer] });
    await two.stage.sleep(10_000);
    worker.hang(5);
    await two.stage.sleep(30_000);
    expect(served.map(({ signal }) => signal.aborted)).toEqual([false, false]);
    two.platforms[0].resume();
    await worker.close();
  });

  it('ends its leases when it stops while its token is rejected for a moment', async () => {
    const config = { namespace: 'shop', application: 'cart' };
    const { app } = await start('platform', { config }, { providers: [leaderClass([])] });
    two.tokens.revoke('service');
    await two.stage.sleep(1500);
    const closing = app.close();
    await two.stage.sleep(100);
    two.tokens.add({ name: 'service', grants: [GRANT] });
    await two.stage.wait(closing);
    expect((await two.apis[0].get('/v1/elections/shop-billing')).body.holders).toEqual([]);
    const subscribers = await two.apis[0].get('/v1/config/namespaces/shop/applications/cart/subscribers');
    expect(subscribers.body.subscribers).toEqual([]);
  });
});

it('keeps one successor in line, and elects another candidate if an outage has ended the first two', async () => {
  const terms: corral.Leadership[] = [];
  const replicas = [];
  for (const processName of 'abcd')
    replicas.push(await start('platform', { processName }, { providers: [leaderClass(terms)] }));
  const line = async () =>
    (await two.apis[0].get('/v1/elections/shop-billing')).body as Record<'holders' | 'waiting', { id: string }[]>;
  expect(await line()).toMatchObject({ holders: [{ id: 'a' }], waiting: [{ id: 'b' }] });
  for (const platform of two.platforms) platform.crash();
  for (const { close } of replicas.splice(0, 2)) await close();
  await two.stage.sleep(20_000);
  await two.platforms[0].start();
  await two.stage.sleep(45_000);
  const { holders, waiting } = await line();
  expect([...holders, ...waiting].map(({ id }) => id).sort()).toEqual(['c', 'd']);
  expect(terms.map(({ isHeld }) => isHeld)).toEqual([false, true]);
  for (const { close } of replicas) await close();
});
