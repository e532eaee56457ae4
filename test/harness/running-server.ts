/** A server process under test: its log, and how it ends. */
import { createWriteStream } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { fourLetterWord } from './four-letter-word.js';
import { type ProcessEnd, TestProcess } from './test-process.js';

/** Which server it is. */
export type ServerKind = 'apache' | 'corral';

/** What is known of a process before it is started. */
export interface ServerLaunch {
  readonly kind: ServerKind;
  readonly command: string;
  readonly arguments: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  /** The directory with `zoo.cfg`, `data/` and `server.log`. */
  readonly directory: string;
  readonly clientPort: number;
  readonly adminPort: number;
  readonly startTimeoutMs: number;
  /** Called once, when the process has ended and will not be started again by this handle. */
  readonly release: () => void;
}

/** The output of all servers, by their directory. The file lags behind it, because it is written asynchronously. */
const outputs = new Map<string, string>();

/** A started server. `stop` or `kill` must be called; otherwise it is killed when the spec file ends. */
export class RunningServer {
  readonly kind: ServerKind;
  readonly host = '127.0.0.1';
  readonly clientPort: number;
  readonly adminPort: number;
  readonly directory: string;
  readonly #process: TestProcess;
  readonly #launch: ServerLaunch;
  readonly #ended: Promise<ProcessEnd>;

  private constructor(launch: ServerLaunch) {
    this.#launch = launch;
    this.kind = launch.kind;
    this.clientPort = launch.clientPort;
    this.adminPort = launch.adminPort;
    this.directory = launch.directory;
    const log = createWriteStream(this.logFile, { flags: 'a' });
    const record = (text: string): void => {
      outputs.set(this.directory, this.log() + text);
      log.write(text);
    };
    this.#process = new TestProcess(launch.command, launch.arguments, {
      cwd: launch.directory,
      env: launch.environment,
      onOutput: record,
    });
    this.#ended = this.#process.ended().finally(() => {
      log.end();
      launch.release();
    });
  }

  /** Starts the process and returns when it answers on the client port; fails with its log when it does not. */
  static async start(launch: ServerLaunch): Promise<RunningServer> {
    const server = new RunningServer(launch);
    try {
      await server.#untilServing();
    } catch (error) {
      await server.stop('SIGKILL');
      throw error;
    }
    return server;
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** Where standard output and standard error go. */
  get logFile(): string {
    return `${this.directory}/server.log`;
  }

  /** Everything the server has written to standard output and standard error, earlier runs in the directory included. */
  log(): string {
    return outputs.get(this.directory) ?? '';
  }

  /** Set once the process has ended. */
  get ended(): ProcessEnd | undefined {
    return this.#process.end;
  }

  /** Resolves when the process ends, by whatever cause. */
  untilEnded(): Promise<ProcessEnd> {
    return this.#ended;
  }

  /** Sends the signal and waits for the end; a process that outlives `timeoutMs` is killed and reported. */
  async stop(signal: NodeJS.Signals = 'SIGTERM', timeoutMs = 10_000): Promise<ProcessEnd> {
    if (this.ended !== undefined) return this.#ended;
    this.signal(signal);
    const timeout = new AbortController();
    const end = await Promise.race([
      this.#ended,
      delay(timeoutMs, undefined, { signal: timeout.signal }).catch(() => undefined),
    ]);
    timeout.abort();
    if (end !== undefined) return end;
    this.signal('SIGKILL');
    await this.#ended;
    throw new Error(`${this.kind} did not end within ${timeoutMs} ms of ${signal}; it was killed`);
  }

  /** `kill -9`. */
  kill(): Promise<ProcessEnd> {
    return this.stop('SIGKILL');
  }

  /** Sends any signal, such as SIGSTOP, without waiting. */
  signal(signal: NodeJS.Signals): void {
    this.#process.signal(signal);
  }

  /** Starts the same command on the same directory and ports, once this process has ended. */
  async restart(): Promise<RunningServer> {
    if (this.ended === undefined) throw new Error(`${this.kind} still runs; stop it before restarting it`);
    return RunningServer.start(this.#launch);
  }

  async #untilServing(): Promise<void> {
    const deadlineMs = Date.now() + this.#launch.startTimeoutMs;
    for (;;) {
      if (this.ended !== undefined) {
        throw new Error(`${this.kind} ended during its start (${JSON.stringify(this.ended)}):\n${this.log()}`);
      }
      const answer = await fourLetterWord(this.clientPort, 'srvr', 1_000).catch(() => '');
      // Both servers answer `srvr` whatever the whitelist says; the mode is named only while requests are served.
      if (answer.includes('Mode: ')) return;
      if (Date.now() > deadlineMs) {
        throw new Error(`${this.kind} did not serve within ${this.#launch.startTimeoutMs} ms:\n${this.log()}`);
      }
      await delay(50);
    }
  }
}
