import { describe } from '@jest/globals';
import { startCorral } from '../../../harness/index.js';
import { ordersSuite } from './orders.suite.js';

describe('the pair of the demo on Corral', () => {
  ordersSuite(() => startCorral());
});
