/**
 * A caller that connects for each call, and closes the connection itself, leaves no socket on the server's machine. Linux counts such
 * connections only for a whole network namespace. So each accepted connection that no socket of another listener explains may have been
 * the program's. That is exact in a container. On a shared host, such a caller of another program makes a drain longer, but never shorter.
 */

/** Closed sockets stay in the table for a minute, so an older list of them explains nothing. */
const LIST_AGE_MS_MAX = 10_000;

/** Reads the number of accepted connections from the text of `/proc/net/snmp`. */
export function acceptedCountIn(text: string): number | undefined {
  const [names = [], values = []] = (text.match(/^Tcp:.*/gm) ?? []).map((line) => line.split(' '));
  const value = values[names.indexOf('PassiveOpens')];
  return value === undefined ? undefined : Number(value);
}

/** Remembers when a connection last arrived that may have been the program's. Times are monotonic. */
export class Arrivals {
  #last:
    { readonly count: number; readonly atMs: number; readonly others?: ReadonlySet<string> | undefined } | undefined;
  #arrivedAtMs: number | undefined;

  /** `others` are the connections of other listeners. Listing them is costly, so only a drain does it. */
  note(count: number | undefined, nowMs: number, others?: ReadonlySet<string>): void {
    const last = this.#last;
    if (count === undefined) return;
    const known = last !== undefined && nowMs - last.atMs < LIST_AGE_MS_MAX ? last.others : undefined;
    // A bare count between two lists would take the connections of others for the program's.
    if (others === undefined && known !== undefined) return;
    const explainedCount = known === undefined ? 0 : [...others!].filter((key) => !known.has(key)).length;
    if (last !== undefined && count - last.count > explainedCount) this.#arrivedAtMs = nowMs;
    this.#last = { count, atMs: nowMs, others };
  }

  sinceMs(nowMs: number): number | undefined {
    return this.#arrivedAtMs === undefined ? undefined : nowMs - this.#arrivedAtMs;
  }
}
