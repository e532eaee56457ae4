/** Tests the demo mesh on any ensemble. `demo-mesh.spec.ts` runs the suite on Corral, and `test/system/apache/demo` on Apache ZooKeeper. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { RunningProgram, RunningServer } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';
import { DemoMesh } from './demo-mesh.js';

const TEST_MS_MAX = 120_000;

/** Declares the tests. They build on each other: the mesh is started once. */
export function demoMeshSuite(startServer: () => Promise<RunningServer>): void {
  let server: RunningServer;
  let mesh: DemoMesh;

  beforeAll(async () => {
    server = await startServer();
    mesh = new DemoMesh(server.clientPort);
    for (const name of ['catalog', 'catalog 2', 'pricing', 'pricing 2', 'storefront']) mesh.start(name);
  }, TEST_MS_MAX);

  afterAll(async () => {
    await mesh.stop();
    await server.stop();
  }, TEST_MS_MAX);

  it('registers itself, under the ports it got', async () => {
    const pricing = await mesh.untilRegistered('pricing', 2);
    const catalog = await mesh.untilRegistered('catalog', 2);
    expect(new Set([...pricing, ...catalog]).size).toBe(4);
    expect([...pricing, ...catalog]).not.toContain(0);
  });

  it('finds each other, and spreads the load over both instances', async () => {
    const seen = new Set<string>();
    await until(
      'answers of both catalogs and both pricings',
      async () => {
        const { catalog, pricing } = await mesh.page('products');
        return seen.add(catalog.servedBy).add(pricing.servedBy);
      },
      ({ size }) => size === 4,
    );
    const pids = ['catalog', 'catalog 2', 'pricing', 'pricing 2'].map((name) => mesh.process(name).pid);
    expect([...seen].map((servedBy) => Number(servedBy.split(' ')[1])).sort()).toEqual(pids.sort());
  });

  it('changes its behaviour with a release, and no restart', async () => {
    expect((await mesh.page('products')).products).toContainEqual({
      sku: 'saddle',
      name: 'Saddle',
      priceCents: 24_900,
    });
    const acknowledgement = await mesh.release({ percent: 20, label: 'Sale' });
    expect(acknowledgement).toMatchObject({ subscribers: 2, acknowledged: 2, reached: true, failed: [] });
    for (const _instance of ['pricing', 'pricing 2']) {
      const { products, pricing } = await mesh.page('products');
      expect(products).toContainEqual({ sku: 'saddle', name: 'Saddle', priceCents: 19_920 });
      expect(pricing).toMatchObject({ discountPercent: 20, label: 'Sale', release: 1, isStale: false });
    }
  });

  it('refuses an invalid release, names the field, and goes on with the old one', async () => {
    const { acknowledged, failed } = await mesh.release({ percent: 95, label: 'Ruin' });
    expect(acknowledged).toBe(0);
    expect(failed.map(({ error }) => error)).toEqual(
      Array<unknown>(2).fill(expect.stringContaining('discount.percent: percent must not be greater than 90')),
    );
    expect((await mesh.page('products')).pricing).toMatchObject({ discountPercent: 20, release: 1 });
    // A refused release stays the current one until there is a better one.
    expect(await mesh.release({ percent: 10, label: 'Sale' })).toMatchObject({ acknowledged: 2, failed: [] });
    expect((await mesh.page('products')).pricing).toMatchObject({ discountPercent: 10, release: 3 });
  });

  it('turns to the others when an instance is killed, and the registry forgets it', async () => {
    const before = await mesh.ports('pricing');
    await mesh.process('pricing').stop('SIGKILL');
    const survivor = `pricing ${mesh.process('pricing 2').pid}`;
    await until(
      'one instance of pricing',
      async () => {
        // Customers notice nothing, even while the dead instance is still registered.
        expect((await mesh.page('products')).pricing.servedBy).toBe(survivor);
        return mesh.ports('pricing');
      },
      (ports) => ports.length === 1 && before.includes(ports[0] ?? 0),
    );
  });

  it('takes in a new instance, and lets one go that is stopped, without a failed request', async () => {
    const late = mesh.start('pricing 3');
    await mesh.untilRegistered('pricing', 2);
    await until(
      'an answer of the new instance',
      () => mesh.page('products'),
      ({ pricing }) => pricing.servedBy.endsWith(` ${late.pid}`),
    );
    let isStopped = false;
    const stopped = mesh
      .process('pricing 2')
      .stop('SIGTERM')
      .then(() => (isStopped = true));
    while (!isStopped) await mesh.page('products');
    await stopped;
    expect(await mesh.ports('pricing')).toHaveLength(1);
    expect((await mesh.page('products')).pricing.servedBy).toBe(`pricing ${late.pid}`);
  });

  it('moves the customers of an instance that is killed, and gives a new one its part, as the demo shows', async () => {
    const [first, second] = [mesh.start('visits'), mesh.start('visits 2')];
    const shown = mesh.showShards();
    /** Waits until the newest line of output shows this many shards at each process. */
    const untilShown = (...counts: readonly (readonly [process: RunningProgram, count: number])[]): Promise<unknown> =>
      until(
        counts.map(([{ pid }, count]) => `${count} shards at visits-${pid}`).join(', '),
        () => Promise.resolve(shown.lines.at(-1) ?? ''),
        (line) =>
          counts.every(([{ pid }, count]) => new RegExp(`visits-${pid}:( \\d+){${count}}(?! \\d)`).test(line)) &&
          line.match(/visits/g)?.length === counts.length,
      );
    await untilShown([first, 6], [second, 6]);
    const customers = Array.from({ length: 8 }, (_, number) => `customer-${number}`);
    const lists = await Promise.all(customers.map((customer) => mesh.page(`visits/${customer}?sku=hat`)));
    expect(new Set(lists.map(({ servedBy }) => servedBy))).toEqual(
      new Set([first, second].map(({ pid }) => `visits ${pid}`)),
    );
    await first.stop('SIGKILL');
    await untilShown([second, 12]);
    for (const [at, customer] of customers.entries()) {
      const { seen, servedBy } = await mesh.page(`visits/${customer}`);
      expect([seen, servedBy]).toEqual([lists[at]!.servedBy === servedBy ? ['hat'] : [], `visits ${second.pid}`]);
    }
    await untilShown([mesh.start('visits 3'), 6], [second, 6]);
    for (const name of ['visits 2', 'visits 3', 'shards']) await mesh.process(name).stop('SIGKILL');
  });

  it('goes on with what it knows while the ensemble is away, says so, and resumes by itself', async () => {
    await mesh.release({ percent: 30, label: 'Before the storm' });
    await server.stop();
    const away = await until(
      'a stale answer',
      () => mesh.page('products'),
      ({ pricing }) => pricing.isStale,
    );
    expect(away.pricing).toMatchObject({ discountPercent: 30, label: 'Before the storm' });
    expect((await mesh.page('health')).corral).toMatchObject({ status: 'up', isDegraded: true });

    server = await server.restart();
    await until(
      'a fresh answer',
      () => mesh.page('products'),
      ({ pricing }) => !pricing.isStale,
    );
    await until(
      'good health',
      () => mesh.page('health'),
      ({ corral }) => corral['status'] === 'up',
    );
    expect(await mesh.untilRegistered('pricing', 1)).toHaveLength(1);
    expect(await mesh.release({ percent: 5, label: 'After it' })).toMatchObject({ acknowledged: 1, failed: [] });
    expect((await mesh.page('products')).pricing.discountPercent).toBe(5);
  });

  it('stops when it is told to, also without the ensemble', async () => {
    await server.stop();
    await until(
      'a stale answer',
      () => mesh.page('products'),
      ({ pricing }) => pricing.isStale,
    );
    const names = ['storefront', 'catalog', 'pricing 3'];
    await Promise.all(names.map((name) => mesh.process(name).stop('SIGTERM')));
    await expect(mesh.page('products')).rejects.toThrow();
  });
}
