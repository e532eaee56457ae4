/** Single sign-on against `oidc-provider`, and the command that the sign-in page prints. */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page, Route } from 'playwright-core';
import { repositoryRoot } from '../../../harness/repository.js';
import { OpenIdProvider } from '../../../system/e2e/platform/openid-provider.js';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { until } from '../../../harness/until.js';
import type { ConsoleStage } from './console-stage.js';

const GROUPS = 'groups:\n  - { name: pricing-team, grants: [{ role: writer, services: pricing }] }\ntokens:\n';

export function signInSuite(stage: () => ConsoleStage): void {
  describe('the sign-in page', () => {
    const tokenFile = join(mkdtempSync(join(tmpdir(), 'corral-tokens-')), 'tokens.yaml');
    let provider: OpenIdProvider;
    let platform: PlatformProcess;
    const browser = () => stage().browser.at(platform.url);
    const redirect = (page: Page) => page.getByRole('button', { name: /^Continue with/ });
    const tokenIn = (page: Page) => page.evaluate<string | null>('sessionStorage.getItem("corral.token")');

    beforeAll(async () => {
      writeFileSync(tokenFile, GROUPS);
      provider = await OpenIdProvider.start();
      platform = await PlatformProcess.start({
        commandLine: ['platform', '--server', stage().connect],
        environment: {
          ...ANY_PORTS,
          CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile,
          CORRAL_PLATFORM_AUTH_OIDC_ISSUER: provider.issuer,
          CORRAL_PLATFORM_AUTH_OIDC_AUDIENCE: provider.audience,
          CORRAL_PLATFORM_AUTH_OIDC_CLIENT_ID: provider.audience,
        },
      });
      provider.admitConsole(`${platform.url}/`);
    }, 120_000);

    afterAll(async () => {
      provider?.close();
      await platform?.stop('SIGKILL');
    });

    it('signs in by redirect with PKCE, returns to the page, renews the token and signs out', async () => {
      await browser().on('/services/pricing', async (page) => {
        const asked = page.waitForRequest((request) => request.url().startsWith(`${provider.issuer}/auth?`));
        await redirect(page).click();
        expect(new URL((await asked).url()).searchParams.get('code_challenge_method')).toBe('S256');
        await page.getByRole('link', { name: 'Cancel' }).click();
        await page.getByText('Sign-in failed: the user has cancelled').waitFor();
        expect([page.url(), await tokenIn(page)]).toEqual([`${platform.url}/`, null]);

        await page.goto(`${platform.url}/services/pricing`);
        await redirect(page).click();
        await page.getByRole('link', { name: 'Log in as ada' }).click();
        await page.getByText('2 of 2 healthy').waitFor();
        expect(page.url()).toBe(`${platform.url}/services/pricing`);
        const first = await tokenIn(page);
        await until(
          'the token is renewed',
          () => tokenIn(page),
          (token) => token !== null && token !== first,
        );
        await page.getByRole('button', { name: 'Account and settings' }).click();
        await page.getByText('Signed in as ada').waitFor();
        await page.getByRole('menuitem', { name: 'Sign out' }).click();
        await redirect(page).waitFor();
        await until(
          'nothing is stored',
          () => page.evaluate<number>('sessionStorage.length'),
          (n) => n === 0,
        );
      });
    });

    it('rejects a code that it has not asked for', async () => {
      await browser().on('/?code=planted&state=unknown', async (page) => {
        await page.getByText(/^Sign-in failed/).waitFor();
        expect([page.url(), await tokenIn(page)]).toEqual([`${platform.url}/`, null]);
      });
    });

    it('prints a command that makes a working token', async () => {
      await browser().look('/', 'sign-in', (page) => redirect(page).waitFor());
      await browser().on('/services/pricing', async (page) => {
        const command = /corral token create .*/.exec(await page.getByText(/corral token /).innerText())![0];
        const script = `corral() { "${process.execPath}" apps/cli/bin/corral.js "$@"; }; ${command} 2>&1 >> "$0"`;
        const token = execFileSync('sh', ['-c', script, tokenFile], { cwd: repositoryRoot(), encoding: 'utf8' }).trim();
        const ask = () => fetch(`${platform.url}/v1/me`, { headers: { authorization: `Bearer ${token}` } });
        await until('the platform has reloaded the file', ask, ({ ok }) => ok);
        await page.getByLabel(/^Token/).fill(token);
        await page.getByRole('button', { name: 'Sign in' }).click();
        await page.getByText('2 of 2 healthy').waitFor();
      });
    });

    it('keeps a new secret through Cancel and a revocation, which it notices behind the limit on invalid tokens', async () => {
      const sha256 = createHash('sha256').update('first').digest('hex');
      const grants = [{ role: 'admin', namespace: '*', services: '*', locks: '*', failover: '*', sharding: '*' }];
      const ask = (token: string) => fetch(`${platform.url}/v1/me`, { headers: { authorization: `Bearer ${token}` } });
      writeFileSync(tokenFile, JSON.stringify({ tokens: [{ name: 'root', sha256, grants }] }));
      await until(
        'the platform has reloaded the file',
        () => ask('first'),
        ({ ok }) => ok,
      );
      await browser().inOutage('/tokens', async (page) => {
        // This ensemble is open, so it stores no tokens, and the answers about them are made up.
        const ci = { name: 'ci', source: 'cluster', state: 'valid', grants };
        await page.route('**/v1/tokens', (route) => route.fulfill({ json: { tokens: [ci] } }));
        const rotation = new Promise<Route>((resolve) => void page.route('**/v1/tokens/ci/rotate', resolve));
        await page.getByLabel(/^Token/).fill('first');
        await page.getByRole('button', { name: 'Sign in' }).click();
        await page.getByRole('button', { name: 'Rotate ci' }).click();
        await page.getByRole('button', { name: 'Rotate', exact: true }).click();
        await page.getByRole('button', { name: 'Cancel' }).click();
        await (await rotation).fulfill({ json: { ...ci, token: 'the-new-secret' } });
        await page.getByText('the-new-secret').waitFor();
        await page.keyboard.press('Escape');

        const flood = setInterval(() => void ask('wrong').catch(() => undefined), 100);
        try {
          await until(
            'the address is limited',
            () => ask('wrong'),
            ({ status }) => status === 429,
          );
          writeFileSync(tokenFile, GROUPS);
          await page.getByText('the token is unknown or has expired').waitFor();
        } finally {
          clearInterval(flood);
        }
        expect(await page.getByRole('button', { name: 'Done' }).isDisabled()).toBe(true);
        await page.getByLabel('I have stored it').check();
        await page.getByRole('button', { name: 'Done' }).click();
        await page.getByText('the-new-secret').waitFor({ state: 'detached' });
      });
    });
  });
}
