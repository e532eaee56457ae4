import {
  checkMemberFiles,
  type CoordinatorConfig,
  diskProblems,
  diskSpaceOf,
  localHostOf,
  placeOf,
  storageLayoutOf,
} from '@corral/coordinator';
import { loadTlsFiles, type TlsFiles } from '@corral/net';
import { isLoopback } from '@corral/primitives';
import { dirname } from 'node:path';
import type { CertificateFacts, PartialFacts, QuorumFacts, SecretFileFacts, StrangerAccess } from '../facts.js';
import { certificateFacts } from '../probes/ask-http.js';
import { secretFile } from '../probes/secret-file.js';
import { surveyAdminPort } from './admin-port.js';
import { type ClientPlace, type Credentials, surveyClientPort } from './client-port.js';
import { auditDirectoryFaults, faultsOf, ifUsable, tokenFileFaults } from './faults.js';

/** Looks at a server of this machine: its settings, its files, and its ports if it runs. */
export async function surveyCoordinator(config: CoordinatorConfig, own: Credentials): Promise<PartialFacts[]> {
  const { adminAddress, adminEnabled, adminPort, file } = config;
  const credentials = own.tls === undefined ? { ...own, ...ownCertificate(config) } : own;
  const ports = await Promise.all([
    ...clientPlaces(config).map((place) => surveyClientPort(place, credentials)),
    ...(adminEnabled ? [surveyAdminPort(localHostOf(adminAddress), adminPort, adminAddress)] : []),
  ]);
  const isExposed = ports.some((facts) => facts.ports?.some((port) => port.isExposed));
  const { aclChecksSkipped, auditEnabled } = config;
  // A member that answers reports its disks itself, and one with a full disk may not start.
  const hasAnswered = ports.some(({ members = [] }) => members.some(({ state }) => state !== undefined));
  const problems = hasAnswered ? [] : diskProblems(diskSpaceOf(config));
  const source = file ?? 'defaults';
  return [
    ...ports,
    {
      faults: [
        ...(await faultsOf(checkMemberFiles(config), source)),
        ...tokenFileFaults(config.coreTokenFile, source),
        ...(auditEnabled ? auditDirectoryFaults(config.auditDirectory, `${source} (audit.directory)`) : []),
      ],
      members: [{ place: source, members: undefined, clockOffsetMs: undefined, problems }],
      files: filesOf(config),
      certificates: certificatesOf(config),
      quorum: quorumOf(config),
      settings: file === undefined ? [] : [{ where: file, isExposed, aclChecksSkipped, auditEnabled }],
    },
  ];
}

function clientPlaces(config: CoordinatorConfig): ClientPlace[] {
  const { clientAddress, clientPort, clientPortUnification, clientTlsAddress = clientAddress, clientTlsPort } = config;
  const needsLogin = config.authenticationRequired || config.saslRequired;
  const plain: StrangerAccess = needsLogin ? 'rejected' : 'served';
  const tls: StrangerAccess = needsLogin || config.tls.clientAuth === 'need' ? 'rejected' : 'served';
  const first = { plain, tls: clientPortUnification ? tls : undefined };
  return [
    ...(config.plainClientsEnabled ? [{ address: clientAddress, port: clientPort, configured: first }] : []),
    ...(clientTlsPort === undefined
      ? []
      : [{ address: clientTlsAddress, port: clientTlsPort, configured: { plain: undefined, tls } }]),
  ].map((place) => ({ ...place, host: localHostOf(place.address) }));
}

function quorumOf({ ensemble, ...config }: CoordinatorConfig): QuorumFacts[] {
  if (ensemble === undefined) return [];
  const isExposed = ensemble.members.some(({ addresses }) => addresses.some(({ host }) => !isLoopback(host)));
  return ensemble.self.addresses.map(({ host, quorumPort }) => ({
    place: placeOf(host, quorumPort),
    isExposed,
    hasTls: config.quorumTlsEnabled || config.quorumPortUnification,
    acceptsPlain: config.quorumPortUnification || !config.quorumTlsEnabled,
    requiresSecret: config.ensembleSecretFile !== undefined && config.ensembleSecretRequired,
  }));
}

function filesOf(config: CoordinatorConfig): SecretFileFacts[] {
  const { homeDirectory, logDirectory, apacheLogDirectory, apacheSnapshotDirectory } = storageLayoutOf(config);
  const { quorumTls, tls } = config;
  const data = [...new Set([homeDirectory, dirname(logDirectory), apacheSnapshotDirectory, apacheLogDirectory])];
  const hasPassword = [config.superDigest, tls.password, quorumTls.password].some((secret) => secret !== undefined);
  return [
    ...(hasPassword ? secretFile(config.file, 'the passwords in it, such as superDigest') : []),
    ...[tls, quorumTls].flatMap((each) => [
      ...secretFile(each.keyFile ?? each.certFile, 'the private key of the server'),
      ...secretFile(each.passwordFile, 'the password of the private key'),
    ]),
    ...secretFile(config.ensembleSecretFile, 'the secret of the ensemble'),
    ...secretFile(config.saslUsersFile, 'the passwords of the users'),
    ...secretFile(config.kerberosKeytabFile, 'the Kerberos key of the server'),
    ...secretFile(config.coreTokenFile, 'who has tokens, and what for'),
    ...secretFile(config.auditDirectory, 'the audit log'),
    ...data.flatMap((directory) => secretFile(directory, 'the data of all znodes')),
  ];
}

function certificatesOf({ ensemble, quorumHostsVerified, quorumTls, tls }: CoordinatorConfig): CertificateFacts[] {
  const hosts = ensemble?.self.addresses.map(({ host }) => host) ?? [];
  return [
    ...certificateIn(tls, quorumTls.certFile === undefined && quorumHostsVerified ? hosts : []),
    ...certificateIn(quorumTls, quorumHostsVerified ? hosts : []),
  ];
}

type FilesOfPort = Omit<TlsFiles, 'certFile'> & { readonly certFile: string | undefined };

function certificateIn(files: FilesOfPort, hosts: readonly string[]): CertificateFacts[] {
  const { certFile } = files;
  if (certFile === undefined) return [];
  const loaded = ifUsable(() => loadTlsFiles({ ...files, certFile }));
  if (loaded === undefined) return [];
  const { certificate, expiresAtMs } = loaded;
  return [{ ...certificateFacts(certFile, certificate, hosts), expiresAtMs }];
}

/** The server's own certificate opens its ports to this machine's operator. */
function ownCertificate({ tls }: CoordinatorConfig): Credentials {
  const { certFile } = tls;
  const loaded = certFile === undefined ? undefined : ifUsable(() => loadTlsFiles({ ...tls, certFile }));
  return loaded === undefined ? {} : { tls: { ...loaded.credentials, rejectUnauthorized: false } };
}
