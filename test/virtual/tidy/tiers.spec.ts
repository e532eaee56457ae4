import { execFileSync, spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { posix, relative } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { filesBelow, inRoot, readText, ROOT } from './repository.js';

/** One row of config/tooling/tiers.cjs. */
interface Suite {
  readonly name: string;
  readonly tier: string;
  readonly folders?: readonly string[];
  readonly ci: 'all' | Readonly<Record<string, 'all' | readonly string[]>>;
}

const require = createRequire(import.meta.url);
const { suites } = require('../../../config/tooling/tiers.cjs') as { suites: readonly Suite[] };
const { allSpecs, suiteOf } = require('../../../config/tooling/tier-plan.cjs') as {
  allSpecs: () => string[];
  suiteOf: (spec: string) => Suite | undefined;
};
const specs = allSpecs();

function specsOfJest(...args: string[]): string[] {
  const command = ['node_modules/jest/bin/jest.js', '--listTests', ...args];
  const lines = execFileSync(process.execPath, command, { cwd: ROOT, encoding: 'utf8' }).split('\n');
  return lines.flatMap((line) => (line.startsWith(ROOT) ? relative(ROOT, line) : [])).sort();
}

describe('the tiers', () => {
  it('cover every spec, and so do the Jest projects', () => {
    expect(specs.filter((spec) => suiteOf(spec) === undefined)).toEqual([]);
    expect(specsOfJest()).toEqual(specs);
  });

  it('cover every suite: a spec or another suite imports it', () => {
    const files = filesBelow('test').filter((file) => /\.(?:spec|suite)\.ts$/.test(file));
    const imported = files.flatMap((file) =>
      [...readText(file).matchAll(/'(\.[^']*\.suite)\.js'/g)].map(([, path]) => posix.join(file, '..', `${path}.ts`)),
    );
    expect(files.filter((file) => file.endsWith('.suite.ts') && !imported.includes(file))).toEqual([]);
  });

  it('run in order', () => {
    const tiers = suites.map(({ tier }) => tier).filter((tier, at, all) => tier !== all[at - 1]);
    expect(tiers).toEqual(['virtual', 'system', 'ecosystem']);
  });

  it('assign to `npm test` exactly the specs that it runs', () => {
    const [, projects = ''] = /"test": ".*--selectProjects ([^"]+)"/.exec(readText('package.json')) ?? [];
    const assigned = specs.filter((spec) => suiteOf(spec)?.name === 'test');
    expect(specsOfJest('--selectProjects', ...projects.split(' '))).toEqual(assigned);
  });

  it.each(suites.filter((suite) => specs.some((spec) => suiteOf(spec) === suite)))(
    'select only existing specs of $name',
    (suite) => {
      const own = specs.filter((spec) => suiteOf(spec) === suite);
      const selected = suite.ci === 'all' ? own : Object.keys(suite.ci);
      expect(selected).not.toEqual([]);
      expect(own).toEqual(expect.arrayContaining(selected));
    },
  );

  it("include the image's version of Node.js", () => {
    const [, version] = /^FROM node:(\d+)/m.exec(readText('Dockerfile')) ?? [];
    expect(suites.map(({ name }) => name)).toContain(`node-${version}`);
  });
});

// Test names exist only once a spec runs, so the reporter checks them.
describe("a run with CI's selection", () => {
  const [spec, parts] = suites
    .flatMap(({ ci }) => (ci === 'all' ? [] : Object.entries(ci)))
    .find((entry): entry is [string, string[]] => entry[1] !== 'all')!;
  const selected = parts.map((fullName) => ({ fullName, status: 'passed' }));
  const deselected = { fullName: 'another test', status: 'pending' };

  function faultsOf(testResults: readonly object[], selection = 'ci'): string {
    const script = `const reporter = new (require('./config/tooling/no-skips-reporter.cjs'))();
      reporter.onTestResult({}, ${JSON.stringify({ testFilePath: inRoot(spec), testResults })});
      reporter.onRunComplete();
      process.exitCode = reporter.getLastError() ? 1 : 0;`;
    const env = { CORRAL_SELECTION: selection };
    const { status, stderr } = spawnSync(process.execPath, ['-e', script], { cwd: ROOT, env, encoding: 'utf8' });
    expect(status).toBe(stderr === '' ? 0 : 1);
    return stderr;
  }

  it('does not count a deselected test as skipped, unlike a full run', () => {
    expect(faultsOf([...selected, deselected])).toBe('');
    expect(faultsOf([...selected, deselected], 'all')).toContain('skipped');
  });

  it('fails if a selected test is skipped', () => {
    expect(faultsOf([...selected, { fullName: parts[0], status: 'pending' }])).toContain('skipped');
  });

  it('fails if a name matches no test', () => {
    expect(faultsOf([...selected.slice(1), deselected])).toContain(`has "${parts[0]}" in its name`);
  });
});
