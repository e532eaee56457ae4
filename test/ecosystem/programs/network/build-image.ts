/** Builds the image of the Dockerfile with Debian's buildah, which needs no daemon, on a base from debootstrap, which needs no registry. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import type { Requirement } from '../../../harness/requirements.js';

/** What Debian's slim images leave out. */
const NOT_SLIM = [
  'usr/share/doc',
  'usr/share/man',
  'usr/share/info',
  'usr/share/locale',
  'var/cache/apt',
  'var/lib/apt/lists',
];

export const needsImageTools: Requirement = () =>
  ['/usr/bin/buildah', '/usr/sbin/debootstrap', '/usr/bin/strip'].every((file) => existsSync(file))
    ? undefined
    : 'buildah, debootstrap or strip is missing (Debian: apt-get install buildah debootstrap binutils)';

/** An image whose files can be seen. */
export interface BuiltImage {
  readonly root: string;
  /** The last stage of the Dockerfile. */
  readonly stage: string;
  remove(): void;
}

/** Does what the first stage says with the build and the Node of this machine; the last stage is built as it is written. */
export function buildImage(): BuiltImage {
  const directory = mkdtempSync(join(tmpdir(), 'corral-image-'));
  const inside = (...parts: string[]): string => join(directory, ...parts);
  // The flags of Jest are not for the programs of the image.
  const env = { ...process.env, BUILDAH_ISOLATION: 'chroot', NODE_OPTIONS: '' };
  const run = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe', env, maxBuffer: 64 << 20 }).trim();
  const buildah = (...args: string[]): string =>
    run('buildah', '--storage-driver', 'vfs', '--root', inside('storage'), '--runroot', inside('run'), ...args);

  const text = readFileSync(join(repositoryRoot(), 'Dockerfile'), 'utf8');
  const stage = text.slice(text.lastIndexOf('\nFROM ') + 1);
  const [, base = '', suite = ''] = /^FROM (debian:(\w+)-slim)$/m.exec(stage) ?? [];
  run('debootstrap', '--variant=minbase', suite, inside('base'));
  for (const each of NOT_SLIM) rmSync(inside('base', each), { recursive: true, force: true });
  const container = buildah('from', 'scratch');
  buildah('copy', '--quiet', container, inside('base'), '/');
  buildah('commit', '--quiet', container, `docker.io/library/${base}`);

  run(process.execPath, join(repositoryRoot(), 'config/image/collect.js'), inside('build/image/corral'));
  run('strip', '-o', inside('build/image/node'), process.execPath);
  run('sh', '-c', 'cp -L /usr/lib/*/libatomic.so.1 "$0"', inside('build/image'));
  writeFileSync(inside('Dockerfile'), stage);
  buildah('build', '--pull=false', '--build-context', `build=${inside('build')}`, '--tag', 'corral', directory);
  return {
    root: buildah('mount', buildah('from', '--pull=false', 'corral')),
    stage,
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}
