import { KEY_DIFFERS } from '../values/encryption/encrypted-value.js';
import { limits } from '../values/limits.js';
import { ERROR_LENGTH_MAX, type Evidence, type RejectionReason, WAITING_KEYS } from './acknowledgement.js';
import { partsOfAckName } from './paths.js';
import type { SubscriberInfo } from './types.js';

/**
 * What a subscription tells other subscriptions, controllers and preflights. Older libraries report no details, and a hosted subscriber has
 * them only if it confirms soak times itself.
 */
export interface AckDetails extends Evidence {
  /** Whether the subscriber serves a configuration. Release 0 does not settle that, because an application may run without a release. */
  readonly isServing?: boolean | undefined;
  /** The subscriber has yet to finish its start on the release that it names, so a wait does not count it. */
  readonly isStarting?: boolean | undefined;
  /** The subscriber's id in the registry, if that differs from its name. */
  readonly registeredAs?: string | undefined;
  /** The subscriber rejects the release only because other instances do, and has not tried it itself. */
  readonly isDeferring?: boolean | undefined;
  /** ACLs prevent the subscriber from recording its ending. */
  readonly isUntraced?: boolean | undefined;
  /** The subscriber merges the documents of implied profiles, which the libraries of 0.7.0 skip. */
  readonly impliesProfiles?: boolean | undefined;
  /** The keys that `restartPending` is about. */
  readonly waitingKeys?: readonly string[] | undefined;
}

/** What a platform records about a subscriber that it hosts. */
export interface Hosting {
  /** This is `platforms`, which end the record when the subscriber stays away. Earlier releases have stored other values too. */
  readonly holder: string;
  /** The id under which the platforms time the subscriber. Signs of life that were given under an earlier id no longer count. */
  readonly lease?: string | undefined;
  /**
   * The lease that the newest connection has taken. A stored heartbeat does not change this field, so it tells that connection from older
   * ones that are still open.
   */
  readonly claim?: string | undefined;
  /**
   * This id changes when the soak times of both levels must start from zero. It stands in for the incarnation of a client that sends none.
   */
  readonly run: string;
  /**
   * How often the subscriber has gone back to an earlier release of each level. The controller reads only once a second, and learns from
   * this that the subscriber has left a release and returned to it meanwhile. The soak time of the other level goes on.
   */
  readonly setbacks?: { readonly own: number; readonly defaults: number } | undefined;
  /**
   * Whether the subscriber has opened a stream or resumed from a revision. If so, a request without a revision comes from a new process.
   */
  readonly isFollowing?: boolean | undefined;
  /** Maps each rollout, as `trialKey` names it, to the last roll call at which the subscriber was connected. */
  readonly answers?: Readonly<Record<string, number>> | undefined;
  /** The id of a preflight that the subscriber cannot answer, because its process has closed its connection. */
  readonly hungUpFor?: string | undefined;
}

/** A subscriber with all that its znode says. */
export interface Ack extends SubscriberInfo {
  readonly details?: AckDetails | undefined;
  /**
   * Further facts that a platform records about a hosted subscriber. They are not in `details`, whose presence means that the subscriber
   * answers preflights.
   */
  readonly facts?: SubscriberFacts | undefined;
  readonly hosting?: Hosting | undefined;
  /** Whether the library or the platform that has written the record resolves references. It is absent up to 0.7.0. */
  readonly resolvesReferences?: boolean | undefined;
}

export type SubscriberFacts = Readonly<Record<string, string | number | boolean | undefined>>;

/** What a subscriber writes into its znode. Its id and profiles are in the name of the znode. */
export type AckData = Omit<Ack, 'instanceId' | 'profiles'>;

/** Shortens an error to what an acknowledgement holds. */
export const cutError = (error: string): string => error.slice(0, ERROR_LENGTH_MAX);

/** Leaves out the names that an acknowledgement cannot hold. */
export const cutKeys = (names: readonly string[]): string[] =>
  names.filter((name) => name.length <= WAITING_KEYS.lengthMax && /^\P{Cc}+$/u.test(name)).slice(0, WAITING_KEYS.max);

/** Returns the fields of a rejection, shortened to what an acknowledgement holds. */
export function cutRejection({ error, keyMissing, needsRestart, waitingKeys }: RejectionReason): RejectionReason {
  return {
    error: cutError(error),
    ...(needsRestart === true && { needsRestart }),
    ...(waitingKeys !== undefined && { waitingKeys: cutKeys(waitingKeys) }),
    ...(keyMissing === true && { keyMissing }),
  };
}

/** An acknowledgement as bytes. */
export function encodeAck(ack: AckData): string {
  const { labels, release, defaultsRelease, unconfirmed, failed, owner, details, facts, incarnation, host, hosting } =
    ack;
  const cut = failed === undefined ? undefined : { ...failed, ...cutRejection(failed) };
  return JSON.stringify({
    release,
    defaultsRelease,
    unconfirmed,
    restartPending: ack.restartPending,
    labels,
    failed: cut,
    owner,
    details,
    facts,
    incarnation,
    host,
    hosting,
    resolvesReferences: true,
  });
}

/** Reads an acknowledgement. Other programs may write these, so an unreadable one counts as empty. */
export function decodeAck(name: string, data: Uint8Array): Ack {
  const { profiles, instanceId } = partsOfAckName(name);
  const silent = { instanceId, profiles, labels: {}, release: 0, defaultsRelease: 0 };
  if (data.byteLength > limits.znodeBytesMax) return silent;
  try {
    const text = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('utf8');
    const ack = { ...silent, ...(JSON.parse(text) as Partial<AckData>) };
    return typeof ack.failed?.error === 'string' ? { ...ack, failed: readRejection(ack.failed) } : ack;
  } catch {
    return silent;
  }
}

/**
 * Reads the rejection in a record. A rejection that was sent over gRPC, or stored by 0.6.0, has only its text, so the
 * fields are recovered from that. No other code may interpret the text.
 */
function readRejection<Failed extends RejectionReason>(failed: Failed): Failed {
  const { error, keyMissing, needsRestart, waitingKeys } = failed;
  // Other programs may write a record, and their mistake must not fail those who read it.
  if (waitingKeys !== undefined && !(Array.isArray(waitingKeys) && waitingKeys.every((key) => typeof key === 'string')))
    return readRejection({ ...failed, waitingKeys: undefined });
  if ((needsRestart ?? keyMissing) !== undefined) return failed;
  if (error.endsWith('which is not in the key ring') || error.includes(KEY_DIFFERS))
    return { ...failed, keyMissing: true };
  if (!error.startsWith('needs a restart')) return failed;
  // A supervisor appends its obstacle to the names.
  const names = /^needs a restart to apply (.+?)(?:, and |$)/su.exec(error)?.[1];
  return { ...failed, needsRestart: true, ...(names !== undefined && { waitingKeys: names.split(', ') }) };
}

/** A subscriber as the API shows it. */
export function withoutDetails({
  details,
  facts: _facts,
  hosting: _hosting,
  resolvesReferences: _resolvesReferences,
  ...subscriber
}: Ack): SubscriberInfo {
  const { hiddenVariables, waitingKeys } = details ?? {};
  return {
    ...subscriber,
    ...(isNameList(waitingKeys) && { waitingKeys }),
    ...(isNameList(hiddenVariables) && { hiddenVariables }),
  };
}

/** Other programs may write a record, and their mistake must not fail those who read it. */
const isNameList = (names: unknown): boolean =>
  Array.isArray(names) && names.length > 0 && names.every((name) => typeof name === 'string');
