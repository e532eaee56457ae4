import { limits } from '../limits.js';
import type { CountAnswer } from '../rollout/requests/records.js';
import type { SubscriberInfo } from '../store/types.js';
import { partsOfAckName } from './paths.js';

/** Characters of an error that a subscriber reports. */
const ERROR_LENGTH_MAX = 1000;

/** What a subscription tells other subscriptions, controllers and preflights. Older versions report none, and hosted subscribers only if they confirm. */
export interface AckDetails {
  /** Whether it serves a configuration. Release 0 alone does not say: an application may run without a release. */
  readonly isServing?: boolean | undefined;
  /** The subscriber has yet to finish its start on the release that it names, so a wait does not count it. */
  readonly isStarting?: boolean | undefined;
  /** The subscriber's id in the registry, if that differs from its name. */
  readonly registeredAs?: string | undefined;
  /** Its rejection is only that of other instances: it has not tried the release itself. */
  readonly isDeferring?: boolean | undefined;
  /** The release that it rejects has failed in the process, and not only in its validation. */
  readonly isHarmed?: boolean | undefined;
  /** The stages, as `soakKey` names them, whose soak time it has survived on their release. */
  readonly soaked?: readonly string[] | undefined;
  /** Its answers to the gate `requests`. */
  readonly counts?: readonly CountAnswer[] | undefined;
  /** ACLs prevent it from recording its ending. */
  readonly isUntraced?: boolean | undefined;
  /** Its answer to the last preflight. */
  readonly preflight?: { readonly id: string; readonly error?: string | undefined } | undefined;
}

/** What a platform records about a subscriber that it hosts. */
export interface Hosting {
  /** Says who ends the record when the subscriber stays away. `legacy/holder-marks.ts` explains the values. */
  readonly holder: string;
  /** The id under which the platforms time the subscriber. Signs of life that were given under an earlier id no longer count. */
  readonly lease?: string | undefined;
  /** The lease that the newest connection has taken. A stored heartbeat does not change it, so it tells that connection from those left behind. */
  readonly claim?: string | undefined;
  /** Changes whenever the evidence of a subscriber starts from zero. It stands in for the incarnation of a client that sends none. */
  readonly run: string;
  /** It has watched or resumed, so a request without a revision comes from a new process. */
  readonly isFollowing?: boolean | undefined;
  /** The last roll call of each rollout, as `trialKey` names it, at which it was connected. */
  readonly answers?: Readonly<Record<string, number>> | undefined;
}

/** A subscriber with all that its znode says. */
export interface Ack extends SubscriberInfo {
  readonly details?: AckDetails | undefined;
  /** What its host records about a hosted subscriber. Not a part of `details`, whose presence means that it answers preflights. */
  readonly facts?: SubscriberFacts | undefined;
  readonly hosting?: Hosting | undefined;
}

export type SubscriberFacts = Readonly<Record<string, string | number | boolean | undefined>>;

/** What a subscriber writes into its znode; who it is stands in the znode's name. */
export type AckData = Omit<Ack, 'instanceId' | 'profiles'>;

/** Shortens an error to what an acknowledgement holds. */
export const cutError = (error: string): string => error.slice(0, ERROR_LENGTH_MAX);

/** An acknowledgement as bytes. */
export function encodeAck(ack: AckData): string {
  const { labels, release, defaultsRelease, unconfirmed, failed, owner, details, facts, incarnation, host, hosting } =
    ack;
  const cut = failed === undefined ? undefined : { ...failed, error: cutError(failed.error) };
  return JSON.stringify({
    release,
    defaultsRelease,
    unconfirmed,
    labels,
    failed: cut,
    owner,
    details,
    facts,
    incarnation,
    host,
    hosting,
  });
}

/** Reads an acknowledgement. Other programs may write these, so an unreadable one counts as empty. */
export function decodeAck(name: string, data: Uint8Array): Ack {
  const { profiles, instanceId } = partsOfAckName(name);
  const silent = { instanceId, profiles, labels: {}, release: 0, defaultsRelease: 0 };
  if (data.byteLength > limits.znodeBytesMax) return silent;
  try {
    const text = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('utf8');
    return { ...silent, ...(JSON.parse(text) as Partial<AckData>) };
  } catch {
    return silent;
  }
}

/** A subscriber as the API shows it. */
export function withoutDetails({
  details: _details,
  facts: _facts,
  hosting: _hosting,
  ...subscriber
}: Ack): SubscriberInfo {
  return subscriber;
}
