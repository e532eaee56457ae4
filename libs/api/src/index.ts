export type * from './contract/config/subscription.js';
