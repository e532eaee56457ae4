import { describe } from '@jest/globals';
import { describeClosedTree } from './closed-tree.suite.js';

describe('a tree with roles', () => {
  describeClosedTree('corral');
});
