/** `npm run generate -- pictures`: runs an ensemble of three with the demo, and takes the pictures of the console that docs/operations/console.md shows. */
import { DemoMesh } from '../../../system/e2e/demo/demo-mesh.js';
import { HttpApi } from '../../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../../system/e2e/platform/platform-process.js';
import { ProcessEnsemble } from '../../../harness/index.js';
import { launchBrowser, pictureTaker } from './take-picture.js';

const DEMO = ['pricing', 'pricing 2', 'catalog', 'orders', 'orders 2', 'visits', 'visits 2', 'storefront'];
const PRICING = '/v1/config/namespaces/shop/applications/pricing/releases';
const ZONES = ['eu-1', 'eu-2', 'eu-3'];
/** After this time the plots have something to show. */
const FIGURES_MS = 60_000;

const ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
const connect = ensemble.ids.map((id) => `127.0.0.1:${ensemble.clientPort(id)}`).join(',');
const platform = await PlatformProcess.start({
  commandLine: ['platform', '--server', connect],
  environment: ANY_PORTS,
});
const mesh = new DemoMesh(ensemble.clientPort(ensemble.ids[0]!));
const browser = await launchBrowser();

/** Registers ten instances in three zones. The last one has a TCP check, and nothing listens at its port. */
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

const show = pictureTaker(browser, platform.url);

try {
  for (const name of DEMO) mesh.start(name);
  await mesh.untilRegistered('storefront', 1);
  const api = new HttpApi(platform.url);
  await register(api);
  await release(api, 10, 'ada', 'Winter sale');
  await release(api, 20, 'grace', 'More for everyone');
  await new Promise((resolve) => setTimeout(resolve, FIGURES_MS));
  await show('overview', 'light', '/', '1 failing');
  await show('history', 'light', '/configuration/shop/pricing?tab=history', 'discount.percent');
  await show('failover', 'dark', '/failover/orders', 'the first start');
} finally {
  await browser.close();
  await mesh.stop();
  await platform.stop('SIGKILL');
  await ensemble.stop();
}
