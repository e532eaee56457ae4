import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { until } from '../../../harness/until.js';
import { Archive } from './archive.js';
import { APPLICATION, type Installation, PASSWORD, postgres, postgresClient } from './databases.js';
import { DebianServer, type Place, quoted, sql } from './debian-server.js';
import { FreezableDisk } from './freezable-disk.js';
import { makeOwnedDirectory } from './host.js';
import { asDatabaseUser, run, signalAll } from './processes.js';
import { SmallDisk } from './small-disk.js';

export const LISTEN_ADDRESSES = '127.0.0.1,127.0.0.2';
export const LOGICAL_SLOT = 'subscriber';
export const UNLOGGED_ROWS = 100;

/** The sizes are small, so that copies are cheap. */
const SIZES = { shared_buffers: '16MB', min_wal_size: '2MB', max_wal_size: '16MB', max_connections: 60 };
const ROLES = [
  `alter role postgres password ${quoted(PASSWORD)}`,
  `create role dba login superuser password ${quoted(PASSWORD)}`,
  `create role app login password ${quoted(PASSWORD)}`,
];

/** A primary and two standbys as an administrator has set them up, with their archive and a logical subscriber. Nothing here knows Corral. */
export class Production {
  readonly servers: readonly DebianServer[];
  readonly subscriber: DebianServer;
  readonly archive: Archive;
  readonly #home: string;
  readonly #walDisks = new Map<number, SmallDisk | FreezableDisk>();

  /** The first place is the primary's. */
  constructor(
    readonly installation: Installation,
    home: string,
    places: readonly Place[],
    subscriberPort: number,
  ) {
    this.#home = home;
    this.servers = places.map((place) => new DebianServer(installation, place));
    const directory = makeOwnedDirectory(join(home, 'subscriber'));
    this.subscriber = new DebianServer(installation, { directory, port: subscriberPort });
    this.archive = new Archive(installation, home);
  }

  /** Whether PostgreSQL can synchronize logical slots to standbys. */
  get keepsLogicalSlots(): boolean {
    return this.installation.version >= 17;
  }

  server({ port }: Place): DebianServer {
    return this.servers.find((server) => server.port === port)!;
  }

  walDisk({ port }: Place): SmallDisk | FreezableDisk {
    return this.#walDisks.get(port)!;
  }

  async start(hasSmallDisks: boolean, canFreeze = false): Promise<void> {
    const common = { ...SIZES, ...(await this.#makeCertificate()), listen_addresses: LISTEN_ADDRESSES };
    const replication = { wal_level: 'logical', wal_keep_size: '16MB', max_standby_streaming_delay: -1 };
    await all([
      ...this.servers.map((server) => {
        const disk = dirname(server.wal);
        mkdirSync(disk);
        if (hasSmallDisks) this.#walDisks.set(server.port, canFreeze ? new FreezableDisk(disk) : new SmallDisk(disk));
        makeOwnedDirectory(disk);
        return server.create({ ...common, ...replication, ...this.archive.settingsOf(server) });
      }),
      this.subscriber.create({ ...common, wal_retrieve_retry_interval: '500ms', wal_receiver_timeout: '5s' }),
    ]);
    const [primary, ...standbys] = this.servers as [DebianServer, ...DebianServer[]];
    await primary.control('start');
    await primary.psql(
      ...ROLES,
      `create tablespace fast location ${quoted(makeOwnedDirectory(primary.tablespace))}`,
      // A vacuum would conflict with the long query at random. One fault does that on purpose.
      'create table writes (id int primary key) with (autovacuum_enabled = off) tablespace fast',
      'create table reports (id int)',
      `create unlogged table sessions as select generate_series(1, ${UNLOGGED_ROWS}) id`,
      'grant all on writes, reports, sessions to app',
      'create publication changes for table writes',
    );
    await this.archive.backUp(primary);
    await all([...standbys.map((standby, at) => this.#copy(primary, standby, at === 0)), this.#subscribe()]);
  }

  /** As on Debian, the server reads the key through the group ssl-cert. */
  async #makeCertificate(): Promise<Record<string, string>> {
    const [key, certificate] = [join(this.#home, 'server.key'), join(this.#home, 'server.crt')];
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost';
    await run(['openssl', ...request.split(' '), '-keyout', key, '-out', certificate]);
    if (process.getuid?.() === 0) {
      await run(['chgrp', 'ssl-cert', key]);
      chmodSync(key, 0o640);
    }
    return { ssl: 'on', ssl_key_file: key, ssl_cert_file: certificate };
  }

  async #copy(primary: DebianServer, standby: DebianServer, hasSlot: boolean): Promise<void> {
    for (const directory of [standby.data, standby.wal]) rmSync(directory, { recursive: true });
    await run(
      asDatabaseUser(
        join(this.installation.bin, 'pg_basebackup'),
        ...['-h', '127.0.0.1', '-p', String(primary.port), '-U', 'postgres', '-R', '-N', '-c', 'fast'],
        ...['-D', standby.data, `--waldir=${standby.wal}`, '-T', `${primary.tablespace}=${standby.tablespace}`],
        ...(hasSlot ? ['--create-slot', '--slot=made_by_hand'] : []),
      ),
      { PGPASSWORD: PASSWORD },
    );
    await standby.control('start');
  }

  async #subscribe(): Promise<void> {
    const source = [
      `host=${this.servers.map(() => '127.0.0.1').join()} port=${this.servers.map(({ port }) => port).join()}`,
      `target_session_attrs=primary dbname=postgres user=dba password='${PASSWORD.replace(/['\\]/g, '\\$&')}'`,
    ].join(' ');
    await this.subscriber.control('start');
    await this.subscriber.psql(
      ...ROLES,
      'create table writes (id int primary key)',
      'grant select on writes to app',
      `create subscription ${LOGICAL_SLOT} connection ${quoted(source)} publication changes with (copy_data = off)`,
    );
  }

  /** What the administrator does after a failover on a version that loses logical slots. */
  async recreateLogicalSlot(primary: Place): Promise<void> {
    await sql(
      primary,
      `select pg_create_logical_replication_slot('${LOGICAL_SLOT}', 'pgoutput')
       where not exists (select from pg_replication_slots where slot_name = '${LOGICAL_SLOT}')`,
    );
  }

  /** Starts a query that holds a snapshot and a lock on the table `reports`, and returns the function that ends it. */
  async startLongQuery({ port }: Place): Promise<() => void> {
    const client = await until('the standby accepts a query', () => postgresClient(port, APPLICATION), Boolean);
    await client.query('set client_connection_check_interval = 100');
    await client.query('begin isolation level repeatable read; select from reports');
    client.query('select pg_sleep(3600)').catch(() => undefined);
    return () => client.connection.stream.destroy();
  }

  /** Stops all but the three servers, which belong to their hosts. */
  stop(): void {
    signalAll(postgres.pids(this.subscriber.directory).slice(0, 1), 'SIGQUIT');
    this.archive.stop();
    for (const disk of this.#walDisks.values()) disk.remove();
  }
}

/** Lets every step end before it fails, so that none starts a server after the clean-up. */
async function all(steps: readonly Promise<void>[]): Promise<void> {
  for (const outcome of await Promise.allSettled(steps)) if (outcome.status === 'rejected') throw outcome.reason;
}
