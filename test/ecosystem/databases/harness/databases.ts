/** What the harness knows about each database: its files, its processes and its client protocol. */
import { appendFileSync, existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import pg from 'pg';
import { treeOfPidFile } from './processes.js';

export const PASSWORD = 'p:a\\ss \'w"ord';
export const POSTGRES_BIN = '/usr/lib/postgresql/15/bin';

export interface Connection {
  /** Resolves with whether the database acknowledged the write as replicated. */
  write(id: number): Promise<boolean>;
  /** Resolves when the write is on the database's own disk. */
  writeLocally(id: number): Promise<unknown>;
  readAll(): Promise<number[]>;
  close(): void;
}

/** One version of PostgreSQL. */
export interface Installation {
  readonly version: number;
  readonly bin: string;
  readonly pgbackrest: string;
}

export interface Database {
  readonly name: 'postgres' | 'redis';
  readonly whyMissing: () => string | undefined;
  /** Set for a production database, which exists before its agents start. */
  readonly installation?: Installation;
  connect(port: number): Promise<Connection>;
  /** Whether it runs as a primary. */
  isWritable(port: number): Promise<boolean>;
  pauseReplay?(port: number): Promise<void>;
  /** Writes the files that the database needs, and returns the driver's section of the agent's file. */
  prepare(directory: string, port: number): object;
  /** The server first. */
  pids(directory: string): number[];
}

const requires =
  (...paths: string[]) =>
  (): string | undefined =>
    paths.flatMap((path) => (existsSync(path) ? [] : `${path} is missing`))[0];

export async function postgresClient(port: number, login: pg.ClientConfig): Promise<pg.Client> {
  const client = new pg.Client({ host: '127.0.0.1', port, database: 'postgres', password: PASSWORD, ...login });
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

async function postgresConnection(port: number, login: pg.ClientConfig): Promise<Connection> {
  const client = await postgresClient(port, login);
  let isPrimary = false;
  return {
    async write(id) {
      if (!isPrimary) {
        const { rows } = await client.query<{ standby: boolean; ready: boolean }>(
          "select pg_is_in_recovery() standby, to_regclass('writes') is not null ready",
        );
        if (rows[0]!.standby) return false;
        if (!rows[0]!.ready) await client.query('create table writes (id int primary key)');
        isPrimary = true;
      }
      await client.query(`insert into writes values (${id})`);
      return true;
    },
    writeLocally: (id) => client.query(`set local synchronous_commit = local; insert into writes values (${id})`),
    readAll: async () => (await client.query<{ id: number }>('select id from writes')).rows.map(({ id }) => id),
    close: () => client.connection.stream.destroy(),
  };
}

const postgresAs = (
  application: pg.ClientConfig,
  administrator: pg.ClientConfig,
): Omit<Database, 'prepare' | 'whyMissing'> => ({
  name: 'postgres',
  pids: (directory) => treeOfPidFile(join(directory, 'data/postmaster.pid'), directory),
  connect: (port) => postgresConnection(port, application),
  isWritable: (port) =>
    postgresClient(port, application)
      .then((client) => client.query('select where not pg_is_in_recovery()').finally(() => client.end()))
      .then(
        ({ rowCount }) => rowCount === 1,
        () => false,
      ),
  async pauseReplay(port) {
    const client = await postgresClient(port, administrator);
    await client.query('select pg_wal_replay_pause()').finally(() => client.end());
  },
});

/** A database that the first agent creates. */
export const postgres: Database = {
  ...postgresAs({ user: 'postgres' }, { user: 'postgres' }),
  whyMissing: requires(`${POSTGRES_BIN}/postgres`),
  prepare: (_directory, port) => ({
    dataDirectory: 'data',
    localAddress: `127.0.0.1:${port}`,
    passwordFile: 'password',
    // Small files keep the copies of diverged data cheap.
    initdbArguments: ['--wal-segsize=1', '--no-sync'],
    settings: { shared_buffers: '16MB', wal_keep_size: '16MB', min_wal_size: '2MB', max_wal_size: '16MB' },
  }),
};

/** Roles of the production database. Their password stays the same when that of the agents changes. */
export const APPLICATION: pg.ClientConfig = { user: 'app', ssl: { rejectUnauthorized: false } };
export const ADMINISTRATOR: pg.ClientConfig = { ...APPLICATION, user: 'dba' };

const productionOn = (installation: Installation): Database => ({
  ...postgresAs(APPLICATION, ADMINISTRATOR),
  installation,
  whyMissing: requires(`${installation.bin}/postgres`, installation.pgbackrest, '/usr/bin/pg_createcluster'),
  prepare: (_directory, port) => ({
    dataDirectory: 'data',
    configFile: `etc/${installation.version}/main/postgresql.conf`,
    binDirectory: installation.bin,
    localAddress: `127.0.0.1:${port}`,
    passwordFile: 'password',
  }),
});

/** Where install-postgres-18.sh has put it. */
const BIN_18 = join(process.env['CORRAL_POSTGRES_18'] ?? '/opt/corral-postgres-18', 'bin');

export const production15 = productionOn({ version: 15, bin: POSTGRES_BIN, pgbackrest: '/usr/bin/pgbackrest' });
export const production18 = productionOn({ version: 18, bin: BIN_18, pgbackrest: join(BIN_18, 'pgbackrest') });

export const titleOf = ({ installation, name }: Database): string =>
  installation === undefined ? name : `${name}-${installation.version}`;

export const REDIS_SETTINGS = ['bind 127.0.0.1', 'appendonly yes', 'appendfsync always', 'repl-diskless-sync-delay 0'];

const VALKEY = process.env['CORRAL_VALKEY'];

export const redis: Database = {
  name: 'redis',
  whyMissing: requires('/usr/bin/redis-server'),
  prepare(directory, port) {
    const own = [
      `port ${port}`,
      `dir ${directory}`,
      `pidfile ${directory}/redis.pid`,
      `requirepass ${JSON.stringify(PASSWORD)}`,
    ];
    writeFileSync(join(directory, 'redis.conf'), `${[...own, ...REDIS_SETTINGS].join('\n')}\n`);
    return {
      configFile: 'redis.conf',
      stateFile: 'state.json',
      passwordFile: 'password',
      localAddress: `127.0.0.1:${port}`,
      ...(VALKEY !== undefined && { server: join(VALKEY, 'valkey-server'), cli: join(VALKEY, 'valkey-cli') }),
    };
  },
  pids: (directory) => treeOfPidFile(join(directory, 'redis.pid'), directory),
  async isWritable(port) {
    const { call, close } = redisConnection(port);
    await call(`AUTH ${JSON.stringify(PASSWORD)}`);
    return (await call('ROLE').finally(close))[0] === 'master';
  },
  async connect(port) {
    const { call, close } = redisConnection(port);
    await call(`AUTH ${JSON.stringify(PASSWORD)}`);
    return {
      close,
      write: async (id) =>
        (await call(`SADD writes ${id}`))[0] === ':1' && /^:[1-9]/.test((await call('WAIT 1 20000'))[0]!),
      writeLocally: (id) => call(`SADD writes ${id}`),
      readAll: async () => (await call('SMEMBERS writes')).map(Number),
    };
  },
};

/** Redis with other settings than those that keep every write. */
export const redisWith = (lines: readonly string[]): Database => ({
  ...redis,
  prepare(directory, port) {
    const section = redis.prepare(directory, port);
    appendFileSync(join(directory, 'redis.conf'), `${lines.join('\n')}\n`);
    return section;
  },
});

/** Inline commands. A reply is one line, or the strings of an array. */
export function redisConnection(port: number): { call: (command: string) => Promise<string[]>; close: () => void } {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => undefined);
  const reader = createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => undefined);
  socket.once('close', () => reader.close());
  const lines = reader[Symbol.asyncIterator]();
  const line = async (): Promise<string> => {
    const next = await lines.next();
    if (next.done === true) throw new Error('the connection is closed');
    return next.value;
  };
  const reply = async (): Promise<string[]> => {
    const head = await line();
    if (/^\$\d/.test(head)) return [await line()];
    if (!head.startsWith('*')) return [head];
    const items: string[] = [];
    for (let left = Number(head.slice(1)); left > 0; left -= 1) items.push(...(await reply()));
    return items;
  };
  return { call: (command) => (socket.write(`${command}\r\n`), reply()), close: () => socket.destroy() };
}

export async function readAll(database: Database, port: number): Promise<number[]> {
  const connection = await database.connect(port);
  try {
    return await connection.readAll();
  } finally {
    connection.close();
  }
}
