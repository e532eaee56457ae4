import type { CallOptions, Client } from '@corral/client';
import { SharedValue } from '@corral/recipes';
import type { HostClock } from '@corral/timing';

const PATH = '/corral/journal';
const ENTRIES_MAX = 100;
/** Entries of this time are written together, so that a program that changes weights all day costs little. */
const COLLECT_MS = 500;
const WRITE_MS_MAX = 5_000;

/** A change by an operator that no other record keeps. */
export interface JournalAct {
  readonly kind: 'application' | 'service' | 'failover-group' | 'shard-group' | 'job' | 'znode' | 'session';
  readonly name: string;
  readonly text: string;
}

/** An act with its time, in milliseconds since 1970, and its author. */
export interface JournalEntry extends JournalAct {
  readonly atMs: number;
  readonly by: string;
}

/** The last changes by operators, made through any platform or the command. A failed write never fails the change. */
export class Journal {
  readonly #entries: SharedValue<readonly JournalEntry[]>;
  readonly #clock: HostClock;
  readonly #onError: (error: unknown) => void;
  /** Not yet in the ensemble, including those of a write under way. */
  #waiting: JournalEntry[] = [];
  #writing: Promise<void> = Promise.resolve();
  #timer: unknown;

  constructor(client: Client, onError: (error: unknown) => void) {
    this.#entries = new SharedValue(client, PATH);
    this.#clock = client.lifetime.host.clock.background;
    this.#onError = onError;
  }

  /** The oldest first. */
  async entries(call: CallOptions): Promise<readonly JournalEntry[]> {
    return [...((await this.#entries.get(call)) ?? []), ...this.#waiting];
  }

  /** Writes the entry within half a second. Call `flush` before closing the client. */
  record(act: JournalAct, by: string): void {
    if (this.#waiting.length < ENTRIES_MAX) this.#waiting.push({ atMs: this.#clock.wallClockMs(), by, ...act });
    this.#timer ??= this.#clock.setTimeout(() => void this.flush(), COLLECT_MS);
  }

  /** Writes what has been recorded. Never rejects. */
  flush(): Promise<void> {
    this.#clock.clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#writing = this.#writing.then(() => this.#write());
    return this.#writing;
  }

  async #write(): Promise<void> {
    const entries = [...this.#waiting];
    if (entries.length === 0) return;
    await this.#entries
      .update((known = []) => [...known, ...entries].slice(-ENTRIES_MAX), { timeoutMs: WRITE_MS_MAX })
      .catch(this.#onError);
    this.#waiting = this.#waiting.slice(entries.length);
  }
}
