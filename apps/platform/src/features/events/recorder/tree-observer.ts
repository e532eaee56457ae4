import { EVENT_PATHS, prepareEvents } from '@corral/api/internal';
import { type Client, isConnected, NoNodeError } from '@corral/client';
import { describeError, encodeRecord, type Logger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import type { Departures } from '../sources/departures.js';
import type { PlatformFact } from '../sources/server-sources.js';
import type { FactReader } from './fact-reader.js';

const TICK_MS = 1000;
/** A process that has stalled for longer than this reads its notifications too late to see every change. */
const STALL_MS_MAX = 3000;
/** The backlog keeps changes for this long, which is longer than it takes to replace a recorder whose host has died. */
const BACKLOG_MS = 120_000;

export interface TreeObserverDependencies {
  readonly client: Client;
  readonly reader: FactReader;
  readonly departures: Departures;
  /** The subtrees that hold the znodes of all sources. */
  readonly roots: readonly string[];
  readonly platform: Omit<PlatformFact, 'state'>;
  readonly logger: Logger;
  /** A scan reads the whole tree, so it waits for this. Changes are noticed meanwhile, and recorded afterwards. */
  readonly beforeScan?: (() => Promise<void>) | undefined;
  /** The observer calls this function with the path of each change, and without a path when changes may have been missed. */
  readonly onChange?: ((path?: string) => void) | undefined;
}

/** Maintains the watches of a `FactReader`, and tracks since when no change was missed. Every platform runs one. */
export class TreeObserver {
  /** Every change after this transaction is in the backlog. A log that ends before it has a gap. */
  sinceZxid = Infinity;
  /** The last interruption of observing: the time at which it began, and the `sinceZxid` before it. */
  interruption: { readonly atMs: number; readonly sinceZxid: number } | undefined;
  readonly #dependencies: TreeObserverDependencies;
  readonly #clock: HostClock;
  readonly #path: string;
  /** Roots whose watch is not set on the present connection. */
  readonly #unwatched = new Set<string>();
  #state: PlatformFact['state'] = 'started';
  #interruptionCount = 0;
  #isResuming = false;
  #hasWarned = false;
  #tickedAtMs = 0;

  constructor(dependencies: TreeObserverDependencies) {
    this.#dependencies = dependencies;
    this.#clock = dependencies.client.lifetime.host.clock.background;
    this.#path = `${EVENT_PATHS.observers}/${dependencies.client.lifetime.host.newId()}`;
  }

  get isCurrent(): boolean {
    return this.sinceZxid < Infinity && this.#clock.nowMs() - this.#tickedAtMs <= STALL_MS_MAX;
  }

  /** Observes until the signal aborts. @throws if a watch is refused, as by ZooKeeper before 3.6 */
  async run(signal: AbortSignal): Promise<void> {
    const { client, departures, reader } = this.#dependencies;
    const roots = [departures.root, ...this.#dependencies.roots];
    for (const root of roots) this.#unwatched.add(root);
    const stopListening = client.onState((state) => {
      if (isConnected(state)) return;
      for (const root of roots) this.#unwatched.add(root);
      reader.isWitness = false;
      this.#interrupt(0);
    });
    this.#tickedAtMs = this.#clock.nowMs();
    const stopTicking = this.#clock.every(TICK_MS, () => this.#tick());
    try {
      await Promise.all(roots.map((root) => this.#watch(root, signal)));
    } finally {
      stopListening();
      stopTicking();
    }
  }

  /** Announces a graceful shutdown, so that the timeline does not record this platform as lost. */
  async announceStop(): Promise<void> {
    this.#state = 'stopped';
    await this.#announce();
  }

  async #watch(root: string, signal: AbortSignal): Promise<void> {
    const { client, departures, reader } = this.#dependencies;
    for await (const event of client.watchEvents(root, { recursive: true, signal })) {
      if (event.type === 'resync') {
        this.#unwatched.delete(root);
        reader.isWitness = false;
        this.#interrupt(0);
        void this.#resume();
      } else if (root === departures.root) departures.notice(event, this.#clock.nowMs());
      else if (event.type === 'deleted' && event.path === this.#path) {
        reader.notice(event);
        this.#interrupt(0);
      } else reader.notice(event);
      this.#dependencies.onChange?.(event.type === 'resync' ? undefined : event.path);
    }
  }

  #tick(): void {
    const { departures, reader } = this.#dependencies;
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#tickedAtMs > STALL_MS_MAX) this.#interrupt(nowMs - this.#tickedAtMs);
    this.#tickedAtMs = nowMs;
    reader.refill();
    // Departures are kept for longer than the deletions that they explain.
    departures.forgetBefore(nowMs - 2 * BACKLOG_MS);
    this.sinceZxid = Math.max(this.sinceZxid, reader.backlog.forgetBefore(nowMs - BACKLOG_MS));
    if (this.sinceZxid === Infinity) void this.#resume();
  }

  #interrupt(agoMs: number): void {
    const { sinceZxid } = this;
    if (sinceZxid < Infinity) this.interruption = { atMs: this.#clock.wallClockMs() - agoMs, sinceZxid };
    this.sinceZxid = Infinity;
    this.#interruptionCount += 1;
  }

  /** Resumes observing after an interruption. If that fails, the next tick tries again. */
  async #resume(): Promise<void> {
    if (this.#isResuming || this.#unwatched.size > 0) return;
    const { client, logger, reader } = this.#dependencies;
    const count = this.#interruptionCount;
    this.#isResuming = true;
    try {
      await prepareEvents(client);
      const zxid = await this.#announce();
      await this.#dependencies.beforeScan?.();
      if (!reader.isWitness) await reader.scan();
      if (count !== this.#interruptionCount) return;
      reader.isWitness = true;
      this.sinceZxid = zxid;
      this.#hasWarned = false;
    } catch (error) {
      if (count !== this.#interruptionCount || this.#hasWarned || !isConnected(client.state)) return;
      this.#hasWarned = true;
      logger('warn', 'failed to observe events, will retry', { cause: describeError(error) });
    } finally {
      this.#isResuming = false;
      if (count !== this.#interruptionCount) void this.#resume();
    }
  }

  /** @returns the zxid of the write */
  async #announce(): Promise<number> {
    const { client, platform } = this.#dependencies;
    const data = encodeRecord({ ...platform, state: this.#state });
    try {
      return (await client.set(this.#path, data)).mzxid;
    } catch (error) {
      if (!(error instanceof NoNodeError)) throw error;
      await client.create(this.#path, data, { mode: 'ephemeral' });
      if (this.#state === 'started') this.#state = 'reconnected';
      return (await client.get(this.#path)).stat.mzxid;
    }
  }
}
