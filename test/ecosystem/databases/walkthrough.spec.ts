import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { examplesOf } from '../manual/examples.js';
import { PAGE_MS_MAX, runExamples } from '../manual/run-examples.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';
import { postgres } from './harness/databases.js';

/** The isolation has no user namespace, because the user `postgres` would not exist in one. */
const isolation = ['unshare', '--net', '--pid', '--mount-proc', '--fork', '--kill-child'];
const needsRoot = (): string | undefined => (process.getuid?.() === 0 ? undefined : 'its namespaces require root');

describeWith('the PostgreSQL walkthrough', [postgres.whyMissing, needsRoot], () => {
  it(
    'works as it is printed',
    async () => {
      const examples = examplesOf(readFileSync(join(repositoryRoot(), 'docs/guide/database-failover.md'), 'utf8'));
      expect(await runExamples(examples, { startsServer: true, isolation })).toBeUndefined();
    },
    PAGE_MS_MAX + 20_000,
  );
});
