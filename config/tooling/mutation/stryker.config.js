/**
 * Mutation testing of the pure rules with Stryker; see "Mutation tests" in test/README.md. RULE names one of the rules below.
 *
 * Jest loads every module again for each mutant, which takes far longer than these tests. Stryker's runner for Mocha loads them once, so
 * it runs the same specs, with `jest-globals.js` in the place of `@jest/globals`.
 */
import process from 'node:process';

/** The files to mutate and the specs that must notice it. Specs that simulate a cluster are left out, because they take seconds. */
const rule = (folder, files, specs) => ({
  mutate: files.map((name) => `${folder}/${name}.ts`),
  spec: specs.map((name) => `${folder}/${name}.spec.ts`),
});

const RULES = {
  merge: rule('libs/modules/live-config/src/values', ['merge', 'effective'], ['merge', 'effective']),
  'lease-clock': rule('libs/api/serving/src/presence/clock', ['lease-clock'], ['lease-stages', 'lease-clock']),
  failover: rule(
    'libs/modules/failover/src/decision',
    ['decide', 'eligibility', 'quarantine'],
    ['decide', 'policy', 'eligibility', 'succession', 'succession-order'],
  ),
  authorization: rule('libs/api/serving/src/access', ['access', 'authorize'], ['access', 'authorize']),
  stops: rule(
    'libs/api/api/src/direct/fleet',
    ['stops/plan', 'stops/minimum', 'stops/reasons-to-stay', 'stops/scope'],
    ['stops/plan', 'place'],
  ),
};

const name = process.env['RULE'];
if (!Object.hasOwn(RULES, name)) throw new Error(`set RULE to one of ${Object.keys(RULES).join(', ')}`);
const { mutate, spec } = RULES[name];

export default {
  mutate,
  testRunner: 'mocha',
  // One seed of a property test is enough to notice a mutant.
  mochaOptions: { spec, grep: '^(?!.*seed [2-9])', 'no-config': true, 'no-package': true },
  testRunnerNodeArgs: ['--import', './config/tooling/mutation/register-loader.js'],
  // A copy of the workspaces would resolve `@corral/*` to the originals. Stryker restores the files when it ends.
  inPlace: true,
  tempDirName: 'node_modules/.cache/stryker',
  ignorePatterns: ['**', ...mutate.map((file) => `!/${file}`)],
  disableTypeChecks: false,
  reporters: ['clear-text'],
  clearTextReporter: { reportTests: false, logTests: false, allowColor: false },
  thresholds: { high: 90, low: 90, break: 90 },
};
