import { formatLogLine, type Logger } from '@corral/primitives';
import type { CommandHost } from './command-host.js';

/** The log of a command that keeps running, on standard error. */
export const hostLogger =
  ({ clock, writeError }: CommandHost, component: string): Logger =>
  (level, message, fields) => {
    if (level === 'debug') return;
    const time = new Date(clock.wallClockMs()).toISOString();
    writeError(formatLogLine({ time, level, component, message, fields }));
  };
