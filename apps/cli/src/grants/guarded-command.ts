import type { StartedProcess } from '@corral/run';
import type { Timers } from '@corral/client';
import { constants } from 'node:os';
import { ExitCode } from '../command.js';
import type { GuardMessage } from './guard-message.js';

const STOP_SIGNALS: readonly NodeJS.Signals[] = ['SIGTERM', 'SIGINT', 'SIGQUIT'];
const POLL_MS = 100;
/** A process that SIGKILL has not ended after this time belongs to another user, or hangs in the kernel. */
const KILL_MS_MAX = 1000;
const WARN_AFTER_MS = 5000;

export interface GuardedCommandParts {
  readonly timers: Omit<Timers, 'defer'>;
  readonly start: () => StartedProcess;
  /** Kills those of these processes that the guard may not signal itself, if there is a way. */
  readonly killOthers?: (pids: readonly number[]) => void;
  readonly warn: (message: string) => void;
  /** Called with the guard's exit code when the command has ended. */
  readonly onExit: (code: number) => void;
}

/**
 * The rules of a guard. It stops the command and its children when the grant has not been confirmed in time. It starts the command at
 * the first confirmation, so that there is always a deadline.
 */
export class GuardedCommand {
  readonly #parts: GuardedCommandParts;
  #child: StartedProcess | undefined;
  #killDelayMs = 0;
  #deadline: unknown;
  #isStopped = false;
  readonly #signals = new Set<NodeJS.Signals>();

  constructor(parts: GuardedCommandParts) {
    this.#parts = parts;
  }

  confirm({ heldUntilMs, killDelayMs }: GuardMessage): void {
    const { timers } = this.#parts;
    const leftMs = (): number => Math.max(heldUntilMs - timers.nowMs(), 0);
    if (this.#isStopped || (this.#child === undefined && leftMs() === 0)) return;
    this.#child ??= this.#start();
    this.#killDelayMs = killDelayMs;
    timers.clearTimeout(this.#deadline);
    this.#deadline = timers.setTimeout(() => this.stop(), leftMs());
  }

  /** Passes a signal on to the command and its children. */
  signal(signal: NodeJS.Signals): void {
    this.noteSignal(signal);
    this.#child?.signalAll(signal);
  }

  /** Records a signal that the terminal has already sent to the command and its children. */
  noteSignal(signal: NodeJS.Signals): void {
    this.#signals.add(signal);
    this.#child?.noteProcesses();
  }

  /** Sends SIGTERM, and SIGKILL after the delay. No command starts after this. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#child?.noteProcesses();
    this.#child?.signalAll('SIGTERM');
    const { killOthers, timers, warn } = this.#parts;
    timers.setTimeout(() => {
      this.#child?.signalAll('SIGKILL');
      killOthers?.(this.#child?.survivors ?? []);
    }, this.#killDelayMs);
    timers.setTimeout(() => {
      const pids = this.#child?.survivors.join(' ') ?? '';
      if (pids !== '')
        warn(
          `failed to stop the command, which may now run beside the next holder; run as root: kill -s KILL -- ${pids}`,
        );
    }, this.#killDelayMs + KILL_MS_MAX);
  }

  #start(): StartedProcess {
    const child = this.#parts.start();
    void child.exited.then(async ({ code }) => {
      const hasEndedIt = (signal: NodeJS.Signals): boolean =>
        STOP_SIGNALS.includes(signal) || code === ExitCode.signalled + constants.signals[signal];
      // If a signal has gone to the guard and the command together, the command's exit may be reported first.
      if (child.isAnyAlive || child.survivors.length > 0) await this.#pause();
      // A command that has ended by itself may have started a daemon on purpose.
      if ([...this.#signals].some(hasEndedIt)) await this.#outlast(child);
      if (this.#isStopped) child.signalAll('SIGKILL');
      // The guard's exit tells `corral` that the command has stopped, so it must be true.
      while (this.#isStopped && child.survivors.length > 0) await this.#pause();
      this.#parts.onExit(this.#isStopped ? ExitCode.wrapperFailure : code);
    });
    return child;
  }

  /**
   * A signal ends a start script at once, while the program that it has started still works, and still needs the grant. The guard only
   * waits, because it cannot know who has had the signal, and a second one would end many programs in their cleanup.
   */
  async #outlast(child: StartedProcess): Promise<void> {
    const isLeft = (): boolean => !this.#isStopped && child.survivors.length > 0;
    const { timers, warn } = this.#parts;
    const warning = timers.setTimeout(() => {
      if (!isLeft()) return;
      const pids = child.survivors.join(' ');
      const remedy = `to ask them to stop, run: kill ${pids}; to end them now, run: kill -s KILL -- ${pids}`;
      warn(`still holding until the command's children have ended; ${remedy}`);
    }, WARN_AFTER_MS);
    while (isLeft()) await this.#pause();
    timers.clearTimeout(warning);
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#parts.timers.setTimeout(resolve, POLL_MS));
  }
}
