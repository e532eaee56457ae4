/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */
import type * as unserved from './status/unserved-versions.js';

export { MeshGroups } from './endpoints/mesh-groups.js';
export { MeshServices } from './endpoints/mesh-services.js';
export { type ProxyConnection, ProxyServer, type ProxyServerDependencies } from './proxy-server.js';
export type { ProxyCaller } from './proxy/proxy-caller.js';
export { NO_SECRETS, type ProxySecrets, SecretSources } from './proxy/proxy-secrets.js';
export type { ProxyFacts } from './proxy/proxy-subscriber.js';
export { authorizationIn, type Proxy, proxyOf } from './proxy/proxy.js';
export { MeshReleases } from './resources/mesh-releases.js';
export { type DiscoveryVariant, EncodedResource, useProtoOptions } from './resources/resource-encoder.js';
export type { MeshStatus, ProxyStatus, ServicePolicy } from './status/mesh-status.dto.js';
export type { UnservedVersion } from './status/unserved-versions.js';
export { ProxyMessages } from './stream/proxy-messages.js';
export type { DiscoveryMessage } from './stream/proxy-request.js';

/** Loads the search for versions without a serving instance, for `corral doctor`. */
export const loadUnservedVersions = (): Promise<typeof unserved> => import('./status/unserved-versions.js');
export { INBOUND_LISTENER } from './envoy/inbound.js';
export { OUTBOUND_LISTENER } from './envoy/listener.js';
export { upstreamListenerName } from './envoy/tcp.js';
