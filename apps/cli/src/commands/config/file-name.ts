import { spawnSync } from 'node:child_process';
import { limits } from '@corral/live-config/internal';
import { basename, dirname, relative, sep } from 'node:path';

/**
 * Returns the name under which Corral remembers a file. It includes folders, because `common/.env` and `web/.env` must not erase each
 * other, and begins at the root of the repository, so that it is the same in every checkout.
 */
export function rememberedName(file: string): string {
  if (file === '-') return file;
  const git = spawnSync('git', ['rev-parse', '--show-prefix'], { cwd: dirname(file), encoding: 'utf8' });
  const path = git.status === 0 ? git.stdout.trim() + basename(file) : relative('.', file).replaceAll(sep, '/');
  return path.slice(-limits.hostLengthMax);
}
