/**
 * Chooses the suites that a change can affect. `.ci/run --changed` calls it as `node changed-suites.cjs [BASE]`: it prints the names of
 * the suites to standard output, and the reasons to standard error.
 */

const { execFileSync } = require('node:child_process');
const { existsSync, readFileSync } = require('node:fs');
const path = require('node:path');
const { SuiteInputs } = require('./suite-inputs.cjs');
const { suites } = require('./tiers.cjs');

const rootDir = path.resolve(__dirname, '../..');
const RELEASES_FILE = 'test/system/compatibility/releases.ts';

const isMarkdown = (file) => file.endsWith('.md');
/** Every suite depends on the build, the tools and the harness, although no spec imports most of their files. */
const isShared = (file) => !isMarkdown(file) && !/^(?:apps|libs|docs|test(?!\/harness\/))\//.test(file);
/** It is normal that no suite uses a page or a benchmark. For any other file, the search may have missed a use. */
const mayBeUnused = (file) => isMarkdown(file) || /^(?:docs|test\/bench)\//.test(file);

/**
 * Returns a map from the name of each suite that must run to the reason, in the order of tiers.cjs.
 *
 * @param {string[]} changed The files that were added, changed or deleted.
 * @param {string[]} files All files of the repository.
 * @param {(file: string) => string} readText Returns '' for a deleted file.
 */
function affectedSuites(changed, files, readText) {
  const search = new SuiteInputs([...files, ...changed], readText);
  const inputs = new Map(suites.map((suite) => [suite, search.of(suite)]));
  const isUsed = (file) => suites.some((suite) => !suite.reads?.includes('.') && inputs.get(suite).has(file));
  const generalReasonOf = (file) => {
    if (isShared(file)) return 'every suite rests on it';
    return isUsed(file) || mayBeUnused(file) ? undefined : 'it is unknown which suites use it';
  };
  const generalReasons = new Map(changed.map((file) => [file, generalReasonOf(file)]));

  const chosen = new Map();
  for (const suite of suites) {
    const reasonOf = (file) => generalReasons.get(file) ?? inputs.get(suite).get(file);
    const [first, ...others] = changed.filter(reasonOf);
    if (first === undefined) continue;
    const more = others.length > 0 ? ` (${others.length} more changed files affect the suite)` : '';
    chosen.set(suite.name, `${first} changed, and ${reasonOf(first)}${more}`);
  }
  for (const { name, after } of suites) {
    if (after !== undefined && chosen.has(name) && !chosen.has(after)) chosen.set(after, `${name} requires it`);
  }
  return new Map(suites.filter(({ name }) => chosen.has(name)).map(({ name }) => [name, chosen.get(name)]));
}

/** Returns the commit of the latest release, which is the last one that the compatibility tests upgrade from. */
function latestRelease() {
  return /const RELEASES = \[[^\]]*'(\w+)',?\s*\]/.exec(readFileSync(path.join(rootDir, RELEASES_FILE), 'utf8'))[1];
}

function git(directory, ...args) {
  return execFileSync('git', args, { cwd: directory, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 26 });
}

const listFiles = (directory, command, ...args) =>
  git(directory, command, '-z', ...args)
    .split('\0')
    .filter(Boolean);

/**
 * Returns the files that differ from the last commit that `base` and HEAD share, whether they are committed or not. A moved file is
 * listed under both names. Returns undefined if there is no such commit.
 */
function changedFiles(directory, base) {
  let commit;
  try {
    commit = git(directory, 'merge-base', '--end-of-options', base, 'HEAD').trim();
  } catch {
    return undefined;
  }
  const tracked = listFiles(directory, 'diff', '--name-only', '--no-renames', commit, '--');
  return [...tracked, ...listFiles(directory, 'ls-files', '--others', '--exclude-standard')].sort();
}

function main(base = latestRelease()) {
  const changed = changedFiles(rootDir, base);
  if (changed === undefined) {
    process.stderr.write(
      `--changed: "${base}" is no commit that shares history with HEAD. Name a branch, a tag or a commit; in a shallow clone, run git fetch --unshallow first.\n`,
    );
    return 2;
  }
  const readText = (file) =>
    existsSync(path.join(rootDir, file)) ? readFileSync(path.join(rootDir, file), 'utf8') : '';
  const chosen = affectedSuites(changed, listFiles(rootDir, 'ls-files'), readText);
  const others = suites.map(({ name }) => name).filter((name) => !chosen.has(name));
  const lines = [
    `== files changed since ${base}: ${changed.length}`,
    ...[['static', 'it always runs'], ...chosen].map(([name, reason]) => `${name.padEnd(14)} ${reason}`),
    `== not affected: ${others.join(', ') || 'none'}`,
  ];
  process.stderr.write(`${lines.join('\n')}\n`);
  process.stdout.write(`${[...chosen.keys()].join(' ')}\n`);
  return 0;
}

module.exports = { affectedSuites, changedFiles, latestRelease };

if (require.main === module) process.exitCode = main(process.argv[2]);
