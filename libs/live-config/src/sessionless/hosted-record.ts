/** What the record of a hosted subscriber says after each of its requests. */
import { ForeignSubscriberError } from '../errors.js';
import type { Ack, AckData, AckDetails, Hosting, SubscriberFacts } from '../layout/ack.js';
import type { InstanceIdentity } from '../rollout/spec.js';
import { isSame, type ReleaseNumbers } from '../subscription/types.js';

/** Who a subscriber is. */
export interface SessionlessSubscriber {
  readonly instanceId: string;
  readonly profiles?: readonly string[];
  /** With which credentials it came; only the same ones can speak for it while it is known. */
  readonly owner?: string | undefined;
  /** Replace those of its record at each write. */
  readonly facts?: SubscriberFacts | undefined;
  readonly incarnation?: string | undefined;
  /**
   * Throws if the subscriber has given up this request. It has then sent a newer one, perhaps to another platform, and a request that
   * was delayed must not overwrite that.
   */
  readonly checkWanted?: (() => void) | undefined;
}

/** A subscriber that connects. */
export interface Arrival extends SessionlessSubscriber, InstanceIdentity {
  readonly host?: string | undefined;
  /** Without an incarnation, this is all that tells a restart from a reconnection. Absent: the same process as before. */
  readonly request?: { readonly isStream: boolean; readonly isResuming: boolean } | undefined;
  /** It measures soak times itself, and answers preflights. Requires an incarnation. */
  readonly confirms?: boolean | undefined;
  /** It sends heartbeats, so its open connection alone does not keep it present. */
  readonly heartbeats?: boolean | undefined;
}

/** What a subscriber makes of a release. */
export interface Acknowledgement
  extends ReleaseNumbers, Pick<AckDetails, 'counts' | 'isHarmed' | 'preflight' | 'soaked'> {
  /** Why it does not take the release; it goes on with what it had. */
  readonly error?: string | undefined;
  /** Whether what it runs is only delivered to its program. */
  readonly unconfirmed?: boolean | undefined;
  /** With `error`: what it runs instead. Default: what it has acknowledged last. */
  readonly running?: ReleaseNumbers | undefined;
}

/** Clients without an incarnation are told apart by their names alone. */
export function isOwnRecord(known: Ack | undefined, incarnation: string | undefined): boolean {
  return known !== undefined && (known.incarnation ?? incarnation) === (incarnation ?? known.incarnation);
}

/** Whether the record is that of another run of the process, whose evidence must not be inherited. */
export function isPredecessor({ hosting, incarnation }: Ack, { request, ...arrival }: Arrival): boolean {
  if ((incarnation ?? arrival.incarnation) !== undefined) return incarnation !== arrival.incarnation;
  // A client that polls without ever naming a revision cannot be told from its successor.
  return request?.isResuming === false && (request.isStream || hosting?.isFollowing === true);
}

/**
 * Whether the subscriber may go on under the lease that it had at another platform, which costs no write. That is safe if the connection
 * that it has left behind cannot speak for it: a poll ends by itself, and a subscriber with heartbeats and confirmations speaks for itself.
 * Any other stream stands in for its process while it is open, so a newer stream must take a new lease.
 */
export function canShareLease({ confirms, heartbeats, request }: Arrival): boolean {
  return request?.isStream === false || (heartbeats === true && confirms === true);
}

/** `known` is absent for a new run. */
export function arrived(
  known: Ack | undefined,
  arrival: Arrival,
  { claim, holder, lease }: Pick<Hosting, 'claim' | 'holder' | 'lease'>,
  newId: () => string,
): AckData {
  const { confirms, facts, host, incarnation, labels, owner, request } = arrival;
  const { defaultsRelease = 0, details, failed, hosting, release = 0, unconfirmed } = known ?? {};
  const isFollowing = incarnation === undefined && (request?.isStream === true || request?.isResuming === true);
  return {
    release,
    defaultsRelease,
    unconfirmed,
    failed,
    labels,
    owner,
    facts,
    incarnation,
    host,
    details: confirms === true ? (details ?? {}) : undefined,
    hosting: {
      ...hosting,
      holder,
      lease,
      claim,
      run: hosting?.run ?? newId(),
      isFollowing: hosting?.isFollowing ?? (isFollowing || undefined),
    },
  };
}

/** Whether a subscriber now reports a failure of the very releases that it has acknowledged. */
export function takesBack(known: Ack, said: Acknowledgement): boolean {
  return said.error !== undefined && known.failed == null && isSame(known, said);
}

export function acknowledged(known: Ack, said: Acknowledgement): AckData {
  const { counts, defaultsRelease, error, isHarmed, preflight, release, running, soaked } = said;
  const runs = error === undefined ? said : (running ?? known);
  // A process names no release until it has finished its start, and must keep its place as a canary meanwhile.
  const isStarting = known.details?.isServing === false && runs.release + runs.defaultsRelease === 0;
  return {
    ...known,
    release: runs.release,
    defaultsRelease: runs.defaultsRelease,
    unconfirmed: runs === known ? known.unconfirmed : said.unconfirmed === true || undefined,
    failed: error === undefined ? undefined : { release, defaultsRelease, error },
    details: known.details && { soaked, preflight, isHarmed, counts, ...(isStarting && { isServing: false }) },
  };
}

/** @throws ForeignSubscriberError */
export function checkOwner(known: Ack, owner: string | undefined): void {
  if (known.owner !== undefined && known.owner !== owner) throw new ForeignSubscriberError(known.instanceId);
}
