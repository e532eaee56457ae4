import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ADMINISTRATOR, type Installation, postgresClient } from './databases.js';
import { asDatabaseUser, run } from './processes.js';

/** postgresql-common looks for each version below `$binroot`, and has no option to change that. */
const WITH_BINROOT = ['perl', '-MPgCommon', '-e', '$PgCommon::binroot = shift; $0 = shift; do $0; die $@ if $@'];
const STATEMENT_MS_MAX = 20_000;

export interface Place {
  readonly directory: string;
  readonly port: number;
}

/** Runs each statement as the administrator, and returns the first column of the last one. */
export async function sql({ port }: Pick<Place, 'port'>, ...statements: string[]): Promise<string[]> {
  const limits = { connectionTimeoutMillis: STATEMENT_MS_MAX, query_timeout: STATEMENT_MS_MAX };
  const client = await postgresClient(port, { ...ADMINISTRATOR, ...limits });
  try {
    let rows: unknown[][] = [];
    for (const text of statements) ({ rows } = await client.query({ text, rowMode: 'array' }));
    return rows.map(([value]) => String(value));
  } finally {
    client.connection.stream.destroy();
  }
}

export const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;

export const settingLines = (settings: Readonly<Record<string, string | number>>): string =>
  Object.entries(settings)
    .map(([name, value]) => `${name} = ${quoted(String(value))}\n`)
    .join('');

/** A server that Debian's tools create and control. Its directory stands for the whole machine, including /etc. */
export class DebianServer implements Place {
  readonly directory: string;
  readonly port: number;
  readonly data: string;
  readonly wal: string;
  readonly tablespace: string;
  readonly configDirectory: string;
  readonly #installation: Installation;

  constructor(installation: Installation, { directory, port }: Place) {
    this.#installation = installation;
    this.directory = directory;
    this.port = port;
    this.data = join(directory, 'data');
    this.wal = join(directory, 'wal-disk/wal');
    this.tablespace = join(directory, 'tablespace');
    this.configDirectory = join(directory, `etc/${installation.version}/main`);
  }

  async create(settings: Readonly<Record<string, string | number>>): Promise<void> {
    const { bin, version } = this.#installation;
    const { configDirectory, data, directory, port, wal } = this;
    mkdirSync(join(directory, 'lib'));
    symlinkSync(dirname(bin), join(directory, `lib/${version}`));
    const defaults = join(directory, 'createcluster.conf');
    writeFileSync(defaults, settingLines({ ssl: 'off', add_include_dir: 'conf.d', waldir: wal }));
    await this.#tool(
      'pg_createcluster',
      ...[`--createclusterconf=${defaults}`, `--datadir=${data}`, `--socketdir=${directory}`, `--port=${port}`],
      ...[`--logfile=${directory}/postgresql.log`, '--quiet', String(version), 'main'],
      ...['--', '--username=postgres', '--wal-segsize=1', '--no-sync'],
    );
    writeFileSync(
      join(configDirectory, 'conf.d/production.conf'),
      settingLines({
        external_pid_file: join(directory, 'external.pid'),
        unix_socket_permissions: '0700',
        ...settings,
      }),
    );
    const rules = [
      `local all postgres ${process.getuid?.() === 0 ? 'peer' : 'trust'}`,
      'hostssl all all 127.0.0.0/8 scram-sha-256',
      'hostssl replication all 127.0.0.0/8 scram-sha-256',
    ];
    writeFileSync(join(configDirectory, 'pg_hba.conf'), `${rules.join('\n')}\n`);
  }

  /** `pg_ctlcluster`. */
  async control(action: 'start' | 'restart' | 'reload' | 'promote'): Promise<void> {
    await this.#tool('pg_ctlcluster', String(this.#installation.version), 'main', action);
  }

  /** Runs statements over the Unix socket, which requires no password. */
  async psql(...statements: string[]): Promise<void> {
    const login = ['-h', this.directory, '-p', String(this.port), '-U', 'postgres'];
    const commands = statements.flatMap((statement) => ['-c', statement]);
    await run(
      asDatabaseUser(join(this.#installation.bin, 'psql'), '-X', '-v', 'ON_ERROR_STOP=1', ...login, ...commands),
    );
  }

  #tool(name: string, ...args: string[]): Promise<string> {
    return run([...WITH_BINROOT, `${this.directory}/lib/`, `/usr/bin/${name}`, ...args], {
      PG_CLUSTER_CONF_ROOT: join(this.directory, 'etc'),
    });
  }
}
