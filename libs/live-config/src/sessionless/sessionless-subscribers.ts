import { ops, type Znode } from '@corral/client';
import { type Clock, clockOf } from '../clock.js';
import type { Logger } from '@corral/primitives';
import { compareAndSet, isOvertaken } from '@corral/recipes/internal';
import type { KeyRing } from '../encryption/key-ring.js';
import { type ConfigClient, getSynced } from '../ensemble/client-port.js';
import { childrenOf, ensureZnode } from '../ensemble/ensure-znodes.js';
import { readAcks } from '../ensemble/read-acks.js';
import { ScopeReader } from '../ensemble/scope-reader.js';
import { ForeignSubscriberError, InvalidInputError, NotFoundError } from '../errors.js';
import { type Ack, type AckData, decodeAck, encodeAck, type SubscriberFacts } from '../layout/ack.js';
import { ackName } from '../layout/paths.js';
import { checkLabels, checkName, checkProfiledScope, checkScope, describeScope, type Scope } from '../names.js';
import type { InstanceIdentity } from '../rollout/spec.js';
import type { SubscriberInfo } from '../store/types.js';
import { HostedStarts } from './hosted-starts.js';
import { SubscriberRecords, type SubscriberRegistration } from './subscriber-records.js';

/** How often a write is repeated when another platform changed the record at the same moment. */
const TRIES_MAX = 8;

/** How subscribers are hosted. */
export interface SessionlessSubscribersOptions {
  /** `/corral/config` by default. */
  readonly root?: string;
  /** For the fallback of a new subscriber. */
  readonly keys?: KeyRing | undefined;
  readonly clock?: Clock;
  readonly logger?: Logger;
}

/** Who a subscriber is. */
export interface SessionlessSubscriber {
  readonly instanceId: string;
  readonly profiles?: readonly string[];
  /** With which credentials it came; only the same ones can speak for it while it is known. */
  readonly owner?: string | undefined;
  /** Replace those of its record at each write. */
  readonly facts?: SubscriberFacts | undefined;
}

/** What a subscriber makes of a release. */
export interface Acknowledgement {
  readonly release: number;
  readonly defaultsRelease: number;
  /** Why it does not take the release; it goes on with what it had. */
  readonly error?: string | undefined;
}

/**
 * Subscribers that have no session: a platform hosts them in its own. The record of each is an ephemeral of the host's session, so it goes
 * when the subscriber leaves its host and when the host dies. Any platform accepts an acknowledgement, whichever hosts the subscriber; and the
 * next host takes over what the one before knew.
 */
export class SessionlessSubscribers {
  readonly starts: HostedStarts;
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #records: SubscriberRecords;

