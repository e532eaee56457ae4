import type { Upstream } from '@corral/failover';
import { divergedSuffix, readIfExists, renameDurably } from '@corral/run';
import { appendFileSync, chmodSync, existsSync, lstatSync, readdirSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { checkMayOverwrite, checkRoom, type DriverContext } from '../../../driver.js';
import { isRunning } from '../../../tools/processes.js';
import { runTool, type Tool } from '../../../tools/run-tool.js';
import type { Source } from '../replication/source.js';
import { adoptHistory, isReserved, timelinesIn } from '../replication/timelines.js';
import { historyName, parseLsn } from '../replication/wal.js';
import type { Connections } from '../server/connections.js';
import type { PostgresServer } from '../server/server.js';
import type { DataDirectory } from './data-directory.js';
import { findLocalEntries } from './local-files.js';

/** Creates, rewinds and copies a data directory. */
export class DataBuilder {
  readonly #data: DataDirectory;
  readonly #server: PostgresServer;
  readonly #connections: Connections;
  readonly #context: DriverContext;

  constructor(data: DataDirectory, server: PostgresServer, connections: Connections, context: DriverContext) {
    this.#data = data;
    this.#server = server;
    this.#connections = connections;
    this.#context = context;
  }

  get marker(): Marker | undefined {
    return readMarker(this.#data);
  }

  mark(marker: Marker): void {
    writeMarker(this.#data, marker);
  }

  /** Whether the directory has a database that can start by itself. */
  get isIntact(): boolean {
    return this.#data.hasData && this.marker === undefined;
  }

  /** Removes the marker and the kept files once the server has reached a consistent state. */
  finish(): void {
    removeMarker(this.#data);
    rmSync(this.#data.sibling('kept'), { force: true, recursive: true });
  }

  /** Creates the first database of a group. */
  async initialize(signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const { initdbArguments, local, password, user } = data.options;
    if (this.marker?.stage === 'recovering') throw new Error('its copy of the data is incomplete, and needs a primary');
    await this.#clear(signal);
    const layout = claimLayout(data, {});
    data.writeSibling('password', password);
    try {
      const own = [
        '-D',
        data.path(),
        '-U',
        user,
        '--auth=scram-sha-256',
        `--pwfile=${data.sibling('password')}`,
        '-E',
        'UTF8',
      ];
      await this.#write(data.tool('initdb', ...own, ...layout, ...initdbArguments), signal);
    } finally {
      rmSync(data.sibling('password'));
    }
    appendFileSync(
      data.path('pg_hba.conf'),
      'host all all all scram-sha-256\nhost replication all all scram-sha-256\n',
    );
    appendFileSync(data.path('postgresql.conf'), "wal_keep_size = 1GB\nunix_socket_directories = ''\n");
    data.assign({ listen_addresses: local.host });
    this.finish();
  }

  /**
   * Stops the server, and keeps a copy of its diverged data if the policy says so, once for each `content`. If the `segments` with the diverged WAL are
   * known and all there, they are kept in any case, and the server rejoins even if there is no room for the whole database.
   * @throws if the data must stay as it is
   */
  async setAside(active: Upstream, content: string, signal: AbortSignal, segments?: readonly string[]): Promise<void> {
    const { id } = active;
    const data = this.#data;
    const { logger, onDiverged } = this.#context;
    checkMayOverwrite(active, onDiverged);
    await this.#server.stop(true, signal);
    if (onDiverged === 'discard') return logger('warn', 'discarding diverged data', { active: id });
    if (data.state.current.copiedContent === content) return;
    const copy = data.sibling(divergedSuffix());
    const hasWal = segments?.every((name) => data.has('pg_wal', name)) === true;
    const removeCopy = (): Promise<void> => rm(copy, { recursive: true, force: true });
    let hasDatabase = !hasWal || data.options.divergedCopy !== 'wal';
    try {
      if (hasDatabase) await this.#copyAll(copy, signal);
    } catch (error) {
      await removeCopy();
      if (!hasWal || signal.aborted) throw error;
      logger('warn', 'failed to copy the diverged database; keeping only its WAL', { error: (error as Error).message });
      hasDatabase = false;
    }
    try {
      if (hasWal) await this.#keepWal(segments, copy, hasDatabase, signal);
    } catch (error) {
      await removeCopy();
      throw error;
    }
    data.state.update({ copiedContent: content });
    logger('warn', 'kept a copy of diverged data', {
      active: id,
      path: copy,
      content: hasDatabase ? 'database' : 'WAL',
    });
  }

  /**
   * Puts the segments with their history files at the top of the copy. Together they serve as the end of an archive, from which a backup
   * can recover the diverged commits. They are separate files even beside a copied database, which recycles its own WAL when it runs.
   */
  async #keepWal(segments: readonly string[], copy: string, hasDatabase: boolean, signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const histories = timelinesIn(data)
      .filter((timeline) => !isReserved(data, timeline))
      .map(historyName);
    const names = [...segments, ...histories];
    const sizeBytes = names.reduce((sum, name) => sum + statSync(data.path('pg_wal', name)).size, 0);
    // A copy of the database has left at least its own size free, and that size includes these files.
    if (!hasDatabase) checkRoom(dirname(copy), sizeBytes);
    const script = 'umask 077; mkdir -p "$0" && cp -p "$@" "$0" && sync -f "$0"';
    await runTool({ ...data.asOwner('sh', '-c', script, copy, ...names), cwd: data.path('pg_wal') }, signal);
  }

  async #copyAll(copy: string, signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const sizeKiB = Number.parseInt(await runTool(data.asOwner('du', '-skL', data.path()), signal), 10);
    checkRoom(dirname(copy), 1024 * sizeKiB);
    // The option -L follows links, because the WAL directory and tablespaces may be links.
    await runTool(data.asOwner('cp', '-RLp', data.path(), copy), signal);
  }

  /** Takes a stopped server on `timeline` back to the branch point. Resolves with whether it succeeded. */
  async rewind(source: Source, timeline: number, forkedAt: bigint, signal: AbortSignal): Promise<boolean> {
    const data = this.#data;
    const control = await data.controlData(signal);
    // Before version 16, pg_rewind takes the timelines of both servers from their last checkpoints.
    const isOnTimeline = Number(control.get("Latest checkpoint's TimeLineID")) === timeline;
    const redoLsn = parseLsn(control.get("Latest checkpoint's REDO location"));
    if (!isOnTimeline || forkedAt < source.oldestLsn || redoLsn < source.oldestLsn) return false;
    await this.#connections.askPrimary(source.conninfo, ['checkpoint'], signal);
    await this.#begin(signal);
    try {
      const args = ['--no-ensure-shutdown', '-D', data.path(), `--source-server=${source.conninfo}`];
      await this.#write(this.#connections.remoteTool('pg_rewind', ...args), signal);
    } catch (error) {
      signal.throwIfAborted();
      this.#context.logger('warn', 'failed to rewind; copying the database instead', {
        error: (error as Error).message,
      });
      return false;
    }
    // Without this label, pg_rewind has found nothing to rewind, although the positions differ.
    if (!data.has('backup_label')) return false;
    await this.#end(source, signal);
    this.#context.logger('info', 'rewound the database', { timeline: source.timeline });
    return true;
  }

  async clone(source: Source, signal: AbortSignal, onProgress?: (percent: number) => void): Promise<void> {
    const data = this.#data;
    const connections = this.#connections;
    // Nothing is deleted unless the copy can be made.
    await connections.askMember(`${source.conninfo} replication=true`, ['IDENTIFY_SYSTEM'], signal);
    if (!source.hasConfiguration && data.options.configFile === undefined && !data.has('postgresql.conf'))
      throw new Error("the primary's postgresql.conf is outside its data directory; set postgres.configFile");
    if (this.isIntact) recordLayout(data);
    checkLayout(data, source.tablespaces, filesOutside(data));
    this.#context.logger('info', 'copying the database from the active', { path: data.path() });
    await this.#clear(signal);
    const slot = source.slot === '' ? ['--no-slot'] : ['-S', source.slot];
    const args = [
      '-w',
      '-D',
      data.path(),
      '-d',
      source.conninfo,
      '-X',
      'stream',
      '-c',
      'fast',
      '-l',
      BACKUP_LABEL,
      ...slot,
      ...(onProgress === undefined ? [] : ['--progress']),
    ];
    const onErrorOutput = (text: string): void => {
      const percent = [...text.matchAll(/ kB \((\d+)%\)/g)].at(-1)?.[1];
      if (percent !== undefined) onProgress?.(Number(percent));
    };
    await this.#write(
      connections.remoteTool('pg_basebackup', ...args, ...claimLayout(data, source.tablespaces)),
      signal,
      onErrorOutput,
    );
    await this.#end(source, signal);
  }

  /** Stops the server, and marks the directory as being written. From then on, its files count as worthless. */
  async #begin(signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const { marker } = this;
    if (marker?.stage === 'writing' && isRunning(marker.pid ?? 0, /^(initdb|pg_)/)) {
      throw new Error(`process ${marker.pid ?? 0} of an earlier agent is still writing to ${data.path()}`);
    }
    await this.#server.stop(false, signal);
    if (data.hasData && marker?.stage !== 'writing') {
      recordLayout(data);
      await keepLocalFiles(data, signal);
    } else if (marker === undefined) {
      // An operator has emptied the data directory, perhaps by moving it away to save it.
      const [left] = filesOutside(data);
      if (left !== undefined) throw new Error(`${dirname(left)} has files of the former database; move them away too`);
      data.state.update({ archive: undefined });
    }
    this.mark({ stage: 'writing' });
    data.state.update({
      copiedContent: undefined,
      hasLostData: undefined,
      reachedLsn: undefined,
      role: undefined,
      isStray: undefined,
      hasPrimarySlots: undefined,
    });
  }

  async #end(source: Source, signal: AbortSignal): Promise<void> {
    const data = this.#data;
    const { configFile, local } = data.options;
    // The server decides by this directory whether its group may read new files, and the tools leave it as they found it.
    chmodSync(data.path(), statSync(data.path('global')).mode & 0o750);
    // The primary's addresses are not this host's. A configuration outside the data directory has its own.
    if (!(await restoreLocalFiles(data, signal)))
      data.assign({ listen_addresses: configFile === undefined ? local.host : undefined });
    adoptHistory(data, source.timeline, source.historyText);
    this.mark({ stage: 'recovering', timeline: source.timeline });
  }

  async #clear(signal: AbortSignal): Promise<void> {
    const data = this.#data;
    await this.#begin(signal);
    data.create();
    const inside = readdirSync(data.path()).map((name) => data.path(name));
    for (const path of [...filesOutside(data), ...inside]) await rm(path, { recursive: true });
    chmodSync(data.path(), 0o700);
  }

  async #write(tool: Tool, signal: AbortSignal, onErrorOutput?: (text: string) => void): Promise<void> {
    await runTool(tool, signal, (pid) => this.mark({ stage: 'writing', pid }), onErrorOutput);
  }
}

