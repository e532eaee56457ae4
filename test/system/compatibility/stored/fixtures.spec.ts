/** Today's build opens the fixtures of every release. `npm run generate -- fixtures` runs this spec to write them. */
import { afterAll, describe } from '@jest/globals';
import { describeWith } from '../../../harness/requirements.js';
import { selectedReleases } from '../releases.js';
import { fromFixtures, intoFixtures, needsFaketime, removeFaketimeFiles } from './origin.js';
import { storedDataSuite } from './stored-data.suite.js';

if (process.env['CORRAL_WRITE_FIXTURES'] === '1') {
  describe.each(selectedReleases())('release %s', (release) => storedDataSuite(intoFixtures(release)));
} else {
  describeWith('the fixtures of', [needsFaketime], () => {
    afterAll(removeFaketimeFiles);
    describe.each(selectedReleases())('release %s', (release) => storedDataSuite(fromFixtures(release)));
  });
}
