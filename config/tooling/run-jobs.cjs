/**
 * Runs the jobs of tier-plan.cjs for `.ci/run`, several at once: `node run-jobs.cjs [--again] [TIER | SUITE ...]`. Each job is a call of
 * the function `run_job`, which that script exports, and which writes the job's log and its line of the summary.
 */

const { execFileSync, spawn } = require('node:child_process');
const { appendFileSync, readFileSync } = require('node:fs');
const { availableParallelism, cpus } = require('node:os');
const path = require('node:path');
const { setTimeout: delay } = require('node:timers/promises');
const { parseArgs } = require('node:util');
const { JobResults } = require('./job-results.cjs');
const { jobsOf, nextJob } = require('./tier-plan.cjs');

const rootDir = path.resolve(__dirname, '../..');
const stepsFile = path.join(process.env['logs'] ?? '', 'steps');

/** The processes of a new job need some seconds before their load shows. */
const SAMPLE_MS = 5000;

/**
 * Names what is being tested, for the results that a later run may continue from. Only a full run has such a name, and only while the tree
 * is the commit that `.ci/run` has built, because the caller may edit files or pull during the hours that it takes.
 */
function subjectOfRun() {
  const { CORRAL_SELECTION: selection, tested_commit: commit, variables_sum: variables } = process.env;
  if (selection !== 'all' || !commit) return undefined;
  const commitOfTree = execFileSync('bash', ['-c', 'commit_of_tree'], { cwd: rootDir, encoding: 'utf8' }).trim();
  return commitOfTree === commit ? `${commit} ${variables}` : undefined;
}

const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Waits for a sample, and returns how many cores were idle meanwhile. */
async function measureIdleCores() {
  const beforeMs = idleMs();
  await delay(SAMPLE_MS, undefined, { ref: false });
  return (idleMs() - beforeMs) / SAMPLE_MS;
}

function run({ name, place, specs, suite }, results) {
  const args = specs === undefined ? [] : ['--runTestsByPath', ...specs];
  const subjectAtStart = subjectOfRun();
  const child = spawn('bash', ['-c', 'run_job "$@"', 'bash', name, suite, place, ...args], { stdio: 'inherit' });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', () => {
      const line = readFileSync(stepsFile, 'utf8')
        .split('\n')
        .find((each) => each.includes(` s  ${name}, `));
      if (line === undefined) return reject(new Error(`${name} was interrupted before it had a result`));
      const [, result, durationS, cpuS] = /^(\w+) +(\d+) s .* (\d+) s of CPU$/.exec(line);
      const subject = subjectOfRun() === subjectAtStart ? subjectAtStart : undefined;
      results.record(name, { subject, result, durationS: Number(durationS), cpuS: Number(cpuS) });
      resolve();
    });
  });
}

async function main() {
  const { positionals, values } = parseArgs({ allowPositionals: true, options: { again: { type: 'boolean' } } });
  const results = new JobResults(path.join(rootDir, '.ci/state/jobs.json'));
  const subject = subjectOfRun();
  const waiting = [];
  for (const job of jobsOf(positionals, (name) => results.durationS(name))) {
    const earlier = values.again ? undefined : results.resultOf(job.name, subject);
    if (earlier === undefined) waiting.push(job);
    else appendFileSync(stepsFile, `${earlier}    - s  ${job.name}, at an earlier run of this commit\n`);
  }

  // Only root can give a job a network of its own.
  const machine = { cores: availableParallelism(), hasOwnNetworks: process.getuid() === 0 };
  const running = new Map();
  let idleCores = 0;
  while (waiting.length > 0 || running.size > 0) {
    const job = nextJob(waiting, [...running.keys()], { ...machine, idleCores });
    idleCores = 0;
    if (job === undefined) {
      idleCores = (await Promise.race([measureIdleCores(), ...running.values()])) ?? 0;
      continue;
    }
    waiting.splice(waiting.indexOf(job), 1);
    const ended = run(job, results).then(() => void running.delete(job));
    running.set(job, ended);
  }
}

void main();