// A file beside the data directory that lets a rewind or a copy resume after a crash.

/** `writing`: a tool is changing the files, so they are worthless. `recovering`: they become consistent only with WAL of this timeline. */
type Marker =
  | { readonly stage: 'writing'; readonly pid?: number }
  | { readonly stage: 'recovering'; readonly timeline: number; readonly readsArchive?: boolean };

/** What the directory held when it was marked. Markers of earlier releases lack it. */
interface Content {
  readonly identity: string;
  readonly label: string;
}

const BACKUP_LABEL = 'corral agent';
const OWN_LABEL = new RegExp(`^(LABEL: ${BACKUP_LABEL}|BACKUP METHOD: pg_rewind)$`, 'm');

function contentOf(data: DataDirectory): Content {
  const stat = statSync(data.path('PG_VERSION'), { throwIfNoEntry: false });
  return {
    identity: stat === undefined ? '' : `${stat.ino} ${stat.birthtimeMs}`,
    label: data.read('backup_label') ?? '',
  };
}

/** Whether an operator has put a database there since, such as a restored backup. The agent's own tools never start a server. */
function isReplaced(data: DataDirectory, marked: Content): boolean {
  if (!data.hasData || !data.has('global', 'pg_control')) return false;
  const { identity, label } = contentOf(data);
  if (label !== '') return label !== marked.label && !OWN_LABEL.test(label);
  return identity !== marked.identity && data.has('postmaster.opts');
}

