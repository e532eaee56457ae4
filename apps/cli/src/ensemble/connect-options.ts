import { type ClientOptions, connectOptionsFromEnvironment, InvalidOptionError } from '@corral/client';
import { parseCredentials } from '@corral/client/internal';
import { silentLogger } from '@corral/primitives';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import { UsageError } from '../command.js';
import { hostOf } from '../host/system-host.js';
import { readTextFile } from '../read-text-file.js';
import { type ConnectionOptions, variablesOf } from './connection-options.js';

/** What the options say, or the environment where they are silent. @throws UsageError, CommandFailedError if a file cannot be read */
export function connectOptionsOf(options: ConnectionOptions): ClientOptions {
  const { authFile, readOnly = false } = options;
  const { clock, random, transport } = hostOf(options);
  return withUsageErrors(() => ({
    ...connectOptionsFromEnvironment(environmentOf(options)),
    ...(authFile !== undefined && { auth: parseCredentials(authFile, readTextFile(authFile)) }),
    ...(transport && { transport }),
    timers: clock,
    random,
    readOnly,
    logger: silentLogger,
  }));
}

/** For connections without a client: the options of `node:tls`, or none. @throws UsageError */
export function tlsOf(options: ConnectionOptions): TlsOptions | undefined {
  return withUsageErrors(() => connectOptionsFromEnvironment(environmentOf(options)).tls?.());
}

/** Whether the user says which ensemble, and does not take the default. */
export const namesServer = (options: ConnectionOptions): boolean => Boolean(environmentOf(options)['CORRAL_SERVER']);

/** The environment, with the options in the variables that they stand for. */
function environmentOf({
  authFile,
  caFile,
  certFile,
  chosenContext,
  server,
}: ConnectionOptions): Readonly<Record<string, string | undefined>> {
  return {
    ...variablesOf({ chosenContext }),
    ...(server !== undefined && { CORRAL_SERVER: server }),
    ...(authFile !== undefined && { CORRAL_AUTH: '' }),
    ...(caFile !== undefined && { CORRAL_CA_FILE: caFile }),
    ...(certFile !== undefined && { CORRAL_CERT_FILE: certFile }),
  };
}

function withUsageErrors<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InvalidOptionError)) throw error;
    throw new UsageError(error.message, { cause: error });
  }
}
