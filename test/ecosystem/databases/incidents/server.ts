import { type Driver, readAgentConfig, type Tool } from '@corral/agent';
import { execFile } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { until } from '../../../harness/until.js';
import { PASSWORD, POSTGRES_BIN } from '../harness/databases.js';
import { databaseUser, signalAll } from '../harness/processes.js';

export const BIN = process.env['CORRAL_POSTGRES_BIN'] ?? POSTGRES_BIN;

/** Small files keep copies cheap. */
const SETTINGS = { shared_buffers: '16MB', wal_keep_size: '32MB', min_wal_size: '2MB', max_wal_size: '16MB' };

/** What differs from the usual `postgres` section of an agent's file. */
export interface Setup {
  readonly dataDirectory?: string;
  readonly divergedCopy?: 'database' | 'wal';
  readonly initdbArguments?: readonly string[];
  readonly settings?: Readonly<Record<string, string>>;
}

/** The processes that work in a directory or below it, also after their parent has died. */
export function processesIn(directory: string): number[] {
  const worksThere = (pid: string): boolean => {
    try {
      return `${readlinkSync(`/proc/${pid}/cwd`)}/`.startsWith(`${directory}/`);
    } catch {
      return false;
    }
  };
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && worksThere(name))
    .map(Number);
}

export async function run({ args, cwd = '/', env, gid, program, uid }: Tool): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd, gid, uid, env: { ...process.env, ...env } })).stdout;
}

/** One PostgreSQL server: its driver, and what an administrator can do on its host. */
export class Server {
  readonly data: string;
  readonly agentFile: string;
  driver: Required<Driver>;
  readonly #sessions: pg.Client[] = [];
  readonly #drivers: Required<Driver>[] = [];

  constructor(
    readonly id: string,
    readonly directory: string,
    readonly port: number,
    { dataDirectory = 'data', divergedCopy, initdbArguments = [], settings }: Setup,
  ) {
    this.data = join(directory, dataDirectory);
    this.agentFile = join(directory, 'agent.yaml');
    const postgres = {
      dataDirectory,
      divergedCopy,
      passwordFile: 'password',
      binDirectory: BIN,
      initdbArguments: ['--wal-segsize=1', '--no-sync', ...initdbArguments],
      settings: { ...SETTINGS, ...settings },
    };
    writeFileSync(this.agentFile, JSON.stringify({ id, address: this.address, postgres }));
    this.driver = this.newDriver();
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  get postmaster(): number {
    return Number.parseInt(readFileSync(join(this.data, 'postmaster.pid'), 'utf8'), 10);
  }

  get processes(): number[] {
    return processesIn(this.directory);
  }

  /** The driver of an agent that has just started. */
  newDriver(): Required<Driver> {
    const logger = (...line: unknown[]): void =>
      appendFileSync(join(this.directory, 'agent.log'), `${JSON.stringify(line)}\n`);
    const driver = readAgentConfig(this.agentFile, { driver: 'postgres', group: 'db', logger })
      .driver as Required<Driver>;
    this.#drivers.push(driver);
    return driver;
  }

  /** Ends its processes, and the sessions of the test and of every driver. */
  async close(): Promise<void> {
    this.closeSessions();
    await this.crash();
    for (const driver of this.#drivers) await driver.close();
  }

  /** A program of PostgreSQL, as its user. */
  tool(name: string, ...args: string[]): Tool {
    const env = { PGHOST: '127.0.0.1', PGPORT: String(this.port), PGUSER: 'postgres', PGPASSWORD: PASSWORD };
    return { program: join(BIN, name), args, env, cwd: this.directory, ...databaseUser() };
  }

  /** Opens a session, which stays open until the server or the test ends it. */
  async session(options?: string): Promise<pg.Client> {
    const target = { host: '127.0.0.1', port: this.port, user: 'postgres', password: PASSWORD, ssl: false };
    const client = new pg.Client({ ...target, options }).on('error', () => undefined);
    await client.connect();
    this.#sessions.push(client);
    return client;
  }

  closeSessions(): void {
    for (const client of this.#sessions.splice(0)) client.connection.stream.destroy();
  }

  /** Runs statements in a new session, and resolves with the first column of the last. */
  async sql(...statements: string[]): Promise<unknown[]> {
    const client = await this.session();
    try {
      let rows: unknown[][] = [];
      for (const text of statements) ({ rows } = await client.query({ text, rowMode: 'array' }));
      return rows.map(([first]) => first);
    } finally {
      await client.end();
    }
  }

  /** `ALTER SYSTEM` and a reload. */
  async alterSystem(name: string, value: string): Promise<void> {
    await this.sql(`alter system set ${name} = '${value}'`, 'select pg_reload_conf()');
  }

  /** Ends the server as a power cut would, except that what was written to files survives. */
  async crash(): Promise<void> {
    signalAll(this.processes, 'SIGSTOP');
    const kill = async (): Promise<number[]> => {
      const pids = this.processes;
      signalAll(pids, 'SIGKILL');
      return pids;
    };
    await until(`the processes of ${this.id} have ended`, kill, (pids) => pids.length === 0);
  }
}
