/**
 * What `.ci/run` remembers in `.ci/state/jobs.json`: how long each job took when it last ran, and its result in the full run of one commit.
 * The durations let long jobs start first, and the results let an interrupted full run continue.
 */

const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const path = require('node:path');

class JobResults {
  #file;
  #commit;
  #jobs;

  /** Without a commit, as in a tree with uncommitted changes, no result is kept or used. */
  constructor(file, commit) {
    this.#file = file;
    this.#commit = commit;
    this.#jobs = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  }

  durationS(name) {
    return this.#jobs[name]?.durationS ?? 0;
  }

  /** Returns `passed` or `FAILED` if the job has run on this commit. A failure is kept too, so that continuing is no retry. */
  resultOf(name) {
    const { commit, result } = this.#jobs[name] ?? {};
    return commit !== undefined && commit === this.#commit ? result : undefined;
  }

  record(name, { cpuS, durationS, result }) {
    const verdict = this.#commit === undefined ? {} : { commit: this.#commit, result };
    this.#jobs[name] = { ...this.#jobs[name], cpuS, durationS, ...verdict };
    mkdirSync(path.dirname(this.#file), { recursive: true });
    // A run may be interrupted at any moment, and must find a whole file when it continues.
    writeFileSync(`${this.#file}.new`, `${JSON.stringify(this.#jobs, undefined, 2)}\n`);
    renameSync(`${this.#file}.new`, this.#file);
  }
}

module.exports = { JobResults };
