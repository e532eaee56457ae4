/** Makes the server of an earlier commit runnable, without its tests, its types and a second installation: about two seconds. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { transform } from '@swc/core';
import { repositoryRoot } from '../../harness/repository.js';

/** Until there is a release: the last version without reconfiguration and without the comparison of trees. */
const BEFORE_RELEASES = '625608b487ce783a65d9ed7485fa4c3dc24a5e0a';

const SWC = {
  jsc: {
    parser: { syntax: 'typescript', decorators: true },
    transform: { legacyDecorator: true, decoratorMetadata: true },
    target: 'es2022',
    keepClassNames: true,
  },
  module: { type: 'es6' },
} as const;

const root = repositoryRoot();
const git = (...args: string[]): string =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', stdio: 'pipe' }).trim();

/** The tag of the last release, or a commit before the first one; undefined where the repository has no history. */
export function previousRelease(): string | undefined {
  for (const find of [
    ['describe', '--tags', '--abbrev=0', '--match', 'v*', 'HEAD^'],
    ['rev-parse', '--verify', `${BEFORE_RELEASES}^{commit}`],
  ]) {
    try {
      return git(...find);
    } catch {
      // No release yet, or a copy without its history.
    }
  }
  return undefined;
}

/**
 * Builds a commit into an empty directory. Returns the file that starts `corral`. By default it runs with the npm packages of this build;
 * `locked` installs those of the commit, which requires the registry.
 */
export async function buildRelease(
  commit: string,
  directory: string,
  dependencies: 'linked' | 'locked' = 'linked',
): Promise<string> {
  const parts = ['apps', 'libs', 'package.json', 'package-lock.json'];
  const archive = execFileSync('git', ['archive', commit, ...parts], { cwd: root, maxBuffer: 1024 ** 3 });
  execFileSync('tar', ['-x', '-C', directory], { input: archive });
  const packages = ['apps', 'libs'].flatMap((group) =>
    readdirSync(join(directory, group)).map((name) => ({ name, path: join(directory, group, name) })),
  );
  await Promise.all(packages.map(({ path }) => compile(join(path, 'src'), join(path, 'dist'))));
  if (dependencies === 'linked') linkPackages(directory, packages);
  else
    execFileSync('npm', ['ci', '--omit=dev', '--ignore-scripts', '--no-audit', '--prefer-offline'], {
      cwd: directory,
      stdio: 'pipe',
    });
  return join(directory, 'apps/cli/dist/main.js');
}

async function compile(from: string, to: string): Promise<void> {
  const files = readdirSync(from, { recursive: true, encoding: 'utf8' });
  const sources = files.filter((file) => file.endsWith('.ts') && !/\.(?:spec|fake|d)\.ts$/.test(file));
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

/** Corral's packages are those of the commit, all others those of this build. */
function linkPackages(directory: string, packages: readonly { readonly name: string; readonly path: string }[]): void {
  const own = join(directory, 'node_modules/@corral');
  mkdirSync(own, { recursive: true });
  for (const { name, path } of packages) symlinkSync(path, join(own, name));
  for (const name of readdirSync(join(root, 'node_modules'))) {
    if (name !== '@corral' && !name.startsWith('.'))
      symlinkSync(join(root, 'node_modules', name), join(directory, 'node_modules', name));
  }
}
