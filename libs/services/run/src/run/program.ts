import type { Variables } from '@corral/sdk/internal';
import { type HostClock, pauseUnlessAborted, withLimit } from '@corral/timing';
import { withOutput } from '../process/output-tail.js';
import type { StartedProcess } from '../process/processes.js';
import type { ProcessExit } from '../process/supervised-process.js';
import type { RunOptions } from './options.js';
import { failureOf, type ProgramMonitor } from './program-monitor.js';

const POLL_MS = 200;
const RELOAD_MS_MAX = 30_000;

export interface ProgramParts {
  readonly options: Pick<
    RunOptions,
    'check' | 'command' | 'host' | 'loadCheck' | 'logger' | 'reload' | 'stopSignal' | 'timing'
  >;
  readonly monitor: ProgramMonitor | undefined;
  /** A server is meant to keep running, so it fails even by exiting with 0. */
  readonly isServer: boolean;
  readonly sharesTerminal: boolean;
  readonly keepsOutput: boolean;
  /** Called when the process has exited and no change is responsible for that. */
  readonly onExit: (exit: ProcessExit) => void;
}

export interface ErrorSources {
  /** Output that fails the trial. */
  readonly errorPattern?: RegExp | undefined;
  /** What the program has written to log files since the trial began; `errorPattern` applies to it too. */
  readonly readLogs?: (() => string) | undefined;
}

export interface Trial extends ErrorSources {
  readonly timeoutMs: number;
  readonly minHealthyMs: number;
  /** Called after each failed check, once the process is old enough to handle signals. */
  readonly whileFailing?: () => Promise<void>;
}

/** Represents the program across its restarts. A sidecar's program has no process, only a check and a way to reload. */
export class Program {
  readonly #parts: ProgramParts;
  readonly #clock: HostClock;
  #process: StartedProcess | undefined;
  #exitOnTrial: ProcessExit | undefined;
  /** Aborts when the process exits. */
  #alive = new AbortController();
  /** While this flag is set, an exit counts as a result of the change, and does not end the run. */
  #isChanging = false;
  #isStopping = false;
  #hasFault = false;
  #loadMs = 0;

  constructor(parts: ProgramParts) {
    this.#parts = parts;
    this.#clock = parts.options.host.clock;
  }

