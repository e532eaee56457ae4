import type { GroupStatus } from '@corral/failover';

/** A failover group as callers see it. */
export interface GroupView extends Omit<GroupStatus, 'stale'> {
  /** Valid on every platform. */
  readonly revision: string;
}

/** A list of group names. */
export interface GroupList {
  readonly groups: readonly string[];
}
