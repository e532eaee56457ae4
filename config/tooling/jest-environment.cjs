/**
 * Jest's Node environment, with fast access to built-in globals, and the hooks of test/harness/spec-hooks.ts.
 *
 * In a `vm` context every read of a global such as `Math` or `Map` goes through an interceptor, which V8 cannot optimize. A constant in the
 * script scope is found first and is optimized as usual. Globals that tests or fake timers replace must not be listed here.
 */

const { AsyncLocalStorage } = require('node:async_hooks');
const { appendFileSync, readFileSync } = require('node:fs');
const { relative } = require('node:path');
const { setFlagsFromString } = require('node:v8');
const { runInContext } = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const ProcessLogs = require('./process-logs.cjs');
require('./compile-once.cjs');

const BUILT_INS = `
  AbortController AbortSignal Array ArrayBuffer BigInt Boolean Buffer DataView Error Float64Array Int32Array JSON Map Math Number Object
  Promise Reflect RegExp Set String Symbol Uint8Array Uint16Array Uint32Array WeakMap WeakSet
`;

// Optimized code is lost with each spec's context, so V8 waits ten times as long before it optimizes. Later versions lack the flag.
if (process.version.startsWith('v20.')) setFlagsFromString('--interrupt-budget=675840');

/**
 * Jest makes an AsyncLocalStorage for each spec and never disables it. Before Node.js 24, every promise of every later spec in the worker
 * then pays for all of them.
 */
const storages = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  storages.add(this);
  return run.apply(this, args);
};

/** `.ci/run` names a file in which each spec notes its cost. A second file beside it has the expensive tests. */
const COSTS_FILE = process.env['CORRAL_SPEC_COSTS'];
const EXPENSIVE_TEST_S = 1;

/** Returns the CPU time of this process and of its children that have ended. Linux counts them in hundredths of a second. */
function cpuTimeS() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + ticks / 100, 0);
}

module.exports = class CorralEnvironment extends TestEnvironment {
  #logs = new ProcessLogs();
  #cleanups = [];
  #isQuiet;
  #hasRun = false;
  #spec;
  #startCpuS = COSTS_FILE && cpuTimeS();
  #testStartCpuS;

  constructor(config, context) {
    super(config, context);
    this.#isQuiet = config.projectConfig.testEnvironmentOptions.isQuiet;
    this.#spec = relative(config.projectConfig.rootDir, context.testPath);
  }

  async setup() {
    await super.setup();
    if (this.#isQuiet) this.#logs.capture(this.global);
    runInContext(`const { ${BUILT_INS.trim().split(/\s+/).join(', ')} } = globalThis;`, this.getVmContext());
    this.global.specHooks = { cleanups: this.#cleanups, processes: this.#logs.processes };
  }

  handleTestEvent(event, state) {
    if (event.name === 'run_start') {
      this.#hasRun = true;
    } else if (event.name === 'test_start') {
      this.#logs.keepAsSetup();
      this.#testStartCpuS = COSTS_FILE && cpuTimeS();
    } else if (event.name === 'test_done') {
      if (event.test.errors.length > 0) this.#addLogs(event.test.errors);
      this.#logs.forgetEnded();
      if (COSTS_FILE) this.#noteCost(event.test);
    } else if (event.name === 'hook_failure' && event.hook.type === 'afterAll') {
      // The failures of all other hooks belong to a test.
      this.#addLogs(state.unhandledErrors);
    }
  }

  async teardown() {
    // A spec that throws while it is imported has no test to which its output could be added.
    const report = this.#hasRun ? '' : this.#logs.report();
    if (report !== '') process.stderr.write(`${report}\n`);
    for (const cleanup of this.#cleanups) cleanup();
    for (const storage of storages) storage.disable();
    storages.clear();
    await super.teardown();
    if (COSTS_FILE) appendFileSync(COSTS_FILE, `${(cpuTimeS() - this.#startCpuS).toFixed(1)} s ${this.#spec}\n`);
  }

  #noteCost({ name }) {
    const costS = cpuTimeS() - this.#testStartCpuS;
    if (costS < EXPENSIVE_TEST_S) return;
    appendFileSync(`${COSTS_FILE}-by-test`, `${costS.toFixed(1)} s ${this.#spec}: ${name.split('\n')[0]}\n`);
  }

  #addLogs(errors) {
    const report = this.#logs.report();
    if (report === '') return;
    errors.push(Object.assign(new Error('Output of the processes:'), { stack: `Output of the processes:\n${report}` }));
  }
};
