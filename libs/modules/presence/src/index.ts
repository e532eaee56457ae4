/** This package has no public API. Its exports are for Corral's own packages, and may change in any release. */

export { LeaseClock } from './clock/lease-clock.js';
export { StoredLeases } from './clock/stored-leases.js';
export { WorkingTime } from './clock/working-time.js';
export { GrantLeases, type HolderData, REVOKED_GRACE_MS } from './grants/grant-leases.js';
export { decodeLease, type GrantLease, LeaseEndedError, LEASES_PATH, TooManyLeasesError } from './grants/lease.js';
export { PlatformJob, type Term } from './platforms/platform-job.js';
export { type PlatformDescription, PlatformMembership } from './platforms/platform-membership.js';
export { type LeaseSearch, Presence } from './roll-calls/presence.js';
export { largeFleet } from './roll-calls/roll-calls.js';
