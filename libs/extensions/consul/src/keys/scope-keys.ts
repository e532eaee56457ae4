import { baseOfKeys, isLooseScope } from './key-place.js';
import type { KeyRelease } from './key-release.js';
import { type DataFormat, type KeyEntry, NativeKeys } from './native-keys.js';

/**
 * These are all keys of one scope at one release. An application has the keys that came from Consul, and Spring's view of its other
 * documents. The defaults show only the former, because the view of each application includes their other documents already.
 */
export class ScopeKeys {
  readonly native: NativeKeys;
  /** These are the keys that lists show. */
  readonly listed: ReadonlyMap<string, KeyEntry>;
  readonly #showsNative: boolean;

  constructor(
    readonly own: KeyRelease,
    readonly defaults: KeyRelease | undefined,
    dataFormat: DataFormat,
  ) {
    const { entries, scope, table } = own;
    const isLoose = isLooseScope(scope);
    this.#showsNative = !isLoose && scope.application !== undefined;
    this.native = new NativeKeys(baseOfKeys(scope), isLoose ? [] : [defaults?.native ?? [], own.native], dataFormat);
    const listed = new Map([...(this.#showsNative ? this.native.listed : []), ...entries]);
    for (const [key, { flags = '0', link }] of table.rows) {
      const entry = link === 'native' ? this.native.get(key) : undefined;
      if (entry !== undefined) listed.set(key, { ...entry, key, flags });
    }
    this.listed = listed;
  }

  /** Whether any key shows a document that did not come from Consul. */
  get hasNativeKeys(): boolean {
    return this.#showsNative && this.native.unlisted.size > 0;
  }

  /**
   * Returns the entry of a key. The entry may have a different key, because a value of a document can be read with dots or with slashes.
   */
  get(key: string): KeyEntry | undefined {
    return this.listed.get(key) ?? (this.#showsNative ? this.native.get(key) : undefined);
  }

  list(prefix: string): KeyEntry[] {
    return [...this.listed.values()].filter(({ key }) => key.startsWith(prefix));
  }

  /** Yields every key that can be read, whether lists show it or not. */
  *[Symbol.iterator](): Generator<KeyEntry> {
    yield* this.listed.values();
    if (!this.#showsNative) return;
    for (const entry of this.native.unlisted.values()) if (!this.listed.has(entry.key)) yield entry;
  }
}