  constructor(
    client: ConfigClient,
    { root, keys, clock = clockOf(client), logger }: SessionlessSubscribersOptions = {},
  ) {
    this.#client = client;
    this.#reader = new ScopeReader(client, root);
    this.#records = new SubscriberRecords(client, clock, logger ?? (() => undefined));
    this.starts = new HostedStarts({ client, reader: this.#reader, clock, keys });
  }

  /**
   * Makes a subscriber known: releases wait for it from now on.
   * @throws InvalidInputError | TooLargeError naming the field, ForeignSubscriberError
   */
  async host(
    scope: Scope | string,
    subscriber: SessionlessSubscriber & InstanceIdentity,
  ): Promise<SubscriberRegistration> {
    const path = this.#path(scope, subscriber);
    const labels = checkLabels(subscriber.labels);
    const session = this.#client.sessionId;
    const known = await this.#claim(path, labels, subscriber);
    return { known, ...this.#records.hold(path, session) };
  }

  /**
   * Writes down what a subscriber made of a release.
   * @throws NotFoundError when it is not registered, ForeignSubscriberError, InvalidInputError for a release that does not exist
   */
  async acknowledge(scope: Scope | string, subscriber: SessionlessSubscriber, said: Acknowledgement): Promise<void> {
    const path = this.#path(scope, subscriber);
    // In one round trip: after a restart all subscribers acknowledge, and each trip waits behind the platform's other work.
    const [, read] = await Promise.all([
      this.#checkReleased(checkScope(scope), said),
      this.#client.getOrUndefined(path),
    ]);
    await this.#update(path, scope, subscriber, (known) => acknowledged(known, said), read);
  }

  /** Writes the facts of a subscriber alone. @throws NotFoundError when it is not registered, ForeignSubscriberError */
  async describe(scope: Scope | string, subscriber: SessionlessSubscriber): Promise<void> {
    await this.#update(this.#path(scope, subscriber), scope, subscriber, (known) => known);
  }

  /** The live subscribers of an application with their facts, whichever platform hosts them. */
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
    read?: Znode,
  ): Promise<void> {
    await compareAndSet(
      async (tries) => {
        const znode = (tries === 1 ? read : undefined) ?? (await getSynced(this.#client, path));
        if (znode === undefined) {
          throw new NotFoundError(
            `subscriber ${subscriber.instanceId} of ${describeScope(checkScope(scope))} with these profiles`,
          );
        }
        const known = decodeAck(nameIn(path), znode.data);
        checkOwner(known, subscriber.owner);
        const data = encodeAck({ ...change(known), facts: subscriber.facts });
        await this.#client.set(path, data, { version: znode.stat.version });
      },
      { triesMax: TRIES_MAX },
    );
    this.#records.heard(path);
  }

  /** Removes all records of this platform. */
  close(): void {
    this.#records.close();
  }

  #path(scope: Scope | string, { instanceId, profiles }: SessionlessSubscriber): string {
    const checked = checkProfiledScope(scope, profiles);
    const name = ackName(checked.profiles, checkName('instance', instanceId));
    return `${this.#reader.paths(checked).acks}/${name}`;
  }

  /** The record is an ephemeral of this session from now on; what it says stays. */
  async #claim(
    path: string,
    labels: SubscriberInfo['labels'],
    { facts, owner }: SessionlessSubscriber,
  ): Promise<SubscriberInfo> {
    const client = this.#client;
    return compareAndSet(
      async () => {
        const znode = await client.getOrUndefined(path);
        const known = decodeAck(nameIn(path), znode?.data ?? Buffer.alloc(0));
        checkOwner(known, owner);
        const isOwn = znode?.stat.ephemeralOwner === client.sessionId;
        const isSame = JSON.stringify([known.labels, known.facts]) === JSON.stringify([labels, facts]);
        if (isOwn && known.owner === owner && isSame) return known;
        const data = encodeAck({ ...known, labels, owner, details: undefined, facts });
        try {
          if (znode === undefined) await client.create(path, data, { mode: 'ephemeral' });
          else if (isOwn) await client.set(path, data, { version: znode.stat.version });
          else
            await client.multi([ops.delete(path, znode.stat.version), ops.create(path, data, { mode: 'ephemeral' })]);
          return known;
        } catch (error) {
          if (znode === undefined && isOvertaken(error))
            await ensureZnode(client, path.slice(0, path.lastIndexOf('/')));
          throw error;
        }
      },
      { triesMax: TRIES_MAX },
    );
  }

  /** A subscriber that claims what is yet to come would be taken for one that has it. */
  async #checkReleased(scope: Scope, said: Acknowledgement): Promise<void> {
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

  async #lastReleases({ namespace, application }: Scope): Promise<Acknowledgement> {
    const [defaults, own] = await Promise.all([
      this.#reader.current({ namespace }),
      this.#reader.current({ namespace, application }),
    ]);
    return { release: own.current.lastRelease, defaultsRelease: defaults.current.lastRelease };
  }
}

function isReleased(said: Acknowledgement, last: Acknowledgement): boolean {
  return said.release <= last.release && said.defaultsRelease <= last.defaultsRelease;
}

/** What a record says after an acknowledgement. */
function acknowledged({ labels, owner, release, defaultsRelease }: SubscriberInfo, said: Acknowledgement): AckData {
  const { error, ...numbers } = said;
  return error === undefined
    ? { ...numbers, labels, owner }
    : { labels, owner, release, defaultsRelease, failed: { ...numbers, error } };
}

function checkOwner(known: SubscriberInfo, owner: string | undefined): void {
  if (known.owner !== undefined && known.owner !== owner) throw new ForeignSubscriberError(known.instanceId);
}

function nameIn(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
