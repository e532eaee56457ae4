import { loadTlsFiles } from '@corral/net';
import type { ConnectionOptions } from 'node:tls';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { adminTlsOf } from '../../configuration/tls-problems.js';
import type { TlsSettings } from '../../configuration/tls-settings.js';
import { localHostOf } from './listen-with-retry.js';

/** Where a program on this machine reaches a port of the server that a configuration is for. */
export interface LocalPort {
  readonly host: string;
  readonly port: number;
  /** The server's own certificate serves as the client's, too. Undefined: the port is without TLS. */
  readonly tls: ConnectionOptions | undefined;
}

/** Returns how a program on this machine reaches the admin port. @throws TlsFilesError */
export function localAdminPort(config: CoordinatorConfig): LocalPort {
  const { adminAddress, adminHttpsEnabled, adminPort } = config;
  const tls = adminHttpsEnabled ? ownCertificate(adminTlsOf(config)) : undefined;
  return { host: localHostOf(adminAddress), port: adminPort, tls };
}

/** Returns how a program on this machine reaches the client port. @throws TlsFilesError */
export function localClientPort(config: CoordinatorConfig): LocalPort {
  const {
    clientAddress,
    clientPort,
    clientTlsAddress = clientAddress,
    clientTlsPort,
    plainClientsEnabled,
    tls,
  } = config;
  if (plainClientsEnabled || clientTlsPort === undefined) {
    return { host: localHostOf(clientAddress), port: clientPort, tls: undefined };
  }
  return { host: localHostOf(clientTlsAddress), port: clientTlsPort, tls: ownCertificate(tls) };
}

/** The certificate of the server names the host that others use, so its name is not checked. */
function ownCertificate(tls: TlsSettings): ConnectionOptions {
  const { credentials } = loadTlsFiles({ ...tls, certFile: tls.certFile ?? '' });
  return { ...credentials, rejectUnauthorized: false };
}
