import { expect, it } from '@jest/globals';
import type { ConsoleStage } from './console-stage.js';

export function overviewSuite(stage: () => ConsoleStage): void {
  it('shows at a glance that all is well: members, services, what changed last', async () => {
    await stage().browser.look('/', 'overview', async (page) => {
      await page.getByText('All systems healthy').waitFor();
      await page.getByText('leader', { exact: false }).first().waitFor();
      await page.getByRole('link', { name: 'storefront' }).first().waitFor();
    });
  });

  it('goes to a service by its name, with the keyboard alone', async () => {
    await stage().browser.on('/', async (page) => {
      await page.getByRole('heading', { name: 'Overview' }).waitFor();
      await page.keyboard.press('Control+k');
      // The palette asks for the services itself, and Enter does nothing until it has them.
      await page.getByRole('dialog').getByText('Service', { exact: true }).first().waitFor();
      await page.getByRole('textbox', { name: 'Go to' }).fill('pric');
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { name: 'pricing' }).waitFor();
      expect(new URL(page.url()).pathname).toBe('/services/pricing');
    });
  });
}
