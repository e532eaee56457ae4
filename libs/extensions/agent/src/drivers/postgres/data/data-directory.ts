import { readIfExists, writeDurably } from '@corral/run';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Account, asUser } from '../../../tools/account.js';
import { runTool, type Tool } from '../../../tools/run-tool.js';
import type { PostgresOptions } from '../options.js';
import { binDirectoryOf, ownerOf, versionIn } from '../server/installation.js';
import { type Assignments, parseAutoConf, withAssignments } from '../settings/auto-conf.js';
import { StateFile } from './state-file.js';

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
