import { runOn } from './run-on.js';

/** Runs a command line (without `node` and the script), and resolves with the exit code. A server goes on running then. */
export function run(argv: readonly string[]): Promise<number> {
  return runOn(undefined, argv);
}
