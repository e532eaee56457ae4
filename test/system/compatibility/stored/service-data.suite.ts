/**
 * Today's server, platform and libraries use what the service of a release has stored. Its server has crashed, so the data is partly in the
 * tree's file and partly in the log.
 */
import { copyFileSync, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigStore, FileCopy, subscribe } from '@corral/live-config';
import { Counter, Queue, StateMachine } from '@corral/recipes';
import { Registry } from '@corral/registry';
import { ShardGroup } from '@corral/sharding';
import { TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { until } from '../../../harness/until.js';
import { ANY_PORTS } from '../../e2e/platform/platform-process.js';
import type { BuiltRelease } from '../build-release.js';
import { isSince, type Release } from '../releases.js';
import { CANARIED, LARGEST_METADATA, NAME, OVERSIZED, programOf } from '../service-data.js';
import type { Origin } from './origin.js';
import { CLOSED_ADDRESS, Site } from './site.js';

const CALLER = 'test/system/compatibility/programs/a77f2780-local-copy.mjs';
const CALLER_SEES = '{"vat":"19","ports":[5432]}\n';
const { CORRAL_PLATFORM_DNS_PORT: _dns, ...PORTS_WITHOUT_DNS } = ANY_PORTS;

/** The answers of the release's platform, by their paths. */
type Answers = Record<string, unknown>;

async function storeThroughPlatform(site: Site, release: Release): Promise<Answers> {
  const answers: Answers = {};
  const leased = { id: 'leased', address: '127.0.0.1', port: 81, ttlMs: 600_000 };
  const metadata = isSince(release, 'd3729813') ? LARGEST_METADATA : { track: 'stable' };
  await site.send('POST', 'registry/services/described/instances', { ...leased, metadata });
  answers['registry/services/described/instances'] = { instances: [{ id: 'leased', port: 81, metadata }] };
  const noteGroup = async (name: string, replicas: number): Promise<void> => {
    const path = `sharding/${name}`;
    const { definition } = (await site.untilMatches(path, { definition: { replicas } })) as { definition: object };
    answers[path] = { definition };
  };
  if (isSince(release, 'd3729813')) await noteGroup(NAME, 1);
  if (isSince(release, '14f5a8b7'))
    answers[`registry/services/${NAME}-db/instances`] = { instances: [{ id: 'a', port: 5432, tags: ['primary'] }] };
  if (release === 'd3729813') {
    const { group, schema, scope } = OVERSIZED;
    await site.send('POST', `${scope}/releases`, {
      changes: [{ name: 'main', format: 'json', content: '{"k":"a7"}' }],
    });
    // On a busy machine, that release times out while it compiles its first schema.
    await until(
      'the schema is stored',
      () => site.send('PUT', `${scope}/schemas/main`, { schema }),
      () => true,
    );
    await site.send('PUT', 'sharding/oversized', group);
    answers[`${scope}/schemas/main`] = schema;
    await noteGroup('oversized', group.replicas);
  }
  if (isSince(release, 'c9dccdce')) {
    const changes = [{ name: 'main', format: 'json', content: '{"workers":2}' }];
    const stages = [{ select: { percent: 50 }, soakMs: 1000, gate: 'applied', promote: 'manual' }];
    await site.send('POST', `${CANARIED}/releases`, { changes, rollout: { stages } });
    const passed = { rollout: { status: 'awaiting-promotion', seats: [{ state: 'soaked' }] } };
    const { rollout } = (await site.untilMatches(`${CANARIED}/status`, passed)) as { rollout: object };
    answers[`${CANARIED}/status`] = { rollout };
    const runs = ['failed', 'finished'].map((state) => ({ runs: [{ state }] }));
    answers['jobs'] = await site.untilMatches('jobs', { jobs: runs });
  }
  return answers;
}

async function store(site: Site, release: Release, { directory, mainFile }: BuiltRelease): Promise<Answers> {
  const inSite = (name: string): string => join(site.directory, name);
  const stopServer = await site.startServer(mainFile);
  const platform = await site.startPlatform(
    { release, mainFile },
    isSince(release, 'd3729813') ? ANY_PORTS : PORTS_WITHOUT_DNS,
  );
  // The programs import the libraries of the release through this link.
  symlinkSync(join(directory, 'node_modules'), inSite('node_modules'));
  copyFileSync(join(repositoryRoot(), programOf(release)), inSite('service.mjs'));
  const service = new TestProcess(process.execPath, ['service.mjs', site.hosts, NAME, 'copy'], { cwd: site.directory });
  site.ends.push(() => service.kill());
  await service.untilOutput(isSince(release, 'd3729813') ? /"isActive":true,"shards":4/ : /"vat":19/);
  // The copies are saved in the background.
  const copies = isSince(release, '14f5a8b7') ? ['copy', 'copy.instances'] : ['copy'];
  await until('the copies are saved', async () => copies.map(inSite).every(existsSync), Boolean);
  const answers = await storeThroughPlatform(site, release);
  if (isSince(release, 'a77f2780')) {
    copyFileSync(join(repositoryRoot(), CALLER), inSite('caller.mjs'));
    expect(await site.runCaller('caller.mjs', site.url)).toBe(CALLER_SEES);
  }
  if (isSince(release, 'd3729813')) await site.run([mainFile, 'backup', 'backup', '--server', site.hosts]);
  await platform.stop();
  await service.kill();
  for (const name of ['node_modules', 'service.mjs', 'caller.mjs']) rmSync(inSite(name), { force: true });

  // A graceful stop flushes the tree.
  await stopServer('SIGTERM');
  const stopAgain = await site.startServer(mainFile);
  await site.client.create('/last', 'only in the log');
  await stopAgain('SIGKILL');
  return answers;
}

function localCopyTests(site: Site, release: Release): void {
  it("leaves a local copy from which today's library starts without a server", async () => {
    const localCopy = { store: new FileCopy(join(site.directory, 'copy')), afterMs: 0 };
    const config = await subscribe(site.unconnectedClient(), `${NAME}/cart`, { profiles: ['eu'], localCopy });
    expect(config.current).toMatchObject({ source: 'local-copy', values: { vat: 19 } });
  });

  if (isSince(release, '14f5a8b7')) {
    it("leaves a copy of instances from which today's library starts without a server", async () => {
      const localCopy = { directory: join(site.directory, 'copy.instances'), afterMs: 0 };
      const registry = new Registry(site.unconnectedClient(), { localCopy });
      site.ends.push(() => registry.close());
      const pool = registry.pool(`${NAME}-db`);
      await pool.ready();
      expect(pool.instances).toMatchObject([{ id: 'a', port: 5432, tags: ['primary'] }]);
    });
  }

  if (isSince(release, 'a77f2780')) {
    it("leaves variables and instances in CORRAL_LOCAL_COPY, from which today's SDK starts without a server", async () => {
      expect(await site.runCaller(join(repositoryRoot(), CALLER), `http://${CLOSED_ADDRESS}`)).toBe(CALLER_SEES);
    });
  }
}

export function serviceDataSuite(origin: Origin): void {
  const { release } = origin;

  describe("with a service, and then today's server and platform on its files", () => {
    const site = new Site();
    let answers: Answers;
    const readCart = (): Promise<unknown> =>
      new ConfigStore(site.client).effective(`${NAME}/cart`, { profiles: ['eu'] });

    beforeAll(async () => {
      site.directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      site.ends.push(() => rmSync(site.directory, { recursive: true }));
      answers = await origin.fill('service', site.directory, (built) => store(site, release, built));
      await site.startServer();
      await site.startPlatform();
    });

    afterAll(async () => {
      for (const end of site.ends.reverse()) await end();
    });

    it('gives the answers that the release gave about its instances, groups, schemas, rollouts and jobs', async () => {
      expect(Object.keys(answers)).not.toEqual([]);
      for (const [path, answer] of Object.entries(answers)) await site.untilMatches(path, answer as object);
    });

    it('keeps its znodes and its configuration', async () => {
      const stored = await Promise.all([`/${NAME}`, '/last'].map((path) => site.client.get(path)));
      expect(stored.map(({ data }) => data.toString())).toEqual(['stored', 'only in the log']);
      expect(await readCart()).toMatchObject({ release: 2, values: { vat: 19 } });
    });

    localCopyTests(site, release);

    if (!isSince(release, 'd3729813')) return;

    if (release === 'd3729813') {
      it("enforces its schema and changes its shard group, although both are above today's limits", async () => {
        const publish = (k: string): Promise<unknown> =>
          site.send('POST', `${OVERSIZED.scope}/releases`, {
            changes: [{ name: 'main', format: 'json', content: JSON.stringify({ k }) }],
          });
        await expect(publish('b')).rejects.toThrow(': 422');
        await publish('a77');
        await site.send('PUT', 'sharding/oversized', OVERSIZED.group);
        await new ShardGroup(site.client, 'oversized').pause();
        expect(await site.send('GET', 'sharding/oversized')).toMatchObject({ isPaused: true });
      });
    }

    it('continues its counter, its queue and its state machine', async () => {
      const { client } = site;
      expect(await new Counter(client, `/${NAME}/counter`).add(1)).toBe(8);
      expect((await new Queue(client, `/${NAME}/queue`).take()).data.toString()).toBe('first');
      const sum = { initial: 0, transition: (total: number, added: number) => total + added };
      expect(await new StateMachine(client, `/${NAME}/machine`, sum).send(2)).toBe(7);
    });

    it('restores its backup', async () => {
      const today = join(repositoryRoot(), 'apps/cli/bin/corral.js');
      await site.run([today, 'restore', 'backup', '--data-dir', 'restored/data']);
      await site.startServer(undefined, join(site.directory, 'restored'));
      expect(await readCart()).toMatchObject({ release: 2, values: { vat: 19 } });
    });
  });
}
