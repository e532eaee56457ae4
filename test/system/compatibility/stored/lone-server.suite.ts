/** Today's lone `corral serve` uses the generated key, the files' supplies, the declaration and the runs that one of a release has stored. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { repositoryRoot } from '../../../harness/repository.js';
import { PlatformProcess } from '../../e2e/platform/platform-process.js';
import type { BuiltRelease } from '../build-release.js';
import type { Origin } from './origin.js';
import { Site } from './site.js';

const TODAY = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const SETTINGS = `data: { directory: data }
clients: { port: 0 }
admin: { port: 0 }
platform: { enabled: true, http: { port: 0 }, grpc: { port: 0 }, dns: { enabled: false } }
`;
const WEB = 'config/namespaces/shop/applications/web';
const CART = 'config/namespaces/prod/applications/cart';
const PASSWORD = 'tea-4-two';
const DECLARED = { name: 'discount.percent', type: 'integer', defaultText: '0', maximum: 90 };
const RUN = { attempt: 2, process: 'web-1', beganAtMs: 1_800_000_000_100 };
/** The newest run comes first. */
const RUNS = [
  { ...RUN, dueAtMs: 1_800_000_000_002, state: 'interrupted', hasArguments: true },
  { ...RUN, dueAtMs: 1_800_000_000_001, state: 'abandoned', endedAtMs: 1_800_000_000_200, error: 'the disk is full' },
];

class LoneSite extends Site {
  #mainFile!: string;

  async serve(mainFile: string): Promise<PlatformProcess> {
    this.#mainFile = mainFile;
    const commandLine = ['serve', 'corral.yaml'];
    const server = await PlatformProcess.start({ mainFile, commandLine, directory: this.directory });
    this.ends.push(() => server.stop('SIGKILL'));
    this.url = server.url;
    this.hosts = `127.0.0.1:${server.clientPort}`;
    await this.untilMatches('config/namespaces', {});
    return server;
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.directory, file)), { recursive: true });
    writeFileSync(join(this.directory, file), text);
  }

  corral(line: string): Promise<string> {
    return this.run([this.#mainFile, ...line.split(' '), '--url', this.url]);
  }

  async readValues(application: string): Promise<unknown> {
    return ((await this.send('GET', `${application}/effective`)) as { values: unknown }).values;
  }
}

async function store(site: LoneSite, { mainFile }: BuiltRelease): Promise<{ declaration: string }> {
  site.write('corral.yaml', SETTINGS);
  const server = await site.serve(mainFile);

  // Two files supply one document, and a person has changed a key of the first and added another.
  site.write('pool.yaml', `workers: 1\nlimit: 1\nretired: 1\ndb:\n  password: ${PASSWORD}\n`);
  site.write('region.yaml', 'region: eu\n');
  await site.corral('config publish shop/web pool.yaml --document main');
  await site.corral('config publish shop/web region.yaml --document main');
  await site.corral('config set shop/web limit=2 byHand=1');

  site.write('folder/cart/main.yaml', 'workers: 1\nlimit: 1\nretired: 1\n');
  site.write('folder/cart/extra.yaml', 'extra: 1\n');
  await site.corral('config apply folder --namespace prod');
  await site.corral('config set prod/cart limit=2');

  const declaration = { keys: [DECLARED] };
  const { id } = (await site.send('POST', `${WEB}/declarations`, { declaration })) as { id: string };
  for (const run of RUNS.toReversed()) await site.send('PUT', 'jobs/web.export/runs', run);
  await server.stop();
  return { declaration: id };
}

export function loneServerSuite(origin: Origin): void {
  describe("with a lone server, and then today's on its files", () => {
    const site = new LoneSite();
    let declaration: string;

    beforeAll(async () => {
      site.directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      site.ends.push(() => rmSync(site.directory, { recursive: true }));
      ({ declaration } = await origin.fill('lone', site.directory, (built) => store(site, built)));
      await site.serve(TODAY);
    });

    afterAll(async () => {
      for (const end of site.ends.reverse()) await end();
    });

    it('tells from its data which upgrade steps apply', async () => {
      const { steps } = JSON.parse(
        await site.run([TODAY, 'doctor', '--upgrade', '--server', site.hosts, '-o', 'json']),
      ) as { steps: object[] };
      expect(steps).toEqual(
        expect.arrayContaining([
          { step: 'Conflicts', applies: 'yes', names: ['prod/cart', 'shop/web'] },
          { step: 'Failsafe mode', applies: 'no', names: [] },
          { step: 'Jobs', applies: 'yes', names: ['web.export'] },
          { step: 'Standalone servers', applies: 'yes', names: ['this server'] },
        ]),
      );
    });

    it('decrypts its secret with the key that it has generated', async () => {
      expect(await site.send('GET', `${WEB}/effective?secrets=masked`)).toMatchObject({
        values: { db: { password: '{encrypted}' } },
      });
      expect(await site.readValues(WEB)).toMatchObject({ db: { password: PASSWORD } });
    });

    it('releases only what has changed in its file, beside the other file and the edits', async () => {
      site.write('pool.yaml', `workers: 2\nlimit: 1\ndb:\n  password: ${PASSWORD}\n`);
      await site.corral('config publish shop/web pool.yaml --document main');
      expect(await site.readValues(WEB)).toEqual({
        workers: 2,
        limit: 2,
        db: { password: PASSWORD },
        region: 'eu',
        byHand: 1,
      });
    });

    it('releases only what has changed in its folder, including a deleted file', async () => {
      site.write('folder/cart/main.yaml', 'workers: 2\nlimit: 1\n');
      rmSync(join(site.directory, 'folder/cart/extra.yaml'));
      await site.corral('config apply folder --namespace prod');
      expect(await site.readValues(CART)).toEqual({ workers: 2, limit: 2 });
    });

    it('lists the keys of its declaration for a subscriber that names it', async () => {
      const stream = await fetch(`${site.url}/v1/${WEB}/subscribers/a/events?incarnation=first`);
      site.ends.push(() => stream.body?.cancel());
      const { revision } = (await site.send('GET', `${WEB}/effective`)) as { revision: string };
      const abilities = { countsRequests: false, validates: true, declaration };
      await site.send('POST', `${WEB}/subscribers/a/acknowledgement`, { revision, incarnation: 'first', abilities });
      await site.untilMatches(`${WEB}/keys`, { declared: [DECLARED] });
    });

    it('keeps the runs of its job', async () => {
      expect(await site.send('GET', 'jobs/web.export')).toMatchObject({ runs: RUNS });
    });
  });
}
