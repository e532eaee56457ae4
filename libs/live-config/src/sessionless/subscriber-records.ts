import { isConnected } from '@corral/client';
import type { Logger } from '@corral/primitives';
import { childrenOf } from '../ensemble/ensure-znodes.js';
import { namesakeRecord } from '../layout/paths.js';
import { describeScope, type Scope } from '../names.js';
import { limits } from '../limits.js';
import type { SubscriberInfo } from '../store/types.js';
import { ApplicationWatch } from './application-watch.js';
import type { HostingParts } from './end-record.js';
import { HeldRecord, type Questions, type Tenant } from './held-record.js';
import { digestOf } from './relayed-heartbeats.js';

/** A timer that is so late shows that the process stood still. */
const STALL_MS = 250;
/** After an outage, subscribers get this long to reconnect before a record ends. */
const RECOVERY_MS = 5000;
/** The time to live of a subscriber that sends heartbeats counts from when the next one was due. */
const SILENCE_MS = limits.presenceMs + limits.heartbeatMs;
/** A heartbeat that another platform relays arrives up to this much later, and is repeated for as long. */
const RELAY_MS = 10_000;
/** How often it looks whether the records are still there: an operator may have deleted them. */
const CHECK_MS = 60_000;
const CHECKS_PER_BATCH = 200;

/** One connection of a subscriber. */
export interface SubscriberRegistration {
  /** What it had acknowledged by then; release 0 when it is new. */
  readonly known: SubscriberInfo;
  /** Aborts when this host no longer holds the record, as after the end of its session. The subscriber must connect again. */
  readonly lost: AbortSignal;
  /** The connection is over. The subscriber is lost `lingerMs` after it was last heard of; with 0, it has left. Default: 30 s. */
  end(lingerMs?: number): void;
}

export interface HostedConnection extends SubscriberRegistration {
  /** Calls the listener with what a subscriber that confirms is asked, now and after each change, until the connection is over. */
  onQuestions?(listener: (questions: Questions) => void): void;
  /** Calls the listener when a poll should end without a change, because a rollout needs a new sign of life. */
  onRollCall?(listener: () => void): void;
  /** Whether a poll should be answered at once, so that a subscriber without any acknowledgement repeats it. */
  readonly isResendDue?: boolean;
}

interface Entry {
  readonly record: HeldRecord;
  readonly application: Application;
  lingerMs: number;
  /** Rises with each connection and each new time to live, so that an expiry can tell whether it has been overtaken. */
  renewals: number;
  cancelTimer: (() => void) | undefined;
}

interface Application {
  readonly watch: ApplicationWatch;
  readonly entries: Set<Entry>;
}

/** Which records this platform holds and for how long: those with a connection, and those that linger after their last one. A subscriber that sends heartbeats must keep doing so, because its connection stays open when its host vanishes. */
export class SubscriberRecords {
  readonly #parts: HostingParts;
  readonly #logger: Logger;
  /** By path and incarnation: the connection of a dead process may still look open when its successor arrives. */
  readonly #entries = new Map<string, Entry>();
  /** The oldest first. */
  readonly #lingering = new Set<Entry>();
  /** Those that have promised heartbeats, by the digests of their keys. */
  readonly #beating = new Map<string, Entry>();
  readonly #applications = new Map<string, Application>();
  readonly #stopListening: () => void;
  #cancelCheck: () => void;
  #connectedAtMs = -Infinity;

