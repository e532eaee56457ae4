import { chmodSync, chownSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ProcessEnsemble } from '../../../harness/process-ensemble.js';
import { type Database, PASSWORD } from './databases.js';
import { type Daemon, databaseUser, descendantsOf, nameOf, signalAll } from './processes.js';

export const PORTS = { first: 24_000, last: 24_999 };

/** Starts an ensemble with a short tick, so that short sessions are granted and expire on time. */
export const startEnsemble = (): Promise<ProcessEnsemble> =>
  ProcessEnsemble.start({
    kinds: ['corral', 'corral', 'corral'],
    ports: PORTS,
    configLines: ['tickTime=250', 'initLimit=80', 'syncLimit=40', 'maxSessionTimeout=60000'],
  });

/** A directory that the database's user can reach. */
export function makeHome(parent = tmpdir()): string {
  const home = mkdtempSync(join(parent, 'corral-databases-'));
  chmodSync(home, 0o755);
  return home;
}

/** A directory that belongs to the database's user. */
export function makeOwnedDirectory(directory: string): string {
  mkdirSync(directory, { recursive: true });
  const user = databaseUser();
  if (user !== undefined) chownSync(directory, user.uid, user.gid);
  return directory;
}

export function makeHostDirectory(home: string, id: string): string {
  const directory = makeOwnedDirectory(join(home, id));
  writeFileSync(join(directory, 'password'), `${PASSWORD}\n`);
  return directory;
}

/** A database and the processes that manage it. `daemons[0]` is the agent, Patroni or Sentinel. */
export class Host {
  #frozen: number[] = [];

  constructor(
    readonly id: string,
    readonly database: Database,
    readonly directory: string,
    readonly port: number,
    readonly daemons: readonly [Daemon, ...Daemon[]],
  ) {}

  get agent(): Daemon {
    return this.daemons[0];
  }

  get databasePids(): number[] {
    return this.database.pids(this.directory);
  }

  get agentPids(): number[] {
    return this.daemons.flatMap(({ pid }) => pid ?? []);
  }

  /** The watchdog and the tools come first, so that they cannot react to the end of the others. */
  get allPids(): number[] {
    const children = this.agentPids
      .flatMap(descendantsOf)
      .sort((a, b) => Number(nameOf(b) === 'node') - Number(nameOf(a) === 'node'));
    return [...children, ...this.agentPids, ...this.databasePids];
  }

  start(): void {
    for (const daemon of this.daemons) daemon.start();
  }

  freeze(pids: readonly number[]): void {
    signalAll(pids, 'SIGSTOP');
    this.#frozen.push(...pids);
  }

  thaw(): void {
    // The database wakes before its manager, which is the worst order.
    signalAll(this.#frozen.splice(0).reverse(), 'SIGCONT');
  }

  /** Ends the host as a power cut would, except that what was written to files survives. */
  async kill(): Promise<void> {
    this.freeze(this.agentPids);
    signalAll(this.allPids, 'SIGKILL');
    this.#frozen = [];
    await Promise.all(this.daemons.map((daemon) => daemon.stop('SIGKILL')));
  }
}
