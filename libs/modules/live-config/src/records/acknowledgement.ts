/**
 * An acknowledgement is what a subscriber says about a release. It has this one type from the subscription's state to the znode, whether
 * the subscriber writes that itself or a platform does. To add a fact, add it to its type and its table here, and fill it in
 * `subscription/state.ts`. The platform derives its input rules from the tables.
 */
import { messageOf, type ReportFields, type ReportPart } from '@corral/primitives';
import { isKeyMissing } from '../values/encryption/encrypted-value.js';
import { COUNT_ANSWER, type CountAnswer } from './counts.js';

/** The error that a subscriber reports is cut to this many characters. */
export const ERROR_LENGTH_MAX = 1000;
/** A rejection names at most this many waiting keys, and none that is longer than this. */
export const WAITING_KEYS = { max: 100, lengthMax: 256 } as const;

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
  /** The variables of the running release for which the environment of the process has another value, which wins. */
  readonly hiddenVariables?: readonly string[] | undefined;
}

/** All that an acknowledgement says besides the releases that it names. */
export interface Remarks extends Evidence {
  /** Whether the running release has only been delivered to the subscriber's program, without evidence of a reload. */
  readonly unconfirmed?: boolean | undefined;
  /** Whether a value of the running release, or of an earlier one, waits for a restart. */
  readonly restartPending?: boolean | undefined;
  /** The keys of those values. A rejection names its own instead. */
  readonly waitingKeys?: readonly string[] | undefined;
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

/** What a subscriber sends to a platform besides its name and its revisions. The API calls `isHarmed` `harmful`. */
export type SubscriberReport = Omit<Remarks, 'isHarmed'> &
  Omit<RejectionReason, 'error'> &
  Pick<Acknowledgement, 'error'>;

const ERROR = { kind: 'text', min: 1, max: ERROR_LENGTH_MAX } as const;

const ABILITIES: ReportPart<Abilities> = {
  name: 'Abilities',
  fields: {
    countsRequests: { kind: 'flag', isRequired: true, description: 'It counts its requests for the gates' },
    countProblem: { ...ERROR, description: 'Why it cannot count them, although it should' },
    validates: {
      kind: 'flag',
      isRequired: true,
      description: 'false: it finds a bad value only by running it, so preflights list it as unknown',
    },
    declaration: { kind: 'name', description: 'The id of the declaration of its keys' },
  },
};

const PREFLIGHT_ANSWER: ReportPart<NonNullable<Evidence['preflight']>> = {
  name: 'PreflightAnswer',
  fields: {
    id: { kind: 'text', min: 1, max: 128, isRequired: true, description: 'The id of the event', example: 'p1' },
    error: { ...ERROR, description: 'Why the configuration would be rejected' },
  },
};

const EVIDENCE_FIELDS: ReportFields<Omit<Evidence, 'isHarmed'>> = {
  soaked: {
    kind: 'texts',
    max: 2,
    lengthMax: 64,
    description: 'The keys of the soak events whose time it has survived',
  },
  preflight: { kind: 'part', part: PREFLIGHT_ANSWER, description: 'Its answer to the last preflight event' },
  counts: {
    kind: 'parts',
    part: COUNT_ANSWER,
    max: 2,
    description: 'Its answers to the counts of the last soak event',
  },
  abilities: { kind: 'part', part: ABILITIES, description: 'What it can tell about a release' },
  putOff: {
    kind: 'choice',
    choices: ['drained', 'last-serving'],
    description: 'Why its restart waits: it is drained, or it is the last to serve while another is drained',
  },
  hiddenVariables: {
    kind: 'texts',
    ...WAITING_KEYS,
    description: 'The variables of its release for which its own environment has another value',
  },
};

export const SUBSCRIBER_REPORT_FIELDS: ReportFields<SubscriberReport> = {
  error: {
    ...ERROR,
    description: 'Reason for rejecting the release; omit it to acknowledge',
    example: 'discount.percent must be at most 50',
  },
  needsRestart: {
    kind: 'flag',
    description: 'With error: the process cannot apply the release while it runs, which does not count against it',
  },
  waitingKeys: {
    kind: 'texts',
    ...WAITING_KEYS,
    description:
      'With needsRestart or restartPending: the keys, sections or variables whose new values a restart would apply',
  },
  keyMissing: { kind: 'flag', description: 'With error: the process lacks the key that has encrypted a value' },
  unconfirmed: {
    kind: 'flag',
    description: 'The release that it runs is only delivered: its program has given no evidence of loading it',
  },
  restartPending: { kind: 'flag', description: 'A value of this release or an earlier one waits for a restart' },
  restarting: { kind: 'flag', description: 'It is out of service while it restarts for a staged release' },
  ...EVIDENCE_FIELDS,
};

/** Only these fields are stored, because a library's caller may pass an object with others, such as a snapshot with its secrets. */
const EVIDENCE = [...Object.keys(EVIDENCE_FIELDS), 'isHarmed'] as (keyof Evidence)[];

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
