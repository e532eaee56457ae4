/**
 * Applies the table in tiers.cjs to the specs of the repository. For `.ci/run`, where CORRAL_SELECTION is `changed`, `ci` or `all`:
 *
 *   node tier-plan.cjs steps      a line for each suite that runs: its tier and its name, separated by a tab
 *   node tier-plan.cjs omitted    what CI does not run
 */

const { execFileSync } = require('node:child_process');
const { existsSync, readFileSync } = require('node:fs');
const path = require('node:path');
const { affectedBy, isEdited } = require('./changed-specs.cjs');
const { ALL, NONE, SLOW, suites } = require('./tiers.cjs');

const rootDir = path.resolve(__dirname, '../..');

/** `.ci/run --changed` runs these suites in full, whatever has changed. */
const ALWAYS = ['quick', 'tidy', 'mission'];

/** A spec that needs the host's network, for its downloads. */
const HOST_PLACES = ['online', 'disk', 'host'];

const selection = () => process.env['CORRAL_SELECTION'] ?? 'all';
const folderOf = ({ tier, name }) => `test/${tier}/${name}`;

const pathOf = (suite, spec) => `${folderOf(suite)}/${spec}.spec.ts`;

/** Returns the paths of the specs that the table names for a suite, to select them or to leave them out. */
const namedSpecs = (suite) =>
  suite.ci === ALL ? [] : (suite.ci.except ?? suite.ci).map((spec) => pathOf(suite, spec));

const ownSpecs = (suite) => allSpecs().filter((spec) => suiteOf(spec) === suite);

/** Returns the paths of the specs that CI runs in a suite. */
function selectedSpecs(suite) {
  const named = namedSpecs(suite);
  return Array.isArray(suite.ci) ? named : ownSpecs(suite).filter((spec) => !named.includes(spec));
}

/** Returns the suite that owns the spec, or undefined if the spec lies in no suite's folder. */
function suiteOf(spec) {
  const [root, tier, name] = spec.split('/');
  if (root === 'test') return suites.find((suite) => suite.tier === tier && suite.name === name);
  const owner = new RegExp(SLOW).test(spec) ? 'slow' : 'quick';
  return suites.find((suite) => suite.name === owner);
}

let listedSpecs;

/** The paths of all specs, from the root of the repository. */
const allSpecs = () => (listedSpecs ??= listSpecs());

function listSpecs() {
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', '*.spec.ts', '*.spec.tsx'];
  const listed = execFileSync('git', args, { cwd: rootDir, encoding: 'utf8' }).trim().split('\n');
  return listed.filter((spec) => existsSync(path.join(rootDir, spec))).sort();
}

function variablesOf(suite) {
  return { ...suite.variables, ...(selection() !== 'all' && suite.ciVariables) };
}

/** Returns the shell command of a suite, in which "$@" stands for the arguments of the caller. */
function commandOf(suite) {
  if (suite.command !== undefined) return suite.command;
  // A flag must follow the name of the project, or Jest would take the caller's paths for further projects.
  const flags = suite.tier === 'virtual' ? ['--no-watchman'] : ['--runInBand', '--forceExit', '--verbose'];
  return `exec npm run -s jest -- --selectProjects ${suite.name} ${flags.join(' ')} "$@"`;
}

/** Returns the specs of a suite that this run covers. */
function specsToRun(suite) {
  if (selection() === 'all' || ALWAYS.includes(suite.name)) return ownSpecs(suite);
  if (selection() === 'ci') return selectedSpecs(suite);
  const changedFiles = readFileSync(process.env['CORRAL_CHANGED_FILES'], 'utf8').split('\0');
  if (suite.tier !== 'virtual') return selectedSpecs(suite).filter((spec) => isEdited(spec, changedFiles));
  return ownSpecs(suite).filter(affectedBy(changedFiles));
}

/**
 * Returns the jobs of a suite. One of the virtual tier is a single job, whose workers take all cores and share their compiled modules. In
 * the other tiers each spec is a job, because it mostly waits for its processes.
 */
function jobsOfSuite(suite) {
  const { command, name, place, tier } = suite;
  const job = { name, suite: name, tier, place };
  if (command !== undefined) return selection() === 'all' || (selection() === 'ci' && suite.ci === ALL) ? [job] : [];
  const specs = specsToRun(suite);
  if (tier !== 'virtual') {
    const shortName = (spec) => spec.slice(`test/${tier}/`.length, -'.spec.ts'.length);
    return specs.map((spec) => ({ ...job, name: shortName(spec), specs: [spec] }));
  }
  if (specs.length === ownSpecs(suite).length) return [job];
  return specs.length === 0 ? [] : [{ ...job, specs }];
}

/** Returns the jobs of the named tiers and suites, or of all, in the order in which they should start. */
function jobsOf(names, durationOf = () => 0) {
  const isWanted = ({ name, tier }) => names.length === 0 || names.includes(name) || names.includes(tier);
  const jobs = suites.filter(isWanted).flatMap(jobsOfSuite);
  const virtual = jobs.filter(({ tier }) => tier === 'virtual');
  // These form one line, which must begin early. They keep the table's order, because a suite may use what an earlier one has downloaded.
  const onHost = jobs.filter(({ place }) => HOST_PLACES.includes(place));
  // A long job that starts last would leave the other cores idle. Until costs are known, the ecosystem's programs count as the longest.
  const others = jobs.filter((job) => !virtual.includes(job) && !onHost.includes(job)).reverse();
  return [...virtual, ...onHost, ...others.sort((a, b) => durationOf(b.name) - durationOf(a.name))];
}

/** Returns the first waiting job that may start beside the running ones, if any may. */
function nextJob(waiting, running, { cores, hasOwnNetworks, idleCores }) {
  const coresOf = ({ tier }) => (tier === 'virtual' ? cores : 1);
  const takenCores = running.reduce((sum, job) => sum + coresOf(job), 0);
  const hasFreeCore = takenCores < cores;
  // Specs that wait leave their cores idle. Their number is limited all the same, because they may all get busy at once.
  const hasIdleCore = idleCores >= 0.75 && running.length < 2 * cores;
  if (!hasFreeCore && !hasIdleCore) return undefined;
  const isOnHost = ({ place }) => !hasOwnNetworks || HOST_PLACES.includes(place);
  return waiting.find((job) => !isOnHost(job) || !running.some(isOnHost));
}

const steps = () => [...new Set(jobsOf([]).map(({ suite, tier }) => `${tier}\t${suite}`))];

function omitted() {
  const short = (spec) => spec.replace(/^test\/|\.spec\.ts$/g, '');
  return suites.flatMap((suite) => {
    if (suite.ci === NONE) return `${suite.name}: not run`;
    const selected = selectedSpecs(suite);
    const left = ownSpecs(suite).filter((spec) => !selected.includes(spec));
    const lists = {
      'not run': left.map(short),
      'reduced by': Object.entries(suite.ciVariables ?? {}).map(([name, value]) => `${name}=${value}`),
    };
    return Object.entries(lists)
      .filter(([, list]) => list.length > 0)
      .map(([title, list]) => `${suite.name}, ${title}: ${list.join(', ')}`);
  });
}

module.exports = { allSpecs, commandOf, jobsOf, namedSpecs, nextJob, suiteOf, variablesOf };

if (require.main === module) process.stdout.write(`${{ steps, omitted }[process.argv[2]]().join('\n')}\n`);
