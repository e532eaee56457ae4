import type { Readiness } from '@corral/failover';
import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { CuttablePath } from '../../../system/chaos/support/cuttable-path.js';
import { returnPorts, takeFreePorts } from '../../../harness/free-ports.js';
import type { ProcessEnsemble } from '../../../harness/process-ensemble.js';
import { atTestExit } from '../../../harness/spec-hooks.js';
import { until } from '../../../harness/until.js';
import type { Database } from './databases.js';
import { sql } from './debian-server.js';
import { Host, makeHome, makeHostDirectory, PORTS } from './host.js';
import { type Daemon, signalAll } from './processes.js';
import { Production, UNLOGGED_ROWS } from './production.js';
import { WAIT_MS_MAX, Writer } from './writer.js';

export const GROUP = 'orders-db';

/** Three hosts with a database each, and a writer. */
export interface Deployment {
  readonly hosts: readonly Host[];
  readonly writer: Writer;
  readonly production?: Production;
  /** Resolves with the primary when it has two replicating standbys. */
  healthy(): Promise<Host>;
  switchover(from: Host, to: Host): Promise<unknown>;
  stop(): Promise<void>;
}

export interface GroupOptions {
  readonly database: Database;
  /** Whether others reach each host over paths that can be cut. */
  readonly hasPaths: boolean;
  /** Whether each production server has its WAL on a tmpfs that can be filled. A sync costs nothing there. */
  readonly hasSmallDisks?: boolean;
  /** Whether those disks are ext4 instead, so that they can also hang. */
  readonly canFreezeDisks?: boolean;
  readonly parentDirectory?: string;
  /** How long the group may take to accept writes again, or to become healthy. */
  readonly waitMsMax?: number;
}

/** The addresses of one host. Others reach it at the outer ports. */
export interface HostLayout {
  readonly id: string;
  readonly directory: string;
  readonly port: number;
  readonly healthPort: number;
  readonly outerPort: number;
  readonly outerHealthPort: number;
  /** The connect string with which the host reaches the ensemble. */
  readonly servers: string;
}

/** What the users of a running primary noticed of its adoption. */
export interface Adoption {
  readonly failedWrites: number;
  readonly lostUnloggedRows: number;
  readonly wasRestarted: boolean;
}

/** Three databases on an ensemble of three. A subclass supplies the program that manages them. */
export abstract class Group<Options extends GroupOptions = GroupOptions> implements Deployment {
  readonly hosts: Host[] = [];
  readonly writer: Writer;
  readonly home: string;
  readonly waitMsMax: number;
  /** The port of each host's health endpoints. */
  readonly healthPorts = new Map<Host, number>();
  /** The paths of each host. The first one leads to the host's database. */
  readonly paths = new Map<Host, CuttablePath[]>();
  production: Production | undefined;
  adoption: Adoption | undefined;
  keepsFiles = process.env['CORRAL_KEEP_DATABASES'] === '1';
  readonly #ports: number[] = [];

  abstract readonly sessionTimeoutMs: number;
  /** The signal that ends a manager and leaves its database running. */
  abstract readonly restartSignal: NodeJS.Signals;
  /** Whether a primary is demoted even if its manager is dead or frozen. */
  abstract readonly hasWatchdog: boolean;
  /** What the manager logs when it begins a promotion. */
  abstract readonly promotionText: string;

  protected constructor(
    readonly options: Options,
    readonly ensemble: ProcessEnsemble,
  ) {
    this.waitMsMax = options.waitMsMax ?? WAIT_MS_MAX;
    this.writer = new Writer(options.database, [], this.waitMsMax);
    this.home = makeHome(options.parentDirectory);
    atTestExit(() => {
      for (const host of this.hosts) signalAll(host.allPids, 'SIGKILL');
      this.production?.stop();
    });
  }

  abstract switchover(from: Host, to: Host): Promise<unknown>;
  /** Tells the managers that the superuser has a new password. */
  abstract usePassword(password: string): void;
  /** What the manager claims about the next failover, if it makes such a claim. */
  abstract readiness(): Promise<Readiness | undefined>;
  /** Writes the configuration of a host's manager. */
  protected abstract prepare(layout: HostLayout): Daemon;
  protected abstract startManagers(): Promise<void> | void;
  /** The primary if it has two replicating standbys, and otherwise what was seen instead. */
  protected abstract look(): Promise<Host | object>;

