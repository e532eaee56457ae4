/**
 * Applies the table in tiers.cjs to the specs of the repository. For `.ci/run`, where CORRAL_SELECTION is `ci` or `all`:
 *
 *   node tier-plan.cjs steps      a line for each suite that runs: tier, name and place, separated by tabs
 *   node tier-plan.cjs omitted    what CI does not run
 */

const { execFileSync } = require('node:child_process');
const { existsSync } = require('node:fs');
const path = require('node:path');
const { ALL, NONE, SLOW, suites } = require('./tiers.cjs');

const rootDir = path.resolve(__dirname, '../..');

const isCiSelection = () => process.env['CORRAL_SELECTION'] === 'ci';
const folderOf = ({ tier, name }) => `test/${tier}/${name}`;

/** The specs of `slow` lie beside the code, so the table names them from the root. */
const pathOf = (suite, spec) => `${suite.name === 'slow' ? `${spec}.slow` : `${folderOf(suite)}/${spec}`}.spec.ts`;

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

/** The paths of all specs, from the root of the repository. */
function allSpecs() {
  const args = ['ls-files', '--cached', '--others', '--exclude-standard', '*.spec.ts', '*.spec.tsx'];
  const listed = execFileSync('git', args, { cwd: rootDir, encoding: 'utf8' }).trim().split('\n');
  return listed.filter((spec) => existsSync(path.join(rootDir, spec))).sort();
}

function variablesOf(suite) {
  return { ...suite.variables, ...(isCiSelection() && suite.ciVariables) };
}

/** Returns the shell command of a suite, in which "$@" stands for the arguments of the caller. */
function commandOf(suite) {
  if (suite.command !== undefined) return suite.command;
  // A flag must follow the name of the project, or Jest would take the caller's paths for further projects.
  const flags = suite.tier === 'virtual' ? ['--no-watchman'] : ['--runInBand', '--forceExit', '--verbose'];
  // Jest fails if a selected path does not exist.
  if (isCiSelection() && suite.ci !== ALL) flags.push('--runTestsByPath', ...selectedSpecs(suite));
  return `exec npm run -s jest -- --selectProjects ${suite.name} ${flags.join(' ')} "$@"`;
}

function steps() {
  const selected = suites.filter(({ ci }) => ci !== NONE || !isCiSelection());
  return selected.map(({ tier, name, place }) => [tier, name, place].join('\t'));
}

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

module.exports = { allSpecs, commandOf, namedSpecs, suiteOf, variablesOf };

if (require.main === module) process.stdout.write(`${{ steps, omitted }[process.argv[2]]().join('\n')}\n`);
