import { RunningProgram } from '../../../harness/running-program.js';

/** `greeter.ts` as a process. */
export class GreeterProcess {
  readonly #program: RunningProgram;
  readonly port: number;

  private constructor(program: RunningProgram, port: number) {
    this.#program = program;
    this.port = port;
  }

  /** Starts the process, and returns when it listens. */
  static async start(): Promise<GreeterProcess> {
    const program = new RunningProgram('test/dist/system/e2e/nest/greeter.js', []);
    const [, port] = await program.untilOutput(/greeter at (\d+)/);
    return new GreeterProcess(program, Number(port));
  }

  get pid(): number {
    return this.#program.pid;
  }

  signal(signal: NodeJS.Signals): void {
    this.#program.signal(signal);
  }

  async stop(): Promise<void> {
    await this.#program.kill();
  }
}
