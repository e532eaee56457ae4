/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */

export {
  decodeLease,
  encodeLease,
  type GrantLease,
  type HolderData,
  LeaseEndedError,
  type LeaseRecord,
  LEASES_PATH,
  type LeaseTerms,
  TooManyLeasesError,
} from './lease.js';
export { PlatformJob, type Term } from './platform-job.js';
export { type PlatformDescription, PlatformMembership } from './platform-membership.js';
