import type { InstanceEvent } from '../history/service-history.js';

/** How the instances of a service came, changed and went. */
export interface InstanceEvents {
  /** Oldest first, at most 500. From before its own start, a platform knows only the registrations. */
  readonly events: readonly InstanceEvent[];
}
