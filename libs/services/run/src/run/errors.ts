/** The run cannot start or continue. The message is complete for a user. */
export class RunFailedError extends Error {
  override readonly name = 'RunFailedError';

  /** @param exitCode 125 for a failure of Corral, otherwise that of the process */
  constructor(
    message: string,
    readonly exitCode = 125,
  ) {
    super(message);
  }
}
