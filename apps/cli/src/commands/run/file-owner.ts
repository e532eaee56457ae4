import type { FileOwner } from '@corral/run';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { UsageError } from '../../command.js';

/** Reads `--file-owner`, with names or numbers. @throws UsageError */
export function ownerOf(text: string): FileOwner {
  const [, user, group] = /^([^:]+)?(?::([^:]+))?$/.exec(text) ?? [];
  if ((user ?? group) === undefined) throw new UsageError('--file-owner must be USER, USER:GROUP or :GROUP');
  return {
    uid: user === undefined ? undefined : idOf('passwd', user),
    gid: group === undefined ? undefined : idOf('group', group),
  };
}

function idOf(database: 'group' | 'passwd', name: string): number {
  if (/^\d{1,10}$/.test(name)) return Number(name);
  // Only getent knows directory services, and not every system has it.
  const { status, stdout } = spawnSync('getent', [database, '--', name], { encoding: 'utf8' });
  const file = `/etc/${database}`;
  const lines = status === 0 ? stdout : existsSync(file) ? readFileSync(file, 'utf8') : '';
  const id = lines
    .split('\n')
    .find((line) => line.startsWith(`${name}:`))
    ?.split(':')[2];
  if (id !== undefined) return Number(id);
  throw new UsageError(
    `--file-owner: there is no ${database === 'group' ? 'group' : 'user'} "${name}"; give its number`,
  );
}