  get isRunning(): boolean {
    return this.#process !== undefined && this.#process.exit === undefined;
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** The end of what the process has printed since its start or last reload. */
  get output(): string {
    return this.#process?.output.text ?? '';
  }

  /** How the last process has exited, if it has. */
  get exit(): ProcessExit | undefined {
    return this.#process?.exit;
  }

  /** Whether the last process was a command that has done its work. */
  get hasFinished(): boolean {
    return this.exit?.code === 0 && !this.#parts.isServer;
  }

  /**
   * Whether the program may be started again on an earlier release. That is safe only for a server, and only servers are checked,
   * registered or reloaded. Any other command may already have had effects.
   */
  get canFallBack(): boolean {
    const { check, reload } = this.#parts.options;
    return this.#parts.isServer || check !== undefined || (reload.kind !== 'restart' && reload.kind !== 'none');
  }

  /** Whether there was a crash or a failed trial that the subscription may not have reported. */
  get hasFault(): boolean {
    return this.#hasFault;
  }

  /** The longest time that the program has needed to pass its check after a start or a reload. */
  get loadMs(): number {
    return Math.max(this.#loadMs, this.#parts.monitor?.firstPassMs ?? 0);
  }

  /** Whether the program is monitored, and has passed its check without turning unhealthy or draining since. */
  get isInService(): boolean {
    return this.#parts.monitor?.isInService === true;
  }

  /** Forgets the fault, unless the process is down. */
  clearFault(): void {
    if (this.exit === undefined) this.#hasFault = false;
  }

  start(variables: Variables): void {
    const { keepsOutput, onExit, options, monitor, sharesTerminal } = this.#parts;
    if (options.command === undefined) return;
    const env = { ...variables, ...process.env };
    const alive = (this.#alive = new AbortController());
    this.#isStopping = false;
    this.#process = options.host.processes.start(options.command, {
      env,
      sharesTerminal,
      keepsOutput,
      endsWithSupervisor: true,
    });
    void this.#process.exited.then((exit) => {
      if (!this.#isStopping && !this.hasFinished) this.#hasFault = true;
      alive.abort();
      monitor?.leave();
      if (!this.#isChanging) onExit(exit);
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.signal(signal);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<ProcessExit | undefined> {
    const { stopSignal, timing } = this.#parts.options;
    this.#isStopping ||= this.exit === undefined;
    return this.#process?.stop(stopSignal ?? signal, timing.stopTimeoutMs);
  }

  /** Registers the program once it is healthy. */
  async enter(): Promise<void> {
    if (this.exit === undefined) await this.#parts.monitor?.enter();
  }

  async drain(skip: AbortSignal, reason?: string): Promise<void> {
    if (this.exit !== undefined) return;
    await withLimit(this.#clock, Infinity, [skip, this.#alive.signal], async (over) =>
      this.#parts.monitor?.drain(over, reason),
    );
  }

  /** Runs a change that may stop or crash the process. If there is no process afterwards, the run ends. */
  async changing(change: () => Promise<void>): Promise<void> {
    this.#isChanging = true;
    try {
      await change();
    } finally {
      this.#isChanging = false;
      if (this.exit !== undefined) this.#parts.onExit(this.exit);
    }
  }

  /** Records that the user has signalled the process, so that its exit is not blamed on a change. */
  interrupted(): void {
    this.#isChanging = false;
  }

  async reload(signal: AbortSignal): Promise<void> {
    const { host, reload } = this.#parts.options;
    this.#process?.output.clear();
    if (reload.kind === 'signal') this.signal(reload.signal);
    if (reload.kind === 'command') await host.processes.runToEnd(reload.command, { timeoutMs: RELOAD_MS_MAX, signal });
    if (reload.kind === 'http')
      await withLimit(this.#clock, RELOAD_MS_MAX, [signal], (limit) => host.httpPost(reload.url, limit));
  }

  /** Resolves with why the check fails now, if it does. */
  failure(signal: AbortSignal): Promise<string | undefined> {
    const { check, timing } = this.#parts.options;
    return failureOf(this.#clock, check, timing.checkTimeoutMs, signal);
  }

  /**
   * Resolves when the program has been healthy for `minHealthyMs` without a break. A check right after a signal may still be
   * answered with the old configuration, so only the whole period counts. @throws an error with the program's output
   */
  confirm(trial: Trial, signal: AbortSignal): Promise<void> {
    return this.onTrial(() => this.#confirm(trial, signal), signal);
  }

  /** Runs a test whose failure is a fault of the program. */
  async onTrial(test: () => Promise<void>, signal: AbortSignal): Promise<void> {
    try {
      await test();
    } catch (error) {
      if (!signal.aborted && !this.hasFinished) this.#hasFault = true;
      throw error;
    }
  }

  async #confirm(trial: Trial, signal: AbortSignal): Promise<void> {
    const { minHealthyMs, timeoutMs, whileFailing } = trial;
    const { check, command, loadCheck, timing } = this.#parts.options;
    if (check === undefined && command === undefined) return;
    const startedMs = this.#clock.nowMs();
    let healthySinceMs: number | undefined;
    for (;;) {
      const askedMs = this.#clock.nowMs();
      const failure =
        (await this.failure(signal)) ?? (await failureOf(this.#clock, loadCheck, timing.checkTimeoutMs, signal));
      signal.throwIfAborted();
      await this.throwIfFailed(trial);
      if (failure === undefined && healthySinceMs === undefined)
        this.#loadMs = Math.max(this.#loadMs, this.#clock.nowMs() - startedMs);
      healthySinceMs = failure === undefined ? (healthySinceMs ?? askedMs) : undefined;
      if (healthySinceMs !== undefined && askedMs - healthySinceMs >= minHealthyMs) return;
      if (failure !== undefined && this.#clock.nowMs() - startedMs >= timeoutMs) {
        throw withOutput(`not healthy within ${timeoutMs} ms (${failure})`, this.output);
      }
      if (failure !== undefined && askedMs - startedMs >= minHealthyMs) await whileFailing?.();
      await pauseUnlessAborted(this.#clock, POLL_MS, signal, this.#alive.signal);
    }
  }

  /** @throws an error with the program's output, if it has exited or reported an error */
  async throwIfFailed({ errorPattern, readLogs }: ErrorSources): Promise<void> {
    this.#exitOnTrial = this.exit;
    if (this.exit !== undefined) throw await this.errorWith(this.exit.description);
    const reported =
      errorPattern && `${this.output}\n${readLogs?.() ?? ''}`.split('\n').filter((line) => errorPattern.test(line));
    if (reported?.length) throw withOutput('the process reported an error', reported.join('\n'));
  }

  /** Whether the process has failed its trial by exiting, instead of being stopped after it. */
  get hasExitedOnTrial(): boolean {
    return this.exit !== undefined && this.exit === this.#exitOnTrial;
  }

  /** An error that ends with what the process has printed since its start or last reload. */
  async errorWith(reason: string): Promise<Error> {
    const last = this.#process;
    // Stopping waits for the last output of the process, which may still be in the pipe.
    if (this.exit !== undefined) await this.stop();
    return withOutput(reason, last?.output.text ?? '');
  }
}
