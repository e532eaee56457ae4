/** Starts ensembles of Apache ZooKeeper and Corral members in any composition. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../system/chaos/support/eventually.js';
import { startApache } from './apache.js';
import { startCorral } from './corral.js';
import { fourLetterWord } from './four-letter-word.js';
import { returnPorts, takeFreePorts, type PortRange } from './free-ports.js';
import type { RunningServer, ServerKind } from './running-server.js';
import { DEFAULT_PORT_RANGE, type ServerOptions } from './server-options.js';

/** The options of `ProcessEnsemble.start`. */
export interface EnsembleTestOptions {
  /** The kind of each member, starting with member 1. */
  readonly kinds: readonly ServerKind[];
  /** The members that do not vote. */
  readonly observers?: readonly number[];
  readonly ports?: PortRange;
  /** Lines added to every member's `zoo.cfg`. */
  readonly configLines?: readonly string[];
  /** The build that the Corral members run. The default is the build of this repository. */
  readonly mainFile?: string;
  readonly server?: Pick<ServerOptions, 'nodeArguments' | 'javaArguments' | 'environment'>;
  /** Returns the ports at which member `from` reaches member `to`. A test uses it to put a link between them that it can cut. */
  readonly pathTo?: (
    from: number,
    to: MemberPorts,
  ) => Promise<{ readonly quorumPort: number; readonly electionPort: number }>;
}

/** The ports at which a member listens. */
export interface MemberPorts {
  readonly id: number;
  readonly clientPort: number;
  readonly quorumPort: number;
  readonly electionPort: number;
}

interface Member extends MemberPorts {
  readonly directory: string;
  readonly serverLines: readonly string[];
  kind: ServerKind;
  server: RunningServer | undefined;
}

/** An ensemble of processes on loopback. `stop` must be called. */
export class ProcessEnsemble {
  readonly #options: EnsembleTestOptions;
  readonly #home: string;
  readonly #ports: number[];
  readonly #members: Member[] = [];
  /** Lines added to the `zoo.cfg` of members that are started from now on. */
  configLines: readonly string[];
  /** The build that Corral members run when they are next started. If it is undefined, they run the build of this repository. */
  mainFile: string | undefined;

  private constructor(options: EnsembleTestOptions, ports: number[]) {
    this.#options = options;
    this.#home = mkdtempSync(join(tmpdir(), 'corral-ensemble-'));
    this.#ports = ports;
    this.configLines = options.configLines ?? [];
    this.mainFile = options.mainFile;
  }

