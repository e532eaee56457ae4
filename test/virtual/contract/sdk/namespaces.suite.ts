import { describe, expect, it } from '@jest/globals';
import { createServer } from 'node:http';
import { start, two } from './replicas.js';

describe.each(['urls', 'session'] as const)('a caller with %s', (way) => {
  it("calls another namespace's replicas only while its own has no such application", async () => {
    const { stage } = two;
    const server = Object.defineProperty(createServer(), 'listening', { value: true });
    const [{ corral: staging }, { corral: cart }] = [await start('session', 'staging'), await start(way, 'cart')];
    const scope = { namespace: 'shop', application: 'shop-prices' };
    await stage.wait(
      staging.api.config.publish({ ...scope, changes: [{ name: 'main', format: 'yaml', content: 'a: 1' }] }),
    );
    await stage.wait(staging.register('shop-prices', server, { address: '10.0.0.7', port: 80 }));
    await stage.wait(Promise.all([staging.config('staging/shop-prices'), cart.config('shop/cart')]));
    await stage.sleep(1000);
    const pool = cart.pool('shop-prices');
    await stage.wait(pool.ready());
    expect(() => pool.pick()).toThrow('1 outside the namespace shop');

    await stage.wait(staging.api.config.remove(scope));
    await stage.sleep(6000);
    expect(() => pool.pick()).toThrow();
    await stage.sleep(1000);
    expect(pool.pick().instance.address).toBe('10.0.0.7');
  });
});
