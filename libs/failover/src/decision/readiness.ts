/** Whether the group would survive the loss of its active right now. */
export interface Readiness {
  /** `unknown`: nothing speaks against it, but some evidence is missing. */
  readonly state: 'ready' | 'not-ready' | 'unknown';
  /** Why it is not `ready`. */
  readonly reasons: readonly string[];
  /** Why the primary's commits are waiting, if they are. */
  readonly commitsBlocked?: string;
  /** Why acknowledged writes may be on fewer standbys than the group is set to require. */
  readonly notSynchronous?: string;
  /** What an operator should know, although it prevents no failover. */
  readonly warnings: readonly string[];
}
