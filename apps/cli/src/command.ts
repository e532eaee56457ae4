/** The exit codes. Those from 124 on are for commands that run another command, as with `timeout` and `env`. */
export const ExitCode = {
  ok: 0,
  failure: 1,
  usage: 2,
  /** Of `corral config plan`. */
  hasChanges: 3,
  awaitsApproval: 4,
  /** A release stays in force, but what has got worse during its watch still is. */
  isSuspected: 5,
  waitTimeout: 124,
  wrapperFailure: 125,
  commandNotExecutable: 126,
  commandNotFound: 127,
  /** The signal's number is added. */
  signalled: 128,
} as const;

/** The command line is invalid; the message says what is allowed. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** The command has failed. The message explains it to the user, so no stack is printed. */
export class CommandFailedError extends Error {
  override readonly name = 'CommandFailedError';
  readonly exitCode: number;

  constructor(message: string, { exitCode = ExitCode.failure, ...options }: ErrorOptions & { exitCode?: number } = {}) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** Ends a command that has said everything with another exit code than 0. */
export class Exit extends Error {
  override readonly name = 'Exit';

  constructor(readonly exitCode: number = ExitCode.failure) {
    super(`exit code ${exitCode}`);
  }
}
