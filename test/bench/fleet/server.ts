/** The server processes of a fleet, each of which can be killed and started again at the same address. */
import { closeSync, fstatSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { TestProcess } from '../../harness/test-process.js';

export const START_MS_MAX = 120_000;
const STOP_MS_MAX = 10_000;

export interface ServerOptions {
  readonly name: string;
  /** The port at which the server accepts clients. */
  readonly port: number;
  /** The directory for the server's data and log. */
  readonly directory: string;
  readonly program: string;
  readonly programArguments: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether it serves clients. It may reject while the server starts. */
  readonly isReady: () => Promise<boolean>;
}

/** The servers of one system. */
export interface Cluster {
  readonly servers: readonly Server[];
  readonly members: readonly Server[];
  /** The servers between the clients and the members. etcd has none. */
  readonly platforms: readonly Server[];
  leader(): Promise<Server>;
  stop(): Promise<void>;
}

/** One server process. */
export class Server {
  readonly name: string;
  readonly port: number;
  readonly directory: string;
  readonly #options: ServerOptions;
  /** The benchmark clears this field when it ends the process, so a process that has ended and is still here has crashed. */
  #process: TestProcess | undefined;
  #logOffset = 0;

  constructor(options: ServerOptions) {
    this.name = options.name;
    this.port = options.port;
    this.directory = options.directory;
    this.#options = options;
    mkdirSync(options.directory, { recursive: true });
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  get isRunning(): boolean {
    return this.#process !== undefined && this.#process.end === undefined;
  }

  start(): void {
    const { directory: cwd, environment, program, programArguments } = this.#options;
    const log = openSync(join(cwd, 'server.log'), 'a');
    this.#logOffset = fstatSync(log).size;
    this.#process = new TestProcess(program, programArguments, { cwd, environment, stdio: ['ignore', log, log] });
    closeSync(log);
  }

  /** Returns what the server has logged since its last start. */
  readLog(): string {
    return readFileSync(join(this.directory, 'server.log')).toString('utf8', this.#logOffset);
  }

  async kill(): Promise<void> {
    await this.#take()?.kill();
  }

  /** Shuts the server down gracefully. */
  async stop(): Promise<void> {
    const running = this.#take();
    running?.signal('SIGTERM');
    await running?.ended(STOP_MS_MAX);
  }

  /** @throws Error with the end of the log, if the process has ended by itself */
  checkAlive(): void {
    if (this.#process?.end !== undefined) throw this.#failure(`has ended with ${JSON.stringify(this.#process.end)}`);
  }

  /** @throws Error with the end of the log, if the process ends first or takes too long */
  async untilReady(): Promise<void> {
    const deadlineMs = performance.now() + START_MS_MAX;
    while (!(await this.#options.isReady().catch(() => false))) {
      this.checkAlive();
      if (!this.isRunning || performance.now() > deadlineMs) throw this.#failure('is not ready');
      await delay(100);
    }
  }

  #take(): TestProcess | undefined {
    const running = this.#process;
    this.#process = undefined;
    return running;
  }

  #failure(what: string): Error {
    const tail = this.readLog().slice(-2000);
    return new Error(`${this.name} ${what}; the end of its log:\n${tail}`);
  }
}

/** Starts servers that do not run, and waits until they serve. */
export async function startAll(servers: readonly Server[]): Promise<void> {
  for (const server of servers) server.start();
  await Promise.all(servers.map((server) => server.untilReady()));
}

/**
 * Restarts one platform and one member of Corral gracefully. The image contains their compiled code, but a baseline may save that only at
 * a graceful exit, so servers that are only ever killed would start more slowly than those of the image.
 */
export async function saveCompiledCode(cluster: Cluster): Promise<void> {
  const leader = await cluster.leader();
  const servers = new Set([cluster.platforms, cluster.members].map((all) => all.find((each) => each !== leader)!));
  for (const server of servers) await server.stop();
  await startAll([...servers]);
}

export async function killAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(servers.map((server) => server.kill()));
}
