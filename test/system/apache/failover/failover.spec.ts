import { failoverSuite } from '../../e2e/failover/failover.suite.js';
import { startApache } from '../../../harness/index.js';
import { describeWith, needsApache } from '../../../harness/requirements.js';

describeWith('failover on Apache ZooKeeper', [needsApache], () => {
  failoverSuite(() => startApache());
});
