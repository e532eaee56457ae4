import { decodeRecord, encodeRecord } from '@corral/primitives';
import { type Owner, readIfExists, writeDurably } from '../../tools/files.js';
import type { ArchiveProgress } from './archive-progress.js';

/** What the driver has to know after a restart, and the data directory cannot tell. */
export interface DriverState {
  /** What the agent last made of the server. */
  readonly role?: 'primary' | 'standby';
  /** The database system that `archive` and `timelineMax` are about. Release 263d0b71 does not record it. */
  readonly system?: string;
  /** It was a standby, and something else has promoted it. */
  readonly isStray?: boolean;
  /** It may have slots from its time as a primary, which nothing would advance on a standby. */
  readonly hasPrimarySlots?: boolean;
  /** The slot that it used before its adoption, until that is dropped. */
  readonly formerSlot?: string;
  /** Identifies the diverged data that it has kept a copy of, while the rewind or the new copy cannot begin. */
  readonly copiedContent?: string;
  /** A location that its WAL has reached, in decimal, and whether it was found to have less since. */
  readonly reachedLsn?: string;
  readonly hasLostData?: boolean;
  /** The highest timeline that it has heard of. */
  readonly timelineMax?: number;
  readonly archive?: ArchiveProgress;
  /** Where `pg_wal` and the tablespaces, by their oid, are outside the data directory. */
  readonly walDirectory?: string;
  readonly tablespaces?: Readonly<Record<string, string>>;
}

/** A missing file stands for a server that this release has not managed yet. */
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
