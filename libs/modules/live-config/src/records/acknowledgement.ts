/**
 * An acknowledgement is what a subscriber says about a release. It has this one type from the subscription's state to the znode, whether
 * the subscriber writes that itself or a platform does. To add a field, declare it here, fill it in `subscription/state.ts`, and give it
 * a rule in the platform's `AcknowledgementDto`.
 */
import { messageOf } from '@corral/primitives';
import { isKeyMissing } from '../values/encryption/encrypted-value.js';
import type { CountAnswer } from './counts.js';

/** Why a subscriber has not applied a release. The text is for people, and every decision reads the other fields. */
export interface RejectionReason {
  readonly error: string;
  /** The release may be good, but the process cannot apply it while it runs. That does not count against the release. */
  readonly needsRestart?: boolean | undefined;
  /** The keys, sections or variables whose new values a restart would apply. */
  readonly waitingKeys?: readonly string[] | undefined;
  /** The key that has encrypted a value is not in the subscriber's key ring. */
  readonly keyMissing?: boolean | undefined;
}

/** Returns the rejection of a release that could not be read, opened or validated because of this error. */
export function rejectionFor(cause: unknown): RejectionReason {
  return { error: messageOf(cause), ...(isKeyMissing(cause) && { keyMissing: true }) };
}

/** What a subscriber can tell about a release. */
export interface Abilities {
  readonly countsRequests: boolean;
  /** Why a subscriber that should count its requests cannot do so. */
  readonly countProblem?: string | undefined;
  /** This is false if the subscriber finds a bad value only by running it, so that its consent in a preflight means nothing. */
  readonly validates: boolean;
  /** The id of the stored declaration of its keys. */
  readonly declaration?: string | undefined;
}

/** The fields that reach the `details` of the znode unchanged. */
export interface Evidence {
  /** The stages, as `soakKey` names them, whose soak time the subscriber has completed on their release. */
  readonly soaked?: readonly string[] | undefined;
  /** The subscriber's answer to the last preflight. */
  readonly preflight?: { readonly id: string; readonly error?: string | undefined } | undefined;
  /** The rejected release has failed in the running process, and not only in its validation. */
  readonly isHarmed?: boolean | undefined;
  /** The subscriber's answers to the gate `requests`. */
  readonly counts?: readonly CountAnswer[] | undefined;
  readonly abilities?: Abilities | undefined;
  /** Why the subscriber's restart waits: it is drained, or it is the last to serve while another is drained. */
  readonly putOff?: 'drained' | 'last-serving' | undefined;
}

/** All that an acknowledgement says besides the releases that it names. */
export interface Remarks extends Evidence {
  /** Whether the running release has only been delivered to the subscriber's program, without evidence of a reload. */
  readonly unconfirmed?: boolean | undefined;
  /** Whether a value of the running release, or of an earlier one, waits for a restart. */
  readonly restartPending?: boolean | undefined;
  /** Whether the process is out of service while it restarts for a staged release. */
  readonly restarting?: boolean | undefined;
}

/** A subscriber's answer to a release. */
export interface Acknowledgement extends ReleaseNumbers, Remarks, Omit<RejectionReason, 'error'> {
  /** Why the subscriber rejects the release. It then keeps running what it had. */
  readonly error?: string | undefined;
  /** The releases that the subscriber runs instead, if there is an `error`. Default: those that it has acknowledged last. */
  readonly running?: ReleaseNumbers | undefined;
}

/** The fields are listed because a library's caller may pass an object with others, such as a snapshot with its secrets. */
const EVIDENCE = Object.keys({
  soaked: true,
  preflight: true,
  isHarmed: true,
  counts: true,
  abilities: true,
  putOff: true,
} satisfies Record<keyof Evidence, true>) as (keyof Evidence)[];

/** Returns the `details` that a znode holds for these remarks. */
export function toDetails(remarks: Remarks): Evidence & { readonly isStarting?: true } {
  const evidence: Evidence = Object.fromEntries(EVIDENCE.map((field) => [field, remarks[field]]));
  return remarks.restarting === true ? { ...evidence, isStarting: true } : evidence;
}

/** An application's release and that of its defaults. */
export interface ReleaseNumbers {
  readonly release: number;
  readonly defaultsRelease: number;
}

export const isSame = (one: ReleaseNumbers, other: ReleaseNumbers): boolean =>
  one.release === other.release && one.defaultsRelease === other.defaultsRelease;

export const NO_RELEASE: ReleaseNumbers = { release: 0, defaultsRelease: 0 };
