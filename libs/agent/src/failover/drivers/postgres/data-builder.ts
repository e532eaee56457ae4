import type { Position, Upstream } from '@corral/failover';
import { appendFileSync, chmodSync, readdirSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { addressOf } from '../../address.js';
import { checkMayOverwrite, checkRoom, type DriverContext } from '../../driver.js';
import { divergedSuffix, readIfExists } from '../../tools/files.js';
import { isRunning } from '../../tools/processes.js';
import { runTool, type Tool } from '../../tools/run-tool.js';
import type { PostgresServer } from './server.js';
import { ancestryOf, parseLsn, segmentStart } from './wal.js';

/** `writing`: a tool is changing the files, so they are worthless. `recovering`: they become consistent only with WAL of this timeline. */
type Marker =
  { readonly stage: 'writing'; readonly pid?: number } | { readonly stage: 'recovering'; readonly timeline: number };

interface Source {
  readonly connection: string;
  readonly systemId: string;
  readonly timeline: number;
  readonly history: string;
  /** It has no WAL before this location. */
  readonly oldestLsn: bigint;
}

const SOURCE_QUERY = `
  select json_build_object(
    'systemId', (select system_identifier::text from pg_control_system()),
    'timeline', timeline,
    'history', coalesce(pg_read_file('pg_wal/' || timeline || '.history', 0, 1000000, true), ''),
    'oldest', (select min(substr(name, 9)) from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'),
    'segmentBytes', (select bytes_per_wal_segment from pg_control_init()))
  from substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) timeline`;

/** Creates, rewinds and copies a data directory. A marker file beside it lets the work resume after a crash. */
export class DataBuilder {
  readonly #server: PostgresServer;
  readonly #context: DriverContext;
  readonly #markerPath: string;

  constructor(server: PostgresServer, context: DriverContext) {
    this.#server = server;
    this.#context = context;
    this.#markerPath = server.sibling('rebuilding');
  }

  get #marker(): Marker | undefined {
    const text = readIfExists(this.#markerPath);
    return text === undefined ? undefined : (JSON.parse(text) as Marker);
  }

  get isRebuilding(): boolean {
    return this.#marker !== undefined;
  }

  /** The server has reached a consistent state. */
  finish(): void {
    rmSync(this.#markerPath, { force: true });
  }

  /** Creates the first database of a group. */
  async initialize(signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const { initdbArguments, password, user } = server.options;
    if (this.#marker?.stage === 'recovering')
      throw new Error('its copy of the data is incomplete, and needs a primary');
    await this.#clear(signal);
    const passwordFile = server.sibling('password');
    server.write(passwordFile, password);
    try {
      const own = ['-D', server.path(), '-U', user, '--auth=scram-sha-256', `--pwfile=${passwordFile}`, '-E', 'UTF8'];
      await this.#write(server.tool('initdb', ...own, ...initdbArguments), signal);
    } finally {
      rmSync(passwordFile);
    }
    appendFileSync(
      server.path('pg_hba.conf'),
      'host all all all scram-sha-256\nhost replication all all scram-sha-256\n',
    );
    appendFileSync(server.path('postgresql.conf'), "wal_keep_size = 1GB\nunix_socket_directories = ''\n");
    this.finish();
  }

  /** Leaves data that the active's WAL continues. `detach` gives the position of the present data. */
  async rejoin(active: Upstream, detach: () => Promise<Position | 'unknown'>, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const source = await this.#describe(active, signal);
    const marker = this.#marker;
    if (marker?.stage === 'recovering' && marker.timeline === source.timeline) return;
    const own = await detach();
    if (own === 'unknown') {
      // An incomplete copy is the agent's own work.
      if (marker?.stage === 'recovering') await this.#setAside({ ...active, isKnown: true }, signal);
      return this.#clone(source, signal);
    }
    const control = await server.controlData(signal);
    if (control.get('Database system identifier') !== source.systemId) {
      throw new Error(
        `${server.path()} belongs to another database system than ${active.id}; move it away to get a copy`,
      );
    }
    const ancestry = ancestryOf(own, source.timeline, source.history);
    if (!ancestry.isDiverged) {
      if (own.offset < source.oldestLsn) return this.#clone(source, signal);
      // Recovery may be aiming at a timeline in between that was abandoned, and only a restart makes it choose again.
      if (source.timeline > own.timeline + 1) await server.stop(true, signal);
      return server.adoptHistory(source.timeline, source.history);
    }
    await this.#setAside(active, signal);
    if (!(await this.#rewind(source, own, ancestry.forkedAt, signal))) await this.#clone(source, signal);
  }

  async #describe(active: Upstream, signal: AbortSignal): Promise<Source> {
    const connection = this.#server.connectionTo(addressOf(active));
    type Row = Record<'systemId' | 'timeline' | 'history' | 'oldest', string> & { segmentBytes: number };
    const row = JSON.parse(await this.#server.queryAt(connection, SOURCE_QUERY, signal)) as Row;
    const timeline = Number.parseInt(row.timeline, 16);
    if (timeline !== (active.timeline ?? timeline))
      throw new Error(`${active.id} is on timeline ${timeline}, not on the announced one`);
    const oldestLsn = segmentStart(row.timeline + row.oldest, row.segmentBytes);
    return { connection, timeline, oldestLsn, systemId: row.systemId, history: row.history };
  }

  async #setAside(active: Upstream, signal: AbortSignal): Promise<void> {
    const { id } = active;
    const server = this.#server;
    const { logger, onDiverged } = this.#context;
    checkMayOverwrite(active, onDiverged);
    await server.stop(true, signal);
    if (onDiverged === 'discard') return logger('warn', 'discarding diverged data', { active: id });
    const copy = server.sibling(divergedSuffix());
    checkRoom(
      dirname(copy),
      1024 * Number.parseInt(await runTool(server.asOwner('du', '-skL', server.path()), signal), 10),
    );
    try {
      // -L: the WAL directory and tablespaces may be links.
      await runTool(server.asOwner('cp', '-RLp', server.path(), copy), signal);
    } catch (error) {
      await rm(copy, { recursive: true, force: true });
      throw error;
    }
    logger('warn', 'kept a copy of diverged data', { active: id, path: copy });
  }

  /** Resolves with whether it succeeded. */
  async #rewind(source: Source, own: Position, forkedAt: bigint | undefined, signal: AbortSignal): Promise<boolean> {
    const server = this.#server;
    const control = await server.controlData(signal);
    // Before version 16, pg_rewind takes the timelines of both servers from their last checkpoints.
    const isOnTimeline = Number(control.get("Latest checkpoint's TimeLineID")) === own.timeline;
    const redoLsn = parseLsn(control.get("Latest checkpoint's REDO location"));
    if (forkedAt === undefined || !isOnTimeline || forkedAt < source.oldestLsn || redoLsn < source.oldestLsn)
      return false;
    await server.queryAt(source.connection, 'checkpoint', signal);
    try {
      await this.#write(
        server.client('pg_rewind', '--no-ensure-shutdown', '-D', server.path(), `--source-server=${source.connection}`),
        signal,
      );
    } catch (error) {
      signal.throwIfAborted();
      this.#context.logger('warn', 'failed to rewind; copying the database instead', {
        error: (error as Error).message,
      });
      return false;
    }
    // Without this label it found nothing to rewind, although the positions differ.
    if (readIfExists(server.path('backup_label')) === undefined) return false;
    server.adoptHistory(source.timeline, source.history);
    this.#mark({ stage: 'recovering', timeline: source.timeline });
    this.#context.logger('info', 'rewound the database', { timeline: source.timeline });
    return true;
  }

  async #clone(source: Source, signal: AbortSignal): Promise<void> {
    const server = this.#server;
    this.#context.logger('info', 'copying the database from the active', { path: server.path() });
    await this.#clear(signal);
    await this.#write(
      server.client('pg_basebackup', '-w', '-D', server.path(), '-d', source.connection, '-X', 'stream', '-c', 'fast'),
      signal,
    );
    server.adoptHistory(source.timeline, source.history);
    this.#mark({ stage: 'recovering', timeline: source.timeline });
  }

  async #clear(signal: AbortSignal): Promise<void> {
    const server = this.#server;
    const marker = this.#marker;
    if (marker?.stage === 'writing' && isRunning(marker.pid ?? 0, /^(initdb|pg_)/)) {
      throw new Error(`process ${marker.pid ?? 0} of an earlier agent is still writing to ${server.path()}`);
    }
    await server.stop(false, signal);
    this.#mark({ stage: 'writing' });
    for (const name of readdirSync(server.path())) await rm(server.path(name), { recursive: true });
    chmodSync(server.path(), 0o700);
  }

  async #write(tool: Tool, signal: AbortSignal): Promise<void> {
    this.#mark({ stage: 'writing' });
    await runTool(tool, signal, (pid) => this.#mark({ stage: 'writing', pid }));
  }

  #mark(marker: Marker): void {
    this.#server.write(this.#markerPath, JSON.stringify(marker));
  }
}
