/** Formats what a failed test has logged, and the output of its processes. test/harness/spec-hooks.ts fills `processes`. */

const { Writable } = require('node:stream');
const { format } = require('node:util');

const LINES_MAX = 60;
const LINE_LENGTH_MAX = 400;

module.exports = class ProcessLogs {
  /** The processes that run, and those that have ended since the previous test. */
  processes = new Set();
  /** A failed `beforeAll` fails every test below it, so each piece of output is reported only once. */
  #reportedLengths = new WeakMap();

  /** What the spec itself has written to its standard output and error since the previous test. */
  #ownOutput = '';
  /** What the import of the spec and its `beforeAll` hooks have written. Later tests share what those have set up. */
  #setupOutput = '';

  /**
   * Diverts the standard output and error of a spec, whose `process` is a copy. Node's own warnings use the original streams, so they stay
   * visible.
   */
  capture(specGlobal) {
    const write = (chunk, _encoding, done) => {
      this.#ownOutput += chunk.toString();
      done();
    };
    for (const name of ['stdout', 'stderr']) {
      // A child process that is given the stream writes to its descriptor.
      const value = Object.assign(new Writable({ write }), { fd: process[name].fd });
      Object.defineProperty(specGlobal.process, name, { value, configurable: true });
    }
    for (const name of ['warn', 'error']) {
      specGlobal.console[name] = (...args) => void (this.#ownOutput += `${format(...args)}\n`);
    }
  }

  /** The output that no earlier report has shown; empty if there is none. */
  report() {
    const sections = [];
    const own = [
      { title: 'the setup', output: this.#setupOutput },
      { title: 'the test', output: this.#ownOutput },
    ].filter(({ output }) => output !== '');
    this.#setupOutput = '';
    for (const each of [...own, ...this.processes]) {
      const reportedLength = this.#reportedLengths.get(each);
      if (reportedLength === each.output.length) continue;
      this.#reportedLengths.set(each, each.output.length);
      const lines = each.output.slice(reportedLength).trimEnd().split('\n');
      const state = each.end === undefined ? 'running' : `ended with ${each.end.signal ?? `code ${each.end.code}`}`;
      const omitted = lines.length > LINES_MAX ? `, last ${LINES_MAX} of ${lines.length} lines` : '';
      sections.push(
        `--- ${each.title.slice(-LINE_LENGTH_MAX)}: ${state}${omitted}`,
        ...lines.slice(-LINES_MAX).map((line) => `| ${line.slice(0, LINE_LENGTH_MAX)}`),
      );
    }
    return sections.join('\n');
  }

  /** Keeps the output so far for the next failure, however many tests pass before it. */
  keepAsSetup() {
    this.#setupOutput += this.#ownOutput;
    this.#ownOutput = '';
  }

  /** Drops what cannot concern a later test. */
  forgetEnded() {
    this.#ownOutput = '';
    for (const each of this.processes) if (each.end !== undefined) this.processes.delete(each);
  }
};
