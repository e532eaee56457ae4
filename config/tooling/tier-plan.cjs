/**
 * Applies the table in tiers.cjs to the specs of the repository. For `.ci/run`, where CORRAL_SELECTION is `ci` or `all`:
 *
 *   node tier-plan.cjs steps      a line for each suite: tier, name, place and shell command, separated by tabs
 *   node tier-plan.cjs omitted    what CI does not run
 */

const { execFileSync } = require('node:child_process');
const { existsSync } = require('node:fs');
const path = require('node:path');
const { ALL, EXHAUSTIVE, suites } = require('./tiers.cjs');

const rootDir = path.resolve(__dirname, '../..');
/**
 * Matches the test that `describeWith` declares in place of a suite whose tools are missing. It stays selected, or the missing tools would
 * go unnoticed.
 */
const MISSING_TOOLS = 'can run here$';

const isCiSelection = () => process.env['CORRAL_SELECTION'] === 'ci';
const foldersOf = ({ folders, tier, name }) => folders ?? [`test/${tier}/${name}`];
const selectionOf = ({ ci }, spec) => (ci === ALL ? ALL : ci[spec]);

/** Returns the suite that owns the spec, or undefined if the spec lies in no suite's folder. */
function suiteOf(spec) {
  if (!spec.startsWith('test/')) {
    const owner = new RegExp(EXHAUSTIVE).test(spec) ? 'exhaustive' : 'test';
    return suites.find(({ name }) => name === owner);
  }
  for (let folder = path.dirname(spec); folder !== '.'; folder = path.dirname(folder)) {
    const owner = suites.find((suite) => foldersOf(suite).includes(folder));
    if (owner) return owner;
  }
  return undefined;
}

/** The paths of all specs, from the root of the repository. */
function allSpecs() {
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', '*.spec.ts', '*.spec.tsx'];
  const listed = execFileSync('git', args, { cwd: rootDir, encoding: 'utf8' }).trim().split('\n');
  return listed.filter((spec) => existsSync(path.join(rootDir, spec))).sort();
}

/** Returns the parts of test names that CI selects in this spec, and a pattern for them. Returns undefined if all its tests run. */
function selectedTests(testPath) {
  const spec = path.relative(rootDir, testPath);
  const suite = isCiSelection() ? suiteOf(spec) : undefined;
  const parts = suite && selectionOf(suite, spec);
  if (!Array.isArray(parts)) return undefined;
  const escaped = parts.map((part) => part.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return { parts, pattern: new RegExp([...escaped, MISSING_TOOLS].join('|')) };
}

function commandOf(suite, specs) {
  const variables = { ...suite.variables, ...(isCiSelection() && suite.ciVariables) };
  const exports = Object.entries(variables).map(([name, value]) => `export ${name}='${value}'; `);
  const own = specs.filter((spec) => suiteOf(spec) === suite);
  // Jest fails if a selected path does not exist.
  const selected = isCiSelection() && suite.ci !== ALL ? Object.keys(suite.ci) : own;
  // Without any path, Jest would run every spec of the repository.
  if (suite.command === undefined && selected.length === 0) return 'echo The suite has no specs.';
  const alone = suite.tier === 'virtual' ? '' : ' --runInBand --forceExit --verbose';
  return exports.join('') + (suite.command ?? `npm run -s jest --${alone} --runTestsByPath ${selected.join(' ')}`);
}

function steps() {
  const specs = allSpecs();
  return suites.map((suite) => [suite.tier, suite.name, suite.place, commandOf(suite, specs)].join('\t'));
}

function omitted() {
  const specs = allSpecs();
  const short = (spec) => spec.replace(/^test\/|\.spec\.ts$/g, '');
  return suites.flatMap((suite) => {
    const own = specs.filter((spec) => suiteOf(spec) === suite);
    const lists = {
      'not run': own.filter((spec) => selectionOf(suite, spec) === undefined).map(short),
      'only some cases': own.filter((spec) => Array.isArray(selectionOf(suite, spec))).map(short),
      'reduced by': Object.entries(suite.ciVariables ?? {}).map(([name, value]) => `${name}=${value}`),
    };
    return Object.entries(lists)
      .filter(([, list]) => list.length > 0)
      .map(([title, list]) => `${suite.name}, ${title}: ${list.join(', ')}`);
  });
}

module.exports = { allSpecs, selectedTests, suiteOf };

if (require.main === module) process.stdout.write(`${{ steps, omitted }[process.argv[2]]().join('\n')}\n`);
