/** For Corral's own packages: it may change in any release. */

export { ADJUST_OPTIONS } from './corral-options.js';
export { ELECTIONS_PATH } from './direct/direct-coordination.js';
