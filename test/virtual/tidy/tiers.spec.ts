import { execFileSync, spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { posix, relative } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { filesBelow, inRoot, readText, ROOT } from './repository.js';

/** One row of config/tooling/tiers.cjs. */
interface Suite {
  readonly name: string;
  readonly tier: string;
  readonly ci: 'all' | Readonly<Record<string, 'all' | readonly string[]>>;
}

const require = createRequire(import.meta.url);
const { suites } = require('../../../config/tooling/tiers.cjs') as { suites: readonly Suite[] };
const { allSpecs, suiteOf } = require('../../../config/tooling/tier-plan.cjs') as {
  allSpecs: () => string[];
  suiteOf: (spec: string) => Suite | undefined;
};
const specs = allSpecs();

/** Returns the specs that a command of npm would give to Jest. */
function specsOf(args: readonly string[], selection = 'all'): string[] {
  const env = { ...process.env, CORRAL_SELECTION: selection };
  const options = { cwd: ROOT, env, encoding: 'utf8', stdio: 'pipe' } as const;
  const lines = execFileSync('npm', [...args, '--listTests'], options).split('\n');
  return lines.flatMap((line) => (line.startsWith(ROOT) ? relative(ROOT, line) : [])).sort();
}

const specsOfSuite = (name: string): string[] => specs.filter((spec) => suiteOf(spec)?.name === name);
const suiteCommand = (...args: string[]): string[] => ['run', '-s', 'suite', '--', ...args];

describe('the tiers', () => {
  it('cover every spec, and so do the Jest projects', () => {
    expect(specs.filter((spec) => suiteOf(spec) === undefined)).toEqual([]);
    expect(specsOf(['run', '-s', 'jest', '--'])).toEqual(specs);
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

  it('let CI run every unit test and every contract', () => {
    const env = { ...process.env, CORRAL_SELECTION: 'ci' };
    const plan = execFileSync(process.execPath, [inRoot('config/tooling/tier-plan.cjs'), 'steps'], { env });
    const names = ['quick', 'slow', 'contract'];
    expect([...plan.toString().matchAll(/^virtual\t(\S+)/gm)].map(([, name]) => name)).toEqual(
      expect.arrayContaining(names),
    );
    const inCi = names.flatMap((name) => specsOf(suiteCommand(name), 'ci')).sort();
    expect(inCi).toEqual(specs.filter((spec) => /^(?:libs|apps|test\/virtual\/(?:quick|contract))\//.test(spec)));
  });

  it('assign to `npm test` exactly the suite `quick`', () => {
    const [, flags = ''] = /"test": ".* npm run -s jest -- ([^"]+)"/.exec(readText('package.json')) ?? [];
    expect(specsOf(['run', '-s', 'jest', '--', ...flags.split(' ')])).toEqual(specsOfSuite('quick'));
  });

  it.each(suites.filter(({ name }) => specsOfSuite(name).length > 0))(
    'select only existing specs of $name',
    (suite) => {
      const own = specsOfSuite(suite.name);
      const selected = suite.ci === 'all' ? own : Object.keys(suite.ci);
      expect(own).toEqual(expect.arrayContaining(selected));
    },
  );

  it("include the image's version of Node.js", () => {
    const [, version] = /^FROM node:(\d+)/m.exec(readText('Dockerfile')) ?? [];
    expect(suites.map(({ name }) => name)).toContain(`node-${version}`);
  });
});

describe('npm run suite', () => {
  it("runs a whole suite, CI's selection from it, or the specs that match a path", () => {
    const { ci } = suites.find(({ name }) => name === 'chaos')!;
    expect(specsOf(suiteCommand('chaos'))).toEqual(specsOfSuite('chaos'));
    expect(specsOf(suiteCommand('chaos'), 'ci')).toEqual(Object.keys(ci).sort());
    expect(specsOf(suiteCommand('contract', 'registry/'))).toEqual(['test/virtual/contract/registry/registry.spec.ts']);
  });

  it('rejects an unknown name, and lists the suites', () => {
    const { status, stderr } = spawnSync('npm', suiteCommand('platform'), { cwd: ROOT, encoding: 'utf8' });
    expect([status, stderr]).toEqual([2, expect.stringMatching(/^platform is no suite\n.* contract, /)]);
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
