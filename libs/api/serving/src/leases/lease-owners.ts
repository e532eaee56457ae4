import type { LeaseRecord } from '@corral/api/internal';

const NO_NAMES: ReadonlySet<string> = new Set();

/** What a platform knows about the tokens that own leases. */
export interface TokenNames {
  /** The tokens that this platform has seen leave its token file. The value stays the same `Set` object until they change. */
  readonly names: ReadonlySet<string>;
  /** The tokens that the file lists now. */
  readonly listed?: ReadonlySet<string>;
}

/** The fields of a lease's record that say whose it is. */
export type Ownership = Pick<LeaseRecord, 'owner' | 'isOwnerListed'>;

/** Whether the caller and the owner of the lease are both identified, and differ. */
export function isOfAnother({ owner }: Ownership, caller: string | undefined): boolean {
  return caller !== undefined && owner !== undefined && caller !== owner;
}

/** Decides whether the owner of a lease still has a token. A lease whose owner has none is an orphan. */
export class LeaseOwners {
  readonly #tokens: TokenNames;

  constructor(tokens: TokenNames = { names: NO_NAMES }) {
    this.#tokens = tokens;
  }

  /**
   * The owners whose revocation this platform has seen. Only their leases end early, because a name that is merely missing from the file
   * may be a new token that has reached another platform first.
   */
  get revoked(): ReadonlySet<string> {
    return this.#tokens.names;
  }

  /** Returns the fields that make the caller the owner of a lease. */
  ownershipOf(caller: string | undefined): Ownership {
    return { owner: caller, isOwnerListed: (caller !== undefined && this.#tokens.listed?.has(caller)) || undefined };
  }

  /**
   * Whether the owner's token is gone, so that another token may take the lease over. A platform that has started after the revocation can
   * tell that too, because the record says that the file once listed the owner.
   */
  isOrphan({ isOwnerListed, owner }: Ownership): boolean {
    if (owner === undefined) return false;
    return this.revoked.has(owner) || (isOwnerListed === true && this.#tokens.listed?.has(owner) === false);
  }

  /** Whether the lease passes to a caller that has shown that it is the program, by a heartbeat or by resuming its stream. */
  passesTo(caller: string | undefined, lease: Ownership): boolean {
    return caller !== undefined && !this.revoked.has(caller) && this.isOrphan(lease);
  }
}
