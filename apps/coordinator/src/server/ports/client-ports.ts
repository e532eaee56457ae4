import { ClientListener, type ClientPort, DEFAULT_CLIENT_LIMITS, type TlsIdentity } from '@corral/net';
import type { Audit, Logger } from '@corral/primitives';
import { auditRejected } from '../../audit/audit-rejected.js';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import { acceptorOf, openIdentity } from '../security/port-tls.js';
import { listenHostOf } from './listen-with-retry.js';

/** The ports that are open, with -1 for one that is not, as ZooKeeper shows it. */
export interface ClientPortNumbers {
  readonly plainPort: number;
  readonly tlsPort: number;
}

/** The ports for clients, which share their limits. */
export interface ClientPorts extends ClientPortNumbers {
  readonly listener: ClientListener;
  /** Undefined without TLS. */
  readonly identity: TlsIdentity | undefined;
  /** Serves clients without TLS elsewhere; at the same address if `host` is undefined. Rejects when the port is not available. */
  readonly move: (to: { readonly host: string | undefined; readonly port: number }) => Promise<void>;
}

/** Loads the certificates; `listener.listen` opens the ports. @throws StartFailedError if the certificates cannot be used */
export function openClientPorts(config: CoordinatorConfig, logger: Logger, audit: Audit): ClientPorts {
  const { clientPortUnification, clientTlsPort, plainClientsEnabled, tls } = config;
  const limits = {
    ...DEFAULT_CLIENT_LIMITS,
    connectionsPerAddressMax: config.connectionsPerAddressMax,
    connectionsMax: config.connectionsMax,
    frameSizeBytesMax: config.frameBytesMax,
  };
  const hasTls = clientTlsPort !== undefined || clientPortUnification;
  const identity = hasTls ? openIdentity(tls, 'client port', logger) : undefined;
  const { handshakeTimeoutMs } = limits;
  const rejected = auditRejected(audit, 'zookeeper');
  const acceptor = identity && acceptorOf(tls, identity, { handshakeTimeoutMs, logger, rejected });
  const listener = new ClientListener({ ports: portsOf(config), tls: acceptor, limits }, logger);
  const portAt = (at: number): number => listener.ports[at] ?? -1;
  return {
    listener,
    identity,
    move: async ({ host = config.clientAddress, port }) => {
      if (plainClientsEnabled) await listener.move(0, { host: listenHostOf(host), port });
    },
    get plainPort() {
      return plainClientsEnabled ? portAt(0) : -1;
    },
    get tlsPort() {
      return clientTlsPort === undefined ? -1 : portAt(plainClientsEnabled ? 1 : 0);
    },
  };
}

function portsOf(config: CoordinatorConfig): ClientPort[] {
  const { clientAddress, clientPort, clientPortUnification, clientTlsAddress, clientTlsPort } = config;
  const accepts = clientPortUnification ? 'both' : 'plain';
  const host = listenHostOf(clientAddress);
  const tlsHost = listenHostOf(clientTlsAddress ?? clientAddress);
  return [
    ...(config.plainClientsEnabled ? [{ host, port: clientPort, accepts } as const] : []),
    ...(clientTlsPort === undefined ? [] : [{ host: tlsHost, port: clientTlsPort, accepts: 'tls' } as const]),
  ];
}
