/** For Corral's own packages: it may change in any release. */
export { subscribeDirect } from './direct/subscription.js';
export { subscribeRemote } from './remote/subscription.js';
