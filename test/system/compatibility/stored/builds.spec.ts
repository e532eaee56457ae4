/** Each release is built from the history and stores its data anew, which today's build then opens. */
import { beforeAll, describe } from '@jest/globals';
import { buildRelease, type BuiltRelease } from '../build-release.js';
import { isLast, selectedReleases } from '../releases.js';
import { fromBuild } from './origin.js';
import { storedDataSuite } from './stored-data.suite.js';

describe.each(selectedReleases())('release %s', (release) => {
  let built: BuiltRelease;

  beforeAll(async () => {
    built = await buildRelease(release, 'locked');
  }, 600_000);

  storedDataSuite(fromBuild(release, () => built, isLast(release)));
});
