import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import type { ConsoleStage } from './console-stage.js';

const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

export function flagsSuite(stage: () => ConsoleStage): void {
  it('rolls a flag out to a tenant and to a share, and switches it off with its rules kept', async () => {
    await stage().api.send('POST', '/v1/config/namespaces/features/applications/web/releases', {
      changes: [{ name: 'main', format: 'yaml', content: 'currency: EUR' }],
    });
    const off = 'off (when on: tenant acme, and 10 % of the others)';
    await stage().browser.on('/flags/features/web', async (page) => {
      const row = page.getByRole('listitem', { name: 'cart' });
      await click(page, 'New flag');
      await page.getByRole('textbox', { name: 'Name' }).fill('cart');
      await click(page, 'Add a rule');
      await page.getByLabel('Attribute').fill('tenant');
      await page.getByPlaceholder('Values').fill(' acme,');
      await page.getByLabel('tenant', { exact: true }).fill('acme');
      await page.getByText('This user gets the feature.').waitFor();
      await click(page, 'Review …');
      await click(page, 'Publish');
      await row.getByText('on for tenant acme').waitFor();
      await click(page, 'Edit cart');
      await page.getByLabel('Share of the other users').fill('10');
      await click(page, 'Review …');
      // The fields survive a return from the plan.
      await click(page, 'Close');
      await click(page, 'Review …');
      await click(page, 'Publish');
      await row.getByText('10 % of the others').waitFor();
      await row.getByRole('switch').click();
      await page.getByRole('cell', { name: off }).waitFor();
      await click(page, 'Publish');
      await row.getByText(off).waitFor();
    });
    await stage().browser.look('/flags/features/web', 'flags', (page) => page.getByText(off).waitFor());
    await stage().browser.on('/configuration/features/web', async (page) => {
      await page.getByText(off).waitFor();
      expect(await page.getByRole('switch').count()).toBe(1);
    });
  });
}
