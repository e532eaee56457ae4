import type { GroupStatus } from '@corral/failover';

/** A failover group as callers see it. */
export interface GroupView extends Omit<GroupStatus, 'stale'> {
  /** Valid on every platform. */
  readonly revision: string;
}

/** Which groups there are. */
export interface GroupList {
  readonly groups: readonly string[];
}
