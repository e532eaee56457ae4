import type { AuthorityStatus } from '@corral/identity';

export interface IdentityStatus {
  readonly enabled: boolean;
  readonly trustDomain: string;
  readonly certificateLifetimeMs: number;
  /** Oldest first; more than one during a rotation. */
  readonly authorities: readonly AuthorityStatus[];
  /** Why this platform cannot read the stored CA. */
  readonly problem?: string | undefined;
}
