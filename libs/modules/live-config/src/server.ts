/** These exports are for Corral's own servers, and may change in any release. They are not in `internal.ts`, which every service loads. */
export { ConfigTable, type ConfigTableOptions } from './server/served/config-table.js';
export type { ConfigListener, ServedConfig } from './server/served/served-config.js';
export type { Questions } from './server/sessionless/held-record.js';
export type { Acknowledgement } from './layout/acknowledgement.js';
export type { Arrival, SessionlessSubscriber } from './server/sessionless/hosted-record.js';
export { SessionlessSubscribers } from './server/sessionless/sessionless-subscribers.js';
export type { HostedConnection, SubscriberRegistration } from './server/sessionless/subscriber-records.js';
