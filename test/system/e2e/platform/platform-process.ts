/** A `corral` process under test that runs a platform, alone or beside a coordinator. */
import { join } from 'node:path';
import { repositoryRoot } from '../../../harness/repository.js';
import { TestProcess } from '../../../harness/test-process.js';

const MAIN_FILE = join(repositoryRoot(), 'apps/cli/bin/corral.js');

/** How a process is started. */
export interface PlatformStart {
  /** The arguments after `corral`. */
  readonly commandLine: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly directory?: string;
  /** The build to run. The default is the build of this repository. */
  readonly mainFile?: string | undefined;
  /** The arguments for `node` itself. */
  readonly nodeArguments?: readonly string[];
}

/** Any free port for each listener. */
export const ANY_PORTS = {
  CORRAL_PLATFORM_HTTP_PORT: '0',
  CORRAL_PLATFORM_GRPC_PORT: '0',
  CORRAL_PLATFORM_DNS_PORT: '0',
};

/** A started process. */
export class PlatformProcess {
  readonly #process: TestProcess;

  private constructor({
    commandLine,
    environment,
    directory,
    nodeArguments = [],
    mainFile = MAIN_FILE,
  }: PlatformStart) {
    this.#process = new TestProcess(process.execPath, [...nodeArguments, mainFile, ...commandLine], {
      environment: { CORRAL_PLATFORM_LOG_FORMAT: 'text', ...environment },
      cwd: directory,
    });
  }

  /** Starts the process, and returns when the platform has printed its address. */
  static async start(start: PlatformStart): Promise<PlatformProcess> {
    const started = new PlatformProcess(start);
    try {
      await started.untilOutput(/platform at http/);
      return started;
    } catch (error) {
      // The process is killed, because it would keep the tests from ending.
      await started.stop('SIGKILL');
      throw error;
    }
  }

  /** Runs the process until it ends. Use it for starts that are refused. */
  static async run(start: PlatformStart): Promise<{ readonly code: number | null; readonly output: string }> {
    const started = new PlatformProcess(start);
    return { code: (await started.#process.ended()).code, output: started.output };
  }

  get output(): string {
    return this.#process.output;
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** Where HTTP is served. */
  get url(): string {
    return this.#find(/platform at (https?:\S+?),/);
  }

  /** Where gRPC is served. */
  get grpcAddress(): string {
    return this.#find(/gRPC at (\S+)/);
  }

  get consulAddress(): string {
    return this.#find(/Consul API at (\S+)/);
  }

  /** The port of the coordinator in the same process. */
  get clientPort(): number {
    return Number(this.#find(/serving ZooKeeper clients at \S+:(\d+)/));
  }

  /** Resolves when the output of the process matches the pattern. */
  async untilOutput(pattern: RegExp): Promise<void> {
    await this.#process.untilOutput(pattern);
  }

  /** Sends a signal, waits for the process to end, and returns its exit code. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    return (await this.#process.stop(signal)).code;
  }

  #find(pattern: RegExp): string {
    const found = pattern.exec(this.output)?.[1];
    if (found === undefined) throw new Error(`${String(pattern)} is not in the output:\n${this.output}`);
    return found;
  }
}
