import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { isSince } from '../../system/compatibility/releases.js';
import { inRoot } from './repository.js';

const require = createRequire(import.meta.url);
const { suites } = require('../../../config/tooling/tiers.cjs') as {
  suites: readonly { readonly name: string; readonly tier: string }[];
};
const { affectedSuites, changedFiles, latestRelease } = require('../../../config/tooling/changed-suites.cjs') as {
  affectedSuites: (changed: string[], files: string[], readText: (file: string) => string) => Map<string, string>;
  changedFiles: (directory: string, base: string) => string[] | undefined;
  latestRelease: () => Parameters<typeof isSince>[0];
};

const ALL = suites.map(({ name }) => name);
const WITH_PROCESSES = suites.filter(({ tier }) => tier !== 'virtual').map(({ name }) => name);

/** A small repository with the packages and suites of the real one. */
const TREE: Readonly<Record<string, string>> = {
  'apps/cli/src/main.ts': "import { a } from '@corral/wire';\nconsole.log('see docs/deploy.md');",
  'libs/wire/src/index.ts': '',
  'libs/wire/src/schema.proto': '',
  'libs/wire/src/frames.spec.ts': "import './frames.fake.js';",
  'libs/wire/src/frames.fake.ts': '',
  'libs/nest/src/index.ts': "import { b } from '@corral/recipes';",
  'libs/recipes/src/index.ts': '',
  'libs/recipes/src/lock-storm.spec.ts': '',
  'docs/deploy.md': '',
  'docs/run.md': '',
  'test/bench/run.ts': '',
  'test/virtual/fuzz/decoders.spec.ts': '// See test/system/chaos/client.ts.',
  'test/system/chaos/client.ts': '',
  'test/system/chaos/holder.ts': '',
  'test/system/chaos/crash/kill.spec.ts': '',
  'test/system/e2e/nest.spec.ts': "import { c } from '@corral/nest';\nimport './stage.js';",
  'test/system/e2e/stage.ts': "import '../chaos/client.js';",
  'test/system/scenarios/job.spec.ts': "start('test/dist/system/chaos/holder.js');",
  'test/ecosystem/manual/run.spec.ts': "read('docs/run.md');",
  'test/ecosystem/mesh/mesh.spec.ts': "import '../../system/e2e/stage.js';",
  'test/ecosystem/secured/secured.spec.ts': '',
};

const choose = (...changed: string[]): Map<string, string> =>
  affectedSuites(changed, Object.keys(TREE), (file) => TREE[file] ?? '');

describe('the suites that a change affects', () => {
  it.each([
    ['a unit test', 'libs/wire/src/frames.spec.ts', ['test']],
    ['an exhaustive test', 'libs/recipes/src/lock-storm.spec.ts', ['exhaustive']],
    ['a fake', 'libs/wire/src/frames.fake.ts', ['test']],
    ['a package in the bundle', 'libs/wire/src/index.ts', ['test', ...WITH_PROCESSES]],
    ['a file of that package that nothing imports', 'libs/wire/src/schema.proto', ['test', ...WITH_PROCESSES]],
    ['a deleted file of that package', 'libs/wire/src/gone.ts', ['test', ...WITH_PROCESSES]],
    ['a package outside the bundle', 'libs/nest/src/index.ts', ['compatibility', 'e2e']],
    ['a package that another one imports', 'libs/recipes/src/index.ts', ['compatibility', 'exhaustive', 'e2e']],
    ['a helper that other suites import', 'test/system/chaos/client.ts', ['chaos', 'e2e', 'mesh']],
    ['a program that another suite starts', 'test/system/chaos/holder.ts', ['chaos', 'scenarios']],
    ['a spec in a suite within a suite', 'test/system/chaos/crash/kill.spec.ts', ['real-disk']],
    ['a deleted spec', 'test/system/chaos/gone.spec.ts', ['chaos']],
    ['a suite that requires another', 'test/ecosystem/secured/secured.spec.ts', ['published', 'secured']],
    ['a page that a test reads', 'docs/run.md', ['manual']],
    ['a page that only a message names', 'docs/deploy.md', []],
    ['a benchmark', 'test/bench/run.ts', []],
    ['the lock file', 'package-lock.json', ALL],
    ['the build', 'config/release/bundle.js', ALL],
    ['the harness', 'test/harness/like-macos.sh', ALL],
    ['a file whose users are unknown', 'libs/new/src/index.ts', ALL],
  ])('are found for %s', (_what, file, expected) => {
    expect(new Set(choose(file).keys())).toEqual(new Set(['tidy', ...expected]));
  });

  it('are none without a change', () => {
    expect(choose().size).toBe(0);
  });

  it('come with the changed file and its user', () => {
    expect(choose('docs/run.md', 'test/system/chaos/client.ts').get('mesh')).toBe(
      'test/system/chaos/client.ts changed, and test/system/e2e/stage.ts uses it',
    );
  });
});

describe('the changed files', () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-changed-'));
  const settings = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false'];
  const git = (line: string): unknown =>
    execFileSync('git', [...settings.flatMap((each) => ['-c', each]), ...line.split(' ')], { cwd: directory });
  const write = (file: string, text = file): void => writeFileSync(join(directory, file), text);

  afterAll(() => rmSync(directory, { recursive: true }));

  it('are all that differ from the commit where the branches parted, committed or not', () => {
    git('init -q -b base');
    for (const file of ['edited', 'moved', 'same']) write(file);
    write('.gitignore', 'ignored');
    for (const line of ['add .', 'commit -qm first', 'branch work']) git(line);
    write('only-on-base');
    for (const line of ['add .', 'commit -qm second', 'checkout -q work', 'mv moved renamed', 'commit -qm third'])
      git(line);
    for (const file of ['edited', 'ignored', 'new file']) write(file, 'changed');
    expect(changedFiles(directory, 'base')).toEqual(['edited', 'moved', 'new file', 'renamed']);
  });
});

describe('.ci/run --changed', () => {
  // With --dry-run, a mistake in the script cannot start a real run.
  const run = (...args: string[]) =>
    spawnSync(inRoot('.ci/run'), ['--changed', '--dry-run', ...args], { encoding: 'utf8' });

  it('compares with a release by default', () => {
    expect(isSince(latestRelease(), '263d0b71')).toBe(true);
  });

  it('prints its choice', () => {
    expect(run('HEAD')).toMatchObject({ status: 0, stderr: expect.stringMatching(/^static +it always runs$/m) });
  });

  it.each([
    [['no-such-branch'], '"no-such-branch" is no commit'],
    [['HEAD', 'HEAD'], 'unexpected argument HEAD'],
    [['--all'], 'unexpected argument --all'],
  ])('refuses %j', (args, message) => {
    expect(run(...args)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
  });
});
