import type { StartedProcess } from '@corral/agent/internal';
import type { Timers } from '@corral/client';
import { ExitCode } from '../command.js';
import type { GuardMessage } from './guard-message.js';

export interface GuardedCommandParts {
  readonly timers: Omit<Timers, 'defer'>;
  readonly start: () => StartedProcess;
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

  /** Sends SIGTERM, and SIGKILL after the delay. No command starts after this. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#child?.signalAll('SIGTERM');
    this.#parts.timers.setTimeout(() => this.#child?.signalAll('SIGKILL'), this.#killDelayMs);
  }

  #start(): StartedProcess {
    const child = this.#parts.start();
    void child.exited.then(({ code }) => {
      if (this.#isStopped) child.signalAll('SIGKILL');
      this.#parts.onExit(this.#isStopped ? ExitCode.wrapperFailure : code);
    });
    return child;
  }
}
