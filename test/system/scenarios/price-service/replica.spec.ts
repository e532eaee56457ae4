import { expect, it } from '@jest/globals';
import { Registry } from '@corral/registry';
import { until } from '../../../harness/until.js';
import { scenario } from '../support/scenario.js';

scenario('a service with replicas', 'price-service/replica', (stage) => {
  it('fails no call while a replica is replaced, and forgets one that dies', async () => {
    const pool = new Registry(stage.client).pool('pricing');
    // A pool would repeat a refused call elsewhere, so the attempts are counted.
    const failedAttempts: unknown[] = [];
    const call = () =>
      pool.call(async ({ url }) => {
        try {
          return await (await fetch(url)).text();
        } catch (error) {
          failedAttempts.push(error);
          throw error;
        }
      });
    const answering = async () => [...new Set(await Promise.all([call(), call(), call(), call()]))].sort().join(' ');
    const untilAnswering = (ids: string) => until(`answers of ${ids}`, answering, (seen) => seen === ids);

    const [a, b] = [stage.start('a'), stage.start('b')];
    await untilAnswering('a b');
    stage.start('c');
    let end: unknown;
    void a.stop('SIGTERM').then((result) => (end = result));
    while (end === undefined) await answering();
    await untilAnswering('b c');
    expect(failedAttempts).toEqual([]);
    expect(end).toMatchObject({ code: 0 });

    await stage.kill(b);
    await until(
      'the pool has one instance',
      () => Promise.resolve(pool.instances),
      ({ length }) => length === 1,
    );
    expect(await answering()).toBe('c');
    expect(failedAttempts).toEqual([]);
  });
});
