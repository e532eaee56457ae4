import { AgentSetupError, readIfExists } from '@corral/run';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Account, accountOf } from '../../../tools/account.js';
import { findProgram } from '../../../tools/run-tool.js';
import type { PostgresOptions } from '../options.js';

/** @throws AgentSetupError */
export function binDirectoryOf({ binDirectory, dataDirectory }: PostgresOptions): string {
  if (binDirectory !== undefined) return binDirectory;
  const inPath = findProgram('pg_ctl');
  if (inPath !== undefined) return dirname(realpathSync(inPath));
  const ofData = existsSync(dataDirectory) ? readIfExists(join(dataDirectory, 'PG_VERSION'))?.trim() : undefined;
  const installed = ['/usr/lib/postgresql', '/usr']
    .flatMap((parent) => (existsSync(parent) ? readdirSync(parent) : []).map((name) => ({ parent, name })))
    .map(({ name, parent }) => ({ bin: join(parent, name, 'bin'), version: /^(?:pgsql-)?(\d+)$/.exec(name)?.[1] }))
    .filter(({ bin, version }) => version !== undefined && existsSync(join(bin, 'pg_ctl')))
    .sort((a, b) => Number(b.version) - Number(a.version));
  const found = installed.find(({ version }) => version === ofData) ?? installed[0];
  if (found === undefined)
    throw new AgentSetupError('pg_ctl is not in PATH; install PostgreSQL, or set postgres.binDirectory');
  return found.bin;
}

/** Whom to run the tools as: PostgreSQL refuses to run as root. @throws AgentSetupError */
export function ownerOf({ osUser }: PostgresOptions): Account | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const account = accountOf(osUser);
  if (account !== undefined && account.uid !== 0) return account;
  throw new AgentSetupError(
    `PostgreSQL cannot run as root, and ${osUser} is no other user of this machine; set postgres.osUser`,
  );
}

/** The major version of the programs in this directory; NaN if they do not run. */
export function versionIn(bin: string): number {
  const { stdout } = spawnSync(join(bin, 'postgres'), ['--version'], { encoding: 'utf8' });
  return Number(/\) (\d+)/.exec(String(stdout))?.[1]);
}
