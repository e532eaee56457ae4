/** Computes the record of a hosted subscriber after each of its requests. */
import { ForeignSubscriberError } from '@corral/live-config';
import {
  type Ack,
  type AckData,
  type Acknowledgement,
  cutRejection,
  type Hosting,
  type InstanceIdentity,
  isSame,
  type ReleaseNumbers,
  type SubscriberFacts,
  toDetails,
} from '@corral/live-config/internal';

/** The identity of a subscriber that has no session. */
export interface SessionlessSubscriber {
  readonly instanceId: string;
  readonly profiles?: readonly string[];
  /** The credentials with which the subscriber came. While it is known, only the same credentials can speak for it. */
  readonly owner?: string | undefined;
  /** These facts replace those of the record at each write. */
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
  /**
   * Without an incarnation, only the kind of request tells a restart from a reconnection. If this is absent, the process counts as the same
   * as before.
   */
  readonly request?: { readonly isStream: boolean; readonly isResuming: boolean } | undefined;
  /** The subscriber measures soak times itself, and answers preflights. This requires an incarnation. */
  readonly confirms?: boolean | undefined;
  /** The subscriber sends heartbeats, so its open connection alone does not keep it present. */
  readonly heartbeats?: boolean | undefined;
}

/** Whether the record belongs to this incarnation. Clients without an incarnation are told apart by their names alone. */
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
 * Whether the subscriber may continue under the lease that it had at another platform, which costs no write. That is safe if its old
 * connection cannot count as a sign of life: a poll ends by itself, and a subscriber with heartbeats and confirmations gives its own signs.
 * Any other stream may stand in for its process while it is open, so a newer stream must take a new lease.
 */
export function canShareLease({ confirms, heartbeats, request }: Arrival): boolean {
  return request?.isStream === false || (heartbeats === true && confirms === true);
}

/**
 * Returns the record of a subscriber that has just connected. `known` is its previous record, and is absent for a new run of the process.
 */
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
    restartPending: known?.restartPending,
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
  const { defaultsRelease, error, release, running } = said;
  const runs = error === undefined ? said : (running ?? known);
  // A process names no release until it has finished its start, and must keep its place as a canary meanwhile.
  const isStarting = known.details?.isServing === false && runs.release + runs.defaultsRelease === 0;
  return {
    ...known,
    release: runs.release,
    defaultsRelease: runs.defaultsRelease,
    restartPending: said.restartPending,
    unconfirmed: runs === known ? known.unconfirmed : said.unconfirmed === true || undefined,
    failed: error === undefined ? undefined : { release, defaultsRelease, ...cutRejection({ ...said, error }) },
    details: known.details && {
      ...toDetails(said),
      ...(error === undefined && { waitingKeys: said.waitingKeys }),
      ...(isStarting && { isServing: false }),
    },
    hosting: known.hosting && withSetbacks(known.hosting, known, runs),
  };
}

function withSetbacks(hosting: Hosting, before: ReleaseNumbers, now: ReleaseNumbers): Hosting {
  const { defaults = 0, own = 0 } = hosting.setbacks ?? {};
  const setbacks = {
    own: now.release < before.release ? own + 1 : own,
    defaults: now.defaultsRelease < before.defaultsRelease ? defaults + 1 : defaults,
  };
  return setbacks.own + setbacks.defaults === 0 ? hosting : { ...hosting, setbacks };
}

/** @throws ForeignSubscriberError */
export function checkOwner(known: Ack, owner: string | undefined): void {
  if (known.owner !== undefined && known.owner !== owner) throw new ForeignSubscriberError(known.instanceId);
}
