import { HistoryGapError } from '@corral/member';
import { TlsFilesError } from '@corral/net';
import { describeError, describeSystemError, errorCodeOf } from '@corral/primitives';
import {
  EpochFilesError,
  LogDamagedError,
  LogFailedError,
  ImportFailedError,
  TreeFileDamagedError,
  TreeStoreFailedError,
  TreeStoreFormatError,
} from '@corral/storage';
import type { CoordinatorConfig } from '../configuration/coordinator-config.js';
import { DirectoryInUseError } from './files/directory-lock.js';

/** The server could not start, for a reason that an operator can fix. */
export class StartFailedError extends Error {
  override readonly name = 'StartFailedError';
}

/** Errors whose messages are written for people already. */
const CLEAR_ERRORS = [
  EpochFilesError,
  LogDamagedError,
  LogFailedError,
  TreeFileDamagedError,
  TreeStoreFailedError,
  TreeStoreFormatError,
  ImportFailedError,
  DirectoryInUseError,
  HistoryGapError,
  TlsFilesError,
];

/**
 * Describes an error in a sentence for an operator. `place` is the address or path to name if the error names none. Returns `undefined` for
 * an internal error, which should be shown with its stack.
 */
export function faultInWords(error: unknown, place: string): string | undefined {
  if (error instanceof StartFailedError) return error.message;
  if (CLEAR_ERRORS.some((clear) => error instanceof clear)) return describeError(error);
  return describeSystemError(error, place);
}

/** The same as an error to throw; a bug comes back as it is. */
export function startFailureOf(error: unknown, config: CoordinatorConfig): unknown {
  const sentence = faultInWords(error, config.dataDirectory);
  return sentence === undefined ? error : new StartFailedError(sentence + remedyOf(error, config), { cause: error });
}

/** Where a second server on the same machine differs from the first. */
function remedyOf(error: unknown, { clientPort }: CoordinatorConfig): string {
  if (error instanceof DirectoryInUseError) {
    return '; to run both, set another directory: dataDir in a zoo.cfg, data.directory in a corral.yaml';
  }
  const isClientPort = errorCodeOf(error) === 'EADDRINUSE' && (error as { port?: number }).port === clientPort;
  return isClientPort ? '; to run both, set another port: clientPort in a zoo.cfg, clients.port in a corral.yaml' : '';
}
