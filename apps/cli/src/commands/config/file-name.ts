import { spawnSync } from 'node:child_process';
import { limits } from '@corral/live-config/internal';
import { basename, dirname, relative, resolve, sep } from 'node:path';

/** The random name of a folder from `mktemp -d` or Python's `tempfile`. A file's own random name stays, because nothing else tells it apart. */
const TEMPORARY_FOLDER = /(?<=^|\/)tmp(?:\.\w{8,10}|\w{8})(?=\/)/gu;

/**
 * Returns the name under which Corral remembers a file. Two files with one name erase each other's keys, so it includes the folders and the
 * repository. A file whose name changes deletes no keys, so it leaves out what differs between checkouts and between runs of a pipeline.
 */
export function rememberedName(file: string): string {
  if (file === '-') return file;
  const folder = git(dirname(file), 'rev-parse', '--show-prefix');
  // A file that was rendered outside git belongs to the repository whose pipeline runs the command.
  const repository = repositoryAt(folder === undefined ? '.' : dirname(file));
  const path = folder === undefined ? pathOnMachine(file) : folder + basename(file);
  const name = `${repository === undefined ? '' : `${repository}:`}${path.replaceAll(TEMPORARY_FOLDER, 'tmp')}`;
  return name.slice(-limits.hostLengthMax);
}

function git(cwd: string, ...args: string[]): string | undefined {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** Only the owner and the name in a URL are the same for SSH and HTTPS, and the rest may hold a password. */
function repositoryAt(folder: string): string | undefined {
  const url = git(folder, 'config', 'remote.origin.url');
  if (url !== undefined)
    return url
      .replaceAll(/^.*@|(?:\.git)?\/?$/gu, '')
      .split(/[:/]/u)
      .slice(-2)
      .join('/');
  const root = git(folder, 'rev-parse', '--show-toplevel');
  return root && basename(root);
}

function pathOnMachine(file: string): string {
  const path = relative('.', file);
  return (path.startsWith(`..${sep}`) ? resolve(file) : path).replaceAll(sep, '/');
}
