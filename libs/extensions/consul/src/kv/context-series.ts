/** The longest pause between two reads of one series. */
const GAP_MS_MAX = 1_000;

interface Series<State> {
  readonly source: WeakRef<object>;
  readonly state: State;
  readonly contexts: Set<string>;
  readAtMs: number;
}

/**
 * Spring loads the contexts of an application with one request each, so a release between two of them would give it half of each.
 * Quick reads of different contexts on one connection therefore get the release of the first. Its index then ends the next wait at once.
 */
export class ContextSeries<State> {
  readonly #byConnection = new WeakMap<object, Series<State>>();

  read(connection: object, source: { read(): State }, context: string, nowMs: number): State {
    let series = this.#byConnection.get(connection);
    if (series?.source.deref() !== source || series.contexts.has(context) || nowMs - series.readAtMs > GAP_MS_MAX) {
      series = { source: new WeakRef(source), state: source.read(), contexts: new Set(), readAtMs: nowMs };
      this.#byConnection.set(connection, series);
    }
    series.contexts.add(context);
    series.readAtMs = nowMs;
    return series.state;
  }

  /** After any other read, the connection may know a newer release. */
  end(connection: object): void {
    this.#byConnection.delete(connection);
  }
}
