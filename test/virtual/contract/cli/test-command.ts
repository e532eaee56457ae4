import type { Processes } from '@corral/run';
import { type CommandHost, type Guard, GuardedCommand, runOn } from '@corral/cli/internal';
import type { TestHost } from '@corral/client/testing';
import type { FakeProcess } from './fake-process.js';

const WRAPPER_FAILURE = 125;

export interface CommandSurroundings extends Pick<CommandHost, 'createConnection' | 'httpPost' | 'probes'> {
  /** The process of `corral`, and that of its guard. They share their monotonic clock. */
  readonly host: TestHost;
  readonly guardHost: TestHost;
  readonly startProcess: (command: readonly string[], env: NodeJS.ProcessEnv) => FakeProcess;
  readonly httpGet?: CommandHost['httpGet'];
}

/** One `corral` command on a simulated host. */
export class TestCommand {
  readonly host: TestHost;
  readonly guardHost: TestHost;
  /** The processes that the command has started and supervises, oldest first. */
  readonly processes: FakeProcess[] = [];
  readonly exited: Promise<number>;
  stdout = '';
  stderr = '';
  /** The exit code, once the command has ended. An error that escapes the command line is in `stderr`, with the code -1. */
  exitCode: number | undefined;
  readonly #surroundings: CommandSurroundings;
  readonly #handlers = new Set<(signal: NodeJS.Signals) => boolean>();
  #guard: Guard | undefined;

  constructor(argv: readonly string[], surroundings: CommandSurroundings) {
    const { createConnection, guardHost, host, httpPost, probes } = surroundings;
    this.#surroundings = surroundings;
    this.host = host;
    this.guardHost = guardHost;
    const { clock, random, transport } = host;
    const commandHost: CommandHost = {
      clock,
      createConnection,
      httpPost,
      probes,
      random,
      transport,
      httpGet: surroundings.httpGet ?? (() => Promise.reject(new Error('connect ECONNREFUSED'))),
      processes: this.#processes(),
      writeError: (text) => void (this.stderr += text),
      startGuard: (command, { env }) => (this.#guard = this.#startGuard(command, env)),
    };
    this.exited = runOn(commandHost, argv).then(
      (code) => (this.exitCode = code),
      (error: Error) => {
        this.stderr += error.stack;
        return (this.exitCode = -1);
      },
    );
  }

  /** The process that it started last. */
  get process(): FakeProcess {
    const last = this.processes.at(-1);
    if (last === undefined) throw new Error(`the command has started no process:\n${this.stderr}`);
    return last;
  }

  signal(signal: NodeJS.Signals): void {
    this.host.deliver(() => {
      const handled = [...this.#handlers].map((handle) => handle(signal));
      if (!handled.includes(true)) throw new Error(`the command does not handle ${signal}`);
    });
  }

  /** Does what the operating system does when `corral` is killed: the guard loses its connection. */
  onKilled(): void {
    this.#guard?.disconnect();
  }

  #start(command: readonly string[], env: NodeJS.ProcessEnv = {}): FakeProcess {
    const started = this.#surroundings.startProcess(command, env);
    this.processes.push(started);
    return started;
  }

  #processes(): Processes {
    return {
      start: (command, { env }) => this.#start(command, env),
      runToEnd: async (command, { env = {} }) => {
        const { exited, output } = this.#surroundings.startProcess(command, env);
        const { code, description } = await exited;
        if (code !== 0) throw new Error(`${description}: ${output.text}`);
        return output.text;
      },
      inspect: (pid) => this.processes.find((each) => each.pid === pid && each.exit === undefined)?.state,
      connections: () => {
        const { peers, traffic } = this.processes.at(-1) ?? {};
        return peers && { connections: peers.length, peers, ...traffic };
      },
      onSignals: (signals, handle) => {
        const handler = (signal: NodeJS.Signals): boolean => {
          if (signals.includes(signal)) handle(signal);
          return signals.includes(signal);
        };
        this.#handlers.add(handler);
        return () => void this.#handlers.delete(handler);
      },
      isForegroundJob: () => false,
      reapOrphans: async () => true,
    };
  }

  /** The real rules of a guard, in a simulated process that keeps running while `corral` is frozen. */
  #startGuard(command: readonly string[], env: NodeJS.ProcessEnv): Guard {
    const { guardHost, host } = this;
    let child: FakeProcess | undefined;
    let onExit!: (code: number) => void;
    const exited = new Promise<number>((resolve) => (onExit = (code) => host.deliver(() => resolve(code))));
    const start = (): FakeProcess => (child = this.#start(command, env));
    const warn = (message: string): void => void (this.stderr += `corral: ${message}\n`);
    const guarded = new GuardedCommand({ timers: guardHost.clock, start, warn, onExit });
    return {
      exited,
      send: (message) => guardHost.deliver(() => guarded.confirm(message)),
      signal: (signal) => guardHost.deliver(() => guarded.signal(signal)),
      disconnect: () =>
        guardHost.deliver(() => {
          guarded.stop();
          if (child === undefined) onExit(WRAPPER_FAILURE);
        }),
    };
  }
}
