/**
 * With `CORRAL_REQUIRE_ALL=1`, as in CI, fails a Jest run in which a selected test was skipped, or in which a name in tiers.cjs matched no
 * test.
 */

const { selectedTests } = require('./tier-plan.cjs');

module.exports = class NoSkipsReporter {
  #faults = [];

  onTestResult(_test, { testFilePath, testResults }) {
    const selected = selectedTests(testFilePath);
    for (const { status, fullName } of testResults) {
      if (status === 'passed' || status === 'failed' || selected?.pattern.test(fullName) === false) continue;
      this.#faults.push(`skipped, although CORRAL_REQUIRE_ALL=1: ${testFilePath}: ${fullName}`);
    }
    for (const part of selected?.parts ?? []) {
      if (testResults.some(({ fullName }) => fullName.includes(part))) continue;
      this.#faults.push(`no test of ${testFilePath} has "${part}" in its name: correct config/tooling/tiers.cjs`);
    }
  }

  onRunComplete() {
    for (const fault of this.#faults) process.stderr.write(`  ● ${fault}\n`);
  }

  getLastError() {
    return this.#faults.length === 0 ? undefined : new Error('selected tests did not run');
  }
};
