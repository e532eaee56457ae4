import { expect, it } from '@jest/globals';
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { until } from '../../../harness/until.js';
import type { ConsoleStage } from './console-stage.js';

export function servicesSuite(stage: () => ConsoleStage): void {
  it('lists services and shows one, for everyone', async () => {
    await stage().browser.look('/services', 'services', (page) =>
      page.getByRole('link', { name: 'pricing' }).waitFor(),
    );
    await stage().browser.look('/services/pricing', 'service', (page) => page.getByText('2 of 2 healthy').waitFor());
  });

  it('shows that a service which another one calls has lost its instances, and which ones', async () => {
    const { api, browser, connect } = stage();
    await using client = await Client.connect(connect);
    const caller = new Registry(client, { caller: { name: 'till-1', service: 'till' } });
    const till = await caller.register({ service: 'till', address: '127.0.0.1', port: 1 });
    caller.pool('ledger');
    const lease = { id: 'ledger-1', host: 'db-7', address: '127.0.0.1', port: 2, ttlMs: 3000 };
    await api.send('POST', '/v1/registry/services/ledger/instances', lease);
    await browser.look('/services/till', 'service-dependencies', (page) =>
      page.getByRole('region', { name: 'Dependencies' }).getByText('no instances, 1 lost').waitFor(),
    );
    await browser.look('/services/ledger', 'service-lost', async (page) => {
      await page.getByRole('region', { name: 'No instance is left' }).getByText('Instance ledger-1 was lost').waitFor();
      expect(await page.getByText('curl').count()).toBe(0);
    });
    await till.leave();
    await caller.close();
  });

  it('names the caller that has set an instance aside, and a loopback address among several hosts', async () => {
    await using client = await Client.connect(stage().connect);
    const registry = new Registry(client, { caller: { name: 'till-2' } });
    await registry.register({ service: 'tax', id: 'tax-1', host: 'web-1', address: '127.0.0.1', port: 1 });
    await registry.register({ service: 'tax', id: 'tax-2', host: 'web-2', address: '192.0.2.2', port: 1 });
    const pool = registry.pool('tax');
    await pool.ready();
    const calls = Array.from({ length: 10 }, () => pool.pick({ exclude: new Set(['tax-1']) }));
    for (const call of calls) call.done('failure');
    await stage().browser.on('/services/tax', async (page) => {
      await page.getByText('tax-1 has registered one').waitFor();
      const callers = page.getByRole('region', { name: 'Callers' }).filter({ hasText: 'aside' });
      expect(await callers.textContent()).toMatch(/till-2.*Set tax-2 aside/);
    });
    await registry.close();
  });

  it('drains an instance, which consumers notice, and enables it again', async () => {
    const { browser, mesh } = stage();
    const statuses = async (): Promise<string[]> =>
      (await mesh.registry.instances('pricing')).map(({ status }) => status).sort();
    await browser.on('/services/pricing', async (page) => {
      await page
        .getByRole('button', { name: /^Actions for/ })
        .first()
        .click();
      await page.getByRole('menuitem', { name: 'Drain' }).click();
      await page.getByText('1 of 2 healthy').waitFor();
      expect(await until('one drains', statuses, ([first]) => first === 'DRAINING')).toEqual(['DRAINING', 'UP']);
      // The instance that needs attention is listed first.
      await page
        .getByRole('button', { name: /^Actions for/ })
        .first()
        .click();
      await page.getByRole('menuitem', { name: 'Enable' }).click();
      await page.getByText('2 of 2 healthy').waitFor();
    });
  });
}
