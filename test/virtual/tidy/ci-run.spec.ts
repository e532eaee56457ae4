/** What `.ci/run` remembers of a run. It runs in a repository of its own, whose build and suites are shell commands of the test. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, type Requirement } from '../../harness/requirements.js';

const needsLinux: Requirement = () => (process.platform === 'linux' ? undefined : 'it requires Linux');

const COMMIT = 'git -c user.name=test -c user.email=test@example.net commit -q --allow-empty -m change';
const FILES = {
  '.gitignore': '.ci/state\n',
  'test/virtual/fuzz/any.spec.ts': '',
  'test/harness/like-macos.sh': '#!/bin/sh\nexec "$@"\n',
  'node_modules/any': '',
  // This stands for npm, because the real one takes most of the time of such a run.
  'bin/npm': '#!/bin/sh\ncase "$*" in *build) eval "$ON_BUILD" ;; *suite*) echo >>.git/ran; eval "$ON_SUITE" ;; esac\n',
};

let directory: string;
let repository: string;
const shell = (script: string) => execFileSync('sh', ['-c', script], { cwd: repository });

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'corral-ci-run-'));
  repository = join(directory, 'repository');
  for (const [file, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(repository, file)), { recursive: true });
    writeFileSync(join(repository, file), text, { mode: 0o755 });
  }
  for (const each of ['.ci/run', 'config/tooling'])
    cpSync(join(repositoryRoot(), each), join(repository, each), { recursive: true });
  shell(`git init -q && git add -A && ${COMMIT}`);
});
afterEach(() => rmSync(directory, { recursive: true }));

function environment(variables: Record<string, string>): NodeJS.ProcessEnv {
  return { PATH: `${repository}/bin:${process.env['PATH']}`, TMPDIR: directory, ...variables };
}

/** Returns the exit code, and whether the suite has run. */
function run(args: string, variables: Record<string, string> = {}): [number | null, boolean] {
  const ran = join(repository, '.git/ran');
  rmSync(ran, { force: true });
  const env = environment(variables);
  return [spawnSync('.ci/run', args.split(' '), { cwd: repository, env }).status, existsSync(ran)];
}

describeWith('.ci/run', [needsLinux], () => {
  it('keeps a failure of a full run, until it is told to run the job again', () => {
    expect(run('--all fuzz', { ON_SUITE: 'false' })).toEqual([1, true]);
    expect(run('--all fuzz')).toEqual([1, false]);
    expect(run('--all --again fuzz')).toEqual([0, true]);
  });

  it.each([
    ['during which a file was edited', { ON_SUITE: 'echo edited >>.gitignore' }],
    ['whose build is of an earlier commit', { ON_BUILD: COMMIT }],
    ['that the caller has narrowed', { CORRAL_FUZZ_RUNS: '1' }],
  ])('does not continue from a run %s', (_name, variables) => {
    expect(run('--all fuzz', variables)).toEqual([0, true]);
    shell('git checkout -q .');
    expect(run('--all fuzz')).toEqual([0, true]);
  });

  it("does not take a commit for good after comparing it with one of the caller's choice, or after a narrowed run", () => {
    const lastPassed = join(repository, '.ci/state/last-passed');
    const first = shell('git rev-parse HEAD').toString();
    shell(COMMIT);
    mkdirSync(dirname(lastPassed));
    writeFileSync(lastPassed, first);
    expect(run('--changed=HEAD')[0]).toBe(0);
    expect(run('--changed', { CORRAL_FLEET_SEEDS: '1' })[0]).toBe(0);
    expect(readFileSync(lastPassed, 'utf8')).toBe(first);
    expect(run('--changed')[0]).toBe(0);
    expect(readFileSync(lastPassed, 'utf8')).toBe(shell('git rev-parse HEAD').toString());
  });

  it('ends at Ctrl-C during the build', () => {
    // A terminal signals the script's process group, of which the build is no member.
    const env = environment({ ON_BUILD: 'kill -INT -$run_pid; exec sleep 3' });
    expect(spawnSync('setsid', ['.ci/run', 'fuzz'], { cwd: repository, env }).signal).toBe('SIGINT');
  });

  it('does not pass if it could not store a failure', () => {
    expect(run('fuzz', { ON_BUILD: 'mkdir "$logs/steps"; false' })[0]).not.toBe(0);
  });
});
