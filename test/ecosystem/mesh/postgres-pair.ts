import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { POSTGRES_BIN } from '../databases/harness/databases.js';
import { makeHome, makeHostDirectory } from '../databases/harness/host.js';
import { databaseUser } from '../databases/harness/processes.js';
import type { SecureStage } from './secure-stage.js';

export interface Session {
  /** The port of the server that answers. */
  readonly port: number;
  query(): Promise<unknown>;
  isClosed(): boolean;
}

/** Two independent PostgreSQL servers, which a client tells apart by their ports. */
export class PostgresPair {
  private constructor(
    private readonly stage: SecureStage,
    readonly ports: readonly number[],
  ) {}

  static async start(stage: SecureStage, ports: readonly number[]): Promise<PostgresPair> {
    const home = makeHome();
    stage.ends.push(() => rmSync(home, { recursive: true, force: true }));
    const cwd = makeHostDirectory(home, 'pair');
    const run = (command: string, ...line: string[]) => promisify(execFile)(command, line, { ...databaseUser(), cwd });
    const control = join(POSTGRES_BIN, 'pg_ctl');
    await run(join(POSTGRES_BIN, 'initdb'), '-D', 'template', '-U', 'postgres', '-A', 'trust', '--wal-segsize=1', '-N');
    for (const port of ports.map(String)) {
      await run('cp', '-a', 'template', port);
      await run(control, 'start', '-D', port, '-l', `${port}.log`, '-o', `-p ${port} -h 127.0.0.1 -k '' -F`);
      stage.ends.push(() => run(control, 'stop', '-D', port, '-m', 'immediate'));
    }
    return new PostgresPair(stage, ports);
  }

  /** Opens a connection that stays open. */
  async session(port: number): Promise<Session> {
    const client = new pg.Client({ host: '127.0.0.1', port, user: 'postgres' });
    let isClosed = false;
    client.on('error', () => undefined).on('end', () => (isClosed = true));
    await client.connect();
    this.stage.ends.push(() => client.end());
    const query = () => client.query<{ port: number }>('select inet_server_port() as port');
    return { port: (await query()).rows[0]!.port, query, isClosed: () => isClosed };
  }
}
