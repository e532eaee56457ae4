/** A Nest service of 0.6.0 that names no scope is deployed with today's libraries, and no firing of its job runs twice. */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { until } from '../../harness/until.js';
import type { BuiltRelease } from './build-release.js';
import { Site } from './stored/site.js';

const PROGRAM = join(repositoryRoot(), 'test/system/compatibility/programs/0688b862c-nest.mjs');

const runsOf = ({ lines }: TestProcess): string[] => lines.filter((line) => line.startsWith('ran '));

export function jobScopeSuite(built: () => BuiltRelease): void {
  describe('with a Nest service whose job names no scope', () => {
    const site = new Site();
    let old: TestProcess;

    function start(build: 'old' | 'today', options = {}): TestProcess {
      const environment = { CORRAL_URL: site.url, OPTIONS: JSON.stringify(options) };
      const replica = new TestProcess(process.execPath, ['main.mjs'], {
        cwd: join(site.directory, build),
        environment,
      });
      site.ends.push(() => replica.kill());
      return replica;
    }

    async function untilRuns(replicas: readonly TestProcess[], more: number): Promise<void> {
      const count = async (): Promise<number> => replicas.flatMap(runsOf).length;
      const wanted = (await count()) + more;
      await until('the job has run', count, (seen) => seen >= wanted);
    }

    beforeAll(async () => {
      site.directory = mkdtempSync(join(tmpdir(), 'corral-release-'));
      site.ends.push(() => rmSync(site.directory, { recursive: true }));
      for (const [build, root] of Object.entries({ old: built().directory, today: repositoryRoot() })) {
        mkdirSync(join(site.directory, build));
        symlinkSync(join(root, 'node_modules'), join(site.directory, build, 'node_modules'));
        copyFileSync(PROGRAM, join(site.directory, build, 'main.mjs'));
      }
      await site.startServer();
      await site.startPlatform();
      old = start('old');
      await old.untilOutput(/leads/);
      await untilRuns([old], 1);
    });

    afterAll(async () => {
      for (const end of site.ends.reverse()) await end();
    });

    it.each([{}, { jobScope: 'service' }])(
      "has a replica beside which today's refuses to start with %j",
      async (options) => {
        const refused = start('today', options);
        expect((await refused.ended()).code).toBe(1);
        expect(refused.stdout).toBe('');
        expect(refused.stderr).toContain("set jobScope: 'cluster'");
      },
    );

    it("shares its job and its leadership with today's replica that keeps the names, and hands both over", async () => {
      const today = start('today', { jobScope: 'cluster' });
      await today.untilOutput(/started/);
      await untilRuns([old, today], 3);
      expect(today.lines).not.toContain('leads');
      await old.stop();
      await today.untilOutput(/leads/);
      await untilRuns([today], 1);
      await today.stop();
      const runs = [old, today].flatMap(runsOf);
      expect(runs).toEqual([...new Set(runs)]);
    });

    it("runs unchanged on today's libraries once its own replicas have stopped", async () => {
      const today = start('today');
      await today.untilOutput(/leads/);
      const { jobs } = (await until(
        'the job has its new name',
        () => site.send('GET', 'jobs'),
        (seen) => JSON.stringify(seen).includes('orders.cleanup'),
      )) as { jobs: { name: string }[] };
      expect(jobs.map(({ name }) => name)).toEqual(['cleanup', 'orders.cleanup']);
    });
  });
}