function readMarker(data: DataDirectory): Marker | undefined {
  const text = readIfExists(data.sibling('rebuilding'));
  const marker = text === undefined ? undefined : (JSON.parse(text) as Marker & { readonly content?: Content });
  return marker?.content !== undefined && isReplaced(data, marker.content) ? undefined : marker;
}

function writeMarker(data: DataDirectory, marker: Marker): void {
  data.writeSibling('rebuilding', JSON.stringify({ ...marker, content: contentOf(data) }));
}

function removeMarker(data: DataDirectory): void {
  rmSync(data.sibling('rebuilding'), { force: true });
}

// What belongs to this host rather than to the database, and has to survive `pg_rewind` and `pg_basebackup`.

const WAL_FILE = /^([\dA-F]{8}|xlogtemp\.|RECOVERY)|^(archive_status|summaries|corral)$/;

const entriesOf = (directory: string): string[] => (existsSync(directory) ? readdirSync(directory) : []);

function targetOf(path: string): string | undefined {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? resolve(path, '..', readlinkSync(path)) : undefined;
}

/** Records where the WAL and the tablespaces of intact data are. */
function recordLayout(data: DataDirectory): void {
  const links = entriesOf(data.path('pg_tblspc')).map((oid) => [oid, targetOf(data.path('pg_tblspc', oid))] as const);
  const tablespaces = links.flatMap(([oid, target]): [string, string][] =>
    target === undefined ? [] : [[oid, target]],
  );
  data.state.update({ walDirectory: targetOf(data.path('pg_wal')), tablespaces: Object.fromEntries(tablespaces) });
}

