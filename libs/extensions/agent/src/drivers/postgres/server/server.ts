import { readIfExists, unlessUnreadable } from '@corral/run';
import { existsSync, readdirSync, readlinkSync, realpathSync, rmSync, statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { isRunning, killWithChildren, waitFor } from '../../../tools/processes.js';
import { runTool, signalProcess } from '../../../tools/run-tool.js';
import { createRuntimeDirectory } from '../../../tools/runtime-directory.js';
import type { DataDirectory } from '../data/data-directory.js';
import { dropReservations } from '../replication/timelines.js';
import type { SettingsKeeper } from '../settings/settings-keeper.js';
import { LIMITS, listensOn, RECOVERY_TARGETS } from '../settings/settings.js';

const POSTGRES = /^post(gres|master)/;
const LOG_LINES_SHOWN = 3;
const KILL_AFTER_MS = 1000;
const SHUTDOWN_POLL_MS = 500;
const SENDING_MS_MAX = 5000;

/** The processes of a primary that send WAL. */
export interface Senders {
  /** The senders whose standbys keep up. */
  readonly standbys: readonly number[];
  readonly subscribers: readonly number[];
}

export const NO_SENDERS: Senders = { standbys: [], subscribers: [] };

/** Returns the start time of a process, which distinguishes it from a later process with the same id. */
const startOf = (pid: number): string | undefined =>
  readIfExists(`/proc/${pid}/stat`)?.replace(/.*\) /s, '').split(' ')[19];

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** The processes of one PostgreSQL server on this machine. */
export class PostgresServer {
  readonly #data: DataDirectory;
  readonly #settings: SettingsKeeper;
  /**
   * The last postmaster that was seen. It is remembered, because it outlives its pid file if the data directory is deleted or unmounted.
   */
  #known: { readonly pid: number; readonly start: string | undefined } | undefined;

  constructor(data: DataDirectory, settings: SettingsKeeper) {
    this.#settings = settings;
    this.#data = data;
  }

  get #recordedPid(): number {
    return Number.parseInt(this.#data.read('postmaster.pid') ?? '', 10);
  }

  /**
   * The process id of the postmaster, if it runs. The id is verified, because a pid file from before a reboot may name the process of
   * another server.
   */
  get pid(): number | undefined {
    const known = this.#known;
    if (known !== undefined && isRunning(known.pid, POSTGRES) && startOf(known.pid) === known.start) return known.pid;
    const pid = this.#recordedPid;
    this.#known =
      isRunning(pid, POSTGRES) && this.#runsInDataDirectory(pid) !== false ? { pid, start: startOf(pid) } : undefined;
    return this.#known?.pid;
  }

