import { describe } from '@jest/globals';
import { describeLocksApi } from '../../../virtual/contract/coordination/locks.suite.js';
import { describeShardingApi } from '../../../virtual/contract/coordination/sharding.suite.js';
import { describeDocumentedPrograms } from '../../e2e/platform/documented-programs.suite.js';
import { describeEnsembleApi } from '../../e2e/platform/ensemble-api.suite.js';
import { ThreeMemberStage } from '../../e2e/platform/three-member-stage.js';
import { ThreeMembers } from '../../e2e/platform/three-members.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

describeWith('locks and groups of shards of a platform on Apache ZooKeeper', [needsApache, needsCorral], () => {
  const openStage = () => ThreeMemberStage.start('apache');
  describeLocksApi(openStage);
  describeShardingApi(openStage);
  describeDocumentedPrograms(openStage);
  describe('three members', () => describeEnsembleApi(new ThreeMembers('apache')));
});
