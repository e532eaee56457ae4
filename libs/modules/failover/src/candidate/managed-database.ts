import type { Grant } from '@corral/recipes';
import type { ReplicationRecord } from '../database/replica-state.js';
import type { GroupRecord } from '../decision/group-state.js';

/** The database of a candidate, as its terms need it. A stateless candidate has none. `../replication` implements it. */
export interface ManagedDatabase {
  /** Whether the end of the grant leaves the database running as the primary, so that the group must not record a handover. */
  readonly isLettingGo: boolean;
  /** Whether the database has remained the primary since the last term, so that its clients have seen no gap. */
  readonly hasKeptServing: boolean;
  /** Set once the last tenure has ended with a demotion. */
  readonly demoted: ReplicationRecord['demoted'];
  /** The holder of the grant sets this callback to learn that the primary has failed. */
  onFailure: (() => void) | undefined;
  /**
   * Takes the next step towards making the database the primary. Once it is the primary, the method resolves with the replication record to
   * announce. Otherwise the caller decides again.
   */
  prepare(grant: Grant, record: GroupRecord): Promise<ReplicationRecord | 'again' | 'failed'>;
  /** Tells the database that the group's record now names it as the primary. */
  announced(): void;
  /**
   * Whether the target of a switchover has everything that the primary had at the first call for that target. A call without an `id` ends
   * the wait.
   */
  hasCaughtUp(id: string | undefined): boolean;
  /**
   * Before a shutdown, gives the standbys a session timeout to catch up, as a switchover would. The primary keeps serving meanwhile. The
   * result is `undefined` if there is nothing to wait for, and never rejects.
   */
  awaitSuccessor(signal: AbortSignal): Promise<void> | undefined;
  /** Demotes the database at the end of a grant, unless it outlasts a lost session or is to be left running. @throws what `demote` throws */
  release(grant: Grant, isGraceful: boolean): Promise<void>;
  close(): Promise<void>;
}
