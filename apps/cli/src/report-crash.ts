import { inspect } from 'node:util';

/** Longer lines are source code: a line of the bundle has up to a whole file. */
const LINE_LENGTH_MAX = 1000;

/** An unexpected error with its stack and causes. */
export function crashReport(error: unknown): string {
  const lines = inspect(error)
    .split('\n')
    .map((line) => (line.length > LINE_LENGTH_MAX ? `${line.slice(0, 200).trimEnd()}…` : line));
  return `corral: internal error; please report it with this text:\n${lines.join('\n')}\n`;
}

/** Replaces Node's report of an uncaught error, which begins with the source line that threw it. */
export function reportCrashes(): void {
  process.on('uncaughtException', (error) => {
    // A running server has its own listener, which logs the error and exits.
    if (process.listenerCount('uncaughtException') > 1) return;
    process.stderr.write(crashReport(error));
    process.exit(1);
  });
}
