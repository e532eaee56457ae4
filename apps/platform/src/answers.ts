/** What the HTTP API answers, as types: the console reads it. */
export type {
  CheckResult,
  CheckResults,
  ContenderInfo,
  HoldersState,
  OwnerChanges,
  OwnerView,
  RolloutList,
  ServiceSummaries,
  ServiceSummary,
  Subscriber,
  SubscriberList,
} from '@corral/api';
export type { ChangeList, ChangeView } from './features/admin/changes/dto/change-response.dto.js';
export type { EnsembleSeries, EnsembleView, MemberView } from './features/admin/members/dto/members-response.dto.js';
export type { InstanceEvents } from './features/registry/dto/summary-response.dto.js';
export type { InstanceState } from './features/registry/history/instance-state.js';
export type { InstanceEvent } from './features/registry/history/service-history.js';
export type { Grant, Role } from './core/security/access.js';
export type { Me } from './features/admin/admin.service.js';
export type { SessionPage, SessionView } from './features/admin/sessions/dto/session-response.dto.js';
export type { WatcherList } from './features/admin/sessions/dto/watchers-response.dto.js';
export type {
  ChildPage,
  ChildView,
  DescendantCount,
  ZnodeStat,
  ZnodeState,
} from './features/admin/znodes/dto/znode-response.dto.js';
export type {
  ApplicationSummaries,
  ApplicationSummary,
  ProblemList,
  ProblemView,
  SearchMatches,
} from './features/admin/overview/dto/overview-response.dto.js';
export type { IdentityStatus } from './features/identity/dto/identity-response.dto.js';
export type { MeshStatus, ProxyStatus, ServicePolicy } from './protocols/xds/status/mesh-status.dto.js';
