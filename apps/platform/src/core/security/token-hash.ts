import { createHash, randomBytes } from 'node:crypto';

/** Tokens are random, so that one round of a fast hash is enough: there is nothing to guess. */
const TOKEN_BYTES = 32;
export const TOKEN_PREFIX = 'corral_';

/** The SHA-256 of a token. */
export function hashToken(token: string): Buffer {
  return createHash('sha256').update(token, 'utf8').digest();
}

/** Generates a random token. Its prefix lets scanners of source code find one that was committed by mistake. */
export function makeToken(): string {
  return `${TOKEN_PREFIX}${randomBytes(TOKEN_BYTES).toString('base64url')}`;
}
