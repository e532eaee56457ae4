/** The settings that secure a member and a platform. `corral cluster` and `corral init --production` both begin with them. */
import { isIP } from 'node:net';

export type Settings = Readonly<Record<string, unknown>>;

/** Where a server listens, and where it has its files. */
export interface ServerLayout {
  readonly address: string;
  /** The directory with the certificates, the tokens and the keys. */
  readonly directory: string;
  /** The directory with the ensemble's secret and the platform's login. */
  readonly secretsDirectory: string;
  readonly dataDirectory: string;
}

export interface SecuredMember {
  readonly serverId: number;
  readonly clientPort: number;
  readonly superDigest: string;
  readonly members: Settings;
  readonly admin: Settings;
}

export function memberSettings(
  { address, dataDirectory, directory, secretsDirectory }: ServerLayout,
  { admin, clientPort, members, serverId, superDigest }: SecuredMember,
): Settings {
  return {
    data: { directory: dataDirectory },
    clients: {
      plainEnabled: false,
      tlsPort: clientPort,
      tlsAddress: address,
      requestsPerSecondMax: 20_000,
      bytesPerSecondMax: 100_000_000,
    },
    tls: { certFile: `${directory}/tls.pem`, caFile: `${directory}/ca.pem` },
    members,
    ensemble: {
      serverId,
      secretFile: `${secretsDirectory}/ensemble-secret`,
      tlsEnabled: true,
      // Members know each other by the secret, so further ones can join from any address.
      peerAddresses: ['*'],
      reconfigEnabled: true,
    },
    security: { superDigest },
    admin,
    audit: { enabled: true },
  };
}

export function platformSettings(
  { address, dataDirectory, directory, secretsDirectory }: ServerLayout,
  connect: string,
  hosts: readonly string[],
): Settings {
  const certFile = `${directory}/tls.pem`;
  return {
    connect,
    connectTls: { caFile: `${directory}/ca.pem`, certFile },
    auth: { tokenFile: `${directory}/tokens.yaml`, credentialFile: `${secretsDirectory}/platform.auth` },
    tls: { certFile },
    http: { address, hostNames: hosts.filter((host) => isIP(host) === 0) },
    grpc: { address },
    config: { keyFile: `${directory}/keys.txt` },
    audit: { enabled: true, directory: `${dataDirectory}/audit` },
  };
}
