/** The names that have left the token file or the cluster since this platform started. A token that has only expired, or has a new secret, keeps its name. */
export class Revocations {
  readonly #listeners: ((names: ReadonlySet<string>) => void)[] = [];
  readonly #bySource = new Map<string, readonly string[]>();
  #listed: ReadonlySet<string> = new Set();
  #names: ReadonlySet<string> = new Set();

  /** The same set until it changes. */
  get names(): ReadonlySet<string> {
    return this.#names;
  }

  /** The names that exist now. */
  get listed(): ReadonlySet<string> {
    return this.#listed;
  }

  onChange(listener: (names: ReadonlySet<string>) => void): void {
    this.#listeners.push(listener);
  }

  /** The source has these names now. */
  update(ofSource: readonly string[], source: 'cluster' | 'file' = 'file'): void {
    const present = [...this.#bySource.set(source, ofSource).values()].flat();
    const names = new Set([...this.#names, ...this.#listed]);
    for (const name of present) names.delete(name);
    this.#listed = new Set(present);
    if (names.size === this.#names.size && [...names].every((name) => this.#names.has(name))) return;
    this.#names = names;
    for (const listener of this.#listeners) listener(names);
  }
}