  #runsInDataDirectory(pid: number): boolean | undefined {
    return unlessUnreadable(() => readlinkSync(`/proc/${pid}/cwd`) === realpathSync(this.#data.path()));
  }

  /**
   * The status in the postmaster's pid file. `standby` means that the server replays without `hot_standby`, and will never accept a
   * connection.
   */
  get #status(): string | undefined {
    return this.pid === undefined ? undefined : (this.#data.read('postmaster.pid')?.split('\n')[7]?.trim() ?? '');
  }

  get isReady(): boolean {
    return this.#status === 'ready';
  }

  reload(): void {
    const { pid } = this;
    if (pid !== undefined) signalProcess(pid, 'SIGHUP');
  }

  /**
   * Starts the server as a standby, and resolves when it accepts connections. If its own limits are too low for a standby, it starts with
   * those of its last primary.
   */
  async startStandby(signal: AbortSignal): Promise<void> {
    await waitFor(() => [undefined, 'ready', 'standby'].includes(this.#status), signal);
    if (this.#status === 'standby') await this.stop(true, signal);
    if (this.pid !== undefined) return;
    const data = this.#data;
    data.write('standby.signal', '');
    for (const name of ['promote', 'recovery.signal']) rmSync(data.path(name), { force: true });
    dropReservations(data);
    await this.#settings.start(() => this.#startWithLimits(signal), signal);
  }

  async #startWithLimits(signal: AbortSignal): Promise<void> {
    for (let limits: Record<string, string> = {}; ;) {
      try {
        return await this.#start({ ...RECOVERY_TARGETS, ...limits }, signal);
      } catch (error) {
        signal.throwIfAborted();
        // Replay may meet several changes of the primary's limits, one for each attempt.
        const higher = await this.#requiredLimits(limits, signal).catch(() => ({}));
        if (Object.keys(higher).length === 0) throw error;
        limits = { ...limits, ...higher };
      }
    }
  }

  /** Continues the timeline of a primary that has stopped cleanly. */
  async startPrimary(signal: AbortSignal): Promise<void> {
    for (const name of ['standby.signal', 'recovery.signal']) rmSync(this.#data.path(name), { force: true });
    await this.#settings.start(() => this.#start({}, signal), signal);
  }

  /** Whether the running standby has replayed a limit above its own, as far as its files tell. */
  async lacksLimits(signal: AbortSignal): Promise<boolean> {
    const options = (this.#data.read('postmaster.opts') ?? '').matchAll(/"(max_\w+)=(\d+)"/g);
    const overrides = Object.fromEntries([...options].map(([, name = '', value = '']) => [name, value]));
    return Object.keys(await this.#requiredLimits(overrides, signal)).length > 0;
  }

  async #requiredLimits(tried: Readonly<Record<string, string>>, signal: AbortSignal): Promise<Record<string, string>> {
    const control = await this.#data.controlData(signal);
    const higher: Record<string, string> = {};
    for (const [name, label] of Object.entries(LIMITS)) {
      const required = control.get(label) ?? '0';
      if (Number(required) > Number(tried[name] ?? (await this.#data.configured(name, signal))))
        higher[name] = required;
    }
    return higher;
  }

  async #start(overrides: Readonly<Record<string, string>>, signal: AbortSignal): Promise<void> {
    try {
      await this.#launch(overrides, signal);
    } catch (error) {
      if (!(await freeSocket(this.#data, (error as Error).message))) throw error;
      await this.#launch(overrides, signal);
    }
  }

  async #launch(overrides: Readonly<Record<string, string>>, signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const { configFile, local } = data.options;
    await this.#killOrphans(signal);
    const log = data.sibling('log');
    const logged = statSync(log, { throwIfNoEntry: false })?.size ?? 0;
    const settings = Object.entries({ ...overrides, ...(configFile && { config_file: configFile }) });
    const extra = settings.flatMap(([name, value]) => ['-o', `-c ${quoted(`${name}=${value}`)}`]);
    try {
      const addresses = await data.configured('listen_addresses', signal);
      if (!listensOn(addresses, local.host))
        data.assign({ listen_addresses: [addresses, local.host].filter((each) => each !== '').join(',') });
      await createRuntimeDirectories(data, signal);
      await runTool(
        data.tool('pg_ctl', 'start', '-s', '-w', '-t', '86400', '-D', data.path(), '-l', log, ...extra),
        signal,
      );
    } catch (cause) {
      signal.throwIfAborted();
      const reason = (await this.#lastFatal(log, logged, signal)) ?? (cause as Error).message;
      throw new Error(`PostgreSQL did not start: ${reason}; see ${log}`, { cause });
    }
  }

  async #lastFatal(log: string, fromByte: number, signal: AbortSignal): Promise<string | undefined> {
    const data = this.#data;
    const tail = await runTool(data.asOwner('tail', '-c', `+${fromByte + 1}`, log), signal).catch(() => '');
    const reasons = [...tail.matchAll(/(?:FATAL|PANIC): +(.*)/g)].map(([, reason = '']) => reason);
    // Clients that connect too early are refused with the same severity.
    const reason = reasons.findLast((each) => !each.startsWith('the database system is'));
    // The severity may be in another language, so the last lines of the log are the fallback.
    return reason ?? (tail.trim().split('\n').slice(-LOG_LINES_SHOWN).join(' ') || undefined);
  }

  /**
   * Kills the backends of a dead postmaster. A busy backend survives its postmaster, can still commit, and keeps the next server from
   * starting.
   */
  async #killOrphans(signal: AbortSignal, timeoutMs = Infinity): Promise<void> {
    if (!this.#data.has('postmaster.pid')) return;
    const pids = readdirSync('/proc').map(Number);
    const orphans = pids.filter((pid) => isRunning(pid, POSTGRES) && this.#runsInDataDirectory(pid) === true);
    if (this.pid !== undefined) return;
    for (const pid of orphans) signalProcess(pid, 'SIGKILL');
    if (!(await waitFor(() => !orphans.some((pid) => isRunning(pid, POSTGRES)), signal, timeoutMs))) return;
    // PostgreSQL takes a zombie, or a later process with the same id, for a running server.
    const recorded = this.#recordedPid;
    if (this.pid === undefined && (Number.isNaN(recorded) || startOf(recorded) !== undefined))
      rmSync(this.#data.path('postmaster.pid'), { force: true });
  }

  /** A graceful stop sends the remaining WAL to the standbys, but does not wait long for one that is stalled, or for the archive. */
  async stop(isGraceful: boolean, signal: AbortSignal, senders: Senders = NO_SENDERS): Promise<void> {
    const { pid } = this;
    if (pid !== undefined) {
      const hasEnded = (): boolean => !isRunning(pid, POSTGRES);
      if (isGraceful) await this.#shutDown(pid, senders, signal);
      if (!hasEnded()) signalProcess(pid, 'SIGQUIT');
      if (!(await waitFor(hasEnded, signal, KILL_AFTER_MS))) killWithChildren(pid);
      // A process that waits for a hung disk cannot end. Once it is killed it never runs again, so it acknowledges nothing, and only a start must wait for it.
      await waitFor(hasEnded, signal, KILL_AFTER_MS);
    }
    await this.#killOrphans(signal, KILL_AFTER_MS);
  }

  /** Resolves when the last checkpoint is written and sent. */
  async #shutDown(pid: number, { standbys, subscribers }: Senders, signal: AbortSignal): Promise<void> {
    const isAlive = (each: number): boolean => isRunning(each, POSTGRES) && this.#runsInDataDirectory(each) !== false;
    signalProcess(pid, 'SIGINT');
    while (!(await waitFor(() => !isRunning(pid, POSTGRES), signal, SHUTDOWN_POLL_MS))) {
      // The senders of subscribers are ended, because the checkpoint would wait for them for as long as their clients like.
      for (const each of subscribers.filter(isAlive)) signalProcess(each, 'SIGTERM');
      const state = (await this.#data.controlData(signal)).get('Database cluster state');
      if (state?.startsWith('shut down') === true) break;
    }
    await waitFor(() => !standbys.some(isAlive), signal, SENDING_MS_MAX);
  }
}

// Creates the directories that a distribution's start script would create. They are below `/run`, which a reboot empties.

/** Later versions keep their statistics in shared memory. */
const STATISTICS_FILES_VERSION_MAX = 14;

/** A directory that cannot be created is left to the server, whose own error names it. The socket's directory is created when a start fails for it. */
async function createRuntimeDirectories(data: DataDirectory, signal: AbortSignal): Promise<void> {
  const directories = [
    dirname(await data.configured('external_pid_file', signal)),
    ...(data.version <= STATISTICS_FILES_VERSION_MAX ? [await data.configured('stats_temp_directory', signal)] : []),
  ];
  for (const directory of directories)
    if (isAbsolute(directory) && !existsSync(directory))
      await createRuntimeDirectory(data.owner, directory).catch(() => undefined);
}

/**
 * Repairs what keeps a server from creating its Unix socket after a reboot or a crash: a missing directory, or a lock file that names a process which
 * is no server. Resolves with whether another start is worthwhile.
 */
async function freeSocket(data: DataDirectory, failure: string): Promise<boolean> {
  const lock = /(\/[^"\s]*\/\.s\.PGSQL\.\d+\.lock)/.exec(failure)?.[1];
  if (lock === undefined) return false;
  const directory = dirname(lock);
  try {
    if (existsSync(directory)) {
      const pid = Number.parseInt(await runTool(data.asOwner('head', '-n', '1', lock)), 10);
      if (isRunning(pid, /^post(gres|master)/)) return false;
      await runTool(data.asOwner('rm', lock));
    } else await createRuntimeDirectory(data.owner, directory);
    return true;
  } catch {
    return false;
  }
}
