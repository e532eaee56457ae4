/** The examples of the last release's manual work with today's build, as they were printed or after an upgrade step of the changelog. */
import { expect, it } from '@jest/globals';
import { describeWith } from '../../harness/requirements.js';
import { withUpgradeSteps } from '../../system/compatibility/manual/exceptions.js';
import { readReleased, releasedFiles } from '../../system/compatibility/manual/released-manual.js';
import { PAGE_REQUIREMENTS, PAGE_TIMEOUT_MS, pagesAmong, runPage } from './pages.js';

const pages = pagesAmong(releasedFiles(), (file) => withUpgradeSteps(file, readReleased(file)));

describeWith('the examples of the last release in', PAGE_REQUIREMENTS, () => {
  it.each(pages)(
    '%s work',
    async (page, examples) => expect(await runPage(page, examples)).toBeUndefined(),
    PAGE_TIMEOUT_MS,
  );
});
