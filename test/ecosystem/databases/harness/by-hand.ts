/** What an administrator does on a host whose database its agent has created. */
import { join } from 'node:path';
import { PASSWORD, POSTGRES_BIN, postgresClient } from './databases.js';
import type { Host } from './host.js';
import { asDatabaseUser, run } from './processes.js';

export const dataOf = ({ directory }: Host, name = 'data'): string => join(directory, name);

/** Runs statements as the superuser, and resolves with the first value of the last. */
export async function query({ port }: Pick<Host, 'port'>, ...statements: string[]): Promise<string> {
  const client = await postgresClient(port, { user: 'postgres' });
  try {
    let rows: unknown[][] = [];
    for (const text of statements) ({ rows } = await client.query({ text, rowMode: 'array' }));
    return String(rows[0]?.[0]);
  } finally {
    client.connection.stream.destroy();
  }
}

/** Runs a program in the host's directory as the database's user, with the superuser's login. */
export function runOn({ directory, port }: Host, ...command: string[]): Promise<string> {
  const login = { PGHOST: '127.0.0.1', PGPORT: String(port), PGUSER: 'postgres', PGPASSWORD: PASSWORD };
  return run(asDatabaseUser('env', '--chdir', directory, ...command), login);
}

export function pgCtl(host: Host, action: string, { bin = POSTGRES_BIN, data = 'data' } = {}): Promise<string> {
  return runOn(host, join(bin, 'pg_ctl'), action, '--wait', '-D', dataOf(host, data), '-l', 'by-hand.log');
}
