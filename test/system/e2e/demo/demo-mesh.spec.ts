import { describe } from '@jest/globals';
import { startCorral } from '../../../harness/index.js';
import { demoMeshSuite } from './demo-mesh.suite.js';

describe('the demo mesh on Corral', () => {
  // The demo asks for sessions of 4 s, which a stall of a busy machine can end.
  demoMeshSuite(() => startCorral({ configLines: ['minSessionTimeout=10000'] }));
});
