/** Green means confirmed: the console with one server, a program under `corral run` and a service with the SDK. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { DEFAULT_PORT_RANGE, takeFreePorts } from '../../../../harness/index.js';
import { repositoryRoot } from '../../../../harness/repository.js';
import { describeWith, needsCorral } from '../../../../harness/requirements.js';
import { RunningProgram } from '../../../../harness/running-program.js';
import { until } from '../../../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../../../../system/e2e/platform/platform-process.js';
import { HttpApi } from '../../../../virtual/contract/support/http-api.js';
import { ConsoleBrowser, needsChromium } from '../browser.js';

jest.setTimeout(300_000);

const HERE = 'test/dist/ecosystem/manual/console/outages';
const CORRAL = 'apps/cli/bin/corral.js';

describeWith('the console in an incident', [needsCorral, needsChromium], () => {
  const programs: RunningProgram[] = [];
  const directory = mkdtempSync(join(tmpdir(), 'corral-console-'));
  let webPorts: number[];
  let server: PlatformProcess;
  let browser: ConsoleBrowser;
  let api: HttpApi;
  const statuses = async () =>
    ((await api.get('/v1/registry/services/web/instances')).body.instances as { id: string; status: string }[])
      .sort((a, b) => a.id.localeCompare(b.id))
      .map(({ status }) => status)
      .join();

  beforeAll(async () => {
    webPorts = await takeFreePorts(DEFAULT_PORT_RANGE, 2);
    writeFileSync(
      join(directory, 'corral.yaml'),
      'clients: { port: 0 }\nadmin: { port: 0 }\nplatform: { enabled: true }\n',
    );
    server = await PlatformProcess.start({ commandLine: ['serve', 'corral.yaml'], directory, environment: ANY_PORTS });
    api = new HttpApi(server.url);
    for (const [index, port] of webPorts.map(String).entries()) {
      const flags = ['--service', 'web', '--id', `web-${index}`, '--port', port, '--check', '/health'];
      const program = [process.execPath, join(repositoryRoot(), HERE, 'web.js'), port];
      const environment = { CORRAL_URL: server.url, CORRAL_HOST_NAME: `host-${index}` };
      programs.push(new RunningProgram(CORRAL, ['run', ...flags, '--', ...program], environment));
    }
    browser = await ConsoleBrowser.open(server.url);
    await until('both replicas serve', statuses, (now) => now === 'UP,UP');
    programs.push(new RunningProgram(`${HERE}/shop.js`, [], { CORRAL_URL: server.url }));
    await programs.at(-1)!.untilOutput(/^ready$/m);
  });

  afterAll(async () => {
    await browser?.close();
    await Promise.all(programs.map((each) => each.stop()));
    await server?.stop('SIGKILL');
    rmSync(directory, { recursive: true });
  });

  it('shows the traffic of a service that has no configuration, and its calls on the map', async () => {
    const [{ address, port }] = (await api.get('/v1/registry/services/shop/instances')).body.instances;
    const timer = setInterval(() => void fetch(`http://${address}:${port}/`).catch(String), 200);
    await browser
      .inOutage('/services/shop', async (page) => {
        await page.getByRole('row', { name: /^other requests [1-9][\d.]*\/s 0 % .*ms/ }).waitFor();
        await page.getByRole('link', { name: 'Show on the map' }).click();
        await page
          .getByTitle('shop calls web')
          .getByText(/^[1-9][\d.]*\/s/)
          .waitFor();
      })
      .finally(() => clearInterval(timer));
  });

  it('withdraws its verdicts while the server is frozen or the browser is offline, and sends nothing later', () =>
    browser.inOutage('/hosts/host-0', async (page) => {
      const verdict = page.getByText('The host can be switched off', { exact: true });
      const doubt = page.getByText(/^Not confirmed for .*platform unreachable/);
      await page.getByRole('button', { name: 'Plan evacuation' }).click();
      await page.getByRole('button', { name: 'Evacuate' }).click();
      await verdict.waitFor();
      process.kill(server.pid, 'SIGSTOP');
      await doubt.waitFor().finally(async () => {
        const count = await verdict.count();
        process.kill(server.pid, 'SIGCONT');
        expect(count).toBe(0);
      });
      await verdict.waitFor();

      await page.context().setOffline(true);
      await doubt.waitFor();
      await page.getByRole('button', { name: 'Undo evacuation' }).click();
      await page.getByText('nothing was sent').waitFor();
      // This page has not been loaded yet.
      await page.getByRole('link', { name: 'Jobs' }).click();
      await page.getByText('This page could not be shown').waitFor();
      await page.context().setOffline(false);
      await page.getByRole('heading', { name: 'Jobs', exact: true }).waitFor();
      expect(await statuses()).toBe('DRAINING,UP');
      await api.send('DELETE', '/v1/evacuations/host-0');
      await until('the evacuation is undone', statuses, (now) => now === 'UP,UP');
    }));

  it('names a failing check under "corral run" with its reason, as doctor does, and the SDK service that calls it', async () => {
    await browser.inOutage('/', async (page) => {
      await page.getByText('All systems healthy').waitFor();
      await fetch(`http://127.0.0.1:${webPorts[1]}/break`);
      await page
        .getByRole('status')
        .filter({ hasText: /web: 1 .*503/ })
        .getByRole('link', { name: 'web' })
        .click();
      await page.getByRole('region', { name: 'Callers' }).getByRole('link', { name: 'shop' }).waitFor();
    });
    const environment = { CORRAL_URL: server.url, CORRAL_SERVER: `127.0.0.1:${server.clientPort}` };
    const doctor = new RunningProgram(CORRAL, ['doctor'], environment);
    await doctor.ended();
    expect(doctor.stdout).toMatch(/warning {2}service web\n +1 .*503/);
  });

  it('shows the failing calls to a service that has no healthy instance', async () => {
    await Promise.all(webPorts.map((port) => fetch(`http://127.0.0.1:${port}/break`)));
    await until('no replica serves', statuses, (now) => now === 'DOWN,DOWN');
    await browser.inOutage('/calls?service=shop', (page) =>
      page.getByTitle('shop calls web').getByText('100 % fail').waitFor(),
    );
  });
});