const walDirectoryOf = (data: DataDirectory): string | undefined =>
  data.options.walDirectory ?? data.state.current.walDirectory;

/** The files of the database that are outside its directory. A tablespace's directory may also hold those of other versions. */
function filesOutside(data: DataDirectory): string[] {
  const { tablespaces = {}, walDirectory } = data.state.current;
  const within = (directory: string, own: RegExp): string[] =>
    entriesOf(directory).flatMap((name) => (own.test(name) ? join(directory, name) : []));
  return [
    ...(walDirectory === undefined ? [] : within(walDirectory, WAL_FILE)),
    ...Object.values(tablespaces).flatMap((directory) => within(directory, new RegExp(`^PG_${data.version}_`))),
  ];
}

type Locations = Readonly<Record<string, string>>;

/** This host's directory for each of the primary's tablespaces. */
function targetsOf(data: DataDirectory, source: Locations): Locations {
  const own = data.state.current.tablespaces ?? {};
  return Object.fromEntries(Object.entries(source).map(([oid, location]) => [oid, own[oid] ?? location]));
}

/** The tools require empty directories. @throws if one has other files than these, which are not the agent's to delete */
function checkLayout(data: DataDirectory, sourceTablespaces: Locations, own: readonly string[]): void {
  const directories = [walDirectoryOf(data) ?? [], Object.values(targetsOf(data, sourceTablespaces))].flat();
  const paths = directories.flatMap((directory) => entriesOf(directory).map((name) => join(directory, name)));
  const owned = new Set(own);
  const other = paths.find((path) => !owned.has(path));
  if (other !== undefined) throw new Error(`a new database requires ${dirname(other)} to be empty; move ${other} away`);
}

/** The arguments that make the tools use this host's directories. They are recorded first, so that an interrupted copy can be cleared. */
function claimLayout(data: DataDirectory, sourceTablespaces: Locations): string[] {
  checkLayout(data, sourceTablespaces, []);
  const [walDirectory, tablespaces] = [walDirectoryOf(data), targetsOf(data, sourceTablespaces)];
  data.state.update({ walDirectory, tablespaces });
  const escaped = (path = ''): string => path.replaceAll('=', '\\=');
  return [
    ...(walDirectory === undefined ? [] : [`--waldir=${walDirectory}`]),
    ...Object.entries(tablespaces).map(
      ([oid, target]) => `--tablespace-mapping=${escaped(sourceTablespaces[oid])}=${escaped(target)}`,
    ),
  ];
}

/** Copies the configuration files and keys of intact data to a directory beside it. */
async function keepLocalFiles(data: DataDirectory, signal: AbortSignal): Promise<void> {
  const [kept, partial] = [data.sibling('kept'), data.sibling('keeping')];
  const { configFile, connectionParameters, settings } = data.options;
  const values = Object.values({ ...settings, ...connectionParameters });
  const files = findLocalEntries(data.path(), configFile, values).map((name) => data.path(name));
  await runTool(data.asOwner('rm', '-rf', kept, partial), signal);
  await runTool(data.asOwner('mkdir', '-m', '700', partial), signal);
  if (files.length > 0) await runTool(data.asOwner('cp', '-RPp', ...files, partial), signal);
  await runTool(data.asOwner('sync', '-f', partial), signal);
  renameDurably(partial, kept);
}

/** Puts them back over the primary's. Resolves with whether there were any. */
async function restoreLocalFiles(data: DataDirectory, signal: AbortSignal): Promise<boolean> {
  const names = entriesOf(data.sibling('kept'));
  if (names.length === 0) return false;
  await runTool(data.asOwner('rm', '-rf', ...names.map((name) => data.path(name))), signal);
  await runTool(
    data.asOwner('cp', '-RPp', ...names.map((name) => join(data.sibling('kept'), name)), data.path()),
    signal,
  );
  await runTool(data.asOwner('sync', '-f', data.path()), signal);
  return true;
}
