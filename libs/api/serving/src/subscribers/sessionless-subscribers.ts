import { BadVersionError, ops } from '@corral/client';
import { ForeignSubscriberError, type KeyRing, NotFoundError, type Scope } from '@corral/live-config';
import {
  type Ack,
  type AckData,
  ackName,
  type Acknowledgement,
  checkLabels,
  checkName,
  checkProfiledScope,
  checkScope,
  childrenOf,
  clockOf,
  type ConfigClient,
  decodeAck,
  describeScope,
  encodeAck,
  endingName,
  ensureZnode,
  limits,
  namesakeRecord,
  readAcks,
  ReportMasker,
  ScopeReader,
  FlagUseWriter,
  storeDeclaration,
  withoutDetails,
} from '@corral/live-config/internal';
import { nodeName, parentPath } from '@corral/model';
import type { PlatformMembership } from '@corral/presence';
import type { Logger } from '@corral/primitives';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import type { HostClock } from '@corral/timing';
import { HOLDER, type HostingParts, recordEnding } from './end-record.js';
import type { HeldRecord, Tenant } from './held-record.js';
import {
  acknowledged,
  type Arrival,
  arrived,
  canShareLease,
  checkOwner,
  isOwnRecord,
  isPredecessor,
  type SessionlessSubscriber,
  takesBack,
} from './hosted-record.js';
import { HostedStarts, KnownReleases } from './hosted-starts.js';
import { maskedAcknowledgement } from './masked-acknowledgement.js';
import { type Located, RecordReads } from './record-reads.js';
import { RestingSubscribers, type Seat } from './resting-subscribers.js';
import { SILENCE_MS } from './subscriber-leases.js';
import { type HostedConnection, SubscriberRecords } from './subscriber-records.js';

/** How often a write is repeated when another platform changed the record at the same moment. */
const TRIES_MAX = 8;

export interface SessionlessSubscribersOptions {
  /** The znode below which configuration is stored. Default: `/corral/config`. */
  readonly root?: string;
  /** These keys decrypt the fallback configuration of a new subscriber, and mask secrets in rejections. */
  readonly keys?: KeyRing | undefined;
  readonly clock?: HostClock;
  readonly logger?: Logger;
  readonly membership: PlatformMembership;
  /** Whether this process has a backlog of unread requests, which may include heartbeats. */
  readonly isBehind?: () => boolean;
}

/**
 * Hosts the subscribers that have no session. The record of each is persistent, so it survives its connection and its platform, and it is
 * written only when it changes. A record belongs to no single platform. Every platform accepts connections, heartbeats and
 * acknowledgements, and together they end the record when the subscriber stays away.
 */
export class SessionlessSubscribers {
  readonly starts: HostedStarts;
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #parts: HostingParts;
  readonly #records: SubscriberRecords;
  readonly #reads: RecordReads;
  readonly #releases: KnownReleases;
  readonly #masker: ReportMasker;
  readonly #resting: RestingSubscribers;
  readonly #flagUse: FlagUseWriter;

  constructor(client: ConfigClient, options: SessionlessSubscribersOptions) {
    const { isBehind = () => false, keys, logger = () => undefined, membership, root } = options;
    const reader = new ScopeReader(client, root);
    this.#client = client;
    this.#reader = reader;
    this.#parts = { client, reader, clock: clockOf(client, options.clock) };
    this.#reads = new RecordReads(this.#parts);
    this.#releases = new KnownReleases(this.#parts);
    this.#records = new SubscriberRecords({ ...this.#parts, isBehind, logger, membership, reads: this.#reads });
    this.#resting = new RestingSubscribers(this.#parts);
    this.#flagUse = new FlagUseWriter(client, this.#parts.clock);
    this.#masker = new ReportMasker(reader, keys);
    this.starts = new HostedStarts({
      ...this.#parts,
      keys,
      isRunByPeer: (...asked) => this.#records.isRunByPeer(...asked),
    });
  }

