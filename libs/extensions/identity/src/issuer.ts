import { createPrivateKey, type KeyObject, randomBytes, X509Certificate } from 'node:crypto';
import { InvalidIdentityInputError } from './errors.js';
import { generatePrivateKey, isSupportedKey, privateKeyPem, SUPPORTED_KEYS } from './keys.js';

/** Certificates are backdated by this much, for verifiers whose clocks are behind. */
export const CLOCK_SKEW_MS = 300_000;
const ROOT_LIFETIME_MS = 3650 * 86_400_000;
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** A CA certificate with its key. All PEM. */
export interface Issuer {
  /** The SHA-256 fingerprint of the signing certificate, in hexadecimal. */
  readonly id: string;
  readonly subject: string;
  readonly isBuiltIn: boolean;
  /** The signing certificate first, the self-signed root last. They may be the same. */
  readonly chain: readonly string[];
  readonly key: string;
  /** The earliest expiry in the chain. */
  readonly expiresAtMs: number;
}

export async function createRoot(trustDomain: string, nowMs: number): Promise<Issuer> {
  const [key, { rootCertificate }] = await Promise.all([generatePrivateKey(), import('./x509.js')]);
  const validity = { notBefore: new Date(nowMs - CLOCK_SKEW_MS), notAfter: new Date(nowMs + ROOT_LIFETIME_MS) };
  // Verifiers look roots up by name, and a bundle holds several during a rotation.
  const name = { O: 'Corral', CN: `Mesh root ${randomBytes(8).toString('hex')}` };
  const subject = { name, altNames: [{ type: 'url', value: `spiffe://${trustDomain}` } as const] };
  return issuerOf([new X509Certificate(await rootCertificate(key, subject, validity))], key, true);
}

/** Checks an operator's CA, so that a mistake fails here and not in every handshake. @throws InvalidIdentityInputError */
export function importIssuer(chainPem: string, keyPem: string, nowMs: number): Issuer {
  const chain = parse('certificate', 'must be certificates in PEM', () =>
    (chainPem.match(CERTIFICATE) ?? ['']).map((pem) => new X509Certificate(pem)),
  );
  const key = parse('key', 'must be an unencrypted private key in PEM', () => createPrivateKey(keyPem));
  chain.forEach((certificate, index) => {
    const problem = problemOf(certificate, chain[index + 1], nowMs);
    if (problem !== undefined) throw new InvalidIdentityInputError('certificate', `${index + 1} ${problem}`);
  });
  if (!chain[0]!.checkPrivateKey(key))
    throw new InvalidIdentityInputError('key', 'must belong to the first certificate');
  return issuerOf(chain, key, false);
}

function problemOf(certificate: X509Certificate, next: X509Certificate | undefined, nowMs: number): string | undefined {
  const { ca, publicKey, validFrom, validTo } = certificate;
  if (!ca) return 'must be a CA certificate that may sign certificates';
  if (!isSupportedKey(publicKey)) return `must have a key of ${SUPPORTED_KEYS}`;
  if (Date.parse(validFrom) > nowMs || Date.parse(validTo) <= nowMs)
    return `is valid only from ${validFrom} to ${validTo}`;
  const parent = next ?? certificate;
  if (certificate.checkIssued(parent) && certificate.verify(parent.publicKey)) return undefined;
  return 'must be followed by the certificate of its issuer, up to the self-signed root';
}

function issuerOf(chain: readonly X509Certificate[], key: KeyObject, isBuiltIn: boolean): Issuer {
  const { fingerprint256, subject = '' } = chain[0]!;
  return {
    id: fingerprint256.replaceAll(':', '').toLowerCase(),
    subject: subject.replaceAll('\n', ', '),
    isBuiltIn,
    chain: chain.map((certificate) => certificate.toString()),
    key: privateKeyPem(key),
    expiresAtMs: Math.min(...chain.map(({ validTo }) => Date.parse(validTo))),
  };
}

function parse<T>(field: string, reason: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new InvalidIdentityInputError(field, reason, { cause });
  }
}
