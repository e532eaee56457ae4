export type * from './contract/config/responses.js';
export type * from './contract/config/subscription.js';
export type * from './contract/coordination/responses.js';
export type * from './contract/failover/responses.js';
export type * from './contract/registry/responses.js';
export type * from './contract/sharding/responses.js';
