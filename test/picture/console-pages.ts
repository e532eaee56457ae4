/** `npm run picture`: runs an ensemble of three with the demo, and takes the pictures of the console that the README shows. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type CDPSession, chromium, type Page } from 'playwright-core';
import { DemoMesh } from '../e2e/demo/demo-mesh.js';
import { HttpApi } from '../contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../e2e/platform/platform-process.js';
import { ProcessEnsemble } from '../harness/index.js';
import { repositoryRoot } from '../harness/repository.js';

const FOLDER = join(repositoryRoot(), 'apps/console/pictures');
const DEMO = ['pricing', 'pricing 2', 'catalog', 'orders', 'orders 2', 'visits', 'visits 2', 'storefront'];
const PRICING = '/v1/config/namespaces/shop/applications/pricing/releases';
const ZONES = ['eu-1', 'eu-2', 'eu-3'];
/** So long the plots have something to show. */
const FIGURES_MS = 60_000;

const ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
const connect = ensemble.ids.map((id) => `127.0.0.1:${ensemble.clientPort(id)}`).join(',');
const platform = await PlatformProcess.start({
  commandLine: ['platform', '--connect', connect],
  environment: ANY_PORTS,
});
const mesh = new DemoMesh(ensemble.clientPort(ensemble.ids[0]!));
const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-gpu'],
});

/** Ten instances in three zones; nothing listens where the last one says it does. */
async function register(api: HttpApi): Promise<void> {
  for (let i = 0; i < 10; i += 1) {
    const zone = ZONES[i % ZONES.length]!;
    const instance = { id: `search-${zone}-${i + 1}`, address: '127.0.0.1', port: 9001 + i, zone, version: '2.4.1' };
    const check = i === 9 ? { check: { kind: 'tcp' } } : {};
    await api.send('POST', '/v1/registry/services/search/instances', { ...instance, ...check, ttlMs: 600_000 });
  }
}

async function release(api: HttpApi, percent: number, author: string, comment: string): Promise<void> {
  const content = `# What customers save.\ndiscount:\n  percent: ${percent}\n`;
  await api.send('POST', PRICING, { author, comment, changes: [{ name: 'discount', format: 'yaml', content }] });
}

/** Playwright has no WebP. */
async function take(page: Page, name: string): Promise<void> {
  const session: CDPSession = await page.context().newCDPSession(page);
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 80 });
  writeFileSync(join(FOLDER, `${name}.webp`), Buffer.from(data, 'base64'));
}

async function show(name: string, colorScheme: 'dark' | 'light', path: string, text: string): Promise<void> {
  const page = await browser.newPage({ colorScheme, viewport: { width: 1120, height: 700 }, reducedMotion: 'reduce' });
  await page.goto(`${platform.url}${path}`);
  await page.getByText(text).first().waitFor({ timeout: 60_000 });
  // Parts of a page come one after the other.
  await page.waitForLoadState('networkidle', { timeout: 3_000 }).catch(() => undefined);
  await take(page, name);
  await page.close();
}

try {
  for (const name of DEMO) mesh.start(name);
  await mesh.untilRegistered('storefront', 1);
  const api = new HttpApi(platform.url);
  await register(api);
  await release(api, 10, 'ada', 'Winter sale');
  await release(api, 20, 'grace', 'More for everyone');
  await new Promise((resolve) => setTimeout(resolve, FIGURES_MS));
  await show('overview', 'light', '/', '1 failing');
  await show('service', 'dark', '/services/search?minutes=15', '9 of 10 healthy');
  await show('history', 'light', '/configuration/shop/pricing?tab=history', 'percent: 20');
  await show('failover', 'dark', '/failover/orders', 'the first start');
} finally {
  await browser.close();
  await mesh.stop();
  await platform.stop('SIGKILL');
  await ensemble.stop();
}
