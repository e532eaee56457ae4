import type { KeyObject } from 'node:crypto';

/** Creates a PKCS #10 request in PEM. It names no identity, because the CA decides that. */
export async function createSigningRequest(key: KeyObject): Promise<string> {
  return (await import('./x509.js')).signingRequest(key);
}
