import { expect, it, jest } from '@jest/globals';
import { ProcessEnsemble } from '../../../../harness/index.js';
import { describeWith, needsCorral } from '../../../../harness/requirements.js';
import { ANY_PORTS, PlatformProcess } from '../../../../system/e2e/platform/platform-process.js';
import { ConsoleBrowser, needsChromium } from '../browser.js';

jest.setTimeout(300_000);

describeWith('the console of three hosts', [needsCorral, needsChromium], () => {
  it('is not green while they have no quorum, and recovers without a reload', async () => {
    const ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    const connect = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join(',');
    const commandLine = ['platform', '--server', connect];
    const platform = await PlatformProcess.start({ commandLine, environment: ANY_PORTS });
    const browser = await ConsoleBrowser.open(platform.url);
    try {
      await browser.inOutage('/', async (page) => {
        const healthy = page.getByText('All systems healthy');
        await healthy.waitFor();
        for (const id of [1, 2]) await ensemble.stopMember(id, 'SIGKILL');
        await page.getByText(/^Not confirmed for .*ensemble unreachable/).waitFor();
        expect(await healthy.count()).toBe(0);
        await page.getByRole('link', { name: 'Hosts' }).click();
        await Promise.all([1, 2].map((id) => ensemble.startMember(id)));
        await page.getByText('live', { exact: true }).waitFor();
        await page.getByRole('link', { name: 'Overview' }).first().click();
        await healthy.waitFor();
      });
    } finally {
      await browser.close();
      await platform.stop('SIGKILL');
      await ensemble.stop();
    }
  });
});
