import type { Processes } from '../../process/processes.js';
import { INQUIRY_MS_MAX, LOADED, type Witness } from './witness.js';

/** A new session inherits the load time of the postmaster. Both views parse the files as they are on disk. */
const QUERY = `select 'loaded ' || pg_conf_load_time()
union all select 'invalid ' || concat_ws(': ', coalesce(name, sourcefile), error) from pg_file_settings where error is not null
union all select 'invalid pg_hba.conf: ' || error from pg_hba_file_rules where error is not null`;

/** PostgreSQL applies the valid settings of a file, and skips those that are invalid or require a restart. Any of those is a failure. */
export function postgresWitness(processes: Pick<Processes, 'runToEnd'>, connection: string | undefined): Witness {
  const database = connection === undefined ? [] : ['--dbname', connection];
  const command = ['psql', '--no-psqlrc', '--no-password', '-At', ...database, '--command', QUERY];
  const read = async (signal: AbortSignal): Promise<{ loadedAt: string | undefined; errors: string[] }> => {
    const output = await processes.runToEnd(command, { timeoutMs: INQUIRY_MS_MAX, signal });
    return { loadedAt: /^loaded (.+)/m.exec(output)?.[1], errors: output.match(/(?<=^invalid ).+/gm) ?? [] };
  };
  return async (first) => {
    const before = await read(first);
    return async (_checksum, signal) => {
      const { errors, loadedAt } = await read(signal);
      // An earlier error, such as a pending restart after ALTER SYSTEM, is no fault of these files.
      const added = errors.filter((error) => !before.errors.includes(error));
      if (added.length > 0) return { kind: 'failed', reason: added.join('; ') };
      if (loadedAt !== before.loadedAt) return LOADED;
      return { kind: 'absent', reason: ['pg_conf_load_time() has not changed', ...errors].join('; ') };
    };
  };
}
