/** For Corral's own tests: it may change in any release. */
export type { Guard } from './grants/guard-message.js';
export { GuardedCommand } from './grants/guarded-command.js';
export type { CommandHost } from './host/command-host.js';
export { runOn } from './run-on.js';
