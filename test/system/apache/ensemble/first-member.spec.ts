/** A migration begins with one Corral member among those of Apache ZooKeeper. mixed.spec.ts has the other compositions. */
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';
import { leaderLossSuite } from './leader-loss.suite.js';

describeWith('an ensemble of both kinds', [needsApache, needsCorral], () => {
  leaderLossSuite([['apache', 'apache', 'corral']]);
});
