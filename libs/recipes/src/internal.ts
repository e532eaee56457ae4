/** For Corral's own packages: it may change in any release. */

export { compareAndSet, type CompareAndSetOptions, isOvertaken } from './compare-and-set.js';
export { isLeasedPath, tokenOf } from './contenders/leased-name.js';
export { contenderNames, type ContenderView, readContender, readContenders } from './contenders/read-contenders.js';
export { FileCopy } from './file-copy.js';
export { clockedSignal } from './grant/clocked-signal.js';
export { CONFIRMATIONS_PER_INTERVAL } from './grant/session-guard.js';
export { GrantLeases, type GrantLeasesOptions, type HolderData } from './leases/grant-leases.js';
export { type GrantLease, LeaseEndedError, type LeaseTerms, TooManyLeasesError } from './leases/lease.js';
export { LocalCopy } from './local-copy.js';
export { Journal, type JournalAct, type JournalEntry } from './shared-value/journal.js';
