/** The rules that the console applies too. They run in browsers, so these files must import nothing that needs Node.js. */
export type { Subject } from '@corral/api/internal';
export * from '@corral/live-config/flag-settings';
export { looksSecret } from '@corral/live-config/secret-names';
export { hasRole, sectionsOf } from './access/access.js';
export { type InstanceState, stateOf } from './instance-state.js';
export { portableKeyOf } from './portable-key.js';
