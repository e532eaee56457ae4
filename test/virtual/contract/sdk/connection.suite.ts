import { describe, expect, it } from '@jest/globals';
import { start, two } from './replicas.js';

const cart = (id: string) => ({ service: 'shop-cart', id, address: '127.0.0.1', port: 80 });
const LOCK = { kind: 'lock', name: 'shop-till' } as const;

describe.each(['urls', 'balancer'] as const)('a service with %s', (way) => {
  it('leaves a platform that has lost the ensemble, and does not return to its older state in an outage', async () => {
    const { stage } = two;
    const [{ corral }, other] = [await start(way, 'caller'), await start('session', 'other')];
    const [config, pool] = [await stage.wait(corral.config('shop/web')), corral.pool('shop-cart')];
    const { instance } = await stage.wait(corral.api.registry.register(cart('own')));
    await stage.sleep(1000);
    two.platforms[0].cutOff();
    await stage.wait(other.corral.api.registry.register(cart('new')));
    await stage.sleep(15_000);
    const changes = [{ name: 'main', format: 'yaml', content: 'limit: 2' } as const];
    await stage.wait(corral.api.config.publish({ namespace: 'shop', application: 'web', changes }));
    await stage.sleep(1000);
    const seen = () => [pool.instances.map(({ id }) => id).sort(), config.current];
    expect([...seen(), config.isStale]).toEqual([['new', 'own'], { limit: 2 }, false]);
    await stage.sleep(60_000);
    expect(pool.instances.find(({ id }) => id === 'own')?.registeredAtMs).toBe(instance.registeredAtMs);
    two.platforms[1].cutOff();
    await stage.sleep(30_000);
    expect([...seen(), config.isStale]).toEqual([['new', 'own'], { limit: 2 }, true]);
    two.platforms[1].crash();
    await stage.sleep(60_000);
    expect(seen()).toEqual([['new', 'own'], { limit: 2 }]);
    two.platforms[0].heal();
  });
});

describe('a wait for a lock', () => {
  it('keeps its place in line behind a proxy that ends silent requests, and still ends at its limit', async () => {
    const { stage } = two;
    const [direct, proxied] = [await start('session', 'direct'), await start('balancer', 'proxied')];
    const hold = await stage.wait(direct.corral.api.coordination.acquire(LOCK));
    const order: string[] = [];
    await expect(stage.wait(proxied.corral.lock(LOCK.name, () => 0, { waitMs: 40_000 }))).rejects.toMatchObject({
      kind: 'held',
    });
    const first = proxied.corral.lock(LOCK.name, () => order.push('first'));
    await stage.sleep(1000);
    const second = direct.corral.lock(LOCK.name, () => order.push('second'));
    await stage.sleep(90_000);
    await stage.wait(Promise.all([hold.release(), first, second]));
    expect(order).toEqual(['first', 'second']);
  });

  it.each(['its connection breaks', 'its platform loses the ensemble'])('resumes when %s', async (fault) => {
    const { stage } = two;
    const [direct, proxied] = [await start('session', 'direct'), await start('balancer', 'proxied')];
    const hold = await stage.wait(direct.corral.api.coordination.acquire(LOCK));
    const waiting = proxied.corral.lock(LOCK.name, () => 'held');
    await stage.sleep(8000);
    if (fault === 'its connection breaks') for (const socket of proxied.sockets) socket.destroy();
    else two.platforms[0].cutOff();
    await stage.sleep(25_000);
    await stage.wait(hold.release());
    expect(await two.timeOf(waiting)).toBeLessThan(1000);
    two.platforms[0].heal();
  });
});

it('a start without a platform names the addresses and the remedy', async () => {
  for (const platform of two.platforms) await platform.stop();
  const { corral } = await start('urls', 'web');
  await expect(two.stage.wait(corral.config('shop/web'))).rejects.toThrow(
    new RegExp(`${two.platforms[0].url}.*CORRAL_URL.*localCopy`),
  );
});
