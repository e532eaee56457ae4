import { ordersSuite } from '../../e2e/demo/orders.suite.js';
import { startApache } from '../../../harness/index.js';
import { describeWith, needsApache } from '../../../harness/requirements.js';

describeWith('the pair of the demo on Apache ZooKeeper', [needsApache], () => {
  ordersSuite(() => startApache());
});
