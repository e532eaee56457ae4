import { BadVersionError, ops, type Znode } from '@corral/client';
import { nodeName, parentPath } from '@corral/model';
import type { Logger } from '@corral/primitives';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import type { KeyRing } from '../encryption/key-ring.js';
import type { ConfigClient } from '../ensemble/client-port.js';
import { childrenOf, ensureZnode } from '../ensemble/ensure-znodes.js';
import { readAcks } from '../ensemble/read-acks.js';
import { ScopeReader } from '../ensemble/scope-reader.js';
import { ForeignSubscriberError, InvalidInputError, NotFoundError } from '../errors.js';
import { type Ack, type AckData, decodeAck, encodeAck, withoutDetails } from '../layout/ack.js';
import { endingName } from '../layout/ending.js';
import { ackName, namesakeRecord } from '../layout/paths.js';
import { limits } from '../limits.js';
import { checkLabels, checkName, checkProfiledScope, checkScope, describeScope, type Scope } from '../names.js';
import { ReportMasker } from '../store/subscribers/report-masker.js';
import type { ReleaseNumbers } from '../subscription/types.js';
import { holderOf, type HostingParts, recordEnding } from './end-record.js';
import type { HeldRecord, Tenant } from './held-record.js';
import { HostSessions } from './host-sessions.js';
import {
  acknowledged,
  type Acknowledgement,
  type Arrival,
  arrived,
  checkOwner,
  isPredecessor,
  type SessionlessSubscriber,
} from './hosted-record.js';
import { HostedStarts } from './hosted-starts.js';
import { maskedAcknowledgement } from './masked-acknowledgement.js';
import { type HostedConnection, keyOf, SubscriberRecords } from './subscriber-records.js';
import { clockOf } from '../clock.js';
import type { Clock } from '../legacy/clock-option.js';

/** How often a write is repeated when another platform changed the record at the same moment. */
const TRIES_MAX = 8;

/** A path at which the record of a subscriber may be, and what is there. */
type Located = { readonly path: string } & (
  { readonly znode: Znode; readonly known: Ack } | { readonly znode?: undefined; readonly known?: undefined }
);

/** How subscribers are hosted. */
export interface SessionlessSubscribersOptions {
  /** `/corral/config` by default. */
  readonly root?: string;
  /** For the fallback of a new subscriber, and to mask secrets in rejections. */
  readonly keys?: KeyRing | undefined;
  readonly clock?: Clock;
  readonly logger?: Logger;
}

/**
 * Subscribers that have no session: a platform hosts them. The record of each is persistent, so it survives its connection and its
 * platform, and is written only when it changes. The platform that a subscriber has connected to last holds the record, and ends it
 * when the subscriber stays away. Any platform accepts an acknowledgement.
 */
export class SessionlessSubscribers {
  readonly starts: HostedStarts;
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #parts: HostingParts;
  readonly #records: SubscriberRecords;
  readonly #sessions: HostSessions;
  readonly #masker: ReportMasker;

