import { sha256 } from '../../records/content.js';
import { decryptBytes, encryptBytes } from '../../values/encryption/encrypted-value.js';
import type { KeyRing } from '../../values/encryption/key-ring.js';
import { IntegrityError, KeyMissingError } from '../../values/errors.js';
import type { ProfiledScope } from '../../values/names.js';
import type { EffectiveState, SubscriberState } from './snapshot.js';

/*
 * A local copy is a line that says what follows and how to check it, and the state as JSON:
 *
 *   corral-config 2 plain <sha-256 in hex>\n{…}
 *   corral-config 2 aes-gcm:<key id> -\n<nonce, ciphertext, tag>
 *
 * Format 1 differs only in the JSON, which has namespace, application and profiles in a field `target`. It is read, and never written.
 *
 * The state is as the source gave it: values that are encrypted at rest stay so if they came from the ensemble, and a platform sends them
 * decrypted. Either source starts from both.
 */

const MAGIC = 'corral-config';
const FORMAT = '2';
const READABLE_FORMATS: readonly (string | undefined)[] = ['1', FORMAT];
const LINE_END = 0x0a;

export type SavedState = SubscriberState | EffectiveState;

/** What a copy holds, and when it was saved. */
export interface LocalCopy {
  readonly state: SavedState;
  /** Wall clock. */
  readonly savedAtMs: number;
}

/** A copy as bytes; with a key ring, encrypted. */
export function encodeCopy(copy: LocalCopy, scope: ProfiledScope, keys: KeyRing | undefined): Buffer {
  const body = Buffer.from(JSON.stringify({ ...scope, ...copy }), 'utf8');
  if (keys === undefined) return withHeading('plain', sha256(body), body);
  const { id, key } = keys.primary;
  return withHeading(`aes-gcm:${id}`, '-', encryptBytes(body, placeOf(scope), key));
}

/** Reads a copy. @throws IntegrityError when it is damaged or another application's; KeyMissingError */
export function decodeCopy(
  data: Uint8Array,
  scope: ProfiledScope,
  keys: KeyRing | undefined,
  where: string,
): LocalCopy {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const lineEnd = bytes.indexOf(LINE_END);
  const [magic, format, how = '', hash] = bytes.toString('utf8', 0, Math.max(0, lineEnd)).split(' ');
  if (magic !== MAGIC || !READABLE_FORMATS.includes(format))
    throw new IntegrityError(where, 'is not a copy that this program can read');
  const body = openBody(how, hash, bytes.subarray(lineEnd + 1), { place: placeOf(scope), keys, where });
  const read = JSON.parse(body.toString('utf8')) as LocalCopy & ProfiledScope & { readonly target: ProfiledScope };
  const place = placeOf(format === '1' ? read.target : read);
  if (place !== placeOf(scope)) {
    throw new IntegrityError(where, `is the copy of ${place}, not of ${placeOf(scope)}`);
  }
  return { state: read.state, savedAtMs: read.savedAtMs };
}

function openBody(
  how: string,
  hash: string | undefined,
  body: Buffer,
  { place, keys, where }: { place: string; keys: KeyRing | undefined; where: string },
): Buffer {
  if (how.startsWith('aes-gcm:')) {
    const keyId = how.slice('aes-gcm:'.length);
    const key = keys?.key(keyId);
    if (key === undefined) throw new KeyMissingError(keyId, where);
    return decryptBytes(body, place, key);
  }
  if (how !== 'plain') throw new IntegrityError(where, 'is not a copy that this program can read');
  if (sha256(body) !== hash) throw new IntegrityError(where, 'is damaged: its hash does not match');
  return body;
}

function withHeading(how: string, hash: string, body: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(`${MAGIC} ${FORMAT} ${how} ${hash}\n`), body]);
}

function placeOf({ namespace, application, profiles }: ProfiledScope): string {
  return `${namespace}/${application}:${profiles.join(',')}`;
}
