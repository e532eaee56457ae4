import { decodeText, NotTextError } from '@corral/primitives';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { KeyRingError } from '../errors.js';

/** The bytes of an AES-256 key. */
const KEY_BYTES = 32;
const KEYS_MAX = 64;
const KEY_ID = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/u;

/** One key and the name under which values refer to it. */
export interface EncryptionKey {
  readonly id: string;
  /** The key itself, which has 32 bytes. */
  readonly key: Uint8Array;
}

/**
 * The keys for values at rest. The first encrypts; all decrypt. To rotate, give every reader a new key, put it in front,
 * re-encrypt (`ConfigStore.reencrypt`), and take the old key out when no retained release needs it any more.
 *
 * Values use AES-256-GCM and are bound to their scope, document and path, so ciphertext cannot be copied elsewhere. A publisher without
 * keys can only keep the encrypted values that a document already has. A document published with `encrypted: true` is encrypted as a
 * whole, until a publish says `encrypted: false`.
 *
 * @example
 * ```ts
 * import { Client } from '@corral/client';
 * import { KeyRing, subscribe } from '@corral/live-config';
 *
 * const client = await Client.connect('127.0.0.1:2181');
 * const config = await subscribe(client, 'shop/billing', { keys: await KeyRing.fromFile('keys.txt') });
 * ```
 */
export class KeyRing {
  /** The primary key first. */
  #keys: ReadonlyMap<string, Buffer>;
  /** Absent unless it follows a file. `stamp` identifies the content that was last read. */
  #file: { readonly path: string; stamp: string } | undefined;
  #earlier: KeyRing | undefined;

  /** @throws KeyRingError when there is no key, an id is invalid or used twice, or a key does not have 32 bytes. */
  constructor(keys: readonly EncryptionKey[]) {
    if (keys.length === 0)
      throw new KeyRingError('the key ring is empty; allowed: lines of id:base64, each key with 32 bytes');
    if (keys.length > KEYS_MAX)
      throw new KeyRingError(`the key ring has ${keys.length} keys, at most ${KEYS_MAX} are allowed`);
    const map = new Map<string, Buffer>();
    for (const [index, { id, key }] of keys.entries()) {
      // An invalid id is not shown: it may be the key, written first.
      if (!KEY_ID.test(id)) throw new KeyRingError(`key id in entry ${index + 1} must be 1 to 64 of A-Z a-z 0-9 . _ -`);
      if (map.has(id)) throw new KeyRingError(`key "${id}" is there twice`);
      if (key.byteLength !== KEY_BYTES) {
        throw new KeyRingError(`key "${id}" has ${key.byteLength} bytes, it must have ${KEY_BYTES}`);
      }
      map.set(id, Buffer.from(key));
    }
    this.#keys = map;
  }

  /** Reads `id:base64` lines, the primary key first; blank lines and lines that begin with # are skipped. @throws KeyRingError */
  static parse(text: string): KeyRing {
    const lines = text.split(/[\n,]/u).map((line) => line.trim());
    const keys = lines.flatMap((line, i) => {
      if (line === '' || line.startsWith('#')) return [];
      const colon = line.indexOf(':');
      // The line itself is not shown: it may be a key whose id was forgotten.
      if (colon < 0) throw new KeyRingError(`key ${i + 1} must be written id:base64`);
      return [{ id: line.slice(0, colon).trim(), key: Buffer.from(line.slice(colon + 1).trim(), 'base64') }];
    });
    return new KeyRing(keys);
  }

  /**
   * Reads a key file, and reads it again before a key is used if the file has changed. While the file is missing or invalid, the last keys
   * stay in use.
   * @throws KeyRingError that names the file
   */
  static async fromFile(file: string): Promise<KeyRing> {
    const followed = { path: resolve(file), stamp: stampOf(file) };
    let text: string;
    try {
      text = decodeText(readFileSync(file), file);
    } catch (cause) {
      throw new KeyRingError(cause instanceof NotTextError ? cause.message : `key file ${file} cannot be read`, {
        cause,
      });
    }
    try {
      const ring = KeyRing.parse(text);
      ring.#file = followed;
      return ring;
    } catch (cause) {
      throw new KeyRingError(`key file ${file}: ${(cause as Error).message}`, { cause });
    }
  }

  /**
   * Reads the keys from an environment variable, separated by commas or line ends. Returns `undefined` if the variable is not set.
   * @throws KeyRingError
   */
  static fromEnvironment(
    environment: Readonly<Record<string, string | undefined>>,
    variable = 'CORRAL_CONFIG_KEYS',
  ): KeyRing | undefined {
    const text = environment[variable];
    return text === undefined || text.trim() === '' ? undefined : KeyRing.parse(text);
  }

  /** Adds the keys of another ring, which only decrypt. @internal */
  alsoDecryptWith(earlier: KeyRing): void {
    this.#earlier = earlier;
  }

  /** The key of that name, if it is in the ring. */
  key(id: string): Uint8Array | undefined {
    return this.#current().get(id) ?? this.#earlier?.key(id);
  }

  /** The key that encrypts. Use this instead of `primaryId` with `primaryKey`, between which the file may change. */
  get primary(): EncryptionKey {
    const [id, key] = this.#current().entries().next().value!;
    return { id, key };
  }

  get primaryId(): string {
    return this.primary.id;
  }

  get primaryKey(): Uint8Array {
    return this.primary.key;
  }

  /** A value that changes whenever the key file does, or `undefined` if the ring follows no file. */
  get fileStamp(): string | undefined {
    this.#current();
    return this.#file?.stamp;
  }

  /** Returns only the ids of the keys, so that the keys themselves never appear in a log. */
  toJSON(): unknown {
    const earlier = this.#earlier === undefined ? [] : this.#earlier.#current().keys();
    const ids = [...new Set([...this.#current().keys(), ...earlier])];
    return { primaryId: ids[0], ids };
  }

  /** A `stat` for each use needs no timer or watcher, which a ring would have to close. */
  #current(): ReadonlyMap<string, Buffer> {
    const file = this.#file;
    const stamp = file && stampOf(file.path);
    if (file === undefined || stamp === file.stamp) return this.#keys;
    try {
      this.#keys = KeyRing.parse(decodeText(readFileSync(file.path), file.path)).#keys;
      file.stamp = stamp!;
    } catch {
      // It may be in the middle of being replaced, so it is read again at the next use.
    }
    return this.#keys;
  }
}

/** Follows symbolic links, with which Kubernetes replaces a mounted secret. */
function stampOf(path: string): string {
  try {
    const { ctimeMs, ino, size } = statSync(path);
    return `${ino} ${size} ${ctimeMs}`;
  } catch {
    return '';
  }
}

export const KEYS_REMEDY =
  'publish through a platform with CORRAL_URL, and give every platform of an ensemble the same CORRAL_CONFIG_KEYS or platform.config.keyFile (docs/guide/secrets.md); on a direct connection, set the option keys, --key-file or CORRAL_CONFIG_KEYS';
