/** The examples that a new user runs first work as they are printed. examples.spec.ts has the other pages. */
import { expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith } from '../../harness/requirements.js';
import { FIRST_PAGES, PAGE_REQUIREMENTS, PAGE_TIMEOUT_MS, pagesAmong, runPage } from './pages.js';

const pages = pagesAmong(FIRST_PAGES, (file) => readFileSync(join(repositoryRoot(), file), 'utf8'));

describeWith('the examples of', PAGE_REQUIREMENTS, () => {
  it.each(pages)(
    '%s work',
    async (page, examples) => expect(await runPage(page, examples)).toBeUndefined(),
    PAGE_TIMEOUT_MS,
  );
});