  constructor(
    client: ConfigClient,
    { root, keys, clock: given, logger = () => undefined }: SessionlessSubscribersOptions = {},
  ) {
    const clock = clockOf(client, given);
    this.#client = client;
    this.#reader = new ScopeReader(client, root);
    this.#parts = { client, reader: this.#reader, clock };
    this.#records = new SubscriberRecords(this.#parts, logger);
    this.#sessions = new HostSessions(this.#parts, logger, this.#records);
    this.#masker = new ReportMasker(this.#reader, keys);
    this.starts = new HostedStarts({ ...this.#parts, keys });
  }

  /**
   * Makes a subscriber known: releases wait for it from now on.
   * @throws InvalidInputError | TooLargeError naming the field, ForeignSubscriberError
   */
  async host(scope: Scope | string, arrival: Arrival): Promise<HostedConnection> {
    const { incarnation, instanceId } = arrival;
    const path = this.#path(scope, arrival);
    const tenant = { scope: applicationOf(scope), path, instanceId, labels: checkLabels(arrival.labels), incarnation };
    // Without a session yet, this waits for one.
    if (this.#client.sessionId === 0n) await this.#client.exists(path);
    const { end, record } = this.#records.hold(tenant, this.#client.sessionId, arrival.heartbeats === true);
    let known: Ack;
    let claimedPath: string;
    try {
      await Promise.all([this.#sessions.announce(holderOf(record.session)), record.settled]);
      [known, claimedPath] = await this.#claim(tenant, arrival, record);
    } catch (error) {
      // A write whose answer was lost may have been done. A caller that was turned away must leave no trace.
      const isRefused = error instanceof ForeignSubscriberError && !record.isClaimed;
      end(limits.presenceMs);
      if (isRefused) this.#records.drop(path, incarnation);
      throw error;
    }
    record.isStreaming = arrival.request?.isStream === true;
    record.claimed({ ...tenant, path: claimedPath }, known.details === undefined ? known.hosting!.run : undefined);
    const hasSaidNothing = known.release + known.defaultsRelease === 0 && known.failed === undefined;
    const stops: (() => void)[] = [];
    return {
      known: withoutDetails(known),
      lost: record.lost,
      isResendDue: hasSaidNothing && record.takeResend(),
      onQuestions: (listener) => void stops.push(record.onQuestions(listener)),
      onRollCall: (listener) => void stops.push(record.onRollCall(listener)),
      end: (lingerMs = limits.presenceMs) => {
        for (const stop of stops.splice(0)) stop();
        end(lingerMs);
      },
    };
  }

  /**
   * Writes down what a subscriber made of a release.
   * @throws NotFoundError when it is not registered, ForeignSubscriberError, InvalidInputError for a release that does not exist
   */
  async acknowledge(scope: Scope | string, subscriber: SessionlessSubscriber, said: Acknowledgement): Promise<void> {
    const path = this.#path(scope, subscriber);
    const newest = {
      release: Math.max(said.release, said.running?.release ?? 0),
      defaultsRelease: Math.max(said.defaultsRelease, said.running?.defaultsRelease ?? 0),
    };
    // In one round trip: after a restart all subscribers acknowledge, and each trip waits behind the platform's other work.
    const [, read] = await Promise.all([
      this.#checkReleased(checkScope(scope), newest),
      this.#locate(path, subscriber.incarnation),
    ]);
    const before = { scope: applicationOf(scope), known: read.known };
    const masked = await maskedAcknowledgement(this.#parts, this.#masker, before, said);
    await this.#update(path, scope, subscriber, (known) => acknowledged(known, masked), read);
  }

  /** A sign of life, at any platform. It writes nothing. @throws NotFoundError when the subscriber must connect again, ForeignSubscriberError */
  async heartbeat(scope: Scope | string, subscriber: SessionlessSubscriber): Promise<void> {
    const { incarnation } = subscriber;
    const path = this.#path(scope, subscriber);
    let found = await this.#locate(path, incarnation);
    if (!isOwnRecord(found.known, incarnation)) found = await this.#locateSynced(path, incarnation);
    // A heartbeat without an incarnation says nothing about a process that has one.
    const isOthers = found.known?.incarnation !== incarnation;
    const { hosting } = this.#ownRecord(path, scope, subscriber, isOthers ? { path } : found);
    if (hosting?.holder === holderOf(this.#client.sessionId)) return this.#records.heard(path, incarnation);
    // A new connection is a sign of life too.
    if (!this.#sessions.relayed.heard(keyOf({ path, incarnation }), this.#parts.clock.nowMs()))
      throw new NotFoundError(`subscriber ${subscriber.instanceId} at this platform`);
  }

  /** Writes the facts of a subscriber alone. @throws NotFoundError when it is not registered, ForeignSubscriberError */
  async describe(scope: Scope | string, subscriber: SessionlessSubscriber): Promise<void> {
    await this.#update(this.#path(scope, subscriber), scope, subscriber, (known) => known);
  }

  /** Ends a subscriber at its own request, whichever platform holds it. Idempotent. @throws ForeignSubscriberError */
  async leave(
    scope: Scope | string,
    subscriber: SessionlessSubscriber,
    ending: 'left' | 'lost' = 'left',
  ): Promise<void> {
    const usualPath = this.#path(scope, subscriber);
    const leave = async (): Promise<void> => {
      const { known, path, znode } = await this.#locateSynced(usualPath, subscriber.incarnation);
      // The record of a subscriber with a session is that session's to end.
      if (!known || known.incarnation !== subscriber.incarnation || znode.stat.ephemeralOwner !== 0n) return;
      checkOwner(known, subscriber.owner);
      await recordEnding(this.#parts, applicationOf(scope), known, { ending, given: 'current' });
      await this.#client.delete(path, { version: znode.stat.version });
    };
    await compareAndSet(leave, { triesMax: TRIES_MAX });
  }

  /** The present subscribers of an application with their facts, whichever platform hosts them. */
  async list(scope: Scope, signal?: AbortSignal): Promise<Ack[]> {
    const { acks } = this.#reader.paths(checkScope(scope));
    const paths = (await childrenOf(this.#client, acks, signal)).map((name) => `${acks}/${name}`);
    return [...(await readAcks(this.#client, paths, signal)).values()];
  }

  async #update(
    path: string,
    scope: Scope | string,
    subscriber: SessionlessSubscriber,
    change: (known: Ack) => AckData,
    read?: Located,
  ): Promise<void> {
    const { incarnation } = subscriber;
    await compareAndSet(
      async (tries) => {
        const isRead = tries === 1 && isOwnRecord(read?.known, incarnation);
        const found = isRead ? read! : await this.#locateSynced(path, incarnation);
        subscriber.checkWanted?.();
        const known = this.#ownRecord(path, scope, subscriber, found);
        const data = encodeAck({ ...change(known), facts: subscriber.facts });
        const { version } = found.znode!.stat;
        if (data !== found.znode!.data.toString()) await this.#client.set(found.path, data, { version });
        else await this.#checkUnchanged(found.path, version);
      },
      { triesMax: TRIES_MAX },
    );
    this.#records.heard(path, incarnation);
  }

  /** The record of an incarnation. Without one, it is whatever stands under the name. */
  async #locate(path: string, incarnation: string | undefined): Promise<Located> {
    const read = async (at: string): Promise<Located> => {
      const znode = await this.#client.getOrUndefined(at);
      return znode === undefined ? { path: at } : { path: at, znode, known: decodeAck(nodeName(at), znode.data) };
    };
    const usual = await read(path);
    if (incarnation === undefined || usual.known?.incarnation === incarnation) return usual;
    const aside = await read(namesakeRecord(path, incarnation));
    return aside.known === undefined ? usual : aside;
  }

  async #locateSynced(path: string, incarnation: string | undefined): Promise<Located> {
    const [, found] = await Promise.all([this.#client.sync(path), this.#locate(path, incarnation)]);
    return found;
  }

  /** Without its record, the connection of a subscriber is ended, so that it registers again. @throws NotFoundError, ForeignSubscriberError */
  #ownRecord(path: string, scope: Scope | string, subscriber: SessionlessSubscriber, { known }: Located): Ack {
    const { incarnation, instanceId, owner } = subscriber;
    if (known !== undefined) checkOwner(known, owner);
    if (isOwnRecord(known, incarnation)) return known!;
    if (this.#records.find(path, incarnation)?.isClaimed === true) this.#records.drop(path, incarnation);
    const which = known ? 'this incarnation' : 'these profiles';
    throw new NotFoundError(`subscriber ${instanceId} of ${describeScope(checkScope(scope))} with ${which}`);
  }

  /** A member that lags may show a record that has changed since. @throws BadVersionError */
  async #checkUnchanged(path: string, version: number): Promise<void> {
    const [, stat] = await Promise.all([this.#client.sync(path), this.#client.exists(path)]);
    if (stat?.version !== version) throw new BadVersionError('check', path);
  }

  /** Stops hosting. The subscribers stay present, so that they can move to another platform. */
  close(): void {
    this.#records.close();
    this.#sessions.close();
  }

  /** Ends every subscriber that this host holds. */
  protected endAll(): void {
    this.#records.endAll();
  }

  #path(scope: Scope | string, { instanceId, profiles }: SessionlessSubscriber): string {
    const checked = checkProfiledScope(scope, profiles);
    const name = ackName(checked.profiles, checkName('instance', instanceId));
    return `${this.#reader.paths(checked).acks}/${name}`;
  }

  /** The record is this holder's from now on. What it says stays, unless it is that of a predecessor. Resolves with its content and its path. */
  #claim(tenant: Tenant, arrival: Arrival, own: HeldRecord): Promise<[Ack, string]> {
    const { labels, scope } = tenant;
    const client = this.#client;
    const holder = holderOf(own.session);
    const claim = async (): Promise<[Ack, string]> => {
      const { path, znode } = await this.#placeOf(tenant, arrival);
      arrival.checkWanted?.();
      const known = decodeAck(nodeName(path), znode?.data ?? Buffer.alloc(0));
      const held = known.hosting?.holder === holder ? this.#records.find(path, known.incarnation) : undefined;
      // A subscriber whose stream has ended may return with another token, as after a rotation.
      if (held?.isStreaming !== true || held.connections > (held === own ? 1 : 0)) checkOwner(known, arrival.owner);
      const isNew = znode === undefined || isPredecessor(known, arrival);
      const next = arrived(isNew ? undefined : known, { ...arrival, labels }, holder, client.lifetime.host.newId);
      const data = encodeAck(next);
      if (znode === undefined) {
        await client.create(path, data).catch(async (error: unknown) => {
          if (isOvertaken(error)) await ensureZnode(client, parentPath(path));
          throw error;
        });
      } else if (data !== znode.data.toString()) {
        const { ephemeralOwner, version } = znode.stat;
        if (isNew)
          await recordEnding(this.#parts, scope, known, {
            ending: 'replaced',
            trials: held?.trials,
            given: held?.given,
          });
        if (ephemeralOwner === 0n) await client.set(path, data, { version });
        else await client.multi([ops.delete(path, version), ops.create(path, data)]);
        // If the predecessor is alive after all, the end of its connection makes it return under a record of its own.
        if (isNew && held !== undefined && held !== own) this.#records.drop(path, known.incarnation);
      } else if (arrival.request?.isStream === true) await this.#checkUnchanged(path, znode.stat.version);
      return [{ ...next, instanceId: known.instanceId, profiles: known.profiles }, path];
    };
    return compareAndSet(claim, { triesMax: TRIES_MAX });
  }

  /** An incarnation that has been declared ended and returns is no successor of the one that has its name now, so both get a record. */
  async #placeOf({ incarnation, path, scope }: Tenant, { owner }: Arrival): Promise<Located> {
    const found = await this.#locate(path, incarnation);
    if (incarnation === undefined || found.known === undefined || found.known.incarnation === incarnation) return found;
    const ending = `${this.#reader.paths(scope).endings}/${endingName(nodeName(path), incarnation)}`;
    if ((await this.#client.exists(ending)) === undefined) return found;
    checkOwner(found.known, owner);
    return { path: namesakeRecord(path, incarnation) };
  }

  /** A subscriber that claims what is yet to come would be taken for one that has it. */
  async #checkReleased(scope: Scope, said: ReleaseNumbers): Promise<void> {
    // Most namespaces have no defaults, and finding that out takes three reads.
    const isKnown =
      said.defaultsRelease === 0
        ? said.release <= (await this.#reader.current(scope)).current.lastRelease
        : isReleased(said, await this.#lastReleases(scope));
    if (isKnown) return;
    // A follower that lags may not know the release yet.
    await this.#client.sync(this.#reader.root);
    const last = await this.#lastReleases(scope);
    if (isReleased(said, last)) return;
    const newest = `${last.release}.${last.defaultsRelease}`;
    throw new InvalidInputError('revision', `must be one that was seen; the newest is ${newest}`);
  }

  async #lastReleases({ namespace, application }: Scope): Promise<ReleaseNumbers> {
    const [defaults, own] = await Promise.all([
      this.#reader.current({ namespace }),
      this.#reader.current({ namespace, application }),
    ]);
    return { release: own.current.lastRelease, defaultsRelease: defaults.current.lastRelease };
  }
}

/** Clients without an incarnation are told apart by their names alone. */
function isOwnRecord(known: Ack | undefined, incarnation: string | undefined): boolean {
  return known !== undefined && (known.incarnation ?? incarnation) === (incarnation ?? known.incarnation);
}

function isReleased(said: ReleaseNumbers, last: ReleaseNumbers): boolean {
  return said.release <= last.release && said.defaultsRelease <= last.defaultsRelease;
}

function applicationOf(scope: Scope | string): Scope {
  const { application, namespace } = checkProfiledScope(scope, []);
  return { namespace, application };
}
