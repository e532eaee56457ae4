/** Each suite of config/tooling/tiers.cjs that has specs is a Jest project of the same name. */

import { availableParallelism } from 'node:os';
import jestProjectModule from './config/tooling/jest-project.cjs';
import tiersModule from './config/tooling/tiers.cjs';

const { jestProject } = jestProjectModule;
const { suites } = tiersModule;

const isCi = process.env['CI'] !== undefined;

export default {
  // Every spec leaves some of its modules in the heap. After a few hundred, collecting garbage takes ten times as long as the tests.
  workerIdleMemoryLimit: '400MB',
  // A CI machine has nothing else to do; elsewhere Jest leaves one core free, unless that is half of the machine.
  ...((isCi || availableParallelism() <= 2) && { maxWorkers: '100%' }),
  // Failures are printed once more at the end, where the summary of `.ci/run` takes them from.
  reporters: [['default', isCi ? { summaryThreshold: 0 } : {}]],
  projects: suites.filter(({ command }) => command === undefined).map(jestProject),
};
