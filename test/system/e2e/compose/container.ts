/**
 * Gives a process the limits of a container that a program can trip over: a read-only root, its temporary directory, its user and the owners
 * of its volumes. It uses a mount namespace, and so requires root.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import type { ComposeService } from './compose-file.js';

const ROOT = '0';

export interface Container {
  /** A directory for the mount points, which each process fills in its own namespace. */
  readonly root: string;
  readonly isReadOnly: boolean;
  readonly hasTmpfs: boolean;
  /** The directories that the process may write to, each with the user who owns it when it is new. */
  readonly volumes: readonly { readonly path: string; readonly owner: string }[];
  readonly user: string;
}

const readImageFile = (name: string): string => readFileSync(join(repositoryRoot(), name), 'utf8');

/** Docker gives a new volume the owner of the image's directory in its place. */
export function ownerOfVolume(target: string): string {
  const [, owner = ROOT, targets = ''] = /chown (\d+):\d+ ([^&]+)/.exec(readImageFile('Dockerfile')) ?? [];
  return targets.split(' ').includes(target) ? owner : ROOT;
}

/** A service runs as its `user`. Without one it starts as root, which the image's entry point gives up. */
export function userOf({ entrypoint, user }: ComposeService, hasEntryPoint: boolean): string {
  if (user !== undefined) return user.split(':')[0]!;
  const isImagesEntryPoint = entrypoint === undefined || entrypoint[0]!.endsWith('/entrypoint.sh');
  if (!hasEntryPoint || !isImagesEntryPoint) return ROOT;
  return /--reuid=(\d+)/.exec(readImageFile('config/image/entrypoint.sh'))![1]!;
}

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Returns the command line that runs Node.js with these arguments in the container, from the root of the repository. */
export function inContainer(container: Container, args: readonly string[]): string[] {
  const { hasTmpfs, isReadOnly, root, user, volumes } = container;
  const mountVolumes = volumes.flatMap(({ owner, path }) => [
    `[ -d ${quoted(path)} ] || install -d -o ${owner} -g ${owner} ${quoted(path)}`,
    `mount --bind ${quoted(path)} ${quoted(path)}`,
  ]);
  const script = [
    'set -e',
    ...mountVolumes,
    `mkdir -p ${quoted(root)} && mount -t tmpfs -o mode=755 none ${quoted(root)} && cd ${quoted(root)}`,
    // The repository and Node.js may lie in root's home, which another user cannot enter.
    'mkdir corral && mkdir -m 1777 tmp && touch node',
    `mount --bind ${quoted(repositoryRoot())} corral && mount --bind ${quoted(process.execPath)} node`,
    ...(hasTmpfs ? ['mount -t tmpfs none tmp'] : []),
    ...(isReadOnly ? [`for place in / . corral "$(stat -c %m ..)"; do mount -o remount,bind,ro "$place"; done`] : []),
    'export TMPDIR=$PWD/tmp HOME=/ && cd corral',
    `exec setpriv --reuid=${user} --regid=${user} --clear-groups ../node "$@"`,
  ];
  return ['unshare', '--mount', 'sh', '-c', script.join('\n'), 'sh', ...args];
}
