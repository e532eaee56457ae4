import type { HostClock } from '@corral/timing';
import { printable } from './as-code/plan-lines.js';

const INTERVAL_MS = 2000;
/** CI systems end a job that prints nothing for long. */
const REPEAT_MS = 30_000;

/** Prints the state of a wait in whole lines, few enough for a CI log. A wait that ends at once prints none. */
export class ProgressLog {
  readonly #clock: HostClock;
  readonly #write: (text: string) => void;
  readonly #startedAtMs: number;
  #line: string | undefined;
  #interruption: string | undefined;
  #printed: { readonly line: string; readonly atMs: number } | undefined;
  readonly close: () => void;

  constructor(clock: HostClock, write: (text: string) => void) {
    this.#clock = clock;
    this.#write = write;
    this.#startedAtMs = clock.nowMs();
    this.close = clock.every(INTERVAL_MS, () => this.flush());
  }

  /** Only the last line of an interval is printed. */
  update(line: string): void {
    this.#line = line;
  }

  /** Replaces the line until it is called with `undefined`. */
  interrupt(line: string | undefined): void {
    this.#interruption = line;
  }

  /** Prints the current line now, unless it was printed recently. */
  flush(): void {
    const [line, atMs] = [this.#interruption ?? this.#line, this.#clock.nowMs()];
    if (line === undefined || (line === this.#printed?.line && atMs - this.#printed.atMs < REPEAT_MS)) return;
    this.#printed = { line, atMs };
    this.#write(`[${Math.round((atMs - this.#startedAtMs) / 1000)} s] ${printable(line)}\n`);
  }
}
