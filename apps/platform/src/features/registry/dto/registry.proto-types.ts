// Generated from corral/registry/v1/registry.proto by config/tooling/proto-types.js. Do not edit.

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

export interface Full {
  instances?: readonly Instance[];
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

export interface ListResponse {
  revision?: string;
  preserved?: boolean;
  instances?: readonly Instance[];
  stale?: boolean;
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

export interface WatchResponse {
  revision?: string;
  preserved?: boolean;
  full?: Full | null;
  delta?: Delta | null;
  stale?: boolean;
  change?: 'full' | 'delta';
}