  constructor(parts: HostingParts, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
    this.#stopListening = parts.client.onState(() => {
      this.#connectedAtMs = parts.clock.nowMs();
      this.#dropLost();
    });
    this.#cancelCheck = this.#checkLater();
  }

  get awaitsHeartbeats(): boolean {
    return this.#beating.size > 0;
  }

  /** Holds a record in this session until `end`. Call it before the record is claimed, so that it cannot expire meanwhile. */
  hold(
    tenant: Tenant,
    session: bigint,
    sendsHeartbeats: boolean,
  ): { readonly record: HeldRecord; readonly end: (lingerMs: number) => void } {
    const entry = this.#entryOf(tenant, session);
    const { record } = entry;
    entry.cancelTimer?.();
    this.#lingering.delete(entry);
    entry.renewals += 1;
    record.connected();
    if (sendsHeartbeats) {
      this.#beating.set(digestOf(keyOf(tenant)), entry);
      this.#linger(entry, SILENCE_MS);
    } else if (this.awaitsHeartbeats) this.#beating.delete(digestOf(keyOf(tenant)));
    let hasEnded = false;
    const end = (lingerMs: number): void => {
      if (hasEnded) return;
      hasEnded = true;
      record.disconnected();
      entry.lingerMs = lingerMs;
      if (!record.lost.aborted && !record.isConnected) this.#linger(entry);
    };
    return { record, end };
  }

  find(path: string, incarnation: string | undefined): HeldRecord | undefined {
    return this.#entries.get(keyOf({ path, incarnation }))?.record;
  }

  /** A sign of life: the subscriber has its full time again. */
  heard(path: string, incarnation: string | undefined): void {
    const entry = this.#entries.get(keyOf({ path, incarnation }));
    if (entry === undefined) return;
    if (this.#lingering.has(entry)) this.#linger(entry);
    else if (this.#beating.has(digestOf(keyOf(entry.record.tenant)))) this.#linger(entry, SILENCE_MS);
  }

  /** Other platforms have had heartbeats of the subscribers with these digests. */
  heardElsewhere(digests: readonly string[]): void {
    for (const digest of digests) {
      const entry = this.#beating.get(digest);
      if (entry !== undefined) this.#linger(entry, SILENCE_MS - RELAY_MS);
    }
  }

  /** The record is gone. Its connections end, and the subscriber registers again if it is alive. */
  drop(path: string, incarnation: string | undefined): void {
    const entry = this.#entries.get(keyOf({ path, incarnation }));
    if (entry !== undefined) this.#forget(entry);
  }

  /** Ends every record, as if its subscriber had left. */
  endAll(): void {
    for (const entry of this.#entries.values()) void this.#expire(entry, 'left');
  }

  /** The records stay, for other platforms to take over or to end. */
  close(): void {
    this.#stopListening();
    this.#cancelCheck();
    for (const entry of this.#entries.values()) this.#forget(entry);
  }

  #entryOf(tenant: Tenant, session: bigint): Entry {
    const known = this.#entries.get(keyOf(tenant));
    if (known?.record.session === session) return known;
    if (known !== undefined) this.#forget(known);
    if (this.#lingering.size >= limits.sessionlessMax)
      void this.#expire(this.#lingering.values().next().value!, 'lost');
    const application = this.#applicationOf(tenant.scope);
    const record = new HeldRecord(this.#parts, tenant, session, application.watch);
    const entry: Entry = { record, application, lingerMs: 0, renewals: 0, cancelTimer: undefined };
    this.#entries.set(keyOf(tenant), entry);
    application.entries.add(entry);
    return entry;
  }

  #applicationOf(scope: Scope): Application {
    let application = this.#applications.get(describeScope(scope));
    if (application !== undefined) return application;
    const entries = new Set<Entry>();
    const watch = new ApplicationWatch(this.#parts, scope, () => entries.forEach(({ record }) => record.asked()));
    this.#applications.set(describeScope(scope), (application = { watch, entries }));
    return application;
  }

  #linger(entry: Entry, durationMs = entry.lingerMs): void {
    const { client, clock } = this.#parts;
    entry.cancelTimer?.();
    if (durationMs === 0) return void this.#expire(entry, 'left');
    entry.renewals += 1;
    if (!entry.record.isConnected) this.#lingering.add(entry);
    const dueAtMs = clock.nowMs() + durationMs;
    entry.cancelTimer = clock.after(durationMs, () => {
      const nowMs = clock.nowMs();
      const graceMs = RECOVERY_MS + (entry.record.isConnected ? RELAY_MS : 0);
      const recoveryMs = isConnected(client.state) ? this.#connectedAtMs + graceMs - nowMs : RECOVERY_MS;
      // What subscribers sent during a stall is not read yet, so that time does not count.
      if (nowMs - dueAtMs >= STALL_MS) this.#linger(entry, nowMs - dueAtMs);
      else if (recoveryMs > 0) this.#linger(entry, recoveryMs);
      else void this.#expire(entry, 'lost');
    });
  }

  async #expire(entry: Entry, ending: 'left' | 'lost'): Promise<void> {
    const { record, renewals } = entry;
    entry.cancelTimer?.();
    this.#lingering.delete(entry);
    const isIdle = (): boolean =>
      !record.lost.aborted && entry.renewals === renewals && (ending === 'lost' || !record.isConnected);
    try {
      await record.end(ending);
      if (isIdle()) this.#forget(entry);
    } catch (error) {
      this.#logger('debug', 'failed to end a subscriber, will retry', {
        path: record.tenant.path,
        cause: String(error),
      });
      if (isIdle()) this.#linger(entry, RECOVERY_MS);
    }
  }

  #forget(entry: Entry): void {
    const { application, record } = entry;
    entry.cancelTimer?.();
    this.#entries.delete(keyOf(record.tenant));
    if (this.awaitsHeartbeats) this.#beating.delete(digestOf(keyOf(record.tenant)));
    this.#lingering.delete(entry);
    application.entries.delete(entry);
    record.release();
    if (application.entries.size > 0) return;
    application.watch.close();
    this.#applications.delete(describeScope(record.tenant.scope));
  }

  #checkLater(): () => void {
    return this.#parts.clock.after(CHECK_MS, () => {
      this.#cancelCheck = this.#checkLater();
      this.#check().catch(() => undefined);
    });
  }

  /** In batches, because a round trip for each of thousands of applications costs far more than its answer. */
  async #check(): Promise<void> {
    const applications = [...this.#applications.values()];
    while (applications.length > 0) {
      await Promise.all(applications.splice(0, CHECKS_PER_BATCH).map((each) => this.#checkApplication(each)));
    }
  }

  async #checkApplication({ entries }: Application): Promise<void> {
    const { client, reader } = this.#parts;
    const claimed = [...entries].filter(({ record }) => record.isClaimed);
    if (claimed[0] === undefined) return;
    const { acks } = reader.paths(claimed[0].record.tenant.scope);
    const names = new Set(await childrenOf(client, acks));
    for (const entry of claimed) {
      if (!names.has(entry.record.tenant.path.slice(acks.length + 1)) && entries.has(entry)) this.#forget(entry);
    }
  }

  /** The records of a session that has ended are those of a dead host. */
  #dropLost(): void {
    const { sessionId } = this.#parts.client;
    for (const entry of this.#entries.values()) {
      if (entry.record.session !== sessionId && sessionId !== 0n) this.#forget(entry);
    }
  }
}

/** Names one process, in whichever of its two possible znodes its record is. */
export const keyOf = ({ incarnation, path }: Pick<Tenant, 'incarnation' | 'path'>): string =>
  incarnation === undefined || path.endsWith(`@${incarnation}`) ? path : namesakeRecord(path, incarnation);
