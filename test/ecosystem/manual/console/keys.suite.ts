import { expect, it } from '@jest/globals';
import type { Page } from 'playwright-core';
import type { ConsoleStage } from './console-stage.js';

const apiOf = (scope: string): string => `/v1/config/namespaces/${scope.replace('/', '/applications/')}`;
const click = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();

async function change(page: Page, key: string, text: string): Promise<void> {
  await click(page, key);
  await page.getByRole('textbox', { name: 'Value' }).fill(text);
  await click(page, 'Add to draft');
}

export function keysSuite(stage: () => ConsoleStage): void {
  const publish = (scope: string, content: string): Promise<unknown> =>
    stage().api.send('POST', `${apiOf(scope)}/releases`, { changes: [{ name: 'main', format: 'yaml', content }] });
  const contentOf = async (scope: string): Promise<string> =>
    ((await (await fetch(`${stage().platform.url}${apiOf(scope)}/documents/main`)).json()) as { content: string })
      .content;

  it('finds a key, keeps its draft through a reload, and stores a secret only encrypted', async () => {
    await publish(
      'keys/_defaults',
      'account: "{encrypt}old"\nmanagement.endpoints.web.exposure.include: health,info,metrics,prometheus,loggers,threaddump\n',
    );
    await publish('keys/web', 'host: db-17 # why\n');
    await stage().browser.on('/configuration?search=db-17', async (page) => {
      await page.getByRole('link', { name: 'host', exact: true }).click();
      await change(page, 'host', 'db-18');
      await page.reload();
      await page.getByLabel('Search keys').fill('');
      await change(page, 'account', '{"key": "hunter2"}');
      expect(await page.evaluate('JSON.stringify([sessionStorage, localStorage])')).not.toContain('hunter2');
      await click(page, /^Publish 2 changes/);
      await click(page, 'Publish');
      await page.getByText('Published release 2').waitFor();
    });
    expect(await contentOf('keys/web')).toMatch(/^host: db-18 # why\naccount: .\{aes-gcm/);
    await stage().browser.look('/configuration/keys/web', 'keys', (page) => page.getByText('db-18').waitFor());
  });

  it('flips a switch through a plan, and shows the change in the history', async () => {
    await publish('flags/web', '# Offers delivery on the same day\nexpress: true\n');
    await stage().browser.on('/configuration/flags/web', async (page) => {
      await page.getByText('Offers delivery on the same day').waitFor();
      await page.getByRole('switch', { name: 'express' }).click();
      await click(page, 'Publish');
      await page.getByRole('switch', { name: 'express', checked: false }).waitFor();
      await page.getByRole('tab', { name: 'History' }).click();
      await page.getByRole('row', { name: 'express in main true false' }).waitFor();
    });
  });

  it('undoes neither a repair nor a rule that was made while its form was open', async () => {
    const policy = '/v1/config/namespaces/stale/policy';
    for (const mode of ['good', 'bad']) await publish('stale/web', `mode: ${mode}\n`);
    await stage().browser.on('/configuration/stale/web', async (page) => {
      await click(page, /^Roll back/);
      await page.getByRole('checkbox', { name: /Emergency/ }).check();
      await publish('stale/web', 'mode: repaired\n');
      await click(page, 'Roll back');
      await page.getByText('release 3 was made meanwhile').waitFor();
      await page.reload();
      await click(page, 'Policy');
      await page.getByLabel('Keys that belong').first().fill('host');
      await page.keyboard.press('Enter');
      await stage().api.send('PUT', policy, { requiredStrategy: 'canary', requireApproval: false });
      await click(page, 'Save');
      await page.getByText('Saved the policy').waitFor();
    });
    expect(await contentOf('stale/web')).toBe('mode: repaired\n');
    expect(await (await fetch(stage().platform.url + policy)).json()).toMatchObject({
      environmentKeys: ['host'],
      requiredStrategy: 'canary',
    });
  });

  it('promotes from a namespace and from a link, without the keys that the policy marks', async () => {
    await publish('keys-a/_defaults', 'flag: 1\nhost: a\n');
    await publish('keys-b/_defaults', 'flag: 0\nhost: b\n');
    const release = async (page: Page): Promise<void> => {
      await click(page, /^Promote 1 key/);
      await click(page, 'Publish');
      await page.getByText('Published release').waitFor();
    };
    const keys = [
      { name: 'more', text: '2' },
      { name: 'host', text: 'c' },
    ];
    const fragment = encodeURIComponent(JSON.stringify({ from: 'staging', profiles: [], keys }));
    await stage().browser.on(`/configuration/keys-b/_defaults#promote=${fragment}`, async (page) => {
      await click(page, 'Policy');
      await page.getByLabel('Keys that belong').first().fill('host');
      await page.keyboard.press('Enter');
      await click(page, 'Save');
      await page.getByText('Saved the policy').waitFor();
      await page.reload();
      await release(page);
    });
    await stage().browser.on('/configuration/keys-a/_defaults?tab=compare&with=keys-b', async (page) => {
      await click(page, 'Select all ordinary keys');
      await release(page);
    });
    expect(await contentOf('keys-b/_defaults')).toBe('flag: 1\nhost: b\nmore: 2\n');
  });
}
