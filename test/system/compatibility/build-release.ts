/** Makes the `corral` command and the libraries of an earlier commit runnable, without their tests and types. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { transform } from '@swc/core';
import { repositoryRoot } from '../../harness/repository.js';

const SWC = {
  jsc: {
    parser: { syntax: 'typescript', decorators: true },
    transform: { legacyDecorator: true, decoratorMetadata: true },
    target: 'es2022',
    keepClassNames: true,
  },
  module: { type: 'es6' },
} as const;

/** The cache lies outside the clone, so that no import can fall back to a package of this build. */
const CACHE = process.env['CORRAL_RELEASE_CACHE'] ?? join(homedir(), '.cache/corral-releases');
const LOCK_FILE = 'package-lock.json';
const GROUPS = ['apps', 'libs'];

const run = promisify(execFile);
const root = repositoryRoot();

export interface BuiltRelease {
  /** A program in this directory imports the libraries of the release. */
  readonly directory: string;
  /** The file that starts `corral`. */
  readonly mainFile: string;
}

interface Lock {
  readonly packages: Readonly<
    Record<string, { readonly version?: string; readonly dev?: boolean; readonly link?: boolean }>
  >;
}

/**
 * Builds a commit, unless it is cached. `locked` runs it with the npm packages of its own lock file, which requires the registry if this
 * build has other versions. `linked` always runs it with those of this build.
 */
export async function buildRelease(commit: string, dependencies: 'linked' | 'locked'): Promise<BuiltRelease> {
  const git = async (...args: string[]): Promise<string> =>
    (await run('git', args, { cwd: root, maxBuffer: 2 ** 26 })).stdout;
  const ownLock = readFileSync(join(root, LOCK_FILE), 'utf8');
  const isLinked = dependencies === 'linked' || isCovered(await git('show', `${commit}:${LOCK_FILE}`), ownLock);
  const inputs = [await git('rev-parse', `${commit}^{commit}`), SWC, isLinked && [root, ownLock]];
  const directory = join(
    CACHE,
    `${commit}-${createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 12)}`,
  );
  if (!existsSync(directory)) {
    mkdirSync(CACHE, { recursive: true });
    // The rename keeps an interrupted build out of the cache.
    const building = mkdtempSync(`${directory}.`);
    try {
      await git(
        'archive',
        `--output=${join(building, 'source.tar')}`,
        commit,
        ...GROUPS,
        'package.json',
        LOCK_FILE,
        ':!*.spec.ts',
      );
      await run('tar', ['-x', '-f', 'source.tar'], { cwd: building });
      rmSync(join(building, 'source.tar'));
      await build(building, isLinked);
      if (!existsSync(directory)) renameSync(building, directory);
    } finally {
      rmSync(building, { recursive: true, force: true });
    }
  }
  return { directory, mainFile: join(directory, 'apps/cli/dist/main.js') };
}

/** Whether each production dependency of a lock file is installed at the top level of this build, in the same version. */
function isCovered(lock: string, ownLock: string): boolean {
  const own = (JSON.parse(ownLock) as Lock).packages;
  return Object.entries((JSON.parse(lock) as Lock).packages)
    .filter(([path, { dev, link }]) => path.includes('node_modules/') && dev !== true && link !== true)
    .every(([path, { version }]) => path.startsWith('node_modules/') && own[path]?.version === version);
}

async function build(directory: string, isLinked: boolean): Promise<void> {
  const packages = GROUPS.flatMap((group) => readdirSync(join(directory, group)).map((name) => ({ group, name })));
  const install = ['ci', '--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'];
  await Promise.all([
    isLinked ? linkPackages(directory, packages) : run('npm', install, { cwd: directory }),
    ...packages.map(({ group, name }) =>
      compile(join(directory, group, name, 'src'), join(directory, group, name, 'dist')),
    ),
  ]);
}

async function compile(from: string, to: string): Promise<void> {
  const files = readdirSync(from, { recursive: true, encoding: 'utf8' });
  const sources = files.filter((file) => file.endsWith('.ts') && !/\.(?:fake|d)\.ts$/.test(file));
  await Promise.all(
    sources.map(async (file) => {
      const { code } = await transform(readFileSync(join(from, file), 'utf8'), {
        ...SWC,
        filename: file,
        swcrc: false,
      });
      const target = join(to, file.replace(/ts$/, 'js'));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, code);
    }),
  );
}

/** Links Corral's packages to those of the commit, and all other packages to those of this build. */
function linkPackages(directory: string, packages: readonly { readonly group: string; readonly name: string }[]): void {
  const own = join(directory, 'node_modules/@corral');
  mkdirSync(own, { recursive: true });
  for (const { group, name } of packages) symlinkSync(join('../..', group, name), join(own, name));
  for (const name of readdirSync(join(root, 'node_modules'))) {
    if (name !== '@corral' && !name.startsWith('.'))
      symlinkSync(join(root, 'node_modules', name), join(directory, 'node_modules', name));
  }
}