  /** Stores the keys that a subscriber reads, and returns the id for its acknowledgements. */
  declare(scope: Scope, declaration: unknown, signal?: AbortSignal): Promise<string> {
    return storeDeclaration(this.#client, this.#reader.paths(applicationOf(scope)), declaration, signal);
  }

  /** Adds the evaluations of flags that a process has counted to the record of its application. */
  reportFlags(scope: Scope, counts: readonly unknown[]): Promise<void> {
    return this.#flagUse.add(this.#reader.paths(applicationOf(scope)), counts);
  }

  /**
   * Registers a subscriber, so that releases wait for it from now on.
   * @throws InvalidInputError | TooLargeError naming the field, ForeignSubscriberError
   */
  async host(scope: Scope | string, arrival: Arrival): Promise<HostedConnection> {
    const { incarnation, instanceId } = arrival;
    const path = this.#path(scope, arrival);
    const tenant = { scope: applicationOf(scope), path, instanceId, labels: checkLabels(arrival.labels), incarnation };
    // If the client has no session yet, this waits for one.
    await this.#records.leases.joined();
    const { end, record } = this.#records.hold(tenant, this.#client.sessionId, arrival.heartbeats === true);
    let known: Ack;
    let claimedPath: string;
    const endClaim = record.beginClaim();
    try {
      await record.settled;
      [known, claimedPath] = await this.#claim(tenant, arrival, record);
    } catch (error) {
      // A caller that was turned away must leave no trace.
      const isRefused = error instanceof ForeignSubscriberError && !record.isClaimed;
      end(limits.presenceMs);
      if (isRefused) this.#records.drop(path, incarnation);
      throw error;
    } finally {
      endClaim();
    }
    record.canMoveUnnoticed = canShareLease(arrival);
    record.isStreaming = arrival.request?.isStream === true;
    // Without an incarnation, a stream that is opened again could not be told from a restart.
    record.isVouchedForByStream = record.isStreaming && (arrival.heartbeats !== true || incarnation === undefined);
    record.claimed({ ...tenant, path: claimedPath }, known);
    this.#records.followRecord(path, incarnation);
    const hasSaidNothing = known.release + known.defaultsRelease === 0 && known.failed === undefined;
    const stops: (() => void)[] = [];
    return {
      known: withoutDetails(known),
      lost: record.lost,
      isResendDue: hasSaidNothing && record.takeResend(),
      onQuestions: (listener) => void stops.push(record.onQuestions(listener)),
      onRollCall: (listener) => void stops.push(record.onRollCall(listener)),
      noteHangUp: () => void (record.isConnected || this.#records.hangUps.note(record.tenant)),
      end: (lingerMs = limits.presenceMs, isSilent = false) => {
        for (const stop of stops.splice(0)) stop();
        end(lingerMs, isSilent);
      },
    };
  }

  /**
   * Records that a subscriber has applied or rejected a release.
   * @throws NotFoundError when it is not registered, ForeignSubscriberError, InvalidInputError for a release that does not exist
   */
  async acknowledge(scope: Scope | string, subscriber: SessionlessSubscriber, said: Acknowledgement): Promise<void> {
    const path = this.#path(scope, subscriber);
    const newest = {
      release: Math.max(said.release, said.running?.release ?? 0),
      defaultsRelease: Math.max(said.defaultsRelease, said.running?.defaultsRelease ?? 0),
    };
    // Both reads share one round trip, because after a restart all subscribers acknowledge, and each trip waits behind the platform's other
    // work.
    const [, read] = await Promise.all([
      this.#releases.check(checkScope(scope), newest),
      this.#reads.locate(path, subscriber.incarnation, 'synced'),
    ]);
    const before = { scope: applicationOf(scope), known: read.known };
    const masked = await maskedAcknowledgement(this.#parts, this.#masker, before, said);
    const change = (known: Ack): AckData => {
      const next = acknowledged(known, masked);
      // A retraction starts a new run, which restarts the soak time. The controller reads only once a second, and would miss a failure that
      // is over by then.
      if (!takesBack(known, masked) || this.#records.leases.leaseOf(known) === undefined) return next;
      return { ...next, hosting: { ...known.hosting!, run: this.#client.lifetime.host.newId() } };
    };
    await this.#update(path, scope, subscriber, change, read);
  }

  /** Accepts a heartbeat at once if that needs no request to the ensemble. If it returns false, the caller must use `heartbeat`. */
  renewFromMemory(scope: Scope | string, subscriber: SessionlessSubscriber): boolean {
    return this.renewerOf(scope, subscriber)();
  }

  /** Returns `renewFromMemory` for one subscriber, whose names are then checked only once. */
  renewerOf(scope: Scope | string, subscriber: SessionlessSubscriber): () => boolean {
    const application = applicationOf(scope);
    const path = this.#path(scope, subscriber);
    return () => this.#records.renewFromMemory(application, path, subscriber);
  }

  /** Follows a subscriber that may need no hosting, because it is current. @throws InvalidInputError */
  seat(scope: Scope, subscriber: SessionlessSubscriber, changed: () => void): Seat {
    const path = this.#path(scope, subscriber);
    this.#records.hangUps.forget({ path, incarnation: subscriber.incarnation });
    return this.#resting.seat(applicationOf(scope), path, subscriber, changed);
  }

  /** Notes that the process of a subscriber has closed its connection. Returns the function to call if it comes back. */
  noteHangUp(scope: Scope, subscriber: SessionlessSubscriber): () => void {
    const { incarnation } = subscriber;
    const path = this.#path(scope, subscriber);
    const known = this.#records.find(path, incarnation)?.tenant;
    this.#records.hangUps.note(known ?? { scope: applicationOf(scope), path, incarnation });
    return () => this.#records.hangUps.forget({ path, incarnation });
  }

  /** Resolves when this platform may confirm heartbeats from memory. */
  joined(): Promise<void> {
    return this.#records.leases.joined();
  }

  /**
   * Accepts a sign of life at any platform. The record is written only if a platform has begun to doubt that the subscriber is alive.
   * @throws NotFoundError when the subscriber must connect again, ForeignSubscriberError
   */
  async heartbeat(scope: Scope | string, subscriber: SessionlessSubscriber): Promise<void> {
    const { incarnation, instanceId } = subscriber;
    const { leases } = this.#records;
    const path = this.#path(scope, subscriber);
    const renew = async (tries: number): Promise<void> => {
      let found = await this.#reads.locate(path, incarnation, tries === 1 ? 'as-the-member-has-it' : 'synced');
      const isFound = isOwnRecord(found.known, incarnation) && leases.leaseOf(found.known!) !== undefined;
      if (!isFound) found = await this.#reads.locate(path, incarnation, 'synced');
      // A heartbeat without an incarnation says nothing about a process that has one.
      const isOthers = found.known?.incarnation !== incarnation;
      const lease = leases.leaseOf(this.#ownRecord(path, scope, subscriber, isOthers ? { path } : found));
      // The record has no lease if it was stored before 0.3.0. A new connection gives it one.
      if (lease === undefined) throw new NotFoundError(`subscriber ${instanceId} at this platform`);
      const leaseholder = { scope: applicationOf(scope), path: found.path, incarnation };
      leases.hear(lease, leaseholder, SILENCE_MS, true);
      this.#records.heardHeartbeat(path, incarnation);
      if (leases.mayConfirm(lease) || (await leases.store(lease, leaseholder, SILENCE_MS, true)) !== undefined) return;
      throw new BadVersionError('set', found.path);
    };
    await leases.joined();
    await compareAndSet(renew, { triesMax: TRIES_MAX });
  }

  /** Tells rollouts that the subscriber has no configuration yet, so it can start on a candidate. @throws NotFoundError, ForeignSubscriberError */
  async announceStart(scope: Scope | string, subscriber: SessionlessSubscriber): Promise<void> {
    const starting = (known: Ack): AckData => ({ ...known, details: { ...known.details, isServing: false } });
    await this.#update(this.#path(scope, subscriber), scope, subscriber, starting);
  }

  /**
   * @internal Restarts the soak time in a subscriber's record, for an arrival that could not be recorded when it happened. Nothing else
   * changes, because the subscriber may have connected to another platform and acknowledged a release since.
   */
  async restartSoak(scope: Scope | string, arrival: Arrival): Promise<void> {
    const usualPath = this.#path(scope, arrival);
    const restart = async (): Promise<void> => {
      const { known, path, znode } = await this.#reads.locate(usualPath, undefined, 'synced');
      if (known?.hosting === undefined || known.incarnation !== undefined || !isPredecessor(known, arrival)) return;
      checkOwner(known, arrival.owner);
      const hosting = { ...known.hosting, run: this.#client.lifetime.host.newId() };
      await this.#client.set(path, encodeAck({ ...known, hosting }), { version: znode!.stat.version });
    };
    await compareAndSet(restart, { triesMax: TRIES_MAX });
  }

  /** Writes only the facts of a subscriber. @throws NotFoundError when it is not registered, ForeignSubscriberError */
  async describe(scope: Scope | string, subscriber: SessionlessSubscriber): Promise<void> {
    await this.#update(this.#path(scope, subscriber), scope, subscriber, (known) => known);
  }

  /** Ends a subscriber at its own request, at any platform. Idempotent. @throws ForeignSubscriberError */
  async leave(
    scope: Scope | string,
    subscriber: SessionlessSubscriber,
    ending: 'left' | 'lost' = 'left',
  ): Promise<void> {
    const usualPath = this.#path(scope, subscriber);
    const leave = async (): Promise<void> => {
      const { known, path, znode } = await this.#reads.locate(usualPath, subscriber.incarnation, 'synced');
      // An ephemeral record belongs to a subscriber with a session, and only that session may end it.
      if (!known || known.incarnation !== subscriber.incarnation || znode.stat.ephemeralOwner !== 0n) return;
      checkOwner(known, subscriber.owner);
      await recordEnding(this.#parts, applicationOf(scope), known, { ending, given: 'current' });
      await this.#client.delete(path, { version: znode.stat.version });
    };
    // A process that stops right after its start would otherwise find no record yet, and be counted as lost later. Without an
    // incarnation, the claim may be that of a successor.
    if (subscriber.incarnation !== undefined)
      await this.#records.find(usualPath, subscriber.incarnation)?.awaitClaims();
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
        const found = isRead ? read! : await this.#reads.locate(path, incarnation, 'synced');
        subscriber.checkWanted?.();
        const known = this.#ownRecord(path, scope, subscriber, found);
        const data = encodeAck({ ...change(known), facts: subscriber.facts });
        const { version } = found.znode!.stat;
        if (data !== found.znode!.data.toString()) await this.#client.set(found.path, data, { version });
      },
      { triesMax: TRIES_MAX },
    );
    this.#records.heard(path, incarnation);
  }

  /**
   * Returns the subscriber's own record. If there is none, its connection is ended, so that it registers again. @throws NotFoundError,
   * ForeignSubscriberError
   */
  #ownRecord(path: string, scope: Scope | string, subscriber: SessionlessSubscriber, { known }: Located): Ack {
    const { incarnation, instanceId, owner } = subscriber;
    if (known !== undefined) checkOwner(known, owner);
    if (isOwnRecord(known, incarnation)) return known!;
    if (this.#records.find(path, incarnation)?.isClaimed === true) this.#records.drop(path, incarnation);
    const which = known ? 'this incarnation' : 'these profiles';
    throw new NotFoundError(`subscriber ${instanceId} of ${describeScope(checkScope(scope))} with ${which}`);
  }

  /** Stops hosting. The subscribers stay present, so that they can move to another platform. */
  close(): void {
    this.#records.close();
  }

  #path(scope: Scope | string, { instanceId, profiles }: SessionlessSubscriber): string {
    const checked = checkProfiledScope(scope, profiles);
    const name = ackName(checked.profiles, checkName('instance', instanceId));
    return `${this.#reader.paths(checked).acks}/${name}`;
  }

  /** Gives the record a lease, and resolves with its content and its path. The content is kept, unless it is that of a predecessor. */
  #claim(tenant: Tenant, arrival: Arrival, own: HeldRecord): Promise<[Ack, string]> {
    const { labels, scope } = tenant;
    const { client } = this.#parts;
    const { leases } = this.#records;
    const { newId } = client.lifetime.host;
    const claim = async (): Promise<[Ack, string]> => {
      const { path, znode } = await this.#placeOf(tenant, arrival);
      arrival.checkWanted?.();
      const known = decodeAck(nodeName(path), znode?.data ?? Buffer.alloc(0));
      const before = leases.leaseOf(known);
      const here = this.#records.find(path, known.incarnation);
      const held =
        before !== undefined && here?.claim !== undefined && here.claim === known.hosting?.claim ? here : undefined;
      // A subscriber whose stream has ended may return with another token, as after a rotation.
      const hasStreamEnded = held?.isStreaming === true && held.connections <= (held === own ? 1 : 0);
      // Another platform cannot see the stream end. It waits until the subscriber is silent, which never happens while the old token is
      // still in use.
      const isSameProcess = arrival.incarnation !== undefined && arrival.incarnation === known.incarnation;
      const mayRotate = (): boolean =>
        isSameProcess &&
        before !== undefined &&
        known.owner !== arrival.owner &&
        leases.isSilent(before, { ...tenant, path });
      if (!hasStreamEnded && !mayRotate()) checkOwner(known, arrival.owner);
      const isNew = znode === undefined || isPredecessor(known, arrival);
      const goesOn =
        !isNew && before !== undefined && (held === own || canShareLease(arrival)) && leases.mayConfirm(before);
      const lease = goesOn ? before : newId();
      // The lease's timer starts before the write, because a write whose answer is lost may still have been done.
      leases.hear(lease, { ...tenant, path }, SILENCE_MS, arrival.heartbeats);
      const next = arrived(
        isNew ? undefined : known,
        { ...arrival, labels },
        { holder: HOLDER, lease, claim: goesOn ? known.hosting!.claim : lease },
        newId,
      );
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
        if (before !== undefined && !goesOn) leases.forget(before);
        // If the predecessor is alive after all, the end of its connection makes it return under a record of its own.
        if (isNew && here !== undefined && here !== own) this.#records.drop(path, known.incarnation);
      }
      return [{ ...next, instanceId: known.instanceId, profiles: known.profiles }, path];
    };
    return compareAndSet(claim, { triesMax: TRIES_MAX });
  }

  /**
   * Returns where the subscriber's record belongs. An incarnation that returns after it was declared ended does not replace the one that
   * has its name now, so each gets its own record.
   */
  async #placeOf({ incarnation, path, scope }: Tenant, { owner }: Arrival): Promise<Located> {
    const found = await this.#reads.locate(path, incarnation, 'synced');
    if (incarnation === undefined || found.known === undefined || found.known.incarnation === incarnation) return found;
    const ending = `${this.#reader.paths(scope).endings}/${endingName(nodeName(path), incarnation)}`;
    if ((await this.#client.exists(ending)) === undefined) return found;
    checkOwner(found.known, owner);
    return { path: namesakeRecord(path, incarnation) };
  }
}

function applicationOf(scope: Scope | string): Scope {
  const { application, namespace } = checkProfiledScope(scope, []);
  return { namespace, application };
}
