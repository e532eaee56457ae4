import { describeClosedTree } from '../../e2e/platform/closed-tree.suite.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

describeWith('a tree with roles on Apache ZooKeeper', [needsApache, needsCorral], () => {
  describeClosedTree('apache');
});
