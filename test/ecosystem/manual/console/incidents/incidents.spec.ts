/** Three incidents among 500 services, on a desktop and a phone. The way to the answer begins with the first link of the verdict. */
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { Locator, Page } from 'playwright-core';
import { describeWith, needsCorral } from '../../../../harness/requirements.js';
import { until } from '../../../../harness/until.js';
import { ConsoleBrowser, needsChromium } from '../browser.js';
import { IncidentStage } from './incident-stage.js';

jest.setTimeout(300_000);

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const shows = (place: Locator, text: RegExp): Promise<void> => place.filter({ hasText: text }).waitFor();

async function openFirstProblem(page: Page, problem: RegExp): Promise<void> {
  const verdict = page.getByRole('status').filter({ hasText: problem });
  // The job `nightly-report` was stopped on purpose.
  await verdict.filter({ hasNotText: 'nightly-report' }).getByRole('link').first().click();
}

describeWith('an incident in the console', [needsCorral, needsChromium], () => {
  let stage: IncidentStage;
  let browser: ConsoleBrowser;

  beforeEach(async () => {
    stage = new IncidentStage();
    await stage.start(500);
    browser = await ConsoleBrowser.open(stage.url);
  });

  afterEach(async () => {
    await browser?.close();
    await stage.stop();
  });

  it('a bad release takes one click, and its indirect callers another', async () => {
    await stage.cause('bad-release', 'stock', 'web-1');
    await browser.look('/', 'bad-release', async (page) => {
      await openFirstProblem(page, /stock: no healthy instance/);
      await shows(card(page, 'Recent changes'), /fails its check.*Release 2 was published: Tune.* by grace/);
      await shows(page.getByRole('img', { name: /then 3, .*then 0$/ }), /release 2/);
      await shows(card(page, 'Callers'), /checkout.*search/);
      await shows(card(page, 'Configuration'), /Release 2 runs in 3 of 3/);
    });
    await browser.look('/services/stock', 'call-map', async (page) => {
      await shows(page.getByRole('row', { name: /stock-1/ }), /web-1/);
      await page.getByRole('link', { name: 'Show on the map' }).click();
      await shows(card(page, 'Around stock'), /storefront.*checkout.*search.*no healthy instance/);
    });
    await browser.look('/calls?service=batch-0', 'large-call-map', (page) =>
      page.getByText('nearest 30 of 500').waitFor(),
    );
  });

  it('a dead host takes two clicks', async () => {
    await stage.cause('dead-host', 'billing', 'web-1');
    await browser.look('/', 'dead-host', async (page) => {
      await openFirstProblem(page, /billing: .*1 lost on web-1/);
      await shows(card(page, 'Healthy instances'), /failover.*orders-db/);
      await card(page, 'Recent changes').getByRole('link', { name: 'web-1' }).first().click();
      await page.getByText('No instance is registered here').waitFor();
      await shows(card(page, 'Recent changes'), /(was lost.*){5}/);
      await shows(card(page, 'Services and their callers'), /billingcheckout/);
    });
    await browser.look('/timeline', 'timeline', async (page) => {
      await page
        .getByText(/instances of \d+ services registered/)
        .first()
        .waitFor();
      await page.getByLabel('Kind').selectOption('Failovers and shards');
      await shows(card(page, 'Newest first').filter({ hasNotText: 'was lost' }), /is active instead of db-1/);
      await page.getByLabel('Kind').selectOption('All events');
      await shows(card(page, 'Newest first'), /was lost/);
    });
  });

  it('a failing check takes one click, and its host can be evacuated', async () => {
    await stage.cause('failing-check', 'billing', 'web-2');
    await browser.look('/', 'failing-check', async (page) => {
      await openFirstProblem(page, /billing: 1 failing/);
      await shows(card(page, 'Recent changes').getByRole('listitem').first(), /billing-2 fails.*503.*web-2/);
      await shows(card(page, 'Callers'), /checkout/);
    });
    await browser.look('/hosts', 'hosts', (page) => page.getByText('4 of 5 healthy').waitFor());
    await browser.look('/hosts/worker-1', 'blocked-evacuation', async (page) => {
      await page.getByRole('button', { name: 'Plan evacuation' }).click();
      await page.getByText('Blocked: do not switch the host off').waitFor();
      expect(await page.getByRole('button', { name: 'Evacuate' }).isDisabled()).toBe(true);
    });
    const status = async () => (await stage.registry.instances('stock')).find(({ host }) => host === 'web-2')?.status;
    await browser.on('/hosts/web-2', async (page) => {
      await page.getByRole('button', { name: 'Plan evacuation' }).click();
      await page.getByText('Nothing blocks this plan').waitFor();
      expect(await status()).toBe('UP');
      await page.getByRole('button', { name: 'Evacuate' }).click();
      await page.getByText('The host can be switched off', { exact: true }).waitFor();
      expect(await status()).toBe('DRAINING');
      await shows(card(page, 'Recent changes'), /evacuat/i);
    });
    await browser.look('/hosts/web-2', 'evacuation', (page) =>
      page.getByText('The host can be switched off', { exact: true }).waitFor(),
    );
    await browser.on('/hosts/web-2', async (page) => {
      await page.getByText('The host can be switched off', { exact: true }).waitFor();
      await page.getByRole('button', { name: 'Undo evacuation' }).click();
      await page.getByRole('button', { name: 'Plan evacuation' }).waitFor();
      await until('the instance is up again', status, (now) => now === 'UP');
    });
  });
});
