import { spawnSync } from 'node:child_process';
import { limits } from '@corral/live-config/internal';
import { basename, dirname, relative, resolve, sep } from 'node:path';

/**
 * Returns the name under which Corral remembers a file. Two files with one name erase each other's keys, so it includes the folders and the
 * repository, and leaves out what differs between checkouts. Corral recognizes a pipe, or a file at a random path, by its content.
 */
export function rememberedName(file: string): string {
  if (file === '-' || /^\/(?:dev|proc)\/(?:stdin|fd|self)\b/u.test(file)) return '-';
  const folder = git(dirname(file), 'rev-parse', '--show-prefix');
  // A file that was rendered outside git belongs to the repository whose pipeline runs the command.
  const repository = repositoryAt(folder === undefined ? '.' : dirname(file));
  const path = folder === undefined ? pathOnMachine(file) : folder + basename(file);
  const name = `${repository === undefined ? '' : `${repository}:`}${path}`;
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
