import type { HostClock } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import { isDeepStrictEqual } from 'node:util';
import { type ConfigFollower, LOCAL_COPY_AFTER_MS, type Release, type ReleaseTarget } from '../backend.js';
import { messageOf } from '../errors.js';
import type { RunHost } from '../options.js';
import { pause, withLimit } from '../waiting.js';
import { isTransient } from './platform-problems.js';
import type { ReleaseSource } from './platform-releases.js';

const RETRY_MS = 1000;
const STABLE_MS_MAX = 20_000;
const MASKED = 'the platform masked a secret; use a token with the reader role';

/** Applies the releases that platforms send, one at a time and skipping to the newest, and reports each outcome. */
export class PlatformConfigFollower implements ConfigFollower {
  readonly started: Promise<unknown>;
  /** Why the watch is broken, while it is. */
  outage: string | undefined;
  readonly #source: ReleaseSource;
  readonly #target: ReleaseTarget;
  readonly #clock: HostClock;
  readonly #random: () => number;
  readonly #logger: Logger;
  readonly #closed = new AbortController();
  /** Aborts when there is something to apply or to report, and is then replaced. */
  #arrived = new AbortController();
  /** Aborts when `#wanted` becomes another release. */
  #superseded = new AbortController();
  #wanted: Release | undefined;
  #running: Release | undefined;
  #rejected: { readonly release: Release; readonly error: string } | undefined;
  /** The last release that was seen to be the stable one. */
  #stableRevision: string | undefined;
  #queue: Promise<void> = Promise.resolve();
  #start!: { readonly resolve: (value?: unknown) => void; readonly reject: (error: unknown) => void };

  constructor(source: ReleaseSource, target: ReleaseTarget, host: Pick<RunHost, 'clock' | 'random'>, logger: Logger) {
    this.#source = source;
    this.#target = target;
    this.#clock = host.clock;
    this.#random = host.random;
    this.#logger = logger;
    this.started = new Promise((resolve, reject) => (this.#start = { resolve, reject }));
    void this.#watch();
    this.#work().catch(this.#start.reject);
  }

  async rejectCandidate(error: string): Promise<void> {
    const { signal } = this.#closed;
    const release = this.#running;
    if (release === undefined || release.revision === this.#stableRevision || this.outage !== undefined) return;
    const stable = await withLimit(this.#clock, STABLE_MS_MAX, [signal], (limit) => this.#source.stable(limit)).catch(
      () => undefined,
    );
    if (stable === undefined) return;
    this.#stableRevision = stable.revision;
    await this.#inTurn(async () => {
      if (
        stable.revision === release.revision ||
        this.#running !== release ||
        this.#wanted?.revision !== release.revision
      )
        return;
      this.#logger('warn', 'rejected configuration release', { revision: release.revision, error });
      this.#running = undefined;
      this.#rejected = { release, error };
      // Before the restart, or the stage could end meanwhile. A platform counts a release that runs as acknowledged.
      await this.#source
        .report(stable, undefined, signal)
        .then(() => this.#source.report(release, error, signal))
        .catch(() => undefined);
      await this.#apply(stable);
    });
    if (this.#wanted !== undefined) this.#arrived.abort();
  }

  async close(): Promise<void> {
    this.#closed.abort();
  }

  async #watch(): Promise<void> {
    const { signal } = this.#closed;
    while (!signal.aborted) {
      try {
        for await (const release of this.#source.watch(signal)) {
          this.outage = undefined;
          if (!isDeepStrictEqual(release, this.#wanted)) this.#superseded.abort();
          this.#wanted = release;
          this.#arrived.abort();
        }
      } catch (error) {
        // A rejected token is no outage: the local copy would hide it.
        if (!isTransient(error) && this.#wanted === undefined) this.#start.reject(error);
        if (this.outage === undefined) this.#logger('warn', 'failed to watch the configuration', { error });
        this.outage = messageOf(error);
        await pause(this.#clock, RETRY_MS * (0.5 + this.#random()), signal);
      }
    }
  }

  async #work(): Promise<void> {
    const { signal } = this.#closed;
    await pause(this.#clock, LOCAL_COPY_AFTER_MS, this.#arrived.signal, signal);
    if (this.#wanted === undefined) await this.#useLocalCopy();
    for (;;) {
      await pause(this.#clock, Infinity, this.#arrived.signal, signal);
      if (signal.aborted) return;
      await this.#inTurn(async () => {
        this.#arrived = new AbortController();
        this.#superseded = new AbortController();
        const release = this.#wanted!;
        if (isDeepStrictEqual(release, this.#running)) this.#rejected = undefined;
        else if (!isDeepStrictEqual(release, this.#rejected?.release)) await this.#take(release);
      });
      await this.#report();
    }
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    return (this.#queue = this.#queue.then(change));
  }

  async #take(release: Release): Promise<void> {
    const error = await this.#apply(release);
    this.#rejected = error === undefined ? undefined : { release, error };
    if (error === undefined || this.#running !== undefined || this.#superseded.signal.aborted) return;
    // A start has nothing to keep, so it tries what was in force before.
    const stable = await this.#source.stable(this.#closed.signal).catch(() => release);
    if (stable.revision !== release.revision) await this.#apply(stable);
    if (this.#running === undefined) await this.#useLocalCopy();
    if (this.#running !== undefined || this.#superseded.signal.aborted) return;
    this.#start.reject(new Error(`release ${Number.parseInt(release.revision, 10)} is not acceptable: ${error}`));
  }

  async #useLocalCopy(): Promise<void> {
    if (this.#closed.signal.aborted) return;
    const copy = await this.#source.copy?.read(this.#logger);
    if (copy === undefined) return;
    this.#logger('warn', 'using the local copy of the configuration');
    await this.#apply(copy);
  }

  /** Resolves with the error if the release is rejected. */
  async #apply(release: Release): Promise<string | undefined> {
    const { signal } = this.#superseded;
    try {
      if (JSON.stringify(release).includes('"{encrypted}"')) throw new Error(MASKED);
      await this.#target.apply(release, signal);
    } catch (cause) {
      if (this.#closed.signal.aborted || (signal.aborted && cause === signal.reason)) return undefined;
      const error = messageOf(cause);
      this.#logger('warn', 'rejected configuration release', { revision: release.revision, error });
      return error;
    }
    this.#running = release;
    this.#start.resolve();
    this.#source.copy?.write(release, this.#logger);
    return undefined;
  }

  /** Repeats until a platform has it. After a broken stream it may have lost the record, so what runs is always said first. */
  async #report(): Promise<void> {
    const { signal } = this.#closed;
    for (let attempt = 1; !signal.aborted; attempt += 1) {
      try {
        const rejected = this.#rejected;
        if (this.#running !== undefined) await this.#source.report(this.#running, undefined, signal);
        if (rejected !== undefined) await this.#source.report(rejected.release, rejected.error, signal);
        return;
      } catch (error) {
        if (attempt === 1 && !signal.aborted) this.#logger('warn', 'failed to report the release', { error });
        await pause(this.#clock, RETRY_MS, this.#arrived.signal, signal);
        if (this.#arrived.signal.aborted) return;
      }
    }
  }
}
