/**
 * Runs one suite of tiers.cjs: `npm run suite -- NAME [ARGUMENT ...]`. The arguments go to Jest, or to the suite's own command. This
 * program installs nothing and needs no privileges. `.ci/run` calls it with CORRAL_SELECTION set, after it has installed and built.
 */

const { spawnSync } = require('node:child_process');
const path = require('node:path');
const { commandOf, variablesOf } = require('./tier-plan.cjs');
const { suites } = require('./tiers.cjs');

const [name, ...args] = process.argv.slice(2);
const suite = suites.find((each) => each.name === name);
if (suite === undefined) {
  const problem = name === undefined ? 'usage: npm run suite -- NAME [PATH] [JEST FLAGS]' : `${name} is no suite`;
  process.stderr.write(`${problem}\nThe suites are: ${suites.map((each) => each.name).join(', ')}\n`);
  process.exit(2);
}

const isBuilt = process.env['CORRAL_SELECTION'] !== undefined;
const needsBuild = suite.tier !== 'virtual' || suite.needsBuild === true;
const script = `${needsBuild && !isBuilt ? 'npm run -s build || exit; ' : ''}${commandOf(suite)}`;
const { error, status } = spawnSync('sh', ['-c', script, 'sh', ...args], {
  cwd: path.resolve(__dirname, '../..'),
  env: { ...variablesOf(suite), ...process.env },
  stdio: 'inherit',
});
if (error !== undefined) throw error;
process.exitCode = status ?? 1;
