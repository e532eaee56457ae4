/** What the HTTP API answers, as types: the console reads it. */
export type {
  CheckResult,
  CheckResults,
  ContenderInfo,
  Evacuation,
  EvacuationList,
  JobList,
  EventPage,
  EventSubject,
  HoldersState,
  InstanceChanges,
  InstanceList,
  NamedTraffic,
  OwnerChanges,
  OwnerView,
  RolloutList,
  ServiceSummaries,
  ServiceSummary,
  ServiceTraffic,
  Subscriber,
  SubscriberList,
  TimelineEvent,
  TrafficFigures,
} from '@corral/api';
export type * from './features/admin/responses.js';
export type { InstanceState } from './features/registry/history/instance-state.js';
export type { InstanceEvent, InstanceEvents } from './features/registry/history/service-history.js';
export type { Grant, Role } from '@corral/api/internal';
export type { IdentityStatus } from './features/identity/identity.service.js';
export type { MeshStatus, ProxyStatus, ServicePolicy } from '@corral/xds';
export type * from './features/tokens/responses.js';
