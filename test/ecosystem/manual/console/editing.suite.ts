import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { writeInto } from './browser.js';
import type { ConsoleStage } from './console-stage.js';

const apiOf = (scope: string): string => `/v1/config/namespaces/${scope.replace('/', '/applications/')}`;
const click = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

export function editingSuite(stage: () => ConsoleStage): void {
  const publish = (scope: string, content: string) =>
    stage().api.send('POST', `${apiOf(scope)}/releases`, { changes: [{ name: 'main', format: 'yaml', content }] });

  it('does not let a draft undo a later release without a question', async () => {
    await publish('editing/web', 'percent: 20\nlabel: Sale\n');
    await stage().browser.on('/configuration/editing/web?tab=documents', async (page) => {
      await writeInto(page, 'Document main', 'percent: 20\nlabel: Bob\n');
      await publish('editing/web', 'percent: 25\nlabel: Sale\n');
      await page.getByText('+percent: 25').waitFor();
      await writeInto(page, 'Document main', 'percent: 25\nlabel: Bob\n');
      expect(await page.getByRole('button', { name: /^Publish the change/ }).isDisabled()).toBe(true);
      await click(page, 'Continue with my draft');
      await click(page, /^Publish the change/);
      await click(page, 'Publish');
      await page.getByText('Published release 3').waitFor();
    });
  });

  it('makes no draft of a document that nobody has typed in, whatever its line ends are', async () => {
    await publish('untouched/web', 'a: 1\r\nb: 2\r\n');
    await stage().browser.on('/configuration/untouched/web?tab=documents', async (page) => {
      await page.getByRole('textbox', { name: 'Document main' }).click();
      await page.keyboard.press('Control+z');
      await click(page, 'New document');
      await page.getByLabel('Name').first().fill('main');
      await page.getByText('A document of this name exists').waitFor();
      await page.keyboard.press('Escape');
      expect(await page.getByRole('textbox', { name: 'Document main' }).innerText()).toContain('b: 2');
      expect(await page.getByRole('button', { name: /^Publish the change/ }).count()).toBe(0);
    });
  });

  it('makes one release of a change whose answer was lost', async () => {
    const { api, browser } = stage();
    await publish('lost/web', 'a: 1\n');
    await browser.inOutage('/configuration/lost/web?tab=documents', async (page) => {
      await page.route('**/releases', async (route) => {
        if (route.request().method() !== 'POST') return route.continue();
        await route.fetch();
        await route.abort();
      });
      await writeInto(page, 'Document main', 'a: 2\n');
      await click(page, /^Publish the change/);
      await page.getByRole('button', { name: 'Publish', exact: true }).dblclick();
      await page.getByText('Release 2 already has these values').waitFor();
    });
    expect((await api.get(`${apiOf('lost/web')}/releases`)).body.releases).toHaveLength(2);
  });

  it('changes only what was typed in a znode, and not one that was created again', async () => {
    const { api, browser } = stage();
    const data = '{"id":9007199254740993,\r\n"ratio":1.0}';
    await api.send('POST', '/v1/znodes', { path: '/exact', data });
    await api.send('POST', '/v1/znodes', { path: '/binary', data: '\b\r\u0012abc' });
    await browser.on('/data?path=/exact', async (page) => {
      await page.getByText('9007199254740993').waitFor();
      await click(page, 'Edit');
      await page.getByRole('textbox', { name: 'Data of /exact' }).click();
      await page.keyboard.press('Control+End');
      await page.keyboard.type(' ');
      await click(page, 'Save');
      await page.getByText('Changed /exact').waitFor();
      expect((await api.get('/v1/znodes?path=/exact')).body.data).toBe(`${data} `);
    });
    await api.send('POST', '/v1/znodes', { path: '/again', data: 'old' });
    await browser.inOutage('/data?path=/again', async (page) => {
      await click(page, 'Edit');
      await writeInto(page, 'Data of /again', 'mine');
      await api.send('DELETE', '/v1/znodes?path=/again');
      await page.getByText('Another client has deleted the znode').waitFor();
      await api.send('POST', '/v1/znodes', { path: '/again', data: 'theirs' });
      await page.getByText('Another client has changed the data').waitFor();
      await page.getByText('mine').waitFor();
      await click(page, 'Delete');
      await page.getByText('It has no children').waitFor();
      await api.send('DELETE', '/v1/znodes?path=/again');
      await api.send('POST', '/v1/znodes', { path: '/again', data: 'theirs' });
      await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
      await page.getByText('/again was changed since').waitFor();
      expect((await api.get('/v1/znodes?path=/again')).body.data).toBe('theirs');
    });
    await browser.on('/data?path=/binary', async (page) => {
      await page.getByText(/08 0d 12/).waitFor();
      expect(await page.getByRole('button', { name: 'Edit' }).count()).toBe(0);
    });
  });

  it('masks a secret until it is revealed, also when namespaces are compared', async () => {
    await publish('secret-a/web', 'password: "{encrypt}hunter2"\nport: 80\n');
    await publish('secret-b/web', 'port: 81\n');
    await stage().browser.on('/configuration/secret-a/web?tab=compare&with=secret-b', async (page) => {
      await page.getByText('secret, not compared').waitFor();
      await page.getByRole('tab', { name: 'Effective' }).click();
      await page.getByRole('button', { name: 'Reveal password' }).waitFor();
      expect(await page.content()).not.toContain('hunter2');
      await click(page, 'Reveal password');
      await page.getByText('hunter2').waitFor();
    });
  });

  it('loads a fourth window, and keeps the first one up to date', async () => {
    const { api, browser } = stage();
    const open = (count: number, use: () => Promise<void>): Promise<void> =>
      count === 0
        ? use()
        : browser.on('/', async (page) => {
            await page.getByRole('link', { name: 'storefront' }).first().waitFor();
            await open(count - 1, use);
          });
    await browser.on('/', async (first) => {
      await first.getByRole('link', { name: 'storefront' }).first().waitFor();
      await open(3, async () => {
        await api.send('PUT', '/v1/sharding/unserved', { shards: 12 });
        await first.getByText('12 shards are not served').waitFor();
        await api.send('DELETE', '/v1/sharding/unserved');
      });
    });
  });
}
