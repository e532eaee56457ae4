/** Signed in with tokens, at a console that a proxy serves below a path of its own. */
import { expect, it } from '@jest/globals';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import type { ConsoleStage } from './console-stage.js';

const BELOW = '/tools/corral';

const GRANTS = {
  'a-reader': { role: 'reader', services: '*' },
  'a-writer': { role: 'writer', services: 'pricing', namespace: 'shop' },
  'an-application': { role: 'reader', services: 'pricing', namespace: 'shop/pricing' },
};

/** A file with a token for each role; each is its own name. */
function tokenFile(): string {
  const path = join(mkdtempSync(join(tmpdir(), 'corral-tokens-')), 'tokens.yaml');
  const tokens = Object.entries(GRANTS).map(([name, grant]) => {
    return { name, sha256: createHash('sha256').update(name).digest('hex'), grants: [grant] };
  });
  // JSON is YAML.
  writeFileSync(path, JSON.stringify({ tokens }));
  return path;
}

/** Starts a proxy that forwards the requests below a path prefix, and removes that prefix. */
async function startProxy(platform: string): Promise<Server> {
  const proxy = createServer((incoming, reply) => {
    const { headers, method, url = '' } = incoming;
    if (!url.startsWith(`${BELOW}/`)) return void reply.writeHead(404).end();
    const target = new URL(url.slice(BELOW.length), platform);
    const passedOn = request(target, { method, headers: { ...headers, host: target.host } }, (answer) => {
      reply.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.pipe(reply);
    });
    reply.on('close', () => passedOn.destroy());
    passedOn.on('error', () => reply.destroy());
    incoming.pipe(passedOn);
  });
  proxy.listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  return proxy;
}

export function accessSuite(stage: () => ConsoleStage): void {
  it('offers what the role of a token allows, also below a path of a proxy', async () => {
    const { browser, connect } = stage();
    const platform = await PlatformProcess.start({
      commandLine: ['platform', '--server', connect],
      environment: { ...ANY_PORTS, CORRAL_PLATFORM_AUTH_TOKEN_FILE: tokenFile() },
    });
    const proxy = await startProxy(platform.url);
    const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}${BELOW}`;
    try {
      await browser.at(url).on('/services/pricing', async (page) => {
        const signIn = async (token: string): Promise<void> => {
          await page.getByLabel(/^Token/).fill(token);
          await page.getByRole('button', { name: 'Sign in' }).click();
        };
        const offered = async (): Promise<readonly string[]> => {
          await page.getByText('2 of 2 healthy').waitFor();
          return page.getByRole('navigation', { name: 'Views' }).getByRole('link').allInnerTexts();
        };
        const actions = page.getByRole('button', { name: /^Actions for/ });
        await signIn('unknown');
        await page.getByText('the token is unknown').waitFor();
        await signIn('a-reader');
        expect([await offered(), await actions.count()]).toEqual([
          ['Overview', 'Timeline', 'Services', 'Call map', 'Hosts'],
          0,
        ]);
        await page.getByRole('button', { name: 'Account and settings' }).click();
        await page.getByRole('menuitem', { name: 'Sign out' }).click();
        await signIn('a-writer');
        expect([await offered(), await actions.count()]).toEqual([
          ['Overview', 'Timeline', 'Services', 'Call map', 'Hosts', 'Configuration', 'Flags', 'Mesh'],
          2,
        ]);
        await page.getByRole('button', { name: 'Account and settings' }).click();
        await page.getByRole('menuitem', { name: 'Sign out' }).click();
        await signIn('an-application');
        expect(await offered()).toEqual([
          'Overview',
          'Timeline',
          'Services',
          'Call map',
          'Hosts',
          'Configuration',
          'Flags',
        ]);
      });
    } finally {
      proxy.closeAllConnections();
      proxy.close();
      await platform.stop('SIGKILL');
    }
  });
}
