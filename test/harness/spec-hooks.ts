/** Connects the harness to the Jest environment in config/tooling/jest-environment.cjs, if there is one. */

/** What the report of a failed test shows of a process. */
export interface LoggedProcess {
  readonly title: string;
  readonly output: string;
  readonly end: object | undefined;
}

interface SpecHooks {
  readonly cleanups: (() => void)[];
  readonly processes: Set<LoggedProcess>;
}

const hooks = (globalThis as { specHooks?: SpecHooks }).specHooks;

/** Runs `cleanup` after the spec file, or at exit outside Jest. A spec's `process` is a copy that never emits `exit`. */
export function atTestExit(cleanup: () => void): void {
  if (hooks === undefined) process.once('exit', cleanup);
  else hooks.cleanups.push(cleanup);
}

/** Adds the output of a process to the report of each test or hook that fails while it runs. */
export function logOnFailure(started: LoggedProcess): void {
  hooks?.processes.add(started);
}
