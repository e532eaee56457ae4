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
