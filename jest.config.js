/** The Jest projects. Each has an npm script, which takes a path: `npm run test:unit -- libs/znode`. */

import { availableParallelism } from 'node:os';
import jestProjectModule from './config/tooling/jest-project.cjs';
import tiersModule from './config/tooling/tiers.cjs';

const { jestProject } = jestProjectModule;
const { EXHAUSTIVE } = tiersModule;
const inTest = (...folders) => folders.map((folder) => `<rootDir>/test/${folder}/**/*.spec.ts`);
const unit = ['<rootDir>/libs/*/src/**/*.spec.ts', '<rootDir>/apps/*/src/**/*.spec.ts'];

/** Other projects' programs that `npm run test:interop` leaves to `npm run test:projects`. */
const ON_DEMAND = 'ecosystem/programs/projects/on-demand';
/** `npm run test:fuzz` also fuzzes a real server, although that spec belongs to the suite `chaos`. */
const FUZZED_SERVER = 'system/chaos/fuzz';
const INTEROP = [
  'system/apache',
  ...['consul', 'discovery', 'mesh', 'programs', 'secured'].map((suite) => `ecosystem/${suite}`),
];

// A limit is there to end a test that hangs; it is far above what the test needs on a busy machine.
const seconds = (count) => count * 1000;

const isCi = process.env['CI'] !== undefined;

export default {
  // Every spec leaves some of its modules in the heap. After a few hundred, collecting garbage takes ten times as long as the tests.
  workerIdleMemoryLimit: '400MB',
  // A CI machine has nothing else to do; elsewhere Jest leaves one core free, unless that is half of the machine.
  // Failures are printed once more at the end, where the summary of `.ci/run` takes them from.
  ...((isCi || availableParallelism() <= 2) && { maxWorkers: '100%' }),
  testSequencer: '<rootDir>/config/tooling/spec-order.cjs',
  reporters: [
    ['default', isCi ? { summaryThreshold: 0 } : {}],
    ...(process.env['CORRAL_REQUIRE_ALL'] === '1' ? ['<rootDir>/config/tooling/no-skips-reporter.cjs'] : []),
  ],
  projects: [
    { ...jestProject('unit', unit, seconds(120)), testPathIgnorePatterns: [EXHAUSTIVE] },
    { ...jestProject('exhaustive', undefined, seconds(120)), testRegex: `/(?:libs|apps)/[^/]+/src\\b.*${EXHAUSTIVE}` },
    jestProject('platform', inTest('virtual/contract'), seconds(120)),
    jestProject('smoke', inTest('virtual/smoke'), seconds(120)),
    jestProject('compatibility', inTest('system/compatibility'), seconds(300)),
    jestProject('tidy', inTest('virtual/tidy'), seconds(180)),
    jestProject('fuzz', inTest('virtual/fuzz', FUZZED_SERVER), seconds(180)),
    jestProject('simulation', inTest('virtual/simulation'), seconds(600)),
    jestProject('fleet', inTest('virtual/fleet'), seconds(600)),
    jestProject('e2e', inTest('system/e2e', 'ecosystem/manual'), seconds(120)),
    jestProject('packages', inTest('ecosystem/packages', 'ecosystem/deployment'), seconds(300)),
    jestProject('scenarios', inTest('system/scenarios'), seconds(120)),
    jestProject('interop', [...inTest(...INTEROP), `!**/${ON_DEMAND}/**`], seconds(180)),
    jestProject('on-demand', inTest(ON_DEMAND), seconds(300)),
    jestProject('databases', inTest('ecosystem/databases'), seconds(300)),
    jestProject('chaos', [...inTest('system/chaos'), `!**/${FUZZED_SERVER}/**`], seconds(600)),
  ],
};
