import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import { writeInto } from './browser.js';
import type { ConsoleStage } from './console-stage.js';

const PRICING = '/configuration/shop/pricing?tab=documents';

const DOCUMENT = /^Document /;

async function publish(page: Page, comment: string, isGradual = false): Promise<void> {
  await page.getByRole('button', { name: /^Publish the change/ }).click();
  await confirm(page, comment, isGradual);
}

async function confirm(page: Page, comment: string, isGradual = false): Promise<void> {
  await page.getByRole('textbox', { name: 'Reason' }).fill(comment);
  await page.getByRole('region', { name: 'Plan' }).getByText('pricing (2 running) begins with').waitFor();
  await page.getByText(isGradual ? 'Staged rollout' : 'All instances at once').click();
  await page.getByRole('button', { name: 'Publish', exact: true }).click();
}

export function configurationSuite(stage: () => ConsoleStage): void {
  it('releases a change that instances apply, and goes back when they refuse one', async () => {
    const { browser, mesh } = stage();
    const { release } = await mesh.release({ percent: 10 });
    await browser.on(PRICING, async (page) => {
      await writeInto(page, DOCUMENT, '{"discount": {"percent": 20}}');
      await publish(page, 'autumn sale');
      await page.getByText(`Release ${release + 1} is applied by 2 of 2 instances`).waitFor();
      expect((await mesh.page('products')).pricing).toMatchObject({ discountPercent: 20, release: release + 1 });

      await writeInto(page, DOCUMENT, '{"discount": {"percent": 95}}');
      await page.getByRole('button', { name: /^Publish the change/ }).click();
      await page
        .getByText(/would reject.*must not be greater than 90/)
        .first()
        .waitFor();
      await page.getByRole('checkbox', { name: /^Force/ }).check();
      await confirm(page, 'a mistake');
      await page.getByText(`2 of 2 instances rejected release ${release + 2}`).waitFor();
      await page.getByRole('tab', { name: 'Effective' }).click();
      const running = page.getByRole('alert').filter({ hasText: `2 instances on release ${release + 1}` });
      await running.getByText('"percent": 20').waitFor();
      await page.getByText(`0 of 2 instances on release ${release + 2}`).waitFor();
      await page.getByRole('tab', { name: 'History' }).click();
      await page.getByRole('button', { name: /a mistake.*rejected by 2 instances/ }).waitFor();
      await page.getByRole('link', { name: 'Configuration' }).first().click();
      const row = page.getByRole('listitem').filter({ hasText: 'rejected by 2 instances' });
      await row.getByRole('link', { name: 'pricing' }).click();
      await page.getByRole('button', { name: `Roll back to release ${release + 1}` }).click();
      await page.getByRole('button', { name: 'Roll back', exact: true }).click();
      await page.getByText(`Release ${release + 3} is applied by 2 of 2 instances`).waitFor();
    });
  });

  it('reverts a release from the history', async () => {
    const { browser, mesh } = stage();
    await mesh.release({ percent: 10 });
    const { release } = await mesh.release({ percent: 20 });
    await browser.on('/configuration/shop/pricing?tab=history', async (page) => {
      await page.getByRole('button', { name: `Revert ${release} …` }).click();
      await page
        .getByRole('dialog')
        .getByRole('row', { name: /discount\.percent.*20.*10/ })
        .waitFor();
      await page.getByRole('button', { name: 'Revert', exact: true }).click();
      await page.getByText(`Release ${release + 1} is applied by 2 of 2 instances`).waitFor();
    });
  });

  it('releases to some instances first, and then to all or to none', async () => {
    const { browser, mesh } = stage();
    const { release } = await mesh.release({ percent: 10 });
    await browser.on(PRICING, async (page) => {
      await writeInto(page, DOCUMENT, '{"discount": {"percent": 30}}');
      await publish(page, 'try it', true);
      await page.getByText(/^Stage 1 of 2/).waitFor();
      await page.getByRole('button', { name: 'Promote to next stage' }).click();
      await page.getByText(/^Stage 2 of 2/).waitFor();
      await page.getByRole('button', { name: 'Promote to all' }).click();
      await page.getByText(`Release ${release + 1} is applied by 2 of 2 instances`).waitFor();
      expect((await mesh.page('products')).pricing).toMatchObject({ discountPercent: 30 });

      await writeInto(page, DOCUMENT, '{"discount": {"percent": 35}}');
      await publish(page, 'more of it', true);
      await page.getByRole('button', { name: 'Abort …' }).click();
      await page.getByRole('textbox', { name: 'Reason' }).fill('errors went up');
      await page.getByRole('button', { name: 'Abort', exact: true }).click();
      await page.getByText(`Release ${release + 2} was rolled back`).waitFor();
    });
  });

  it('marks what a schema forbids at its line, while it is written', async () => {
    const { api, browser } = stage();
    const schema = { type: 'object', properties: { max: { type: 'number', maximum: 9 } } };
    const limits = '/v1/config/namespaces/shop/applications/limits';
    await api.send('POST', `${limits}/releases`, { changes: [{ name: 'main', format: 'yaml', content: 'max: 5' }] });
    await api.send('PUT', `${limits}/schemas/main`, { schema });
    await browser.on('/configuration/shop/limits?tab=documents', async (page) => {
      await writeInto(page, DOCUMENT, 'min: 1\nmax: 10');
      await page.locator('.cm-lintRange-error', { hasText: '10' }).waitFor();
    });
  });

  it.each([
    ['configuration', '/configuration', (page: Page) => page.getByRole('link', { name: 'pricing' })],
    ['documents', PRICING, (page: Page) => page.getByRole('textbox', { name: DOCUMENT })],
    ['history', '/configuration/shop/pricing?tab=history', (page: Page) => page.getByText(', current')],
  ])('shows the %s page to everyone', async (name, path, landmark) => {
    const { browser, mesh } = stage();
    await mesh.publish({ percent: 15 });
    await browser.look(path, name, (page) => landmark(page).waitFor());
  });
}
