/** The types of the answers that only a platform gives, for the console. */
export type { JobList } from '@corral/api';
export type { MeshStatus, ProxyStatus, ServicePolicy } from '@corral/xds';
export type * from './features/admin/responses.js';
export type { IdentityStatus } from './features/identity/identity.service.js';
export type { InstanceEvent, InstanceEvents } from './features/registry/history/service-history.js';
export type * from './features/tokens/responses.js';
