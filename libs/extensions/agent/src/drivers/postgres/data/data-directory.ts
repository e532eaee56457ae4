import { decodeRecord, encodeRecord } from '@corral/primitives';
import { AgentSetupError, type Owner, readIfExists, writeDurably } from '@corral/run';
import { spawnSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Account, accountOf, asUser } from '../../../tools/account.js';
import { findProgram, runTool, type Tool } from '../../../tools/run-tool.js';
import type { ArchiveProgress } from '../archive/archive-progress.js';
import type { PostgresOptions } from '../options.js';
import { type Assignments, parseAutoConf, withAssignments } from '../settings/auto-conf.js';

/** In the agent's environment, these would send a tool or the server's WAL receiver elsewhere. */
const REDIRECTING = [
  'PGDATA',
  'PGHOSTADDR',
  'PGOPTIONS',
  'PGPASSWORD',
  'PGSERVICE',
  'PGTARGETSESSIONATTRS',
  'NOTIFY_SOCKET',
];

/** The files of one PostgreSQL server on this machine, and the programs that work on them. */
export class DataDirectory {
  readonly options: PostgresOptions;
  readonly bin: string;
  readonly owner: Account | undefined;
  readonly state: StateFile;
  #version: number | undefined;

  /** @throws AgentSetupError */
  constructor(options: PostgresOptions) {
    this.options = options;
    this.bin = binDirectoryOf(options);
    this.owner = ownerOf(options);
    this.state = new StateFile(this.sibling('state'), this.owner);
  }

  /** Of the programs. */
  get version(): number {
    return (this.#version ??= versionIn(this.bin));
  }

  path(...names: string[]): string {
    return join(this.options.dataDirectory, ...names);
  }

  /** A file beside the data directory, which `pg_rewind` and `pg_basebackup` leave alone. */
  sibling(suffix: string): string {
    return `${this.options.dataDirectory}.${suffix}`;
  }

  has(...names: string[]): boolean {
    return existsSync(this.path(...names));
  }

  read(...names: string[]): string | undefined {
    return readIfExists(this.path(...names));
  }

  /** Writes a file of the database. If the directory admits its group, as for a backup user, the file does too. */
  write(name: string, text: string): void {
    writeDurably(this.path(name), text, this.owner, statSync(this.path()).mode & 0o640);
  }

  writeSibling(suffix: string, text: string): void {
    writeDurably(this.sibling(suffix), text, this.owner);
  }

  get hasData(): boolean {
    return this.has('PG_VERSION');
  }

  /** Creates the directory unless it exists. An operator may move it away at any time, to get a new copy. */
  create(): void {
    if (existsSync(this.path())) return;
    mkdirSync(this.path(), { mode: 0o700 });
    if (this.owner !== undefined) chownSync(this.path(), this.owner.uid, this.owner.gid);
  }

  /** A program of this machine, run as the owner of the data. */
  asOwner(program: string, ...args: string[]): Tool {
    return asUser(this.owner, { program, args, cwd: '/', unset: REDIRECTING });
  }

  tool(name: string, ...args: string[]): Tool {
    return this.asOwner(join(this.bin, name), ...args);
  }

  async controlData(signal?: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const tool = this.tool('pg_controldata', '-D', this.path());
    const output = await runTool({ ...tool, env: { ...tool.env, LC_ALL: 'C' } }, signal);
    return new Map([...output.matchAll(/^([^:\n]+): +(.*)$/gm)].map(([, name = '', value = '']) => [name, value]));
  }

  /** The value that the server would start with. */
  async configured(name: string, signal?: AbortSignal, directory = this.path()): Promise<string> {
    const { configFile } = this.options;
    const config = configFile === undefined ? [] : ['-c', `config_file=${configFile}`];
    return (await runTool(this.tool('postgres', '-C', name, '-D', directory, ...config), signal)).trim();
  }

  get autoConf(): Map<string, string> {
    return parseAutoConf(this.read('postgresql.auto.conf') ?? '');
  }

  /** Returns whether the file has changed. */
  assign(assignments: Assignments): boolean {
    const before = this.read('postgresql.auto.conf') ?? '';
    const after = withAssignments(before, assignments);
    if (after !== before) this.write('postgresql.auto.conf', after);
    return after !== before;
  }
}

/** What the driver has to know after a restart, and the data directory cannot tell. */
interface DriverState {
  /** The role that the agent last gave the server. */
  readonly role?: 'primary' | 'standby';
  /** The database system that `archive` and `timelineMax` are about. Release 0.2.0 does not record it. */
  readonly system?: string;
  /** Whether something other than the agent has promoted this standby. */
  readonly isStray?: boolean;
  /** Whether the server may have slots from its time as a primary, which nothing would advance on a standby. */
  readonly hasPrimarySlots?: boolean;
  /** The slot that the standby used before its adoption. It is kept here until that slot is dropped. */
  readonly formerSlot?: string;
  /** Identifies the diverged data of which a copy exists, so that it is not copied again while the rewind or the new copy cannot begin. */
  readonly copiedContent?: string;
  /** A location that the server's WAL has reached, in decimal. `hasLostData` says whether the server was later found to have less. */
  readonly reachedLsn?: string;
  readonly hasLostData?: boolean;
  /** The highest timeline that this server's agent has heard of. */
  readonly timelineMax?: number;
  readonly archive?: ArchiveProgress;
  /** Where `pg_wal` and the tablespaces, by their oid, are outside the data directory. */
  readonly walDirectory?: string;
  readonly tablespaces?: Readonly<Record<string, string>>;
}

/** Stores the `DriverState`. A missing file means that this release has not managed the server yet. */
class StateFile {
  readonly #path: string;
  readonly #owner: Owner | undefined;
  #state: DriverState | undefined;

  constructor(path: string, owner: Owner | undefined) {
    this.#path = path;
    this.#owner = owner;
  }

  get current(): DriverState {
    return (this.#state ??= decodeRecord<DriverState>(readIfExists(this.#path) ?? '') ?? {});
  }

  /** The change holds for this process even if it cannot be written. */
  update(change: DriverState): void {
    this.#state = { ...this.current, ...change };
    writeDurably(this.#path, encodeRecord(this.#state), this.#owner);
  }
}

/** @throws AgentSetupError */
function binDirectoryOf({ binDirectory, dataDirectory }: PostgresOptions): string {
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
function ownerOf({ osUser }: PostgresOptions): Account | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const account = accountOf(osUser);
  if (account !== undefined && account.uid !== 0) return account;
  throw new AgentSetupError(
    `PostgreSQL cannot run as root, and ${osUser} is no other user of this machine; set postgres.osUser`,
  );
}

/** The major version of the programs in this directory; NaN if they do not run. */
function versionIn(bin: string): number {
  const { stdout } = spawnSync(join(bin, 'postgres'), ['--version'], { encoding: 'utf8' });
  return Number(/\) (\d+)/.exec(String(stdout))?.[1]);
}
