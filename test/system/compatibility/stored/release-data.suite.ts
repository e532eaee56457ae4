/** Today's platform goes on with the watches, the stage, the policy and the folder that a platform of a release has stored. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigStore } from '@corral/live-config';
import { TestProcess } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import type { BuiltRelease } from '../build-release.js';
import { isSince, type Release } from '../releases.js';
import type { Origin } from './origin.js';
import { Site } from './site.js';

const TODAY = join(repositoryRoot(), 'apps/cli/bin/corral.js');
const DAY_MS = 86_400_000;
/** The stage has both labels and a percentage, and counts its seats. */
const STAGE = { select: { labels: { track: 'canary' }, percent: 50 }, soakMs: 0, promote: 'manual' };
const POLICY = {
  strategies: { careful: { stages: [STAGE] } },
  requireApproval: false,
  environmentKeys: ['db.host'],
  emergencyRequiresAdmin: true,
  watchMs: 60_000,
};
const EXPECTED = {
  watched: { release: 2, watch: { release: 2, base: 1, status: 'watching', watchMs: DAY_MS } },
  suspect: { release: 2, watch: { release: 2, base: 1, reason: expect.any(String) } },
  staged: { release: 1, rollout: { release: 2, stages: [STAGE], status: 'awaiting-promotion', canaries: ['staged'] } },
};
/** The replica `steady` stays on release 2, and every other process gets release 1. */
const EXPERIMENT = { release: 2, base: 1, status: 'watching', goingBack: { release: 1, staying: ['steady'] } };

const hasExperiments = (release: Release): boolean => isSince(release, '479caee1d');
const pathOf = (application: string): string => `config/namespaces/shop/applications/${application}`;

/** Lets a replica and two of its successors crash after a release, so that the watch tries the release before. */
async function beginExperiment(site: Site, publish: (workers: number) => Promise<unknown>): Promise<void> {
  const path = pathOf('tested');
  const take = async (instance: string, incarnation: string): Promise<void> => {
    const query = `instance=${instance}&incarnation=${incarnation}&acknowledge=true`;
    const { revision } = (await site.send('GET', `${path}/effective?${query}`)) as { revision: string };
    await site.send('POST', `${path}/subscribers/${instance}/acknowledgement`, { revision, incarnation });
  };
  const crash = (incarnation: string): Promise<unknown> =>
    site.send('DELETE', `${path}/subscribers/crashing?incarnation=${incarnation}&failed=true`);
  for (const workers of [1, 2]) {
    await publish(workers);
    for (const instance of ['steady', 'crashing']) await take(instance, 'first');
  }
  await site.untilMatches(`${path}/status`, { watch: { endsAtMs: expect.any(Number) } });
  await crash('first');
  for (const incarnation of ['second', 'third']) {
    await take('crashing', incarnation);
    await crash(incarnation);
  }
  await site.untilMatches(`${path}/status`, { watch: EXPERIMENT });
}

async function store(site: Site, stored: Release, { mainFile }: BuiltRelease): Promise<null> {
  const stopServer = await site.startServer(mainFile);
  const platform = await site.startPlatform({ release: stored, mainFile });
  const publish = (application: string, workers: number, more = {}): Promise<unknown> =>
    site.send('POST', `${pathOf(application)}/releases`, {
      changes: [{ name: 'main', format: 'json', content: JSON.stringify({ workers }) }],
      ...more,
    });
  /** Gives an application a replica, and then a second release. */
  const release = async (application: string, options: object): Promise<TestProcess> => {
    await publish(application, 1);
    const line = `run --url ${site.url} --config shop/${application} --template workers.tpl:${application}.txt --label track=canary
      --id ${application} --service ${application} --address 127.0.0.1 --port ${new URL(site.url).port}`;
    const replica = new TestProcess(process.execPath, [mainFile, ...line.split(/\s+/)], { cwd: site.directory });
    site.ends.push(() => replica.kill());
    await site.untilMatches(`${pathOf(application)}/subscribers`, { subscribers: [{ release: 1 }] });
    await publish(application, 2, options);
    await site.untilMatches(`${pathOf(application)}/subscribers`, { subscribers: [{ release: 2 }] });
    return replica;
  };
  writeFileSync(join(site.directory, 'workers.tpl'), '{{ config.workers }}');
  const [crashing, ...others] = await Promise.all([
    release('suspect', { rollout: { stages: [{ select: { percent: 100 }, soakMs: 0 }] } }),
    release('watched', { watchMs: DAY_MS }),
    release('staged', { rollout: { stages: [STAGE] } }),
  ]);
  await site.untilMatches(`${pathOf('suspect')}/status`, { watch: { endsAtMs: expect.any(Number) } });
  await crashing.kill();
  for (const [name, status] of Object.entries(EXPECTED)) await site.untilMatches(`${pathOf(name)}/status`, status);

  mkdirSync(join(site.directory, 'folder/web'), { recursive: true });
  writeFileSync(join(site.directory, 'folder/web/main.yaml'), 'workers: 1\nlimit: 1\n');
  const corral = (line: string): Promise<string> => site.run([mainFile, ...line.split(' '), '--url', site.url]);
  await corral('config apply folder --namespace prod');
  await corral('config set prod/web limit=2 --emergency overload');
  await site.send('PUT', 'config/namespaces/prod/policy', POLICY);
  if (hasExperiments(stored)) await beginExperiment(site, (workers) => publish('tested', workers));

  await platform.stop();
  await Promise.all(others.map((replica) => replica.kill()));
  await stopServer('SIGTERM');
  return null;
}

export function releaseDataSuite(origin: Origin): void {
  describe("with releases in progress, and then today's server and platform on its files", () => {
    const site = new Site();
    /** A platform that takes over judges anew, so the experiment is read before one starts. */
    let storedExperiment: unknown;

    beforeAll(async () => {
      site.directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      site.ends.push(() => rmSync(site.directory, { recursive: true }));
      await origin.fill('releases', site.directory, (built) => store(site, origin.release, built));
      await site.startServer();
      if (hasExperiments(origin.release)) storedExperiment = await new ConfigStore(site.client).status('shop/tested');
      await site.startPlatform();
    });

    afterAll(async () => {
      for (const end of site.ends.reverse()) await end();
    });

    it.each(Object.entries(EXPECTED))('keeps the state of its %s release', async (name, status) => {
      expect(await site.untilMatches(`${pathOf(name)}/status`, status)).toMatchObject(status);
    });

    if (hasExperiments(origin.release)) {
      it('reads the experiment of its watch, and goes on watching the suspect', async () => {
        expect(storedExperiment).toMatchObject({ watch: EXPERIMENT });
        const watch = { release: 2, status: 'watching', reason: expect.stringContaining('crashing') };
        await site.untilMatches(`${pathOf('tested')}/status`, { release: 2, watch });
      });
    }

    it('keeps every field of its policy', async () => {
      expect(await site.send('GET', 'config/namespaces/prod/policy')).toMatchObject(POLICY);
    });

    it('releases a change of its folder, and keeps the emergency beside it', async () => {
      writeFileSync(join(site.directory, 'folder/web/main.yaml'), 'workers: 2\nlimit: 1\n');
      const line = `config apply folder --namespace prod --url ${site.url}`;
      await new TestProcess(process.execPath, [TODAY, ...line.split(' ')], { cwd: site.directory }).ended();
      expect(await site.send('GET', 'config/namespaces/prod/applications/web/effective')).toMatchObject({
        values: { workers: 2, limit: 2 },
      });
    });
  });
}
