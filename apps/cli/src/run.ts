import { runOn } from './run-on.js';

/**
 * Runs a command line (without `node` and the script), and resolves with the exit code. A server that the command has started keeps running
 * afterwards.
 */
export function run(argv: readonly string[]): Promise<number> {
  return runOn(undefined, argv);
}
