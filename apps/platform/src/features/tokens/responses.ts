import type { Grant } from '@corral/serving';

/** A token without its secret. */
export interface TokenInfo {
  readonly name: string;
  /** A token from the `file` of the answering platform can be changed only there. */
  readonly source: 'cluster' | 'file';
  readonly grants: readonly Grant[];
  /** A token is `expiring` in the last 14 days or the last third of its lifetime, whichever is shorter. */
  readonly state: 'valid' | 'expiring' | 'expired';
  readonly expiresAtMs?: number | undefined;
  /** When the token got its present secret. */
  readonly issuedAtMs?: number | undefined;
  readonly issuedBy?: string | undefined;
  /** Until when a secret that a rotation has replaced still works. */
  readonly earlierSecretUntilMs?: number | undefined;
}

export interface TokenList {
  readonly tokens: readonly TokenInfo[];
}

export interface IssuedToken {
  readonly name: string;
  /** The secret. Only its hash is stored, so it cannot be shown again. */
  readonly token: string;
  readonly expiresAtMs?: number | undefined;
}
