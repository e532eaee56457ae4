import { offLoop } from '@corral/timing';
import { generateKeyPair, type KeyObject } from 'node:crypto';
import { promisify } from 'node:util';

const RSA_BITS = { min: 2048, max: 8192 };

export const SUPPORTED_KEYS = `P-256, P-384, or RSA with ${RSA_BITS.min} to ${RSA_BITS.max} bits`;

/** Generates a P-256 private key. */
export async function generatePrivateKey(): Promise<KeyObject> {
  return (await offLoop(promisify(generateKeyPair)('ec', { namedCurve: 'P-256' }))).privateKey;
}

/** Whether both Envoy and gRPC accept keys of this kind. */
export function isSupportedKey({ asymmetricKeyDetails, asymmetricKeyType }: KeyObject): boolean {
  const { modulusLength = 0, namedCurve = '' } = asymmetricKeyDetails ?? {};
  if (asymmetricKeyType === 'rsa') return modulusLength >= RSA_BITS.min && modulusLength <= RSA_BITS.max;
  return ['prime256v1', 'secp384r1'].includes(namedCurve);
}

export function privateKeyPem(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }).toString();
}