  /** Starts all members and returns when each of them serves. */
  static async start(options: EnsembleTestOptions): Promise<ProcessEnsemble> {
    const ports = await takeFreePorts(options.ports ?? DEFAULT_PORT_RANGE, options.kinds.length * 3);
    const ensemble = new ProcessEnsemble(options, ports);
    await ensemble.#layOut();
    try {
      await Promise.all(ensemble.#members.map((member) => ensemble.#start(member)));
    } catch (error) {
      await ensemble.stop();
      throw error;
    }
    return ensemble;
  }

  async #layOut(): Promise<void> {
    const all: MemberPorts[] = this.#options.kinds.map((_, at) => {
      const [clientPort = 0, quorumPort = 0, electionPort = 0] = this.#ports.slice(at * 3);
      return { id: at + 1, clientPort, quorumPort, electionPort };
    });
    for (const [at, ports] of all.entries()) {
      const directory = join(this.#home, String(ports.id));
      mkdirSync(join(directory, 'data'), { recursive: true });
      writeFileSync(join(directory, 'data', 'myid'), `${ports.id}\n`);
      const serverLines = await Promise.all(all.map((other) => this.#serverLine(ports.id, other)));
      this.#members.push({ ...ports, directory, serverLines, kind: this.#options.kinds[at]!, server: undefined });
    }
  }

  /**
   * Starts a member that the others do not know yet, and returns when it serves. Its own configuration lists it as a member.
   * @returns The member's id, and the line with which a `reconfig` adds it.
   */
  async addMember(kind: ServerKind): Promise<{ id: number; line: string }> {
    const id = Math.max(...this.ids) + 1;
    const ports = await takeFreePorts(this.#options.ports ?? DEFAULT_PORT_RANGE, 3);
    this.#ports.push(...ports);
    const [clientPort = 0, quorumPort = 0, electionPort = 0] = ports;
    const directory = join(this.#home, String(id));
    mkdirSync(join(directory, 'data'), { recursive: true });
    writeFileSync(join(directory, 'data', 'myid'), `${id}\n`);
    const own = `server.${id}=127.0.0.1:${quorumPort}:${electionPort}`;
    const serverLines = [...this.#members[0]!.serverLines, `${own}:observer`];
    const member = { id, clientPort, quorumPort, electionPort, directory, serverLines, kind, server: undefined };
    this.#members.push(member);
    await this.#start(member);
    return { id, line: `${own}:participant;127.0.0.1:${clientPort}` };
  }

  async #serverLine(from: number, to: MemberPorts): Promise<string> {
    const path = from === to.id ? to : ((await this.#options.pathTo?.(from, to)) ?? to);
    const role = this.#options.observers?.includes(to.id) === true ? ':observer' : '';
    return `server.${to.id}=127.0.0.1:${path.quorumPort}:${path.electionPort}${role}`;
  }

  async #start(member: Member): Promise<void> {
    const { clientPort, directory, kind, serverLines } = member;
    const start = kind === 'apache' ? startApache : startCorral;
    member.server = await start({
      ...this.#options.server,
      mainFile: this.mainFile,
      directory,
      clientPort,
      ports: this.#options.ports ?? DEFAULT_PORT_RANGE,
      configLines: ['initLimit=10', 'syncLimit=5', ...serverLines, ...this.configLines],
      startTimeoutMs: 60_000,
    });
  }

  get ids(): readonly number[] {
    return this.#members.map(({ id }) => id);
  }

  get clientPorts(): readonly number[] {
    return this.#members.map(({ clientPort }) => clientPort);
  }

  /** Returns the process of a running member. */
  server(id: number): RunningServer {
    const { server } = this.#member(id);
    if (server === undefined) throw new Error(`member ${id} does not run`);
    return server;
  }

  #member(id: number): Member {
    const member = this.#members.find((candidate) => candidate.id === id);
    if (member === undefined) throw new Error(`there is no member ${id}`);
    return member;
  }

  clientPort(id: number): number {
    return this.#member(id).clientPort;
  }

  /** Returns the ports at which a member listens. */
  ports(id: number): MemberPorts {
    return this.#member(id);
  }

  dataDirectory(id: number): string {
    return join(this.#member(id).directory, 'data');
  }

  /** Returns a member's role (leader, follower or observer), or undefined if it does not serve. */
  async mode(id: number, timeoutMs = 2_000): Promise<string | undefined> {
    const answer = await fourLetterWord(this.clientPort(id), 'srvr', timeoutMs).catch(() => '');
    return /Mode: (\S+)/.exec(answer)?.[1];
  }

  /** Returns the id of the leader. */
  async leader(): Promise<number> {
    // The first round passes a frozen member quickly. The second waits for a leader that is only slow.
    for (const timeoutMs of [2_000, 15_000]) {
      for (const id of this.ids) if ((await this.mode(id, timeoutMs)) === 'leader') return id;
    }
    throw new Error('the ensemble has no leader');
  }

  /**
   * Waits until these members serve and exactly one of them leads, and returns the leader. It waits for all, because a quorum serves before
   * the others have joined.
   */
  async untilServing(ids: readonly number[] = this.ids): Promise<number> {
    let leaders: number[] = [];
    await eventually(`members ${ids.join(', ')} serve`, async () => {
      const modes = await Promise.all(ids.map((id) => this.mode(id)));
      leaders = ids.filter((_, at) => modes[at] === 'leader');
      return leaders.length === 1 && !modes.includes(undefined);
    });
    return leaders[0]!;
  }

  /** Stops a member, with SIGTERM unless told otherwise. */
  async stopMember(id: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const member = this.#member(id);
    await member.server?.stop(signal, 20_000);
    member.server = undefined;
  }

  /** Starts a stopped member, as the same or as another kind of server; returns when it serves. */
  async startMember(id: number, kind?: ServerKind): Promise<void> {
    const member = this.#member(id);
    if (kind !== undefined) member.kind = kind;
    await this.#start(member);
  }

  /** Returns everything that the member's processes have written. */
  log(id: number): string {
    return this.server(id).log();
  }

  /** Ends all members and removes their directories. */
  async stop(): Promise<void> {
    await Promise.all(this.#members.map(async ({ server }) => server?.stop('SIGKILL')));
    returnPorts(this.#ports);
    if (process.env['CORRAL_KEEP_DIRECTORIES'] !== '1') rmSync(this.#home, { recursive: true, force: true });
  }
}
