/** The examples of the last two releases' manuals, as they were printed, work with today's build. */
import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';
import { LAST_TWO_RELEASES } from '../../system/compatibility/releases.js';
import { PAGE_REQUIREMENTS, PAGE_TIMEOUT_MS, pagesAmong, runPage } from './pages.js';

const git = (...args: string[]): string => execFileSync('git', args, { cwd: repositoryRoot(), encoding: 'utf8' });

/** A page whose examples are the same in both releases runs once. */
const seen = new Set<string>();

for (const release of LAST_TWO_RELEASES) {
  const files = git('ls-tree', '-r', '--name-only', release).split('\n');
  const pages = pagesAmong(files, (file) => git('show', `${release}:${file}`)).filter(([, examples]) => {
    const key = JSON.stringify(examples.map(({ code, expected }) => [code, expected]));
    return !seen.has(key) && seen.add(key);
  });

  describeWith(`the examples of release ${release} in`, PAGE_REQUIREMENTS, () => {
    it.each(pages)(
      '%s work',
      async (page, examples) => expect(await runPage(page, examples)).toBeUndefined(),
      PAGE_TIMEOUT_MS,
    );
  });
}
