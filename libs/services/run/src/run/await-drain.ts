/** This module is loaded on demand, so that a run that registers nothing does not load the registry. */
export { awaitDrain, reportActivity } from '@corral/registry/internal';
