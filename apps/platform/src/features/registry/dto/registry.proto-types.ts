// Generated from corral/registry/v1/registry.proto by config/tooling/proto-types.js. Do not edit.

export interface BatchHeartbeatResponse {
  renewed?: number;
  gone?: readonly GoneInstance[];
}

export interface Check {
  kind?: string;
  path?: string;
  serviceName?: string;
  port?: number;
  tls?: boolean;
  intervalMs?: number;
  timeoutMs?: number;
  rise?: number;
  fall?: number;
  statuses?: readonly number[];
  portName?: string;
  warningStatuses?: readonly number[];
  method?: string;
  headers?: { [key: string]: string };
  followsRedirects?: boolean;
  tlsServerName?: string;
  warnAfter?: number;
}

export interface CheckState {
  name?: string;
  health?: string;
  reason?: string;
}

export interface Delta {
  added?: readonly Instance[];
  updated?: readonly Instance[];
  removed?: readonly string[];
}

export type DeregisterResponse = Record<string, never>;

export type DeregisterStaticResponse = Record<string, never>;

export interface DrainReport {
  confirmed?: number;
  proxies?: number;
  waitingFor?: readonly ServiceCaller[];
  unconfirmable?: readonly string[];
  cacheMs?: number;
  tcpProxies?: readonly string[];
}

export interface Full {
  instances?: readonly Instance[];
}

export interface GoneInstance {
  service?: string;
  id?: string;
  reason?: string;
}

export interface HeartbeatResponse {
  ttlMs?: number;
}

export interface Instance {
  service?: string;
  id?: string;
  address?: string;
  port?: number;
  sslPort?: number;
  metadata?: { [key: string]: string };
  zone?: string;
  weight?: number;
  version?: string;
  status?: string;
  health?: string;
  registeredAtMs?: number;
  check?: Check | null;
  tags?: readonly string[];
  incarnation?: string;
  ports?: { [key: string]: number };
  checks?: readonly NamedCheck[];
  healthReason?: string;
  checkResults?: readonly CheckState[];
  host?: string;
  hostAddresses?: readonly string[];
  drain?: InstanceDrain | null;
}

export interface InstanceDrain {
  minMs?: number;
  activity?: string;
  detail?: string;
}

export interface Lease {
  leaseId?: string;
  ttlMs?: number;
  heartbeatEveryMs?: number;
}

export interface LeasedInstance {
  instance?: Instance | null;
  lease?: Lease | null;
}

export interface ListResponse {
  revision?: string;
  preserved?: boolean;
  instances?: readonly Instance[];
  stale?: boolean;
  guarded?: boolean;
}

export interface NamedCheck {
  kind?: string;
  path?: string;
  serviceName?: string;
  port?: number;
  tls?: boolean;
  intervalMs?: number;
  timeoutMs?: number;
  rise?: number;
  fall?: number;
  statuses?: readonly number[];
  portName?: string;
  warningStatuses?: readonly number[];
  name?: string;
  ttlMs?: number;
  method?: string;
  headers?: { [key: string]: string };
  followsRedirects?: boolean;
  tlsServerName?: string;
  warnAfter?: number;
}

export interface RegisterResponse {
  instance?: Instance | null;
  leaseId?: string;
  ttlMs?: number;
}

export interface RegisterStaticResponse {
  instance?: Instance | null;
}

export type ReportCallerResponse = Record<string, never>;

export type ReportCheckResponse = Record<string, never>;

export interface ServiceCaller {
  name?: string;
  host?: string;
  incarnation?: string;
  service?: string;
  kind?: string;
  revision?: string;
  state?: string;
  confirms?: boolean;
  callsInFlight?: number;
}

export interface ServiceCallers {
  service?: string;
  revision?: string;
  callers?: readonly ServiceCaller[];
  total?: number;
  gaps?: readonly string[];
}

export interface ServiceList {
  services?: readonly string[];
}

export interface WatchResponse {
  revision?: string;
  preserved?: boolean;
  full?: Full | null;
  delta?: Delta | null;
  guarded?: boolean;
  stale?: boolean;
  change?: 'full' | 'delta';
}
