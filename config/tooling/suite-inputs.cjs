/**
 * Finds the files that each suite depends on, so that `.ci/run --changed` can leave out the suites that a change cannot affect.
 *
 * A suite depends on its own files, on what they import, and on the paths that they name in their code. If it depends on one file of a
 * package, it depends on all that the package ships. The search errs towards too many files, because a suite that runs in vain only costs time.
 */

const { posix } = require('node:path');
const { entryPoints, layers } = require('./layers.cjs');
const { suiteOf } = require('./tier-plan.cjs');

const SPEC = /\.spec\.tsx?$/;
/** The files in a package that only tests import. They do not reach the bundle. */
const TEST_CODE = /\.(?:spec|fake|suite)\.tsx?$|\/testing\/.*\.ts$/;
const CODE = /\.(?:tsx?|[cm]?js|sh|py)$/;
const COMMENT_LINE = /^\s*(?:\/\/|\/?\*|# ).*$/gm;
const RELATIVE_PATH = /(?<![\w.])\.\.?\/[\w./-]+/g;
const PACKAGE_NAME = /(?:from |import |import\(|require\(|resolve\()['"](@corral\/[\w/-]+)/g;
const PATH_FROM_ROOT = /(?<![\w/.-])(?:apps|libs|test|docs)\/[\w./-]*|(?<=')docs(?=')/g;
/**
 * Matches the bare name of a Markdown file. A test often joins such a name to a computed folder, so the name stands for every file that has
 * it.
 */
const MARKDOWN_NAME = /(?<=['"`]|\}\/)[\w-]+\.md(?=['"`])/g;

const isBelow = (file, path) => path === '.' || file === path || file.startsWith(`${path}/`);
const homeOf = (path) => Object.values(layers).find(({ home }) => isBelow(path, home))?.home;
const isShipped = (file) => !TEST_CODE.test(file) && !file.endsWith('.md');

/** Follows the references between the files of one tree. */
class SuiteInputs {
  #files;
  #readText;
  #references = new Map();

  /** `files` are the paths from the root of the repository, including those of deleted files, for which `readText` returns ''. */
  constructor(files, readText) {
    this.#files = new Set(files);
    this.#readText = readText;
  }

  /** Returns a map from each file that the suite depends on to the reason, in words that complete "the file changed, and …". */
  of(suite) {
    const reasons = new Map();
    const add = (files, reason) => files.forEach((file) => reasons.has(file) || reasons.set(file, reason));
    const own = this.#filter((file) => (file.startsWith('test/') ? !file.endsWith('.md') : SPEC.test(file)));
    add(
      own.filter((file) => suiteOf(file) === suite),
      'it belongs to the suite',
    );
    for (const path of suite.reads ?? []) {
      add(
        this.#filter((file) => isBelow(file, path)),
        'the suite reads it',
      );
    }
    // Every suite with processes is assumed to start the command, because it can do so in ways that no search finds.
    if (suite.tier !== 'virtual') add(this.#shippedBy(layers.cli.home), 'it is part of the `corral` command');
    // The iteration also visits the entries that it adds.
    const followedHomes = new Set();
    for (const [file] of reasons) {
      add(this.#referencesOf(file), `${file} uses it`);
      const home = file.endsWith('.md') ? undefined : homeOf(file);
      if (home === undefined || followedHomes.has(home)) continue;
      followedHomes.add(home);
      add(this.#shippedBy(home), `the suite depends on ${home}`);
    }
    return reasons;
  }

  #filter(isWanted) {
    return [...this.#files].filter(isWanted);
  }

  #shippedBy(home) {
    return this.#filter((file) => isBelow(file, home) && isShipped(file));
  }

  #referencesOf(file) {
    if (!CODE.test(file)) return [];
    if (!this.#references.has(file)) this.#references.set(file, this.#readReferences(file));
    return this.#references.get(file);
  }

  #readReferences(file) {
    const code = this.#readText(file).replace(COMMENT_LINE, '');
    const matches = (pattern) => [...new Set([...code.matchAll(pattern)].map((match) => match.at(-1)))];
    const imported = [
      ...matches(RELATIVE_PATH).flatMap((path) => this.#sourceOf(posix.join(file, '..', path))),
      ...matches(PACKAGE_NAME).flatMap((name) => entryPoints[name] ?? []),
    ];
    // The product names pages of the manual in its messages, but it reads no file of the repository outside its package.
    if (!file.startsWith('test/') && isShipped(file)) return imported;
    return [
      ...imported,
      ...matches(PATH_FROM_ROOT).flatMap((path) => this.#filesNamedBy(path)),
      ...matches(MARKDOWN_NAME).flatMap((name) => this.#filter((each) => posix.basename(each) === name)),
    ];
  }

  /** Returns the file at this path, or the source from which it is compiled, or nothing. */
  #sourceOf(path) {
    const candidates = [path, path.replace(/\.js$/, '.ts'), path.replace(/\.js$/, '.tsx')];
    return candidates.filter((candidate) => this.#files.has(candidate));
  }

  /** A path may name a file, a folder or a build's output. It may also be only the fixed beginning of a computed path. */
  #filesNamedBy(path) {
    const named = path.replace(/^test\/dist\//, 'test/').replace(/\.$/, '');
    const sources = this.#sourceOf(named);
    if (sources.length > 0) return sources.filter((file) => !SPEC.test(file));
    const home = homeOf(named);
    if (home !== undefined) return this.#shippedBy(home);
    return this.#filter((file) => file.startsWith(named) && !SPEC.test(file));
  }
}

module.exports = { SuiteInputs };
