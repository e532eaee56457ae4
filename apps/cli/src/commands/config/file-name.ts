import { spawnSync } from 'node:child_process';
import { limits } from '@corral/live-config/internal';
import { basename, dirname, relative, resolve, sep } from 'node:path';

/** The random name that `mktemp` or Python's `tempfile` gives a file or a folder. */
const TEMPORARY_NAME = /(?<=^|\/)tmp(?:\.\w{8,10}|\w{8})(?=[./]|$)/gu;

/**
 * Returns the name under which Corral remembers a file. Two files with one name erase each other's keys, so it includes the folders and the
 * repository. A file whose name changes deletes no keys, so it leaves out what differs between checkouts and between runs of a pipeline.
 */
export function rememberedName(file: string): string {
  if (file === '-') return file;
  return (pathInRepository(file) ?? pathOnMachine(file)).replaceAll(TEMPORARY_NAME, 'tmp').slice(-limits.hostLengthMax);
}

function pathInRepository(file: string): string | undefined {
  const git = (...args: string[]): string | undefined => {
    const { status, stdout } = spawnSync('git', args, { cwd: dirname(file), encoding: 'utf8' });
    return status === 0 ? stdout.trim() : undefined;
  };
  const folder = git('rev-parse', '--show-prefix');
  if (folder === undefined) return undefined;
  const origin = git('config', 'remote.origin.url') ?? git('rev-parse', '--show-toplevel') ?? '';
  // Only the end of a URL is the same for SSH and HTTPS, and the rest may hold a password.
  return `${basename(origin, '.git').split(':').at(-1)}:${folder}${basename(file)}`;
}

function pathOnMachine(file: string): string {
  const path = relative('.', file);
  return (path.startsWith(`..${sep}`) ? resolve(file) : path).replaceAll(sep, '/');
}
