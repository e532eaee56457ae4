import {
  CallTimeoutError,
  ConnectionLossError,
  InvalidOptionError,
  InvalidPathError,
  NoAuthError,
  NoNodeError,
  NotEmptyError,
  ReplyTooLargeError,
  RequestTooLargeError,
  ServerError,
  SessionExpiredError,
  TlsError,
} from '@corral/client';
import { tlsMessageOf } from '@corral/client/internal';
import { CommandFailedError, UsageError } from '../command.js';

const TLS_FLAGS = { ca: '--ca-file', certificate: '--cert-file', all: '--ca-file' };

/** Errors whose messages are complete for a user. */
const COMPLETE = [
  CallTimeoutError,
  ConnectionLossError,
  ReplyTooLargeError,
  RequestTooLargeError,
  ServerError,
  SessionExpiredError,
];

/** An error of the client or of a module, as the user of a command reads it. What is unexpected stays as it is. */
export function inWords(error: unknown): unknown {
  if (error instanceof InvalidPathError) return new UsageError(error.message);
  if (error instanceof InvalidOptionError) return new CommandFailedError(error.message, { cause: error });
  if (error instanceof NotEmptyError) {
    return new CommandFailedError(`${error.message} (--recursive deletes them too)`, { cause: error });
  }
  if (error instanceof NoNodeError && error.operation.startsWith('create')) {
    return new CommandFailedError(`${error.message} (--parents creates it)`, { cause: error });
  }
  if (error instanceof NoAuthError) {
    // A wrong password is no error when a client connects.
    const remedy =
      'check the credentials of --auth-file or CORRAL_AUTH. If they are right, no role grants this path: an admin applies the roles with "corral acl close", once for each root, and lists other trees under "paths"';
    return new CommandFailedError(`${error.message}; ${remedy}`, { cause: error });
  }
  if (error instanceof TlsError) return new CommandFailedError(tlsMessageOf(error, TLS_FLAGS), { cause: error });
  // Its package is slow to load, and few commands need it.
  const isForeignZnode = error instanceof Error && error.name === 'ForeignZnodeError';
  const isComplete = isForeignZnode || COMPLETE.some((known) => error instanceof known);
  return isComplete ? new CommandFailedError((error as Error).message, { cause: error }) : error;
}

/** An invalid option of the client, with the flag in place of the option `connect`. */
export const usageErrorOf = ({ option, problem }: InvalidOptionError): UsageError =>
  new UsageError(`${option === 'connect' ? '--server' : option}: ${problem}`);
