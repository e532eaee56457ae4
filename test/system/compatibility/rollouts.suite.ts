/** Subscribers of a release take part in the rollouts of today's platform. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { ANY_PORTS, PlatformProcess } from '../e2e/platform/platform-process.js';
import { startCorral, TestProcess } from '../../harness/index.js';
import { until } from '../../harness/until.js';
import type { BuiltRelease } from './build-release.js';

const STAGE = { select: { labels: { track: 'canary' } }, soakMs: 1000, gate: 'applied' };

export function rolloutsSuite(built: () => BuiltRelease): void {
  describe('in a rollout', () => {
    const ends: (() => unknown)[] = [];

    afterEach(async () => {
      for (const end of ends.splice(0).reverse()) await end();
    });

    it("has subscribers that today's platform judges", async () => {
      const cwd = mkdtempSync(join(tmpdir(), 'corral-release-'));
      ends.push(() => rmSync(cwd, { recursive: true }));
      const server = await startCorral();
      ends.push(() => server.stop('SIGKILL'));
      const hosts = `127.0.0.1:${server.clientPort}`;
      const commandLine = ['platform', '--server', hosts];
      const platform = await PlatformProcess.start({ commandLine, environment: ANY_PORTS });
      ends.push(() => platform.stop('SIGKILL'));
      const app = `${platform.url}/v1/config/namespaces/shop/applications/web`;
      const read = async (path: string) =>
        (await (await fetch(`${app}/${path}`)).json()) as {
          lastRollout?: { release: number };
          subscribers: { release: number }[];
        };
      const publish = (values: object, rollout?: object) =>
        fetch(`${app}/releases`, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({
            changes: [{ name: 'main', format: 'json', content: JSON.stringify(values) }],
            rollout,
            // A plan would foresee the rejection that this test is about.
            force: 'misspelt' in values,
          }),
        });
      const outcomeOf = async (release: number) =>
        (
          await until(
            'the rollout ends',
            () => read('status'),
            ({ lastRollout }) => lastRollout?.release === release,
          )
        ).lastRollout;

      await publish({ workers: 1 });
      writeFileSync(join(cwd, 'workers.tpl'), '{{ config.workers }}');
      // A canary counts only if it serves, because another subscriber is a registered instance.
      const service = `--service web --address 127.0.0.1 --port ${server.clientPort}`;
      const ways = {
        remote: `--url ${platform.url} --label track=canary ${service}`,
        direct: `--server ${hosts} --label track=canary ${service}`,
        other: `--url ${platform.url} ${service}`,
      };
      const runs = Object.entries(ways).map(([id, flags]) => {
        const line = `run ${flags} --config shop/web --id ${id} --template workers.tpl:${id}.txt`;
        const run = new TestProcess(process.execPath, [built().mainFile, ...line.split(' ')], { cwd });
        ends.push(() => run.stop('SIGKILL'));
        return run;
      });
      const files = Object.keys(ways).map((id) => join(cwd, `${id}.txt`));
      const written = async () => files.map((file) => (existsSync(file) ? readFileSync(file, 'utf8') : '')).join();
      const releases = async () => (await read('subscribers')).subscribers.map((one) => one.release).join();
      await until('all have acknowledged', releases, (seen) => seen === '1,1,1');

      await publish({ misspelt: 2 }, { stages: [STAGE] });
      expect(await outcomeOf(2)).toMatchObject({
        outcome: 'rolled-back',
        reason: expect.stringContaining('rejected it'),
      });
      await publish({ workers: 3 }, { stages: [STAGE] });
      expect(await outcomeOf(3)).toMatchObject({ outcome: 'completed' });
      expect(await until('all have the release', written, (seen) => seen === '3,3,3')).toBe('3,3,3');
      expect(await (await fetch(`${platform.url}/v1/registry/services/web/instances`)).text()).toContain(
        '"id":"other"',
      );
      expect(runs.filter(({ output }) => output.includes('failed to')).map(({ output }) => output)).toEqual([]);
    });
  });
}
