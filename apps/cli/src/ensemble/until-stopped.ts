import type { CommandHost } from '../host/command-host.js';

const STOPPING_SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/** Runs what prints until Ctrl-C, or until the reader, such as `head`, closes the pipe. */
export async function untilStopped(
  { processes }: CommandHost,
  run: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  const stopHandling = processes.onSignals(STOPPING_SIGNALS, stop);
  process.stdout.once('error', stop);
  try {
    await run(stopping.signal);
  } finally {
    stopHandling();
    process.stdout.removeListener('error', stop);
  }
}
