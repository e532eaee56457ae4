export { ClientConnection } from './clients/client-connection.js';
export type { ClientHandler } from './clients/client-handler.js';
export { ClientListener, type ClientPort } from './clients/client-listener.js';
export { DEFAULT_CLIENT_LIMITS } from './clients/limits.js';
export { Traffic } from './clients/traffic.js';
export * from './four-letter-words/index.js';
export { AllowList } from './peers/allow-list.js';
export { ElectionNetwork } from './peers/election-network.js';
export { type PeerEndpoint, plainAddress } from './peers/peer-endpoint.js';
export { DEFAULT_PEER_LIMITS, type PeerLimits } from './peers/peer-limits.js';
export { QuorumLink } from './peers/quorum-link.js';
export { QuorumNetwork } from './peers/quorum-network.js';
export { PeerSecurity, type PeerTls } from './peers/security/peer-security.js';
export { Repeats } from './peers/repeats.js';
export { subjectOf } from './tls/certificate-subject.js';
export { openSslCipherOf } from './tls/cipher-suites.js';
export { guardServer } from './tls/guard-server.js';
export {
  loadTlsFiles,
  loadTrustedCertificates,
  type LoadedTlsFiles,
  type TlsCredentials,
  type TlsFiles,
} from './tls/load-tls-files.js';
export { TlsAcceptor, type TlsAcceptorOptions, type TlsRules } from './tls/tls-acceptor.js';
export { TlsFilesError } from './tls/tls-files-error.js';
export { type OnRejected, TlsIdentity } from './tls/tls-identity.js';
