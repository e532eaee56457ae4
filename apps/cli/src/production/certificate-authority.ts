import type { InvalidIdentityInputError } from '@corral/identity';
import { algorithmOf, privateKeyPem, rootCertificate, signerOf, type Validity } from '@corral/identity/internal';
import { createPrivateKey, generateKeyPair, type KeyPairKeyObjectResult, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { promisify } from 'node:util';

const DAY_MS = 86_400_000;
const AUTHORITY_DAYS = 3650;
/** Apple's systems accept at most 825 days. They count the day of backdating, and both the first and the last second. */
const CERTIFICATE_DAYS = 823;
/** That of the authority lives ten years. */
const AUTHORITY_KEY_BITS = 3072;
const KEY_BITS = 2048;
/** A running member renews its own certificate, and must not miss heartbeats meanwhile. */
const generate = promisify(generateKeyPair);

/** `ec` is ECDSA on P-256, with which a handshake costs a server much less than with RSA. */
type KeyType = 'ec' | 'rsa';

const generateKeys = (type: KeyType, rsaBits: number): Promise<KeyPairKeyObjectResult> =>
  type === 'ec' ? generate('ec', { namedCurve: 'P-256' }) : generate('rsa', { modulusLength: rsaBits });

/** A private key and its certificate, in PEM. */
export interface Credentials {
  readonly key: string;
  readonly cert: string;
}

/** The credentials cannot sign certificates. */
export class InvalidAuthorityError extends Error {
  override readonly name = 'InvalidAuthorityError';
}

/** The CA of a cluster, which certifies its members, platforms and clients. */
export class CertificateAuthority {
  readonly credentials: Credentials;
  /** The first certificate of a chain. */
  readonly #certificate: X509Certificate;

  /** @throws InvalidAuthorityError */
  constructor(credentials: Credentials) {
    const certificate = parse('the certificate is not PEM', () => new X509Certificate(credentials.cert));
    const key = parse('the key is not unencrypted PEM', () => createPrivateKey(credentials.key));
    if (!certificate.ca) throw new InvalidAuthorityError('the certificate is not that of a CA');
    if (!certificate.checkPrivateKey(key)) throw new InvalidAuthorityError('the key belongs to another certificate');
    try {
      algorithmOf(key);
    } catch (cause) {
      throw new InvalidAuthorityError(`the key ${(cause as InvalidIdentityInputError).reason}`, { cause });
    }
    this.credentials = credentials;
    this.#certificate = certificate;
  }

  /** A new self-signed authority. */
  static async create(name: string, keyType: KeyType = 'rsa'): Promise<CertificateAuthority> {
    const { privateKey } = await generateKeys(keyType, AUTHORITY_KEY_BITS);
    const cert = await rootCertificate(privateKey, { name: { CN: name }, altNames: [] }, validFor(AUTHORITY_DAYS));
    return new CertificateAuthority({ key: privateKeyPem(privateKey), cert });
  }

  /** A certificate that holds for servers and clients. `hosts` are names and IP addresses. */
  async issue(name: string, hosts: readonly string[], keyType: KeyType = 'rsa'): Promise<Credentials> {
    const { privateKey, publicKey } = await generateKeys(keyType, KEY_BITS);
    const altNames = hosts.map((value) => ({ type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const), value }));
    const sign = await signerOf(this.#certificate.toString(), this.credentials.key);
    const cert = await sign({ name: { CN: name }, altNames }, publicKey, validFor(CERTIFICATE_DAYS));
    return { key: privateKeyPem(privateKey), cert };
  }
}

/** Backdated, because clocks may differ. */
const validFor = (days: number): Validity => ({
  notBefore: new Date(Date.now() - DAY_MS),
  notAfter: new Date(Date.now() + days * DAY_MS),
});

function parse<T>(problem: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new InvalidAuthorityError(problem, { cause });
  }
}