  protected async deploy(): Promise<this> {
    const { installation } = this.options.database;
    try {
      const layouts = [];
      for (const id of ['db-1', 'db-2', 'db-3']) layouts.push(await this.#layOut(id));
      if (installation !== undefined) {
        const places = layouts.map(({ layout }) => layout);
        this.production = new Production(installation, this.home, places, await this.takePort());
      }
      for (const { layout, paths } of layouts) {
        const host = new Host(layout.id, this.options.database, layout.directory, layout.port, [this.prepare(layout)]);
        this.hosts.push(host);
        this.paths.set(host, paths);
        this.healthPorts.set(host, layout.healthPort);
      }
      await this.production?.start(this.options.hasSmallDisks === true, this.options.canFreezeDisks);
      for (const { port } of this.hosts) this.writer.add(port);
      if (this.production === undefined) await this.#manage();
      else this.adoption = await this.#adopt(this.production);
    } catch (cause) {
      const logs = this.logs();
      await this.stop();
      throw new Error(`the group in ${this.home} did not start: ${String(cause)}\n${logs}`, { cause });
    }
    return this;
  }

  async #layOut(id: string): Promise<{ layout: HostLayout; paths: CuttablePath[] }> {
    const { hasPaths } = this.options;
    const [port, healthPort] = [await this.takePort(), await this.takePort()];
    const directory = makeHostDirectory(this.home, id);
    const targets = [port, healthPort, ...this.ensemble.clientPorts];
    const paths = hasPaths ? await Promise.all(targets.map((target) => CuttablePath.to(target))) : [];
    const [outerPort = 0, outerHealthPort = 0, ...serverPorts] = hasPaths ? paths.map((path) => path.port) : targets;
    const servers = serversAt(serverPorts);
    return { layout: { id, directory, port, healthPort, outerPort, outerHealthPort, servers }, paths };
  }

  async #manage(): Promise<void> {
    await this.startManagers();
    await this.healthy();
    await this.writer.progress();
  }

  async #adopt(production: Production): Promise<Adoption> {
    const [primary, , standby] = this.hosts as [Host, Host, Host];
    const [pid] = primary.databasePids;
    await this.writer.progress();
    const endQuery = await production.startLongQuery(standby);
    await this.#manage().finally(endQuery);
    const [rows] = await sql(await this.healthy(), 'select count(*) from sessions');
    return {
      failedWrites: this.writer.errors.get(primary.port) ?? 0,
      lostUnloggedRows: UNLOGGED_ROWS - Number(rows),
      wasRestarted: primary.databasePids[0] !== pid,
    };
  }

  get servers(): string {
    return serversAt(this.ensemble.clientPorts);
  }

  async takePort(): Promise<number> {
    this.#ports.push(...(await takeFreePorts(PORTS, 1)));
    return this.#ports.at(-1)!;
  }

  /** The HTTP status of a manager's endpoint. */
  async health(host: Host, path: string): Promise<number> {
    const response = await fetch(`http://127.0.0.1:${this.healthPorts.get(host)}${path}`, {
      signal: AbortSignal.timeout(10_000),
    });
    await response.text();
    return response.status;
  }

  async healthy(): Promise<Host> {
    const paced = (): Promise<Host | object> => delay(100).then(() => this.look());
    return (await until('a primary and two standbys', paced, (seen) => seen instanceof Host, this.waitMsMax)) as Host;
  }

  /** The last lines of each manager. */
  logs(): string {
    const tail = ({ agent, id }: Host): string =>
      `--- ${id}\n${readFileSync(agent.log, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(-25).join('\n')}`;
    return this.hosts.map(tail).join('');
  }

  async stop(): Promise<void> {
    this.writer.stop();
    await Promise.all(this.hosts.map((host) => host.kill()));
    await Promise.all([...this.paths.values()].flat().map((path) => path.close()));
    this.production?.stop();
    await this.ensemble.stop();
    returnPorts(this.#ports);
    // The removal can take seconds, and must not block, because this process also relays the connections of another group.
    if (!this.keepsFiles) await rm(this.home, { recursive: true, force: true, maxRetries: 5 });
  }
}

const serversAt = (ports: readonly number[]): string => ports.map((port) => `127.0.0.1:${port}`).join(',');
