/** Today's build opens each kind of data that a release could store. */
import { isSince } from '../releases.js';
import { clusterFilesSuite } from './cluster-files.suite.js';
import { fleetDataSuite } from './fleet-data.suite.js';
import { loneServerSuite } from './lone-server.suite.js';
import type { Origin } from './origin.js';
import { platformDataSuite } from './platform-data.suite.js';
import { releaseDataSuite } from './release-data.suite.js';
import { serviceDataSuite } from './service-data.suite.js';

export function storedDataSuite(origin: Origin): void {
  serviceDataSuite(origin);
  if (isSince(origin.release, '14f5a8b7')) platformDataSuite(origin);
  if (isSince(origin.release, '263d0b71')) fleetDataSuite(origin);
  if (isSince(origin.release, 'c9dccdce')) clusterFilesSuite(origin);
  if (isSince(origin.release, '0688b862c')) releaseDataSuite(origin);
  if (isSince(origin.release, '479caee1d')) loneServerSuite(origin);
}
