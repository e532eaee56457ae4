import { withLimit } from '@corral/timing';
import { readFileSync } from 'node:fs';
import type { ProcessState } from '../../process/inspect-process.js';
import type { Processes } from '../../process/processes.js';
import { RELOAD_SIGNALS } from '../known-programs.js';
import type { Confirm, RunHost } from '../options.js';

/** What is known of a reload so far. */
export type Evidence =
  | { readonly kind: 'loaded' }
  /** `busy`: the program is working on it, so it must not be repeated. `absent`: it may have been lost. */
  | { readonly kind: 'busy' | 'absent' | 'failed'; readonly reason: string };

/** Looks for evidence that the program has loaded the files with this checksum. An error counts as absent evidence. */
export type Inquiry = (checksum: string, signal: AbortSignal) => Promise<Evidence>;

/**
 * Notes the state of the program before a reload. `busy` if it is starting or reloading, so that later evidence could belong to earlier
 * files. @throws Error if the program cannot be observed
 */
export type Witness = (signal: AbortSignal) => Promise<Inquiry | 'busy'>;

const LOADED: Evidence = { kind: 'loaded' };
/** The time limit of a command or a request that looks for evidence. */
const INQUIRY_MS_MAX = 10_000;

/** `ownPid` is that of the supervised process, if there is one. */
export function witnessOf(confirm: Confirm, host: RunHost, ownPid: () => number | undefined): Witness {
  const get = (url: string, signal: AbortSignal): Promise<string> =>
    withLimit(host.clock, INQUIRY_MS_MAX, [signal], (limit) => host.httpGet(url, limit));
  switch (confirm.kind) {
    case 'command':
      return async () => async (checksum, signal) => {
        const env = { ...process.env, CORRAL_CHECKSUM: checksum };
        await host.processes.runToEnd(confirm.command, { env, timeoutMs: INQUIRY_MS_MAX, signal });
        return LOADED;
      };
    case 'http':
      return async () => async (checksum, signal) =>
        (await get(confirm.url, signal)).includes(checksum)
          ? LOADED
          : { kind: 'absent', reason: 'the answer does not contain the checksum of the files' };
    case 'postgres':
      return postgresWitness(host.processes, confirm.connection);
    case 'prometheus':
      return prometheusWitness((signal) => get(`${confirm.url.replace(/\/$/, '')}/metrics`, signal));
    case 'gunicorn':
    case 'haproxy':
    case 'nginx': {
      const { kind, pidFile } = confirm;
      // Each worker of gunicorn has a heartbeat file. Other children of the master, such as helpers, outlive a reload.
      const workerFile = kind === 'gunicorn' ? '/wgunicorn-' : undefined;
      const inspect = (): ProcessState => {
        const pid = pidFile === undefined ? ownPid() : Number.parseInt(readFileSync(pidFile, 'utf8'), 10);
        const state = pid === undefined ? undefined : host.processes.inspect(pid, RELOAD_SIGNALS[kind], workerFile);
        if (state === undefined) throw new Error(`the process of ${pidFile ?? kind} is not visible`);
        return state;
      };
      return newWorkers(inspect, { replacesAll: kind === 'gunicorn' });
    }
  }
}

/**
 * For a master process that forks new workers only when it has accepted a configuration. Unlike its log, they do not depend on that
 * configuration. With `replacesAll`, a new worker proves nothing while an old one runs, because workers are also recycled one by one.
 */
function newWorkers(inspect: () => ProcessState, { replacesAll }: { readonly replacesAll: boolean }): Witness {
  return async () => {
    const before = inspect();
    if (!before.isReceptive) return 'busy';
    if (before.children.length === 0) throw new Error('the process has no workers');
    const isOld = (pid: number): boolean => before.children.includes(pid);
    return async () => {
      const { children, isReceptive } = inspect();
      if (!isReceptive) return { kind: 'busy', reason: 'the process is still reloading' };
      if (children.every(isOld)) return { kind: 'absent', reason: 'the process has started no new worker' };
      return replacesAll && children.some(isOld) ? { kind: 'busy', reason: 'old workers are still running' } : LOADED;
    };
  };
}

/** A new session inherits the load time of the postmaster. Both views parse the files as they are on disk. */
const QUERY = `select 'loaded ' || pg_conf_load_time()
union all select 'invalid ' || concat_ws(': ', coalesce(name, sourcefile), error) from pg_file_settings where error is not null
union all select 'invalid pg_hba.conf: ' || error from pg_hba_file_rules where error is not null`;

/** PostgreSQL applies the valid settings of a file, and skips those that are invalid or require a restart. Any of those is a failure. */
function postgresWitness(processes: Pick<Processes, 'runToEnd'>, connection: string | undefined): Witness {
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

const SUCCESSFUL = 'prometheus_config_last_reload_successful';
const LOADED_AT = 'prometheus_config_last_reload_success_timestamp_seconds';

function prometheusWitness(readMetrics: (signal: AbortSignal) => Promise<string>): Witness {
  const read = async (signal: AbortSignal): Promise<{ isSuccessful: boolean; loadedAt: number }> => {
    const metrics = await readMetrics(signal);
    const gauge = (name: string): number => {
      const [, value] = new RegExp(`^${name} (\\S+)`, 'm').exec(metrics) ?? [];
      if (value === undefined) throw new Error(`the metric ${name} is missing`);
      return Number(value);
    };
    return { isSuccessful: gauge(SUCCESSFUL) === 1, loadedAt: gauge(LOADED_AT) };
  };
  return async (first) => {
    const before = await read(first);
    // It serves its metrics before its first load.
    if (before.loadedAt === 0) return 'busy';
    return async (_checksum, signal) => {
      const { isSuccessful, loadedAt } = await read(signal);
      if (isSuccessful)
        return loadedAt === before.loadedAt ? { kind: 'absent', reason: `${LOADED_AT} has not changed` } : LOADED;
      return { kind: before.isSuccessful ? 'failed' : 'absent', reason: `${SUCCESSFUL} is 0` };
    };
  };
}
