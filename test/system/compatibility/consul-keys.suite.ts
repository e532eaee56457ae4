/** Today's platform serves the keys that a release has imported from Consul, and does so beside a platform of the last release. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { startCorral } from '../../harness/index.js';
import { until } from '../../harness/until.js';
import { ANY_PORTS, PlatformProcess } from '../e2e/platform/platform-process.js';
import type { BuiltRelease } from './build-release.js';

const IMPORTED = {
  'config/application/region': 'eu',
  'config/shop/log.level': 'info',
  'config/shop,eu/data': 'rate: 1.10',
};
const PATHS = [
  'config/?recurse',
  'config/shop/log.level',
  'config/shop/region',
  'config/shop,eu.properties',
  'config/application/region',
];

/** `keepsNames` says whether the release imports a key under its own name, instead of turning its dots into folders. */
export function consulKeysSuite(built: () => BuiltRelease, keepsNames: boolean, isLast: boolean): void {
  describe('with keys from Consul', () => {
    const ends: (() => unknown)[] = [];

    afterAll(async () => {
      for (const end of ends.reverse()) await end();
    });

    it('leaves keys that today serves alike, and can change', async () => {
      const directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      ends.push(() => rmSync(directory, { recursive: true }));
      const server = await startCorral();
      ends.push(() => server.stop('SIGKILL'));
      const start = async (mainFile?: string): Promise<PlatformProcess> => {
        const environment = { ...ANY_PORTS, CORRAL_PLATFORM_CONSUL_ENABLED: 'true', CORRAL_PLATFORM_CONSUL_PORT: '0' };
        const commandLine = ['platform', '--server', `127.0.0.1:${server.clientPort}`];
        const platform = await PlatformProcess.start({ mainFile, commandLine, environment });
        ends.push(() => platform.stop('SIGKILL'));
        return platform;
      };
      const old = await start(built().mainFile);
      const oldCommand = async (line: string, { url }: PlatformProcess): Promise<string> => {
        const commandLine = ['config', ...line.split(' '), '--url', url];
        const { code, output } = await PlatformProcess.run({ mainFile: built().mainFile, commandLine, directory });
        expect([code, output]).toEqual([0, output]);
        return output;
      };
      const send = (platform: PlatformProcess, path: string, init?: RequestInit): Promise<Response> =>
        fetch(`http://${platform.consulAddress}/v1/kv/${path}`, init);
      const read = async (platform: PlatformProcess, path: string): Promise<string> =>
        (await (await send(platform, path)).text()).replaceAll(/(?<=(?:Create|Modify)Index":)\d+/g, '0');

      const entries = Object.entries(IMPORTED).map(([key, value]) => ({ key, flags: 0, value: btoa(value) }));
      writeFileSync(join(directory, 'keys.json'), JSON.stringify(entries));
      await oldCommand('import consul keys.json --namespace config', old);
      const served = await Promise.all(PATHS.map((path) => read(old, path)));
      const index = (await send(old, 'config/shop/log.level')).headers.get('x-consul-index');
      if (!isLast) await old.stop();
      const today = await start();
      expect(await read(today, `config/shop/${keepsNames ? 'log.level' : 'log/level'}?raw`)).toBe('info');
      expect(await Promise.all(PATHS.map((path) => read(today, path)))).toEqual(served);

      const written = {
        'shop/log.level': 'debug',
        'shop/db/host': 'db-1',
        'shop/store': Buffer.of(255),
        'application/region': 'us',
      };
      for (const [key, body] of Object.entries(written)) await send(today, `config/${key}`, { method: 'PUT', body });
      expect(await read(today, `config/shop/log.level?raw&index=${index}`)).toBe('debug');
      if (!isLast) return;
      const paths = ['shop/db/host', 'shop/log.level', 'application/region'];
      await until(
        'the old platform has the values',
        () => Promise.all(paths.map((path) => read(old, `config/${path}?raw`))),
        (texts) => texts.join('') === 'db-1debugus',
      );

      const store = await (await send(today, 'config/shop/store')).text();
      await oldCommand('set config/shop db.host=db-2 --document properties', today);
      expect(await read(today, 'config/shop/db/host?raw')).toBe('db-2');
      expect(await (await send(today, 'config/shop/store')).text()).toBe(store);
    });
  });
}
