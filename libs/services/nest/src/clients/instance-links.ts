import { systemTimers, type Timers } from '@corral/client';
import type { ReadPacket, WritePacket } from '../microservices/types.js';
import { LightController } from './light-controller.js';

/** Where an instance listens. */
export interface InstanceAddress {
  readonly id: string;
  readonly address: string;
  readonly port: number;
  /** Whether the instance may still be working on its calls after it has left the pool, as one does that shuts down gracefully. */
  readonly leavesInOrder?: boolean;
}

/** A connection to one instance, over any transport. */
export interface Connection {
  /** Connects, if it is not connected. It returns `undefined` if there is nothing to wait for. After a failure, a later call tries again. */
  open(): Promise<void> | undefined;
  /** Closes the connection. Outstanding requests fail. */
  close(): void;
}

/** A connection for the messages of a `ClientProxy`. */
export interface InstanceLink extends Connection {
  /** Sends a request on the open connection. The returned function unsubscribes from its answers. */
  request(packet: ReadPacket, onAnswer: (packet: WritePacket) => void): () => void;
  /** Sends an event on the open connection; resolves when it has been handed to the socket. */
  event(packet: ReadPacket): Promise<void>;
  /** Sends an event that asks for a receipt. The returned function stops waiting for that. */
  eventWithReceipt(packet: ReadPacket, onReceipt: (packet: WritePacket) => void): Promise<() => void>;
}

/** An instance that has only lost its contact with Corral still answers, so its calls end only after this much silence. */
const VANISHED_SILENCE_MS = 10_000;

/** A link in use. The borrower calls `release` once. */
export interface BorrowedLink<Link = InstanceLink> {
  readonly link: Link;
  /** Aborts when the instance has vanished from the pool and is silent. A frozen process keeps its connections open for ever. */
  readonly lost: AbortSignal;
  readonly noteAnswer: () => void;
  readonly release: () => void;
}

interface Entry<Link> {
  where: InstanceAddress;
  readonly link: Link;
  readonly lost: AbortController;
  hasAnswered: boolean;
  silenceTimer?: unknown;
  borrowers: number;
  isRetired: boolean;
}

/** One connection per instance, opened at its first use. The connection to an instance that left is closed after its last use. */
export class InstanceLinks<Link extends Connection = InstanceLink> {
  readonly #make: (where: InstanceAddress) => Link;
  readonly #entries = new Map<string, Entry<Link>>();
  readonly #retired = new Set<Entry<Link>>();
  readonly #timers: Timers;
  #present = new Map<string, InstanceAddress>();

  constructor(make: (where: InstanceAddress) => Link, timers: Timers = systemTimers) {
    this.#make = make;
    this.#timers = timers;
  }

  borrow(where: InstanceAddress): BorrowedLink<Link> {
    const entry = this.#entryOf(where);
    entry.borrowers += 1;
    let isReleased = false;
    const release = (): void => {
      if (isReleased) return;
      isReleased = true;
      entry.borrowers -= 1;
      this.#closeIfDone(entry);
    };
    return { link: entry.link, lost: entry.lost.signal, noteAnswer: () => void (entry.hasAnswered = true), release };
  }

  /** Keeps the connections to these instances, and closes the others after their last use. */
  keep(instances: readonly InstanceAddress[]): void {
    this.#present = new Map(instances.map((instance) => [instance.id, instance]));
    for (const entry of this.#entries.values()) {
      const now = this.#present.get(entry.where.id);
      if (now === undefined || !isSamePlace(now, entry.where)) this.#retire(entry);
      else entry.where = now;
    }
  }

  /** Closes all at once. */
  closeAll(): void {
    for (const entry of [...this.#entries.values(), ...this.#retired]) this.#close(entry);
    this.#entries.clear();
    this.#retired.clear();
  }

  #entryOf(where: InstanceAddress): Entry<Link> {
    const known = this.#entries.get(where.id);
    if (known !== undefined && isSamePlace(known.where, where)) return known;
    if (known !== undefined) this.#retire(known);
    const entry: Entry<Link> = {
      where,
      link: this.#make(where),
      lost: new LightController(),
      hasAnswered: false,
      borrowers: 0,
      isRetired: false,
    };
    this.#entries.set(where.id, entry);
    return entry;
  }

  #retire(entry: Entry<Link>): void {
    entry.isRetired = true;
    this.#entries.delete(entry.where.id);
    this.#retired.add(entry);
    if (entry.borrowers > 0 && entry.where.leavesInOrder !== true) this.#watchSilence(entry);
    this.#closeIfDone(entry);
  }

  #watchSilence(entry: Entry<Link>): void {
    const { address, id, port } = entry.where;
    entry.hasAnswered = false;
    entry.silenceTimer = this.#timers.setTimeout(() => {
      const now = this.#present.get(id);
      if (entry.hasAnswered || (now !== undefined && isSamePlace(now, entry.where))) return this.#watchSilence(entry);
      entry.lost.abort(
        new Error(`${id} at ${address}:${port} has left the registry without answering; it may have acted on the call`),
      );
    }, VANISHED_SILENCE_MS);
  }

  #close({ link, silenceTimer }: Entry<Link>): void {
    if (silenceTimer !== undefined) this.#timers.clearTimeout(silenceTimer);
    link.close();
  }

  #closeIfDone(entry: Entry<Link>): void {
    if (entry.isRetired && entry.borrowers === 0 && this.#retired.delete(entry)) this.#close(entry);
  }
}

function isSamePlace(a: InstanceAddress, b: InstanceAddress): boolean {
  return a.address === b.address && a.port === b.port;
}
