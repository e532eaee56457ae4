import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '../../../harness/until.js';
import { PASSWORD } from './databases.js';
import { GROUP, Group, type GroupOptions, type HostLayout } from './group.js';
import { type Host, startEnsemble } from './host.js';
import { asDatabaseUser, Daemon, signalAll } from './processes.js';
import { LISTEN_ADDRESSES, LOGICAL_SLOT } from './production.js';

/** The shortest times that Patroni accepts. */
const TIMING = { ttl: 20, loop_wait: 1, retry_timeout: 3 };
const DEFAULT_TIMING = { ttl: 30, loop_wait: 10, retry_timeout: 10 };

export interface PatroniOptions extends GroupOptions {
  /** The `patroni` program. */
  readonly program: string;
  /** `quorum` requires Patroni 4. */
  readonly synchronousMode: 'quorum' | true;
  readonly hasDefaultTimeouts?: boolean | undefined;
}

/** The program that `CORRAL_PATRONI` names, or else the latest from PyPI, installed in `directory`. */
export function findPatroni(directory: string): string {
  const named = process.env['CORRAL_PATRONI'];
  if (named !== undefined) return named;
  // The system's Python, because the user `postgres` may be unable to read another.
  execFileSync('/usr/bin/python3', ['-m', 'venv', directory]);
  execFileSync(join(directory, 'bin/pip'), ['install', '-q', 'patroni[zookeeper,psycopg2-binary]'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return join(directory, 'bin/patroni');
}

/** A production database that Patroni manages on a Corral ensemble, with every option that helps it to recover without an operator. */
export class Patroni extends Group<PatroniOptions> {
  readonly #timing = this.options.hasDefaultTimeouts === true ? DEFAULT_TIMING : TIMING;
  readonly sessionTimeoutMs = this.#timing.ttl * 1000;
  /** Patroni's watchdog is a device that resets the machine, so the tests run without it. */
  readonly hasWatchdog = false;
  /** After any other signal Patroni stops its database, unless the cluster is paused. */
  readonly restartSignal = 'SIGKILL';
  readonly promotionText = 'promoted self to leader';
  readonly #layouts: HostLayout[] = [];

  static async start(options: PatroniOptions): Promise<Patroni> {
    return new Patroni(options, await startEnsemble()).deploy();
  }

  protected prepare(layout: HostLayout): Daemon {
    const { directory } = layout;
    this.#layouts.push(layout);
    this.#configure(layout, PASSWORD);
    return new Daemon(asDatabaseUser(this.options.program, 'patroni.yaml'), join(directory, 'agent.log'), {
      cwd: directory,
      env: { PATH: process.env['PATH'], HOME: directory, LANG: 'C.UTF-8' },
    });
  }

  #configure(layout: HostLayout, password: string): void {
    const production = this.production!;
    const server = production.server(layout);
    const login = { username: 'postgres', password };
    const others = production.servers.filter((other) => other !== server);
    const config = {
      scope: GROUP,
      name: layout.id,
      restapi: { listen: `127.0.0.1:${layout.healthPort}`, connect_address: `127.0.0.1:${layout.outerHealthPort}` },
      zookeeper: { hosts: layout.servers.split(',') },
      bootstrap: {
        dcs: {
          ...this.#timing,
          synchronous_mode: this.options.synchronousMode,
          synchronous_mode_strict: true,
          failsafe_mode: true,
          // By default Patroni waits five minutes for a crashed primary, and without limit for one that does not stop.
          primary_start_timeout: 10,
          primary_stop_timeout: 10,
          slots: { [LOGICAL_SLOT]: { type: 'logical', database: 'postgres', plugin: 'pgoutput' } },
          postgresql: {
            use_pg_rewind: true,
            remove_data_directory_on_rewind_failure: true,
            remove_data_directory_on_diverged_timelines: true,
            parameters: { wal_level: 'logical', max_connections: 60, wal_keep_size: '16MB' },
          },
        },
      },
      postgresql: {
        listen: `${LISTEN_ADDRESSES}:${layout.port}`,
        connect_address: `127.0.0.1:${layout.outerPort}`,
        data_dir: server.data,
        config_dir: server.configDirectory,
        bin_dir: production.installation.bin,
        pgpass: join(layout.directory, 'pgpass'),
        authentication: { superuser: login, replication: login },
        recovery_conf: { restore_command: production.archive.settingsOf(server).restore_command },
        basebackup: [
          { checkpoint: 'fast' },
          { waldir: server.wal },
          ...others.map(({ tablespace }) => ({ 'tablespace-mapping': `${tablespace}=${server.tablespace}` })),
        ],
      },
    };
    writeFileSync(join(layout.directory, 'patroni.yaml'), JSON.stringify(config));
  }

  /** Patroni exits on a standby whose primary it does not manage yet. */
  protected async startManagers(): Promise<void> {
    const primary = this.hosts[0]!;
    primary.start();
    await until(
      'Patroni leads',
      () => this.health(primary, '/primary'),
      (status) => status === 200,
    );
    for (const host of this.hosts) host.start();
  }

  protected async look(): Promise<Host | object> {
    const isQuorum = this.options.synchronousMode === 'quorum';
    const where = async (path: string): Promise<string[]> => {
      const answers = await Promise.all(this.hosts.map((host) => this.health(host, path)));
      return this.hosts.flatMap(({ id }, at) => (answers[at] === 200 ? id : []));
    };
    const [primaries, replicas] = [await where('/primary'), await where('/replica')];
    const synchronous = await where(isQuorum ? '/quorum' : '/sync');
    const isWhole = replicas.length === 2 && synchronous.length >= (isQuorum ? 2 : 1);
    return this.hosts.find(({ id }) => isWhole && id === primaries[0]) ?? { primaries, replicas, synchronous };
  }

  /** Patroni refuses while it restarts the candidate, as it does to copy a logical slot. An operator would ask again. */
  async switchover(from: Host, to: Host): Promise<void> {
    const ask = async (): Promise<string | undefined> => {
      const response = await fetch(`http://127.0.0.1:${this.healthPorts.get(from)}/switchover`, {
        method: 'POST',
        body: JSON.stringify({ leader: from.id, candidate: to.id }),
        signal: AbortSignal.timeout(this.waitMsMax),
      });
      const text = await response.text();
      const hasBegun = response.ok || (await this.health(from, '/primary')) !== 200;
      return hasBegun ? undefined : delay(1000, text);
    };
    await until('Patroni accepts the switchover', ask, (refusal) => refusal === undefined, this.waitMsMax);
  }

  /** Calls the REST API of one member, and ignores the answer. */
  async call(host: Host, method: string, path: string, body: object): Promise<void> {
    const request = { method, body: JSON.stringify(body), signal: AbortSignal.timeout(this.waitMsMax) };
    await (await fetch(`http://127.0.0.1:${this.healthPorts.get(host)}${path}`, request)).text();
  }

  /** Changes the group's configuration, and waits until every member's loop has run. */
  async configure(host: Host, change: object): Promise<void> {
    await this.call(host, 'PATCH', '/config', change);
    await delay((this.#timing.loop_wait + 2) * 1000);
  }

  usePassword(password: string): void {
    for (const layout of this.#layouts) this.#configure(layout, password);
    for (const host of this.hosts) signalAll(host.agentPids, 'SIGHUP');
  }

  async readiness(): Promise<undefined> {
    return undefined;
  }
}
