import { Client } from '@corral/client';
import { Failover, type GroupStatus, type Readiness } from '@corral/failover';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessEnsemble } from '../../../harness/process-ensemble.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { GROUP, Group, type GroupOptions, type HostLayout } from './group.js';
import { type Host, startEnsemble } from './host.js';
import { Daemon, run } from './processes.js';

export const CORRAL = [process.execPath, join(repositoryRoot(), 'apps/cli/bin/corral.js')];
/** The shortest session timeout that an agent accepts. */
export const FASTEST_SESSION_TIMEOUT_MS = 5000;
export const DEFAULT_SESSION_TIMEOUT_MS = 10_000;
export const GROUP_SETTINGS = `databases/${GROUP}`;

export interface ClusterOptions extends GroupOptions {
  readonly sessionTimeoutMs: number;
  /** More settings for the agents. */
  readonly settings?: object;
  /** More settings for the section of their driver. */
  readonly driverSettings?: object;
  /** The `corral` command of the agents; by default that of this build. */
  readonly corral?: readonly string[];
}

/** A group that Corral's agents manage. */
export class Cluster extends Group<ClusterOptions> {
  readonly failover: Failover;
  readonly sessionTimeoutMs: number;
  readonly hasWatchdog = true;
  readonly restartSignal = 'SIGUSR2';
  readonly promotionText = ' promoting ';

  private constructor(
    options: ClusterOptions,
    ensemble: ProcessEnsemble,
    readonly client: Client,
  ) {
    super(options, ensemble);
    this.failover = new Failover(client);
    this.sessionTimeoutMs = options.sessionTimeoutMs;
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const ensemble = await startEnsemble();
    const client = await Client.connect({
      connect: ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join(),
      sessionTimeoutMs: 60_000,
      logger: () => undefined,
    });
    return new Cluster(options, ensemble, client).deploy();
  }

  protected prepare({ directory, healthPort, id, outerHealthPort, outerPort, port, servers }: HostLayout): Daemon {
    const { corral = CORRAL, database, sessionTimeoutMs, settings } = this.options;
    writeFileSync(join(directory, 'secret'), 'a secret of the three agents\n');
    const config = {
      id,
      address: `127.0.0.1:${outerPort}`,
      listen: `127.0.0.1:${healthPort}`,
      sessionTimeoutMs,
      // Faults follow each other faster than the quarantine allows.
      failoversMax: 1_000_000,
      failsafe: { secretFile: 'secret', address: `127.0.0.1:${outerHealthPort}` },
      [database.name]: { ...database.prepare(directory, port), ...this.options.driverSettings },
      ...settings,
    };
    const file = join(directory, 'agent.yaml');
    writeFileSync(file, JSON.stringify(config));
    return new Daemon(
      [...corral, 'failover', 'run', GROUP, '--driver', database.name, '--config', file, '--server', servers],
      join(directory, 'agent.log'),
    );
  }

  protected startManagers(): void {
    for (const host of this.hosts) host.start();
  }

  /** Runs `corral failover WORDS GROUP FLAGS`, and resolves with its output. @throws unless it exits with 0 */
  command(words: string, ...flags: string[]): Promise<string> {
    return run([...CORRAL, 'failover', ...words.split(' '), GROUP, ...flags, '--server', this.servers]);
  }

  /** Runs `corral config VERB` on the configuration with the group's settings, and waits for the agents. */
  configure(verb: string, ...args: string[]): Promise<string> {
    return run([...CORRAL, 'config', verb, GROUP_SETTINGS, ...args, '--wait', '--server', this.servers]);
  }

  status(): Promise<GroupStatus> {
    return this.failover.status(GROUP, { timeoutMs: 10_000 });
  }

  async readiness(): Promise<Readiness | undefined> {
    return (await this.status()).readiness;
  }

  protected async look(): Promise<Host | GroupStatus> {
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
  }

  switchover(_from: Host, to: Host): Promise<unknown> {
    return this.failover.switchover(GROUP, { to: to.id, timeoutMs: this.waitMsMax });
  }

  usePassword(password: string): void {
    for (const { directory } of this.hosts) writeFileSync(join(directory, 'password'), `${password}\n`);
  }

  override async stop(): Promise<void> {
    await this.client.close();
    await super.stop();
  }
}
