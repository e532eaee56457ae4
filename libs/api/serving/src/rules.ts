/** The rules that the console applies too. They run in browsers, so these files may import only types. */
export type { Subject } from '@corral/api/internal';
export { hasRole } from './access/access.js';
export { type InstanceState, stateOf } from './instance-state.js';
export { portableKeyOf } from './portable-key.js';
