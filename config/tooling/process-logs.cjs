/** Formats the output of the processes that ran during a failed test. test/harness/spec-hooks.ts fills `processes`. */

const LINES_MAX = 60;
const LINE_LENGTH_MAX = 400;

module.exports = class ProcessLogs {
  /** The processes that run, and those that have ended since the previous test. */
  processes = new Set();
  /** A failed `beforeAll` fails every test below it, so each piece of output is reported only once. */
  #reportedLengths = new WeakMap();

  /** The output that no earlier report has shown; empty if there is none. */
  report() {
    const sections = [];
    for (const each of this.processes) {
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

  forgetEnded() {
    for (const each of this.processes) if (each.end !== undefined) this.processes.delete(each);
  }
};
