import { expect, it } from '@jest/globals';
import { until } from '../../../harness/until.js';
import type { ConsoleStage } from './console-stage.js';

export function servicesSuite(stage: () => ConsoleStage): void {
  it('lists services and shows one, for everyone', async () => {
    await stage().browser.look('/services', 'services', (page) =>
      page.getByRole('link', { name: 'pricing' }).waitFor(),
    );
    await stage().browser.look('/services/pricing', 'service', (page) => page.getByText('2 of 2 healthy').waitFor());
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
      // The instance that needs a look comes first.
      await page
        .getByRole('button', { name: /^Actions for/ })
        .first()
        .click();
      await page.getByRole('menuitem', { name: 'Enable' }).click();
      await page.getByText('2 of 2 healthy').waitFor();
    });
  });
}
