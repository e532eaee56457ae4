import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { IntegrityError, KeyMissingError } from '../errors.js';
import type { KeyRing } from './key-ring.js';

/*
 * An encrypted text is a token: `{aes-gcm:<key id>}<nonce, ciphertext and tag in base64url>`. AES-256-GCM; the place where the value
 * stands goes in as associated data, so a token that is copied to another place does not decrypt there.
 */

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const TOKEN = /^\{aes-gcm:([A-Za-z0-9][A-Za-z0-9._-]{0,63})\}([A-Za-z0-9_-]+)$/u;

/** Shown in the place of a secret. */
export const MASK = '{encrypted}';

/** A text with `MASK` in the place of every token. */
export function maskTokens(text: string): string {
  return text.replace(/\{aes-gcm:[A-Za-z0-9._-]+\}[A-Za-z0-9_-]+/gu, MASK);
}

/** Whether a text is an encrypted value. */
export function isEncrypted(text: string): boolean {
  return text.startsWith('{aes-gcm:') && TOKEN.test(text);
}

/** The id of the key that a token needs; nothing when it is no token. */
export function keyIdOf(text: string): string | undefined {
  return TOKEN.exec(text)?.[1];
}

/** Encrypts a text for its place, with the ring's first key. */
export function encryptText(text: string, place: string, keys: KeyRing): string {
  const { id, key } = keys.primary;
  const encrypted = encryptBytes(Buffer.from(text, 'utf8'), place, key);
  return `{aes-gcm:${id}}${encrypted.toString('base64url')}`;
}

/** Decrypts a token at its place. A text that is no token is returned as it is. @throws KeyMissingError | IntegrityError */
export function decryptText(text: string, place: string, keys: KeyRing | undefined): string {
  const match = TOKEN.exec(text);
  if (match === null) return text;
  const key = keys?.key(match[1]!);
  if (key === undefined) throw new KeyMissingError(match[1]!, place);
  return decryptBytes(Buffer.from(match[2]!, 'base64url'), place, key).toString('utf8');
}

/** Encrypts bytes: nonce, ciphertext, tag. */
export function encryptBytes(bytes: Uint8Array, place: string, key: Uint8Array): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce);
  cipher.setAAD(Buffer.from(place, 'utf8'));
  return Buffer.concat([nonce, cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
}

/** Decrypts what `encryptBytes` made. @throws IntegrityError when key, place or bytes are not the same. */
export function decryptBytes(encrypted: Uint8Array, place: string, key: Uint8Array): Buffer {
  if (encrypted.byteLength < NONCE_BYTES + TAG_BYTES)
    throw new IntegrityError(place, 'the encrypted value is cut short');
  const bytes = Buffer.from(encrypted.buffer, encrypted.byteOffset, encrypted.byteLength);
  const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
  decipher.setAAD(Buffer.from(place, 'utf8'));
  decipher.setAuthTag(bytes.subarray(bytes.length - TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(bytes.subarray(NONCE_BYTES, bytes.length - TAG_BYTES)), decipher.final()]);
  } catch (cause) {
    throw new IntegrityError(place, KEY_DIFFERS, { cause });
  }
}

/** Why a value cannot be decrypted although the key ring has a key with its id. */
export const KEY_DIFFERS = 'the key differs from the one that encrypted the value, or the value was moved or changed';

/** Whether an error means that the right key is not in the key ring. */
export function isKeyMissing(error: unknown): boolean {
  return error instanceof KeyMissingError || (error instanceof IntegrityError && error.reason === KEY_DIFFERS);
}
