import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SessionKey, SessionKeyStore } from '@corral/member';
import { errorCodeOf } from '@corral/primitives';
import { replaceFile } from '@corral/storage';

const FILE = 'session-key';
const KEY_BYTES = 32;

/** Keeps the key of an ensemble's session passwords in the data directory, readable for its owner only. */
export class SessionKeyFile implements SessionKeyStore {
  readonly #path: string;

  constructor(directory: string) {
    this.#path = join(directory, FILE);
  }

  /** A damaged file counts as missing: the leader tells the key again. */
  read(): SessionKey | undefined {
    try {
      const bytes = readFileSync(this.#path);
      return bytes.length === KEY_BYTES + 1 ? { phase: bytes.readUInt8(), key: bytes.subarray(1) } : undefined;
    } catch (error) {
      if (errorCodeOf(error) === 'ENOENT') return undefined;
      throw error;
    }
  }

  write({ key, phase }: SessionKey): void {
    replaceFile(this.#path, Buffer.concat([Buffer.of(phase), key]), 0o600);
  }

  generate(): Uint8Array {
    return randomBytes(KEY_BYTES);
  }
}
