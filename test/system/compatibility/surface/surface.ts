/** A public surface as a set of entries, and its text form in `test/system/compatibility/snapshots`. */

/** Names by their owner: the flags of a command, the members of a class, the fields of a message. */
export class Surface {
  readonly #names = new Map<string, Set<string>>();

  /** Reads lines of the form `owner: name name ...`. */
  static parse(text: string): Surface {
    const surface = new Surface();
    for (const line of text.split('\n').filter((each) => each !== '')) {
      const colon = line.lastIndexOf(': ');
      surface.add(line.slice(0, colon), line.slice(colon + 2).split(' '));
    }
    return surface;
  }

  /** Names must not contain spaces. */
  add(owner: string, names: Iterable<string>): void {
    for (const name of names) this.#names.set(owner, (this.#names.get(owner) ?? new Set<string>()).add(name));
  }

  addAll(other: Surface): this {
    for (const [owner, names] of other.#names) this.add(owner, names);
    return this;
  }

  /** The entries of this surface that `other` lacks, as `owner > name`. */
  missingIn(other: Surface): string[] {
    return [...this.#names].flatMap(([owner, names]) =>
      [...names].filter((name) => other.#names.get(owner)?.has(name) !== true).map((name) => `${owner} > ${name}`),
    );
  }

  toString(): string {
    const lines = [...this.#names].map(([owner, names]) => `${owner}: ${[...names].sort().join(' ')}\n`);
    return lines.sort().join('');
  }
}
