// Generated from corral/config/v1/config.proto by config/tooling/proto-types.js. Do not edit.

export interface Acknowledgement {
  subscribers?: number;
  acknowledged?: number;
  reached?: boolean;
  lagging?: readonly string[];
  failed?: readonly Failure[];
  summary?: string;
  rollbackTo?: number;
  superseded?: number;
  delivered?: number;
}

export interface Applied {
  revision?: string;
  error?: string;
  harmful?: boolean;
  unconfirmed?: boolean;
}

export interface Change {
  profile?: string;
  name?: string;
  format?: string;
  content?: string;
  encrypted?: boolean;
  delete?: boolean;
}

export interface Document {
  name?: string;
  format?: string;
  content?: string;
}

export interface EffectiveConfig {
  revision?: string;
  release?: number;
  defaultsRelease?: number;
  valuesJson?: string;
  documents?: readonly Document[];
  stale?: boolean;
}

export interface Failure {
  instance?: string;
  error?: string;
}

export interface Fence {
  path?: string;
  token?: number;
}

export interface PublishResponse {
  release?: number;
  acknowledgement?: Acknowledgement | null;
  staged?: boolean;
  strategySkipped?: string;
  warnings?: readonly string[];
}

export interface RemoveResponse {
  release?: number;
}

export interface Rollout {
  stages?: readonly Stage[];
}

export interface RolloutProgress {
  release?: number;
  status?: string;
  stage?: number;
  stages?: number;
  selected?: number;
  applied?: number;
  reason?: string;
}

export interface RolloutResponse {
  release?: number;
}

export interface Stage {
  name?: string;
  percent?: number;
  labels?: { [key: string]: string };
  soakMs?: number;
  gate?: string;
  gateTimeoutMs?: number;
  manual?: boolean;
}

export interface Target {
  namespace?: string;
  application?: string;
  profiles?: readonly string[];
  instance?: string;
  labels?: { [key: string]: string };
}

export interface Wait {
  share?: number;
  timeoutMs?: number;
}
