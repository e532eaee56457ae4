import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { PeerSecurity, type PeerTls, type TlsIdentity } from '@corral/net';
import type { Audit, Logger, ServerId } from '@corral/primitives';
import { auditRejected } from '../../audit/audit-rejected.js';
import type { CoordinatorConfig } from '../../configuration/coordinator-config.js';
import type { EnsembleConfig } from '../../configuration/ensemble-config.js';
import { quorumTlsOf } from '../../configuration/tls-problems.js';
import type { MemberMetrics } from '../../metrics/member-metrics.js';
import type { EnsembleSecret } from './ensemble-secret.js';
import { acceptorOf, openIdentity, rulesOf } from './port-tls.js';

/** A certificate with this name is a member's, whatever its host. A host that joins has it, because no member knows its address yet. */
export const MEMBER_CERTIFICATE_NAME = 'member.corral.internal';

/** What decides about it. */
export interface PeerSecurityInputs {
  readonly config: CoordinatorConfig;
  readonly ensemble: EnsembleConfig;
  readonly secret: EnsembleSecret | undefined;
  readonly metrics: MemberMetrics;
  readonly peersLogger: Logger;
  readonly audit: Audit;
}

/** How members authenticate to each other, on each port. */
export interface OpenedPeerSecurity {
  readonly quorum: PeerSecurity;
  readonly election: PeerSecurity;
  /** Undefined without TLS. */
  readonly identity: TlsIdentity | undefined;
}

/** @throws StartFailedError if the certificates cannot be used */
export function openPeerSecurity(inputs: PeerSecurityInputs): OpenedPeerSecurity {
  const { audit, config, ensemble, metrics, peersLogger: logger, secret } = inputs;
  const hasTls = config.quorumTlsEnabled || config.quorumPortUnification;
  const identity = hasTls ? openIdentity(quorumTlsOf(config), 'quorum port', logger) : undefined;
  if (identity !== undefined) metrics.certificates.push(identity);
  const common = {
    serverId: ensemble.serverId as ServerId,
    secret: secret && { key: secret.keyFor('member connections'), isRequired: secret.isRequired },
    timeoutMs: config.peerConnectTimeoutMs,
    logger,
    rejected: auditRejected(audit, 'member'),
  };
  // Each port has its own acceptor: one member may connect to both from the same port.
  const tls = (): PeerTls | undefined => identity && tlsOf(inputs, identity);
  return {
    quorum: new PeerSecurity({ ...common, port: 'quorum', tls: tls() }),
    election: new PeerSecurity({ ...common, port: 'election', tls: tls() }),
    identity,
  };
}

function tlsOf(
  { audit, config, ensemble, peersLogger: logger, secret }: PeerSecurityInputs,
  identity: TlsIdentity,
): PeerTls {
  const settings = quorumTlsOf(config);
  const hosts = ensemble.members.flatMap(({ addresses }) => addresses.map(({ host }) => host));
  if (secret?.isRequired === true) hosts.push(MEMBER_CERTIFICATE_NAME);
  const refuses = (certificate: X509Certificate): string | undefined =>
    hosts.some((host) => namesHost(certificate, host))
      ? undefined
      : `its certificate names ${certificate.subjectAltName ?? 'no host'}; allowed: a host of the server.N lines`;
  return {
    acceptor: acceptorOf(settings, identity, {
      ...(config.quorumHostsVerified ? { refuses } : {}),
      handshakeTimeoutMs: config.peerConnectTimeoutMs,
      logger,
      rejected: auditRejected(audit, 'member'),
    }),
    identity,
    rules: rulesOf(settings),
    isDialed: config.quorumTlsEnabled,
    acceptsPlain: config.quorumPortUnification || !config.quorumTlsEnabled,
    checksHosts: config.quorumHostsVerified,
  };
}

function namesHost(certificate: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host)) !== undefined;
}
