/** What the HTTP API answers, as types: the console reads it. */
export type {
  CheckResult,
  CheckResults,
  ContenderInfo,
  Evacuation,
  EvacuationList,
  EventPage,
  EventSubject,
  HoldersState,
  InstanceChanges,
  InstanceList,
  JobList,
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
export type { Grant, Role } from '@corral/serving';
export type { InstanceState } from '@corral/serving/rules';
export type { MeshStatus, ProxyStatus, ServicePolicy } from '@corral/xds';
export type * from './features/admin/responses.js';
export type { IdentityStatus } from './features/identity/identity.service.js';
export type { InstanceEvent, InstanceEvents } from './features/registry/history/service-history.js';
export type * from './features/tokens/responses.js';
