/** The part of differential.spec.ts that is short enough for CI: every operation with its ACLs, sessions, and their expiry. */
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { comparisonSuite } from './comparison.suite.js';
import { essentialGroups } from './scenarios/index.js';

describeWith('Corral answers as Apache ZooKeeper does', [needsApache, needsCorral], () => {
  comparisonSuite(essentialGroups);
});
