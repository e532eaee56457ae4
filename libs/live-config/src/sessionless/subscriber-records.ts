import type { Clock } from '../clock.js';
import { parentPath } from '@corral/model';
import type { Logger } from '@corral/primitives';
import type { ConfigClient } from '../ensemble/client-port.js';
import { childrenOf } from '../ensemble/ensure-znodes.js';
import { limits } from '../limits.js';
import type { SubscriberInfo } from '../store/types.js';

/** A timer that is so late shows that the process stood still. */
const STALL_MS = 250;

/** A subscriber that is known, for as long as this is not ended. */
export interface SubscriberRegistration {
  /** What it had acknowledged by then; release 0 when it is new. */
  readonly known: SubscriberInfo;
  /** Aborts when the session that held the record is over: what it said is lost, and is asked for again by hosting it anew. */
  readonly lost: AbortSignal;
  /** It is gone, or will be `lingerMs` after it was last heard of. */
  end(lingerMs?: number): void;
}

/** How often it looks whether the records are still there: an operator may have deleted them. */
const CHECK_MS = 60_000;

interface Entry {
  readonly session: bigint;
  readonly lost: AbortController;
  holders: number;
  lingerMs: number;
  cancelTimer: (() => void) | undefined;
}

/** Which records this platform keeps and for how long: those in use, and those that linger after their last use. */
export class SubscriberRecords {
  readonly #client: ConfigClient;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By path. */
  readonly #entries = new Map<string, Entry>();
  readonly #stopListening: () => void;
  #cancelCheck: () => void;

  constructor(client: ConfigClient, clock: Clock, logger: Logger) {
    this.#client = client;
    this.#clock = clock;
    this.#logger = logger;
    this.#stopListening = client.onState(() => this.#dropLost());
    this.#cancelCheck = this.#checkLater();
  }

  /** Keeps a record that was written in this session, until the registration ends. */
  hold(path: string, session: bigint): Omit<SubscriberRegistration, 'known'> {
    const entry = this.#entryOf(path, session);
    entry.holders += 1;
    entry.cancelTimer?.();
    entry.cancelTimer = undefined;
    // The session ended meanwhile: its state change was reported before this entry existed.
    if (session !== this.#client.sessionId) this.#dropLost();
    let hasEnded = false;
    return {
      lost: entry.lost.signal,
      end: (lingerMs = 0) => {
        if (hasEnded) return;
        hasEnded = true;
        entry.holders -= 1;
        entry.lingerMs = lingerMs;
        if (this.#entries.get(path) === entry && entry.holders === 0) this.#linger(path, entry);
      },
    };
  }

  /** A sign of life: one that lingers has its full time again. */
  heard(path: string): void {
    const entry = this.#entries.get(path);
    if (entry?.holders === 0) this.#linger(path, entry);
  }

  /** Lets all go. */
  close(): void {
    this.#stopListening();
    this.#cancelCheck();
    for (const [path, entry] of this.#entries) this.#remove(path, entry);
  }

  #entryOf(path: string, session: bigint): Entry {
    const known = this.#entries.get(path);
    if (known?.session === session) return known;
    known?.lost.abort();
    const entry: Entry = { session, lost: new AbortController(), holders: 0, lingerMs: 0, cancelTimer: undefined };
    this.#entries.set(path, entry);
    if (this.#entries.size > limits.sessionlessMax) this.#makeRoom();
    return entry;
  }

  #linger(path: string, entry: Entry, durationMs = entry.lingerMs): void {
    entry.cancelTimer?.();
    if (durationMs === 0) {
      this.#remove(path, entry);
      return;
    }
    const dueAtMs = this.#clock.nowMs() + durationMs;
    entry.cancelTimer = this.#clock.after(durationMs, () => {
      const stallMs = this.#clock.nowMs() - dueAtMs;
      // What subscribers sent during a stall is not read yet, so that time does not count.
      if (stallMs < STALL_MS) this.#remove(path, entry);
      else this.#linger(path, entry, stallMs);
    });
  }

  /** Removes the oldest record that only lingers. The platform bounds how many are in use. */
  #makeRoom(): void {
    for (const [path, entry] of this.#entries) {
      if (entry.holders > 0) continue;
      this.#remove(path, entry);
      return;
    }
  }

  #remove(path: string, entry: Entry): void {
    entry.cancelTimer?.();
    this.#entries.delete(path);
    this.#delete(path, entry.session).catch((error: unknown) => {
      this.#logger('debug', 'failed to delete subscriber record, it goes with the session', {
        path,
        cause: String(error),
      });
    });
  }

  /** Another host may have taken the record over meanwhile; then it is that one's. */
  async #delete(path: string, session: bigint): Promise<void> {
    if (this.#client.sessionId !== session) return;
    const stat = await this.#client.exists(path);
    if (stat?.ephemeralOwner === session) await this.#client.delete(path, { version: stat.version });
  }

  #checkLater(): () => void {
    return this.#clock.after(CHECK_MS, () => {
      this.#cancelCheck = this.#checkLater();
      this.#check().catch(() => undefined);
    });
  }

  /** A platform that holds a deleted record is told so, and hosts the subscriber anew. */
  async #check(): Promise<void> {
    const byParent = new Map<string, [string, Entry][]>();
    for (const held of this.#entries) {
      const parent = parentPath(held[0]);
      const siblings = byParent.get(parent) ?? [];
      siblings.push(held);
      byParent.set(parent, siblings);
    }
    for (const [parent, siblings] of byParent) {
      const names = new Set(await childrenOf(this.#client, parent));
      for (const [path, entry] of siblings) {
        if (names.has(path.slice(parent.length + 1)) || this.#entries.get(path) !== entry) continue;
        entry.cancelTimer?.();
        this.#entries.delete(path);
        entry.lost.abort();
      }
    }
  }

  /** A new session begins without the old one's ephemerals. */
  #dropLost(): void {
    const { sessionId } = this.#client;
    for (const [path, entry] of this.#entries) {
      if (entry.session === sessionId || sessionId === 0n) continue;
      entry.cancelTimer?.();
      this.#entries.delete(path);
      entry.lost.abort();
    }
  }
}
