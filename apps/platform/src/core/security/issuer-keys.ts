import { ProblemError } from '@corral/api';
import { offLoop } from '@corral/client/internal';
import { readFile } from 'node:fs/promises';
import { createLocalJWKSet, createRemoteJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose';
import type { Issuer } from './token-file-issuers.js';

/** An unknown key makes the keys be fetched again, at most so often. */
const FETCH_KEYS_MS_MIN = 1_000;
const FETCH_MS_MAX = 5_000;

/** Finds the key that signed a token. The function throws a `ProblemError` if the provider cannot be asked, which says nothing about the token. */
export function keysOf({ issuer, keysFile }: Pick<Issuer, 'issuer' | 'keysFile'>): JWTVerifyGetKey {
  let discovered: Promise<JWTVerifyGetKey> | undefined;
  const discoverOnce = (): Promise<JWTVerifyGetKey> =>
    (discovered ??= discover(issuer).catch((error: unknown) => {
      discovered = undefined;
      throw error;
    }));
  return async (header, token) => {
    try {
      // The file is read for each new token, so that a rotation needs no restart.
      const keys = await (keysFile === undefined ? discoverOnce() : readKeys(keysFile));
      return await keys(header, token);
    } catch (cause) {
      if (cause instanceof errors.JWKSNoMatchingKey || cause instanceof errors.JWKSMultipleMatchingKeys) throw cause;
      const detail = `the token cannot be verified now: the keys of ${issuer} are unavailable`;
      throw new ProblemError('provider-unavailable', detail, { cause, headers: { 'Retry-After': '1' } });
    }
  };
}

async function readKeys(file: string): Promise<JWTVerifyGetKey> {
  return createLocalJWKSet(JSON.parse(await offLoop(readFile(file, 'utf8'))) as JSONWebKeySet);
}

async function discover(issuer: string): Promise<JWTVerifyGetKey> {
  const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const response = await fetch(url, { signal: AbortSignal.timeout(FETCH_MS_MAX), redirect: 'error' });
  if (!response.ok) throw new Error(`${url} answers with ${response.status}`);
  const { jwks_uri: keysUrl } = (await response.json()) as { readonly jwks_uri?: string };
  if (keysUrl === undefined) throw new Error(`${url} names no jwks_uri`);
  return createRemoteJWKSet(new URL(keysUrl), { cooldownDuration: FETCH_KEYS_MS_MIN, timeoutDuration: FETCH_MS_MAX });
}
