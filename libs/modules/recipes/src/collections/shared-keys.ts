import type { CallOptions, Client } from '@corral/client';
import { keyText } from '@corral/primitives';
import type { Codec } from '../shared-value/codec.js';
import { SharedValue, type SharedValueOptions } from '../shared-value/shared-value.js';
import { type CollectionOptions, SharedCollection } from './shared-collection.js';

/** A key as the name of a znode: percent-encoded, and the dots too, since `.` and `..` are no names. */
const nameOf = (key: string): string => encodeURIComponent(key).replaceAll('.', '%2E');

/** What a map and a set have in common: each key is the name of a znode. */
abstract class SharedKeys<V> extends SharedCollection<V> {
  readonly #codec: SharedValueOptions<V>;

  constructor(client: Client, path: string, options: CollectionOptions<V> = {}) {
    super(client, path, options);
    this.#codec = options.codec === undefined ? {} : { codec: options.codec };
  }

  has(key: string): boolean {
    return this.values.has(nameOf(key));
  }

  /** It is no error if there is no such key. @throws what `SharedValue.delete` does */
  delete(key: string, call?: CallOptions): Promise<void> {
    return this.writeKey(key, call, (shared, limited) => shared.delete(limited));
  }

  protected keyOf(name: string): string {
    return decodeURIComponent(name);
  }

  protected async writeKey(
    key: string,
    call: CallOptions = {},
    write: (shared: SharedValue<V>, call: CallOptions) => Promise<unknown>,
  ): Promise<void> {
    await this.write(nameOf(keyText(key)), call, async (path, limited) => {
      await write(new SharedValue(this.client, path, this.#codec), limited);
      return path;
    });
  }
}

/**
 * A `Map` from text to values that several processes share.
 *
 * ```ts
 * const flags = new SharedMap<boolean>(client, '/flags');
 * await flags.set('new-checkout', true);
 * for await (const { key, type } of flags.changes()) console.log(type, key);
 * ```
 *
 * Limits: no multi-key writes; `isStale` while disconnected.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { SharedMap } from '@corral/recipes';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const flags = new SharedMap(client, '/flags');
 * await flags.ready();
 * await flags.set('new-checkout', true);
 * ```
 */
export class SharedMap<V> extends SharedKeys<V> implements Iterable<[string, V]> {
  get(key: string): V | undefined {
    return this.values.get(nameOf(key));
  }

  /** All entries, in no order. */
  *[Symbol.iterator](): Iterator<[string, V]> {
    for (const [name, value] of this.values) yield [this.keyOf(name), value];
  }

  /** @throws what `SharedValue.set` does, and for an empty key InvalidPathError */
  set(key: string, value: V, call?: CallOptions): Promise<void> {
    return this.writeKey(key, call, (shared, limited) => shared.set(value, limited));
  }

  /** Replaces a value by compare-and-set: no change of another process is lost. @throws what `SharedValue.update` does */
  update(key: string, change: (value: V | undefined) => V, call?: CallOptions): Promise<void> {
    return this.writeKey(key, call, (shared, limited) => shared.update(change, limited));
  }
}

const NO_DATA: Codec<true> = { encode: () => '', decode: () => true };

/** A `Set` of texts that several processes share. Its znodes have no data. */
export class SharedSet extends SharedKeys<true> implements Iterable<string> {
  /** Starts loading immediately. @throws InvalidPathError */
  constructor(client: Client, path: string) {
    super(client, path, { codec: NO_DATA });
  }

  /** All texts, in no order. */
  *[Symbol.iterator](): Iterator<string> {
    for (const name of this.values.keys()) yield this.keyOf(name);
  }

  /** Adds a value. Idempotent. @throws what `SharedValue.set` does, and for an empty text InvalidPathError */
  add(text: string, call?: CallOptions): Promise<void> {
    return this.writeKey(text, call, (shared, limited) => shared.set(true, limited));
  }
}
