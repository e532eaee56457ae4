/** Keeps the record of each application's use of flags, which `records/flag-use.ts` describes. */
import { ErrorCode } from '@corral/model';
import type { HostClock } from '@corral/timing';
import { addReport, boundCounts, type FlagUseRecord, sumCounts } from '../records/flag-use.js';
import type { ScopePaths } from '../records/paths.js';
import type { FlagCount } from '../values/flags/types.js';
import { jsonIn } from '../values/keys/key-names.js';
import { type ConfigClient, ensureZnode, hasCode, unlessDenied, withSignal } from './client-port.js';

/** A platform writes a record at most this often, however many replicas report to it. */
const WRITE_PAUSE_MS = 1000;
const ATTEMPTS_MAX = 5;

/** The result is `undefined` if nothing was reported, or the record cannot be read. */
export async function readFlagUse(
  client: ConfigClient,
  paths: ScopePaths,
  signal?: AbortSignal,
): Promise<FlagUseRecord | undefined> {
  const znode = await client.getOrUndefined(paths.flagUse, withSignal(signal)).catch(unlessDenied);
  return znode && decode(znode.data);
}

/** Subscribers with a session write the znode themselves, so its content is checked. */
function decode(data: Buffer): FlagUseRecord | undefined {
  const { flags, formatVersion, sinceMs } = Object(jsonIn(data.toString())) as Partial<FlagUseRecord>;
  if (formatVersion !== 1 || typeof sinceMs !== 'number' || !Array.isArray(flags)) return undefined;
  const valid = (flags as FlagUseRecord['flags']).filter((use) => {
    const { counts, name, usedAtMs } = Object(use) as Partial<typeof use>;
    if (typeof usedAtMs !== 'number' || !Array.isArray(counts) || counts.length === 0) return false;
    return boundCounts(counts.map((count: object) => ({ ...count, name }))).length === counts.length;
  });
  return { formatVersion, sinceMs, flags: valid };
}

export async function storeFlagCounts(
  client: ConfigClient,
  paths: ScopePaths,
  counts: readonly FlagCount[],
  { nowMs, signal }: { readonly nowMs: number; readonly signal?: AbortSignal },
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const znode = await client.getOrUndefined(paths.flagUse, withSignal(signal));
    if (znode === undefined) await ensureZnode(client, paths.flagUse, signal);
    const text = JSON.stringify(addReport(znode && decode(znode.data), counts, nowMs));
    try {
      await client.set(paths.flagUse, text, { version: znode?.stat.version ?? 0, ...withSignal(signal) });
      return;
    } catch (error) {
      if (!hasCode(error, ErrorCode.badVersion) || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

/** Joins the reports that a platform gets for one application into few writes. */
export class FlagUseWriter {
  /** For each record, the counts that wait for the next write, and the end of that write. */
  readonly #waiting = new Map<string, { counts: FlagCount[]; readonly written: Promise<void> }>();
  /** For each record that was written lately, the time from which the next write may begin. */
  readonly #turns = new Map<string, Promise<void>>();

  constructor(
    private readonly client: ConfigClient,
    private readonly clock: HostClock,
  ) {}

  /** Resolves when the counts are stored. */
  add(paths: ScopePaths, given: readonly unknown[]): Promise<void> {
    const counts = boundCounts(given);
    if (counts.length === 0) return Promise.resolve();
    const batch = this.#waiting.get(paths.flagUse) ?? { counts: [], written: this.#writeInTurn(paths) };
    batch.counts = sumCounts([...batch.counts, ...counts]);
    this.#waiting.set(paths.flagUse, batch);
    return batch.written;
  }

  #writeInTurn(paths: ScopePaths): Promise<void> {
    const path = paths.flagUse;
    const written = (this.#turns.get(path) ?? Promise.resolve()).then(() => {
      const { counts } = this.#waiting.get(path)!;
      this.#waiting.delete(path);
      return storeFlagCounts(this.client, paths, counts, { nowMs: this.clock.wallClockMs() });
    });
    // The reporters get the error of the write.
    const turn = written
      .catch(() => undefined)
      .then(() => new Promise<void>((resolve) => this.clock.background.after(WRITE_PAUSE_MS, resolve)))
      .then(() => {
        if (this.#turns.get(path) === turn) this.#turns.delete(path);
      });
    this.#turns.set(path, turn);
    return written;
  }
}
