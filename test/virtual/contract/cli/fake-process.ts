import { OutputTail, type ProcessExit, type StartedProcess } from '@corral/run';
import type { HostClock } from '@corral/timing';
import { constants } from 'node:os';

/** What a fake program does when it starts. By default, it runs until a signal ends it. */
export type FakeProgram = (process: FakeProcess) => void;

let lastPid = 1000;

/** A process in virtual time. Its children are only numbers. */
export class FakeProcess implements StartedProcess {
  readonly pid = ++lastPid;
  readonly output = new OutputTail();
  readonly exited: Promise<ProcessExit>;
  readonly startedAtMs: number;
  /** The signals that the process has received while it ran. */
  readonly signals: { readonly signal: NodeJS.Signals; readonly atMs: number }[] = [];
  /** The signal handlers. A signal without a handler ends the process. */
  readonly handlers: Partial<Record<NodeJS.Signals, () => void>> = {};
  state = { children: [] as readonly number[], isReceptive: true };
  /** The addresses of the callers that have a connection open; `undefined` where the system does not list connections. */
  peers: readonly string[] | undefined;
  /** What the traffic of those connections shows. It is absent on a machine without `ss`. */
  traffic: { readonly calls?: number; readonly isOnlyPolled?: boolean } | undefined;
  /** How many health checks the process has passed. */
  checkCount = 0;
  exit: ProcessExit | undefined;
  endedAtMs: number | undefined;
  #resolve!: (exit: ProcessExit) => void;

  /** `clock` is the test's, so that the times of all processes can be compared. */
  constructor(
    readonly command: readonly string[],
    readonly env: NodeJS.ProcessEnv,
    readonly clock: HostClock,
  ) {
    this.startedAtMs = clock.nowMs();
    this.exited = new Promise((resolve) => (this.#resolve = resolve));
  }

  // A fake process has no children.
  readonly survivors = [];
  readonly observeProcesses = (): void => undefined;
  readonly noteProcesses = (): void => undefined;

  get isAnyAlive(): boolean {
    return this.exit === undefined;
  }

  exitWith(code: number, lastWords = ''): void {
    this.output.add(lastWords);
    this.#end(code, `exited with code ${code}`);
  }

  signal(signal: NodeJS.Signals): void {
    if (this.exit !== undefined) return;
    this.signals.push({ signal, atMs: this.clock.nowMs() });
    const handler = signal === 'SIGKILL' ? undefined : this.handlers[signal];
    if (handler === undefined) this.#end(128 + constants.signals[signal], `was ended by ${signal}`);
    else handler();
  }

  signalAll(signal: NodeJS.Signals): void {
    this.signal(signal);
  }

  stop(signal: NodeJS.Signals, timeoutMs: number): Promise<ProcessExit> {
    this.signal(signal);
    this.clock.setTimeout(() => this.signal('SIGKILL'), timeoutMs);
    return this.exited;
  }

  #end(code: number, how: string): void {
    if (this.exit !== undefined) return;
    this.endedAtMs = this.clock.nowMs();
    this.#resolve((this.exit = { code, description: `${this.command[0]} ${how}`, hasStarted: true }));
  }
}
