import { isatty } from 'node:tty';
import { ownProcess } from './process-table.js';

/** Signals that a supervised process gets when its supervisor gets them. */
export const FORWARDED_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

/** Handles signals until the returned function is called. */
export function onSignals(signals: readonly NodeJS.Signals[], handle: (signal: NodeJS.Signals) => void): () => void {
  for (const signal of signals) process.on(signal, handle);
  return () => {
    for (const signal of signals) process.removeListener(signal, handle);
  };
}

/**
 * Whether this process runs in the foreground of a terminal. Its child must then stay in its process group: Node.js can make a
 * new group only together with a new session, which has no terminal.
 */
export function isForegroundJob(): boolean {
  if (![0, 1, 2].some((fd) => isatty(fd))) return false;
  const own = ownProcess();
  return own === undefined || own.foreground === own.group;
}

/** A terminal sends these to its whole foreground group, so a child that shares the terminal has already got them. */
export const isKeyboardSignal = (signal: NodeJS.Signals): boolean =>
  (signal === 'SIGINT' || signal === 'SIGQUIT') && isForegroundJob();
