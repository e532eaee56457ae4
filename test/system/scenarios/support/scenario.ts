/** What every scenario has in common: a server, a client for the test, and processes of one program. */
import { afterAll, afterEach, beforeAll } from '@jest/globals';
import { Client } from '@corral/client';
import { until } from '../../../harness/until.js';
import {
  fourLetterWord,
  RunningProgram,
  type RunningServer,
  startApache,
  startCorral,
} from '../../../harness/index.js';
import { describeWith, needsApache, needsCorral } from '../../../harness/requirements.js';

const SERVERS = [
  { id: 'corral', name: 'Corral', needs: needsCorral, start: startCorral },
  { id: 'apache', name: 'Apache ZooKeeper', needs: needsApache, start: startApache },
];

/** `CORRAL_SCENARIOS` selects one kind of server. Corral is fast and needs only Node. */
const chosen = process.env['CORRAL_SCENARIOS'];
const servers = SERVERS.filter(({ id }) => chosen === undefined || chosen === id);

/** The tick is short, because a session lasts at least two ticks, and a scenario waits for several sessions to expire. */
const CONFIG_LINES = ['tickTime=500'];

/** A stage holds the server, the client and the processes of a scenario. */
export class Stage {
  readonly #program: string;
  readonly #running = new Set<RunningProgram>();
  #server: RunningServer | undefined;
  #client: Client | undefined;

  constructor(program: string) {
    this.#program = program;
  }

  /** The test's own client. */
  get client(): Client {
    return this.#client!;
  }

  async open(startServer: typeof startCorral): Promise<void> {
    this.#server = await startServer({ configLines: CONFIG_LINES });
    this.#client = await Client.connect(`127.0.0.1:${this.#server.clientPort}`);
  }

  async close(): Promise<void> {
    await this.#client?.close();
    await this.#server?.stop();
  }

  /** Starts a process of the program, whose first argument is the server's address. */
  start(...args: readonly string[]): RunningProgram {
    const file = `test/dist/system/scenarios/${this.#program}.js`;
    const program = new RunningProgram(file, [`127.0.0.1:${this.#server!.clientPort}`, ...args]);
    this.#running.add(program);
    void program.ended().then(() => this.#running.delete(program));
    return program;
  }

  /** Kills a process when all are at work, and resolves when the server has ended its session: by then the others have done all that they may. */
  async kill(program: RunningProgram): Promise<void> {
    const count = this.#running.size + 1;
    await this.#untilSessions(count);
    await program.stop('SIGKILL');
    await this.#untilSessions(count - 1);
  }

  /** Each program has one session, and so has the test. */
  async #untilSessions(count: number): Promise<void> {
    await until(
      `${count} sessions`,
      () => fourLetterWord(this.#server!.clientPort, 'mntr'),
      (answer) => answer.includes(`zk_global_sessions\t${count}\n`),
    );
  }

  async stopPrograms(): Promise<void> {
    await Promise.all([...this.#running].map((program) => program.stop('SIGKILL')));
  }
}

/** Declares the tests of a program once for each kind of server. `program` is its file below `test/system/scenarios`, without its ending. */
export function scenario(title: string, program: string, suite: (stage: Stage) => void): void {
  for (const { name, needs, start } of servers) {
    describeWith(`${title} on ${name}`, [needs], () => {
      const stage = new Stage(program);
      beforeAll(() => stage.open(start));
      afterEach(() => stage.stopPrograms());
      afterAll(() => stage.close());
      suite(stage);
    });
  }
}
