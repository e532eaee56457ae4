/** How flags are read, changed and described, for Corral's console. It loads nothing that needs Node.js, and is no public API. */
export { describeFlag, describeSplit } from './values/flags/describe.js';
export { isSameRule, rulesOf, settingsOf } from './values/flags/settings.js';
export { applyFlagStep } from './values/flags/steps.js';
export type { FlagRule, FlagStep } from './values/flags/types.js';
export type { ConfigValue } from './values/tree.js';
