import type { DocumentDiff } from '../values/diff/documents.js';
import type { KeyEdit } from '../values/keys/types.js';
import type { Scope, DocumentKeyName } from '../values/names.js';

/** The revert of a temporary change, which must not run because another change asks for the same values without an end. */
export interface DroppedRevert {
  readonly id: string;
  /** A revert that has other keys too fails, as it does if only some of them change. */
  readonly status: 'failed' | 'replaced';
  readonly reason: string;
}

/** How a scheduled change has ended. */
export interface ScheduleOutcome {
  readonly atMs: number;
  /** The release that has the values. */
  readonly release?: number | undefined;
  /** Why nothing was released. */
  readonly reason?: string | undefined;
  /** Who has cancelled the change. */
  readonly by?: string | undefined;
}

/** A change that has a time, or the revert that ends a temporary one. */
export interface ScheduledChange {
  readonly id: string;
  readonly scope: Scope;
  /** `pending` awaits approval, and `scheduled` its time. A revert is `replaced` if later changes have taken over all its keys. */
  readonly status: 'cancelled' | 'failed' | 'pending' | 'released' | 'replaced' | 'scheduled';
  /** When it is due. The field is absent if the change is due as soon as it is approved. */
  readonly atMs?: number | undefined;
  /** For how long the change lasts. By default, it stays. */
  readonly forMs?: number | undefined;
  /** For a revert, the releases that it undoes. */
  readonly reverts?: readonly number[] | undefined;
  readonly author: string;
  readonly comment: string;
  readonly createdAtMs: number;
  /** The keys that it changes. */
  readonly keys: readonly DocumentKeyName[];
  /** The differences as they were planned, with secrets masked. The list is empty for a revert, and once the change has ended. */
  readonly documents: readonly DocumentDiff[];
  readonly outcome?: ScheduleOutcome | undefined;
  /** Set once a failure is no longer reported as a problem, which is after a day or when someone has cancelled it. */
  readonly isDismissed?: true | undefined;
}

/** What a provider has stated about a user at the sign-in. A platform derives the user's present grants from it. */
export interface Login {
  readonly issuer: string;
  readonly subject: string;
  readonly groups: readonly string[];
}

/** The caller of a platform, in the form that outlasts its request. */
export interface StoredCaller {
  readonly name: string;
  readonly login?: Login | undefined;
}

/** What a proposal with a time stores beside its approval. */
export interface Timing extends Omit<ScheduledChange, 'author' | 'comment' | 'createdAtMs' | 'id' | 'scope'> {
  /** The field is absent if the author was not authenticated. */
  readonly caller?: StoredCaller | undefined;
  readonly needsApproval?: true | undefined;
  /** Set from the release until the scheduler has seen whether it came into force, because its rollout may still fail. */
  readonly awaitsRollout?: true | undefined;
  /** For the revert of nothing but steps of flags, the opposite steps, one for each setting. */
  readonly stepsBack?: readonly KeyEdit[] | undefined;
  /** The source of a change that comes from a file. */
  readonly file?: string | undefined;
  /** No release up to this one conflicts with the change. It advances, so that the retention cannot take a release before it was read. */
  readonly checkedRelease: number;
}

/** A change that could not be released within this time fails, because its occasion may be over. A revert is never too late. */
export const LATE_MS_MAX = 15 * 60_000;

export const isWaiting = ({ status }: Pick<ScheduledChange, 'status'>): boolean =>
  status === 'pending' || status === 'scheduled';

/** Returns a time in UTC, to the second, as in `2027-03-01T18:00:00Z`. */
export const utcText = (timeMs: number): string => new Date(timeMs).toISOString().replace(/\.\d+Z$/u, 'Z');
