import { describe } from '@jest/globals';
import { startCorral } from '../../../harness/index.js';
import { failoverSuite } from './failover.suite.js';

describe('failover on Corral', () => {
  failoverSuite(() => startCorral());
});
