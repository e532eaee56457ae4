/**
 * A lone server that is given no encryption key creates one in its data directory. Its operator may not know of that key, and no backup has
 * it. Its id therefore says that it was generated, so that a backup can name it, and a restore can insist on it.
 */
import { decodeSecretRecord } from '@corral/live-config/internal';
import { replaceFile } from '@corral/storage';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

const GENERATED_ID = /\bgenerated-[\da-f]{8}\b/g;
/** The patterns allow a chroot in front, and another root of the configuration. */
const SECRET_RECORD = /\/_secrets\/[^/]+$/;
const MESH_CA = /\/corral\/identity$/;

export const keyFileIn = (dataDirectory: string): string => join(dataDirectory, 'keys.txt');

export function writeKeyFile(dataDirectory: string, text: string): void {
  mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
  replaceFile(keyFileIn(dataDirectory), Buffer.from(text), 0o600);
}

/** The id is random, so that a value of another server is reported as one whose key is missing, and not as damaged. */
export function ensureKeyFile(dataDirectory: string): void {
  if (existsSync(keyFileIn(dataDirectory))) return;
  writeKeyFile(dataDirectory, `generated-${randomBytes(4).toString('hex')}:${randomBytes(32).toString('base64')}\n`);
}

/** Returns the ids of the generated keys that have encrypted something in these znodes. */
export function generatedKeysOf(znodes: Iterable<{ readonly path: string; readonly data: Buffer | null }>): string[] {
  const ids = new Set<string>();
  for (const { data, path } of znodes) {
    const text = SECRET_RECORD.test(path)
      ? decodeSecretRecord(data).keyIds.join()
      : MESH_CA.test(path)
        ? String(data)
        : '';
    for (const [id] of text.matchAll(GENERATED_ID)) ids.add(id);
  }
  return [...ids];
}
