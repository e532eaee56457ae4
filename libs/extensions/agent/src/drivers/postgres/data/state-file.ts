import { decodeRecord, encodeRecord } from '@corral/primitives';
import { type Owner, readIfExists, writeDurably } from '@corral/run';
import type { ArchiveProgress } from '../archive/archive-progress.js';

/** What the driver has to know after a restart, and the data directory cannot tell. */
export interface DriverState {
  /** The role that the agent last gave the server. */
  readonly role?: 'primary' | 'standby';
  /** The database system that `archive` and `timelineMax` are about. Release 0.2.0 does not record it. */
  readonly system?: string;
  /** Whether something other than the agent has promoted this standby. */
  readonly isStray?: boolean;
  /** Whether the server may have slots from its time as a primary, which nothing would advance on a standby. */
  readonly hasPrimarySlots?: boolean;
  /** The slot that the standby used before its adoption. It is kept here until that slot is dropped. */
  readonly formerSlot?: string;
  /** Identifies the diverged data of which a copy exists, so that it is not copied again while the rewind or the new copy cannot begin. */
  readonly copiedContent?: string;
  /** A location that the server's WAL has reached, in decimal. `hasLostData` says whether the server was later found to have less. */
  readonly reachedLsn?: string;
  readonly hasLostData?: boolean;
  /** The highest timeline that this server's agent has heard of. */
  readonly timelineMax?: number;
  readonly archive?: ArchiveProgress;
  /** Where `pg_wal` and the tablespaces, by their oid, are outside the data directory. */
  readonly walDirectory?: string;
  readonly tablespaces?: Readonly<Record<string, string>>;
}

/** Stores the `DriverState`. A missing file means that this release has not managed the server yet. */
export class StateFile {
  readonly #path: string;
  readonly #owner: Owner | undefined;
  #state: DriverState | undefined;

  constructor(path: string, owner: Owner | undefined) {
    this.#path = path;
    this.#owner = owner;
  }

  get current(): DriverState {
    return (this.#state ??= decodeRecord<DriverState>(readIfExists(this.#path) ?? '') ?? {});
  }

  /** The change holds for this process even if it cannot be written. */
  update(change: DriverState): void {
    this.#state = { ...this.current, ...change };
    writeDurably(this.#path, encodeRecord(this.#state), this.#owner);
  }
}
