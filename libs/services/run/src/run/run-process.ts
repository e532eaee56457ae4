import { messageOf } from '@corral/primitives';
import { constants } from 'node:os';
import { FORWARDED_SIGNALS } from '../process/signals.js';
import { RunFailedError } from './errors.js';
import { stopSignalsOf } from './known-programs.js';
import type { RunOptions } from './options.js';

/**
 * Runs a process until it exits or this one is told to stop, and resolves with the exit code.
 * @throws RunFailedError
 */
export async function runProcess(options: RunOptions): Promise<number> {
  const { processes } = options.host;
  // PID 1 ignores a signal without a handler, so one that comes while the modules load is kept.
  const early: NodeJS.Signals[] = [];
  let handle = (signal: NodeJS.Signals): void => void early.push(signal);
  const stopSignals = stopSignalsOf(options.command, options.stopSignal);
  const stopHandling = processes.onSignals([...new Set([...FORWARDED_SIGNALS, ...stopSignals])], (signal) =>
    handle(signal),
  );
  try {
    if (!(await processes.reapOrphans())) {
      options.logger('warn', 'cannot reap orphaned processes as PID 1; install koffi beside Corral, or use an init');
    }
    const { Run } = await import('./run.js');
    const stop = early.find((signal) => stopSignals.includes(signal));
    if (stop !== undefined) return 128 + constants.signals[stop];
    const run = new Run(options);
    handle = (signal) => run.onSignal(signal);
    return await run.toEnd();
  } catch (error) {
    throw error instanceof RunFailedError ? error : new RunFailedError(messageOf(error));
  } finally {
    stopHandling();
  }
}
