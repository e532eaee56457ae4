/** Data, sessions, failover and sharding: what an operator does there has its effect in the ensemble. */
import { Client } from '@corral/client';
import { expect, it } from '@jest/globals';
import type { Body } from '../../../virtual/contract/support/http-api.js';
import { until } from '../../../harness/until.js';
import { writeInto } from './browser.js';
import type { ConsoleStage } from './console-stage.js';

export function operationsSuite(stage: () => ConsoleStage): void {
  const read = async (path: string): Promise<Body> => (await stage().api.get(path)).body;

  it('shows the tree, and changes and deletes what is in it', async () => {
    const { api, browser } = stage();
    const price = { path: '/price-list/hat', data: '{"eur":10}', createParents: true };
    await api.send('POST', '/v1/znodes', price);
    await browser.look('/data?path=/price-list/hat', 'data', (page) => page.getByText('"eur": 10').waitFor());
    await browser.on('/data?path=/price-list/hat', async (page) => {
      await page.getByRole('button', { name: 'Edit' }).click();
      await writeInto(page, 'Data of /price-list/hat', '{"eur":12}');
      await page.getByRole('button', { name: 'Save' }).click();
      await page.getByText('"eur": 12').waitFor();
      expect(await read('/v1/znodes?path=/price-list/hat')).toMatchObject({ data: '{"eur":12}', stat: { version: 1 } });
      await page.getByRole('button', { name: 'price-list' }).click();
      await page.getByRole('button', { name: 'Delete' }).click();
      await page.getByRole('button', { name: 'Delete 2 znodes' }).click();
      await page.getByText('Deleted /price-list').waitFor();
      expect((await api.get('/v1/znodes?path=/price-list')).status).toBe(404);
    });
  });

  it('shows who is connected, and closes a session', async () => {
    const { browser } = stage();
    await browser.look('/sessions', 'sessions', (page) => page.getByText('/services/').first().waitFor());
    await browser.on('/sessions?search=services/catalog', async (page) => {
      const session = page.getByRole('button', { name: /^0x/ });
      const id = await session.innerText();
      await session.click();
      await page.getByRole('button', { name: 'Close session' }).click();
      await page
        .getByRole('dialog', { name: `Close session ${id}?` })
        .getByRole('button', { name: 'Close session' })
        .click();
      await page.getByText(`Closed session ${id}`).waitFor();
      const { sessions } = (await read('/v1/sessions?limit=1000')) as { sessions: readonly { id: string }[] };
      expect(sessions.map((each) => each.id)).not.toContain(id);
    });
  });

  it('finds the session of an ephemeral znode that its list leaves out, and marks that of a platform', async () => {
    const client = await Client.connect(stage().connect);
    try {
      for (let index = 0; index < 30; index += 1) await client.create(`/many-${index}`, '', { mode: 'ephemeral' });
      await stage().browser.on('/sessions?search=/many-29', async (page) => {
        await page.getByText('/many-0 and 29 more').waitFor();
        await page.getByLabel('Search sessions').fill('platform of');
        await page
          .getByRole('row', { name: /a platform of Corral/ })
          .getByRole('button')
          .click();
        await page.getByText('Every service that uses it is cut off').waitFor();
      });
    } finally {
      await client.close();
    }
  });

  it('shows failover groups and locks, and switches a group over', async () => {
    const { browser } = stage();
    const active = async (): Promise<string> => String((await read('/v1/failover/orders')).active?.id);
    const first = await until('one is active', active, (seen) => seen.startsWith('orders-'));
    const next = first === 'orders-1' ? 'orders-2' : 'orders-1';
    await browser.look('/failover/orders', 'failover-group', (page) => page.getByText(`active is ${first}`).waitFor());
    await browser.on('/failover/orders', async (page) => {
      await page.getByText(`${next} · standby`).waitFor();
      await page.getByRole('button', { name: 'Switch over' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Switch over' }).click();
      await page.getByText(`active is ${next}`).waitFor();
      expect(await active()).toBe(next);
      await page.getByRole('button', { name: 'Pause failover' }).click();
      await page.getByText('no standby takes over').waitFor();
      expect((await read('/v1/failover/orders')).paused).toBeDefined();
      await page.getByRole('button', { name: 'Resume failover' }).click();
      await page.getByRole('button', { name: 'Pause failover' }).waitFor();
    });
    await stage().api.send('POST', '/v1/locks/nightly/leases', { ttlMs: 600_000, id: 'reporter-1' });
    await browser.on('/failover?tab=locks', async (page) => {
      await page.getByRole('button', { name: 'Held by: 1' }).click();
      await page.getByText(/^reporter-1 fencing token \d+$/).waitFor();
    });
  });

  it('shows shards on their workers, and drains one after a look at what would move', async () => {
    const { browser, mesh } = stage();
    mesh.start('visits 2');
    const counts = async (): Promise<readonly number[]> =>
      ((await read('/v1/sharding/visits')).workers as { shardCount: number }[]).map(({ shardCount }) => shardCount);
    await until('both have shards', counts, (seen) => seen.length === 2 && seen.every((count) => count === 6));
    await browser.look('/sharding/visits', 'sharding', (page) => page.getByText('6 shards').first().waitFor());
    await browser.on('/sharding/visits', async (page) => {
      await page.getByRole('button', { name: 'Drain' }).first().click();
      await page.getByText('6 shards move').waitFor();
      await page
        .getByRole('dialog')
        .getByRole('button', { name: /^Drain/ })
        .click();
      await page.getByText('no shards').waitFor();
      expect(await until('it has none', counts, ([count]) => count === 0)).toEqual([0, 12]);
    });
  });
}
