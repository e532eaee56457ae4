import type { Ack } from '../../records/ack.js';
import { isSame, type ReleaseNumbers } from '../../records/acknowledgement.js';
import { ackName, partsOfAckName } from '../../records/paths.js';
import { childrenOf, type ConfigClient, unlessDenied, withSignal } from '../../znodes/client-port.js';
import { readAcks } from '../../znodes/read-acks.js';

/**
 * Peers are read in batches of this size. Usually the first batch has one that runs the release, so a start costs one small read however
 * many peers there are.
 */
const READS_MAX = 16;

/** Why a starting instance must not take a release. */
export interface Objection {
  readonly error: string;
  /** The releases that the objecting instances run instead, each once and the newest first. */
  readonly running: readonly ReleaseNumbers[];
}

/**
 * Reads how the other instances of an application have answered a release. Handlers are not called for the first configuration, so a
 * starting instance cannot find out by itself that they fail on it.
 */
export class Peers {
  readonly #client: ConfigClient;
  readonly #acks: string;
  readonly #profiles: string;
  readonly #ownPath: string;
  readonly #signal: AbortSignal;

  constructor(
    client: ConfigClient,
    acks: string,
    { profiles, instanceId }: { readonly profiles: readonly string[]; readonly instanceId: string },
    signal: AbortSignal,
  ) {
    this.#client = client;
    this.#acks = acks;
    this.#profiles = profiles.join();
    this.#ownPath = `${acks}/${ackName(profiles, instanceId)}`;
    this.#signal = signal;
  }

  /** An objection if running instances have rejected these releases and none runs them. */
  async objection(wanted: ReleaseNumbers): Promise<Objection | undefined> {
    const rejecting = await this.#rejecting(wanted);
    const witness = rejecting.find(isFirstHand) ?? rejecting[0];
    if (witness === undefined) return undefined;
    const { error } = witness.failed!;
    const running = rejecting
      .map(({ release, defaultsRelease }) => ({ release, defaultsRelease }))
      .filter(({ release, defaultsRelease }) => release <= wanted.release && defaultsRelease <= wanted.defaultsRelease)
      .sort((a, b) => b.release - a.release || b.defaultsRelease - a.defaultsRelease)
      // An instance that has nothing but defaults is no model once another has taken a release of the application.
      .filter(
        (each, i, sorted) =>
          i === 0 || (!isSame(each, sorted[i - 1]!) && (each.release > 0 || sorted[0]!.release === 0)),
      );
    return {
      error: isFirstHand(witness) ? `not tried, because ${witness.instanceId} rejected it: ${error}` : error,
      running,
    };
  }

  /** Whether an instance that has tried these releases still rejects them. Instances that only defer must not hold each other back. */
  async isStillRejected(wanted: ReleaseNumbers): Promise<boolean> {
    return (await this.#rejecting(wanted)).some(isFirstHand);
  }

  /**
   * Whether another session still holds this instance's report. That indicates a crash, because a process that shuts down gracefully
   * deletes it.
   */
  async hasPredecessorDied(): Promise<boolean> {
    const stat = await this.#client.exists(this.#ownPath, withSignal(this.#signal)).catch(unlessDenied);
    return stat !== undefined && stat.ephemeralOwner !== this.#client.sessionId;
  }

  /**
   * Returns the instances that reject these releases, or none as soon as one instance runs them. If some instances have the same profiles,
   * only those are asked.
   */
  async #rejecting(wanted: ReleaseNumbers): Promise<Ack[]> {
    const all = (await childrenOf(this.#client, this.#acks, this.#signal).catch(unlessDenied)) ?? [];
    const alike = all.filter((name) => partsOfAckName(name).profiles.join() === this.#profiles);
    const paths = (alike.length > 0 ? alike : all).map((name) => `${this.#acks}/${name}`);
    const rejecting: Ack[] = [];
    for (let i = 0; i < paths.length; i += READS_MAX) {
      const acks = await readAcks(this.#client, paths.slice(i, i + READS_MAX), this.#signal);
      for (const ack of acks.values()) {
        if (!isServing(ack)) continue;
        if (isSame(ack, wanted)) return [];
        if (ack.failed != null && isSame(ack.failed, wanted) && ack.failed.needsRestart !== true) rejecting.push(ack);
      }
    }
    return rejecting;
  }
}

const isFirstHand = ({ details }: Ack): boolean => details?.isDeferring !== true;

const isServing = ({ details, release, defaultsRelease }: Ack): boolean =>
  details?.isServing === true || release + defaultsRelease > 0;
