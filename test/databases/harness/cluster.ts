import { Client } from '@corral/client';
import { Failover, type GroupStatus } from '@corral/failover';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CuttablePath } from '../../chaos/support/cuttable-path.js';
import { until } from '../../harness/until.js';
import type { ProcessEnsemble } from '../../harness/process-ensemble.js';
import { returnPorts, takeFreePorts } from '../../harness/free-ports.js';
import { repositoryRoot } from '../../harness/repository.js';
import type { Database } from './databases.js';
import { Host, makeHome, makeHostDirectory, PORTS, startEnsemble } from './host.js';
import { Daemon } from './processes.js';
import { WAIT_MS_MAX, Writer } from './writer.js';

export const GROUP = 'orders-db';
export const CORRAL = [process.execPath, join(repositoryRoot(), 'apps/cli/bin/corral.js')];

export interface ClusterOptions {
  readonly database: Database;
  readonly sessionTimeoutMs: number;
  /** Whether others reach each host over paths that can be cut. */
  readonly hasPaths: boolean;
  /** More settings for the agents. */
  readonly settings?: object;
  readonly parentDirectory?: string;
}

/** Three hosts with a database each, and a writer. */
export interface Deployment {
  readonly hosts: readonly Host[];
  readonly writer: Writer;
  /** Resolves with the primary when it has two replicating standbys. */
  healthy(): Promise<Host>;
  switchover(from: Host, to: Host): Promise<unknown>;
  stop(): Promise<void>;
}

/** Three agents with their databases, on an ensemble of three. */
export class Cluster implements Deployment {
  readonly hosts: Host[] = [];
  readonly writer: Writer;
  readonly failover: Failover;
  readonly home: string;
  /** By host: where its health endpoints are. */
  readonly healthPorts = new Map<Host, number>();
  /** By host. The first one leads to its database. */
  readonly paths = new Map<Host, CuttablePath[]>();
  readonly #ports: number[] = [];

  private constructor(
    readonly options: ClusterOptions,
    readonly ensemble: ProcessEnsemble,
    readonly client: Client,
  ) {
    this.failover = new Failover(client);
    this.writer = new Writer(options.database, []);
    this.home = makeHome(options.parentDirectory);
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const ensemble = await startEnsemble();
    const client = await Client.connect({
      connect: serversAt(ensemble.clientPorts),
      sessionTimeoutMs: 60_000,
      logger: () => undefined,
    });
    const cluster = new Cluster(options, ensemble, client);
    try {
      for (const id of ['db-1', 'db-2', 'db-3']) await cluster.#add(id);
      await cluster.healthy();
      await cluster.writer.progress();
    } catch (cause) {
      const logs = cluster.logs();
      await cluster.stop();
      throw new Error(`the cluster did not start: ${String(cause)}\n${logs}`, { cause });
    }
    return cluster;
  }

  get servers(): string {
    return serversAt(this.ensemble.clientPorts);
  }

  async takePort(): Promise<number> {
    this.#ports.push(...(await takeFreePorts(PORTS, 1)));
    return this.#ports.at(-1)!;
  }

  async #add(id: string): Promise<void> {
    const { database, hasPaths, sessionTimeoutMs, settings } = this.options;
    const [port, healthPort] = [await this.takePort(), await this.takePort()];
    const directory = makeHostDirectory(this.home, id);
    const targets = [port, healthPort, ...this.ensemble.clientPorts];
    const paths = hasPaths ? await Promise.all(targets.map((target) => CuttablePath.to(target))) : [];
    const [outerPort, outerHealthPort, ...serverPorts] = hasPaths ? paths.map((path) => path.port) : targets;
    writeFileSync(join(directory, 'secret'), 'a secret of the three agents\n');
    const config = {
      id,
      address: `127.0.0.1:${outerPort}`,
      listen: `127.0.0.1:${healthPort}`,
      sessionTimeoutMs,
      // Faults follow each other faster than the quarantine allows.
      failoversMax: 1_000_000,
      failsafe: { secretFile: 'secret', address: `127.0.0.1:${outerHealthPort}` },
      [database.name]: database.prepare(directory, port),
      ...settings,
    };
    const file = join(directory, 'agent.yaml');
    writeFileSync(file, JSON.stringify(config));
    const command = [
      ...CORRAL,
      'failover',
      'run',
      GROUP,
      '--driver',
      database.name,
      '--config',
      file,
      '--server',
      serversAt(serverPorts),
    ];
    const host = new Host(id, database, directory, port, [new Daemon(command, join(directory, 'agent.log'))]);
    this.hosts.push(host);
    this.paths.set(host, paths);
    this.healthPorts.set(host, healthPort);
    host.start();
    this.writer.add(port);
  }

  status(): Promise<GroupStatus> {
    return this.failover.status(GROUP, { timeoutMs: 10_000 });
  }

  /** The HTTP status of an agent's endpoint. */
  async health(host: Host, path: string): Promise<number> {
    const response = await fetch(`http://127.0.0.1:${this.healthPorts.get(host)}${path}`, {
      signal: AbortSignal.timeout(10_000),
    });
    await response.text();
    return response.status;
  }

  async healthy(): Promise<Host> {
    const look = async (): Promise<Host | GroupStatus> => {
      const status = await this.status();
      const primary = this.hosts.find(({ id }) => id === status.active?.id);
      const isWhole =
        status.replication?.members.length === 3 &&
        status.candidates.every((each) => (each.problem ?? each.ineligible) === undefined);
      if (primary === undefined || !isWhole) return { ...status, transitions: [] };
      // The report of a killed agent stands until its session expires, so each agent is asked as well.
      const answers = await Promise.all(
        this.hosts.map((host) => this.health(host, host === primary ? '/primary' : '/replica')),
      );
      return answers.every((answer) => answer === 200) ? primary : { ...status, transitions: [] };
    };
    const paced = async () => (await new Promise((resolve) => setTimeout(resolve, 200)), look());
    return (await until('a primary and two standbys', paced, (seen) => seen instanceof Host, WAIT_MS_MAX)) as Host;
  }

  switchover(_from: Host, to: Host): Promise<unknown> {
    return this.failover.switchover(GROUP, { to: to.id, timeoutMs: WAIT_MS_MAX });
  }

  /** The last lines of each agent. */
  logs(): string {
    const tail = ({ agent, id }: Host): string =>
      `--- ${id}\n${readFileSync(agent.log, { encoding: 'utf8', flag: 'a+' }).split('\n').slice(-25).join('\n')}`;
    return this.hosts.map(tail).join('');
  }

  async stop(): Promise<void> {
    this.writer.stop();
    await Promise.all(this.hosts.map((host) => host.kill()));
    await Promise.all([...this.paths.values()].flat().map((path) => path.close()));
    await this.client.close();
    await this.ensemble.stop();
    returnPorts(this.#ports);
    if (process.env['CORRAL_KEEP_DATABASES'] !== '1')
      rmSync(this.home, { recursive: true, force: true, maxRetries: 5 });
  }
}

export const serversAt = (ports: readonly (number | undefined)[]): string =>
  ports.map((port) => `127.0.0.1:${port}`).join(',');
