import { KeyRingError } from '@corral/live-config';
import { TlsFilesError } from '@corral/net';
import { describeSystemError, errorCodeOf } from '@corral/primitives';
import { TokenFileError } from './core/security/token-store.js';
import type { PlatformConfig } from './core/settings/load-platform-configuration.js';
import { GrpcBindError } from './transport/grpc/grpc-transport.js';

/** The platform could not start, for a reason that an operator can fix. */
export class PlatformStartError extends Error {
  override readonly name = 'PlatformStartError';
}

/** Turns what went wrong into a sentence for the person at the terminal; a bug comes back as it is, with its stack. */
export function platformStartFailureOf(error: unknown, config: PlatformConfig): unknown {
  if (!(error instanceof Error) || error instanceof PlatformStartError) return error;
  if (error instanceof TokenFileError || error instanceof TlsFilesError || error instanceof KeyRingError) {
    const cause = error.cause instanceof Error ? `: ${error.cause.message}` : '';
    return new PlatformStartError(error.message + cause, { cause: error });
  }
  if (error.name === 'DnsBindError') return new PlatformStartError(error.message, { cause: error });
  const fault = error instanceof GrpcBindError ? error.fault : error;
  const sentence = describeSystemError(fault, `${config.httpAddress}:${config.httpPort}`);
  if (sentence !== undefined) {
    const setting = error instanceof GrpcBindError ? 'platform.grpc.port' : 'platform.http.port';
    const remedy = errorCodeOf(fault) === 'EADDRINUSE' ? `; ${setting} sets another port` : '';
    return new PlatformStartError(sentence + remedy, { cause: error });
  }
  return error instanceof GrpcBindError ? new PlatformStartError(error.message, { cause: error }) : error;
}
