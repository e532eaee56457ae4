/** Each release is built from the history and stores its data anew, which today's build then opens. */
import { beforeAll, describe } from '@jest/globals';
import { buildRelease, type BuiltRelease } from '../build-release.js';
import { consulKeysSuite } from '../consul-keys.suite.js';
import { failoverAgentsSuite } from '../failover-agents.suite.js';
import { isLast, isSince, selectedReleases } from '../releases.js';
import { fromBuild } from './origin.js';
import { storedDataSuite } from './stored-data.suite.js';

describe.each(selectedReleases())('release %s', (release) => {
  let built: BuiltRelease;

  beforeAll(async () => {
    built = await buildRelease(release, 'locked');
  }, 600_000);

  storedDataSuite(fromBuild(release, () => built, isLast(release)));
  // The last release has these two in rolling-upgrade.spec.ts.
  if (isLast(release) || !isSince(release, '14f5a8b7')) return;
  failoverAgentsSuite(() => built, isSince(release, '263d0b71'), isSince(release, 'd1a46699'));
  if (isSince(release, '263d0b71')) consulKeysSuite(() => built, isSince(release, 'd1a46699'), false);
});
