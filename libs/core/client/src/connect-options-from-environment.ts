import { decodeText } from '@corral/primitives';
import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { InvalidOptionError } from './errors/connection-errors.js';
import type { ClientOptions } from './options.js';
import { type AuthInfo, parseCredentials } from './session/credentials.js';

const SERVER_DEFAULT = '127.0.0.1:2181';

/** How to reach an ensemble, and to authenticate to it. */
export interface ConnectOptions extends ClientOptions {
  readonly auth: readonly AuthInfo[];
  /** Returns the TLS options. It reads the files at each connection, so that renewed certificates are used. */
  readonly tls?: () => ConnectionOptions;
}

/**
 * Reads the variables that `corral init --production` writes for each program. An empty variable counts as absent.
 *
 * - `CORRAL_SERVER` is the connect string. Default: `127.0.0.1:2181`.
 * - `CORRAL_AUTH` has the credentials.
 * - `CORRAL_CA_FILE` names the CA of the servers, and turns on TLS.
 * - `CORRAL_CERT_FILE` names a client certificate with its key.
 *
 * @throws InvalidOptionError that names the variable
 */
export function connectOptionsFromEnvironment(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): ConnectOptions {
  const value = (name: string): string | undefined => environment[name] || undefined;
  const auth = value('CORRAL_AUTH');
  const caFile = value('CORRAL_CA_FILE');
  const certFile = value('CORRAL_CERT_FILE');
  if (certFile !== undefined && caFile === undefined) {
    throw new InvalidOptionError('CORRAL_CERT_FILE', 'needs CORRAL_CA_FILE, the CA of the servers');
  }
  const tls = (): ConnectionOptions => {
    const own = certFile === undefined ? undefined : read('CORRAL_CERT_FILE', certFile);
    return { ca: read('CORRAL_CA_FILE', caFile ?? ''), ...(own !== undefined && { cert: own, key: own }) };
  };
  return {
    connect: value('CORRAL_SERVER') ?? SERVER_DEFAULT,
    auth: auth === undefined ? [] : parseCredentials('CORRAL_AUTH', auth),
    ...(caFile !== undefined && { tls }),
  };
}

function read(variable: string, file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (cause) {
    throw new InvalidOptionError(variable, (cause as Error).message, { cause });
  }
}
