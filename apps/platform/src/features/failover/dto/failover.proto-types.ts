// Generated from corral/failover/v1/failover.proto by config/tooling/proto-types.js. Do not edit.

export interface Active {
  id?: string;
  address?: string;
  token?: number;
  sinceMs?: number;
}

export interface Candidate {
  id?: string;
  priority?: number;
  address?: string;
  problem?: string;
  fencingError?: string;
  changedAtMs?: number;
  obstacle?: string;
  replication?: Replica | null;
  lag?: number;
  ineligible?: string;
  incarnation?: string;
  host?: string;
  reseed?: ReseedProgress | null;
}

export interface Condition {
  unready?: string;
  warnings?: readonly string[];
  acknowledgingCount?: number;
  notSynchronous?: string;
  timelineMax?: number;
}

export type ConfirmFencedResponse = Record<string, never>;

export interface Group {
  group?: string;
  revision?: string;
  active?: Active | null;
  candidates?: readonly Candidate[];
  transitions?: readonly Transition[];
  paused?: Paused | null;
  replication?: Replication | null;
  readiness?: Readiness | null;
  maintenance?: Maintenance | null;
}

export interface GroupList {
  groups?: readonly string[];
}

export interface HandBackPlan {
  primary?: string;
  steps?: readonly string[];
  risks?: readonly string[];
  obstacles?: readonly string[];
}

export interface Maintenance {
  askedBy?: string;
  sinceMs?: number;
  position?: Position | null;
}

export type PauseResponse = Record<string, never>;

export interface Paused {
  askedBy?: string;
  sinceMs?: number;
}

export interface Position {
  timeline?: number;
  offset?: string;
}

export interface Readiness {
  state?: string;
  reasons?: readonly string[];
  commitsBlocked?: string;
  notSynchronous?: string;
  warnings?: readonly string[];
}

export interface Replica {
  role?: string;
  position?: Position | null;
  neverPromote?: boolean;
  lagMax?: number;
  isStray?: boolean;
  isAdoptable?: boolean;
  outdatedRecord?: string;
  timelineMax?: number;
  condition?: Condition | null;
  stall?: string;
  storageProblem?: string;
}

export interface Replication {
  timeline?: number;
  synchronousCount?: number;
  members?: readonly string[];
  isFailsafe?: boolean;
}

export interface ReseedProgress {
  token?: number;
  state?: string;
  percent?: number;
  error?: string;
}

export type RestartStandbyResponse = Record<string, never>;

export type ResumeResponse = Record<string, never>;

export type StartMaintenanceResponse = Record<string, never>;

export interface Transition {
  from?: string;
  to?: string;
  cause?: string;
  askedBy?: string;
  oldActive?: string;
  beganAtMs?: number;
  activeAtMs?: number;
}
