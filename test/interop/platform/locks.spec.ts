import { describeEnsembleApi } from '../../e2e/platform/ensemble-api.suite.js';
import { describeLocksApi } from '../../e2e/platform/locks.suite.js';
import { describeShardingApi } from '../../e2e/platform/sharding.suite.js';
import { ThreeMembers } from '../../e2e/platform/three-members.js';
import { describeWith, needsApache, needsCorral } from '../../harness/requirements.js';

describeWith('locks and groups of shards of a platform on Apache ZooKeeper', [needsApache, needsCorral], () => {
  const stage = new ThreeMembers('apache');
  describeLocksApi(stage);
  describeEnsembleApi(stage);
  describeShardingApi(stage);
});
