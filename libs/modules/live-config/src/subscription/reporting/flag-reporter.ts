import type { HostClock } from '@corral/timing';
import { boundCounts, revisionOf, sumCounts } from '../../records/flag-use.js';
import type { FlagCount, FlagMeter } from '../../values/flags/types.js';

/** A flag or a definition that was not in the last report is sent within this time, because someone may be waiting to see it. */
const CHECK_MS = 5000;
const REPORT_MS = 60_000;
/** The last report must not hold up a shutdown. */
const CLOSE_MS = 1500;
const SEND_MS = 20_000;
/** The reporter forgets what it has sent beyond this many definitions. */
const KNOWN_MAX = 10_000;

/** Sends the evaluations of flags that a process has counted. A process that has evaluated none sends nothing. */
export class FlagReporter {
  readonly #meters = new Set<FlagMeter>();
  readonly #known = new Set<string>();
  #unsent: FlagCount[] = [];
  #sentAtMs = -Infinity;
  #sending: Promise<void> | undefined;
  readonly #stop: () => void;

  constructor(
    private readonly clock: HostClock,
    private readonly source: {
      readonly isStale: boolean;
      reportFlags(counts: readonly FlagCount[], signal: AbortSignal): Promise<void>;
    },
  ) {
    this.#stop = clock.background.every(CHECK_MS, () => this.#check());
  }

  add(meter: FlagMeter): void {
    this.#meters.add(meter);
  }

  /** Sends what is left, so that the flags of a short job count as used too. */
  async close(): Promise<void> {
    this.#stop();
    this.#collect();
    if (this.#unsent.length > 0 && !this.source.isStale) await this.#send(CLOSE_MS);
  }

  #collect(): void {
    const taken = [...this.#meters].flatMap((meter) => meter());
    const counts = boundCounts(taken.map(({ value, ...count }) => ({ ...count, revision: revisionOf(value) })));
    if (counts.length > 0) this.#unsent = sumCounts([...this.#unsent, ...counts]);
  }

  #check(): void {
    this.#collect();
    if (this.#unsent.length === 0 || this.#sending !== undefined || this.source.isStale) return;
    const ids = this.#unsent.map(({ name, revision }) => `${revision} ${name}`);
    if (ids.every((id) => this.#known.has(id)) && this.clock.nowMs() - this.#sentAtMs < REPORT_MS) return;
    if (this.#known.size > KNOWN_MAX) this.#known.clear();
    for (const id of ids) this.#known.add(id);
    this.#sentAtMs = this.clock.nowMs();
    this.#sending = this.#send(SEND_MS).finally(() => (this.#sending = undefined));
  }

  async #send(limitMs: number): Promise<void> {
    const counts = this.#unsent;
    this.#unsent = [];
    const late = new AbortController();
    const cancel = this.clock.background.after(limitMs, () => late.abort());
    try {
      await this.source.reportFlags(counts, late.signal);
    } catch {
      // The counts go with the next report. If only the answer was lost, they count twice, which leaves their split as it is.
      this.#unsent = sumCounts([...counts, ...this.#unsent]);
    } finally {
      cancel();
    }
  }
}
