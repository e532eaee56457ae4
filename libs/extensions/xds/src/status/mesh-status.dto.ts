import type { AccessRule, MtlsMode } from '@corral/mesh';
import type { Reader } from '../envoy/messages.js';
import type { ProxyProcess } from '../proxy/proxy.js';

/** A connected proxy. */
export interface ProxyStatus {
  readonly id: string;
  /** Empty if it names none. */
  readonly service: string;
  /** Absent if it names none. The sidecar of `corral run --mesh` does. */
  readonly process?: ProxyProcess | undefined;
  /** `grpc` is proxyless gRPC. */
  readonly kind?: Reader | undefined;
  readonly hasIdentity: boolean;
  /** The last release that it accepted; 0 if none. */
  readonly release: number;
  readonly rejection?: { readonly release: number; readonly error: string } | undefined;
  /** Absent for gRPC, which reads its certificate from files. */
  readonly certificateExpiresAtMs?: number | undefined;
  readonly certificateError?: string | undefined;
}

/** The policy of a service, with the defaults applied. */
export interface ServicePolicy {
  readonly service: string;
  readonly mtls: MtlsMode;
  /** Whether the rules only count what they would deny. */
  readonly audit: boolean;
  /** If present, all other requests are denied. */
  readonly allow?: readonly AccessRule[] | undefined;
  /** Takes precedence over `allow`. */
  readonly deny: readonly AccessRule[];
}

/** The proxies and rules of one namespace. */
export interface MeshStatus {
  /** The release of the traffic documents that the rules come from; 0 if none. */
  readonly release: number;
  readonly rolloutRelease?: number | undefined;
  /** Why the release is invalid; the rules are then those that new proxies get. */
  readonly error?: string | undefined;
  /** Absent while identity is disabled. */
  readonly trustDomain?: string | undefined;
  /** For services without a policy. */
  readonly defaults: { readonly mtls: MtlsMode; readonly audit: boolean; readonly defaultDeny: boolean };
  readonly policies: readonly ServicePolicy[];
  readonly proxies: readonly ProxyStatus[];
}
