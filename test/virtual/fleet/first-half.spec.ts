import { describe } from '@jest/globals';
import { itKeepsThePromises } from './seeds.suite.js';

describe('every promise to the users of a fleet', () => {
  itKeepsThePromises('first');
});
