/**
 * What `.ci/run` remembers in `.ci/state/jobs.json`: how long each job took when it last ran, and its result in the full run of one commit.
 * The durations let long jobs start first, and the results let an interrupted full run continue.
 */

const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const path = require('node:path');

class JobResults {
  #file;
  #jobs;

  constructor(file) {
    this.#file = file;
    this.#jobs = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  }

  durationS(name) {
    return this.#jobs[name]?.durationS ?? 0;
  }

  /** Returns `passed` or `FAILED` if the job has run on this subject. A failure is kept too, so that continuing is no retry. */
  resultOf(name, subject) {
    const job = this.#jobs[name];
    return subject !== undefined && job?.subject === subject ? job.result : undefined;
  }

  /** The subject names what the job has tested. Without one, as in a tree with uncommitted changes, only the cost is kept. */
  record(name, { cpuS, durationS, result, subject }) {
    const verdict = subject === undefined ? {} : { subject, result };
    this.#jobs[name] = { ...this.#jobs[name], cpuS, durationS, ...verdict };
    mkdirSync(path.dirname(this.#file), { recursive: true });
    // A run may be interrupted at any moment, and must find a whole file when it continues.
    writeFileSync(`${this.#file}.new`, `${JSON.stringify(this.#jobs, undefined, 2)}\n`);
    renameSync(`${this.#file}.new`, this.#file);
  }
}

module.exports = { JobResults };
