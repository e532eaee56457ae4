// Generated from corral/config/v1/config.proto by config/tooling/proto-types.js. Do not edit.

export interface Abilities {
  countsRequests?: boolean;
  validates?: boolean;
  countProblem?: string;
}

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

export interface AcknowledgementReport {
  summary?: string;
  release?: number;
  subscribers?: number;
  acknowledged?: number;
  delivered?: number;
  superseded?: number;
  reached?: boolean;
  lagging?: readonly string[];
  laggingCount?: number;
  failed?: readonly Rejection[];
  failedCount?: number;
  lost?: readonly string[];
  lostCount?: number;
  rollbackTo?: number;
}

export interface Applied {
  revision?: string;
  error?: string;
  harmful?: boolean;
  unconfirmed?: boolean;
  running?: string;
  restartPending?: boolean;
  soaked?: readonly string[];
  counts?: readonly CountAnswer[];
  abilities?: Abilities | null;
  preflight?: PreflightAnswer | null;
  restarting?: boolean;
}

export interface Change {
  profile?: string;
  name?: string;
  format?: string;
  content?: string;
  encrypted?: boolean;
  delete?: boolean;
}

export interface CountAnswer {
  key?: string;
  round?: number;
  total?: number;
  failed?: number;
  refused?: number;
  before?: RequestCounts | null;
  failedInRow?: number;
}

export interface CountQuestion {
  key?: string;
  round?: number;
}

export interface Document {
  name?: string;
  format?: string;
  content?: string;
}

export interface DocumentChange {
  profile?: string;
  name?: string;
  kind?: string;
}

export interface EffectiveConfig {
  revision?: string;
  release?: number;
  defaultsRelease?: number;
  valuesJson?: string;
  documents?: readonly Document[];
  stale?: boolean;
  soak?: SoakQuestion | null;
  preflight?: PreflightQuestion | null;
}

export interface Failure {
  instance?: string;
  error?: string;
}

export interface Fence {
  path?: string;
  token?: number;
}

export interface PreflightAnswer {
  id?: string;
  error?: string;
}

export interface PreflightInstance {
  application?: string;
  instanceId?: string;
  error?: string;
  reason?: string;
}

export interface PreflightQuestion {
  id?: string;
  config?: EffectiveConfig | null;
}

export interface PreflightReport {
  summary?: string;
  accepted?: readonly PreflightInstance[];
  rejected?: readonly PreflightInstance[];
  unknown?: readonly PreflightInstance[];
}

export interface PublishResponse {
  release?: number;
  acknowledgement?: Acknowledgement | null;
  staged?: boolean;
  strategySkipped?: string;
  warnings?: readonly string[];
}

export interface Rejection {
  instanceId?: string;
  error?: string;
}

export interface Release {
  release?: number;
  parent?: number;
  author?: string;
  comment?: string;
  createdAtMs?: number;
  rollbackOf?: number;
  staged?: boolean;
  withdrawn?: string;
  changes?: readonly DocumentChange[];
  approvedBy?: string;
  emergency?: boolean;
}

export interface ReleaseList {
  releases?: readonly Release[];
}

export interface ReleaseResult {
  release?: Release | null;
  acknowledgement?: AcknowledgementReport | null;
  strategySkipped?: string;
  warnings?: readonly string[];
}

export interface RemoveResponse {
  release?: number;
}

export interface RequestCounts {
  total?: number;
  failed?: number;
  refused?: number;
}

export interface Rollout {
  stages?: readonly Stage[];
}

export interface RolloutOutcome {
  release?: number;
  base?: number;
  outcome?: string;
  stage?: number;
  reason?: string;
  atMs?: number;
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

export interface RolloutState {
  release?: number;
  base?: number;
  stage?: number;
  status?: string;
  startedAtMs?: number;
  stageStartedAtMs?: number;
}

export interface Scope {
  namespace?: string;
  application?: string;
}

export interface ScopeStatus {
  scope?: Scope | null;
  release?: number;
  lastRelease?: number;
  rollout?: RolloutState | null;
  lastRollout?: RolloutOutcome | null;
}

export interface Soak {
  key?: string;
  level?: string;
  release?: number;
  soakMs?: number;
}

export interface SoakQuestion {
  soaks?: readonly Soak[];
  counts?: readonly CountQuestion[];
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
  confirmed?: boolean;
}

export interface WaitOptions {
  share?: number;
  timeoutMs?: number;
  confirmed?: boolean;
}
