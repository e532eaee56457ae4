/** This file has everything that needs the X.509 library. Import it dynamically, so that processes without identities never load it. */
// @peculiar/x509 requires it to be loaded first.
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';
import { createHash, createPrivateKey, createPublicKey, type KeyObject, webcrypto } from 'node:crypto';
import { InvalidIdentityInputError } from './errors.js';
import { isSupportedKey, SUPPORTED_KEYS } from './keys.js';

export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** Whom a certificate names. */
export interface Subject {
  /** Attributes such as `CN`. They are taken as they are, without the escapes of a distinguished name. */
  readonly name: Readonly<Record<string, string>>;
  readonly altNames: readonly { readonly type: 'dns' | 'ip' | 'url'; readonly value: string }[];
}

/** Signs a certificate that is valid for both servers and clients, and returns it in PEM. */
export type Signer = (subject: Subject, publicKey: KeyObject, validity: Validity) => Promise<string>;

type SigningAlgorithm = webcrypto.Algorithm & { readonly hash?: string; readonly namedCurve?: string };

/** The signing algorithms, keyed by OpenSSL's name of the curve, or of the key type if it has no curve. */
const ALGORITHMS: Readonly<Record<string, SigningAlgorithm>> = {
  rsa: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' },
  prime256v1: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
  secp384r1: { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
  secp521r1: { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
  ed25519: { name: 'Ed25519' },
};

/** A self-signed CA certificate in PEM. */
export async function rootCertificate(key: KeyObject, subject: Subject, validity: Validity): Promise<string> {
  const issuer = { issuer: nameOf(subject), signingAlgorithm: algorithmOf(key), signingKey: await signingKeyOf(key) };
  return sign(issuer, subject, createPublicKey(key), validity, [
    new x509.BasicConstraintsExtension(true, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
  ]);
}

/** Certifies a root with the key of an earlier one, so that programs which know only the earlier root accept what the new one signs. */
export async function crossCertificate(rootPem: string, earlierPem: string, earlierKeyPem: string): Promise<string> {
  const root = new x509.X509Certificate(rootPem);
  const earlier = new x509.X509Certificate(earlierPem);
  const key = createPrivateKey(earlierKeyPem);
  const { keyId } = earlier.getExtension(x509.SubjectKeyIdentifierExtension)!;
  const certificate = await x509.X509CertificateGenerator.create({
    issuer: earlier.subjectName,
    signingAlgorithm: algorithmOf(key),
    signingKey: await signingKeyOf(key),
    subject: root.subjectName,
    publicKey: root.publicKey,
    notBefore: root.notBefore,
    notAfter: root.notAfter,
    extensions: [...root.extensions, new x509.AuthorityKeyIdentifierExtension(keyId)],
  });
  return `${certificate.toString('pem')}\n`;
}

/** Parses a CA's certificate and key once. What it signs passes strict RFC 5280 verification, which Python 3.13 does by default. */
export async function signerOf(certificatePem: string, keyPem: string): Promise<Signer> {
  const certificate = new x509.X509Certificate(certificatePem);
  const key = createPrivateKey(keyPem);
  const issuer = {
    issuer: certificate.subjectName,
    signingAlgorithm: algorithmOf(key),
    signingKey: await signingKeyOf(key),
  };
  // The key id is copied from the CA's certificate, because verifiers compare the two, however that one was derived.
  const keyId = certificate.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const common = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth, x509.ExtendedKeyUsage.clientAuth]),
    keyId === undefined
      ? await x509.AuthorityKeyIdentifierExtension.create(certificate.publicKey)
      : new x509.AuthorityKeyIdentifierExtension(keyId),
  ];
  return (subject, publicKey, validity) => {
    const encipherment = publicKey.asymmetricKeyType === 'rsa' ? x509.KeyUsageFlags.keyEncipherment : 0;
    const usages = new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature | encipherment, true);
    return sign(issuer, subject, publicKey, validity, [...common, usages]);
  };
}

async function sign(
  issuer: {
    readonly issuer: x509.Name;
    readonly signingAlgorithm: SigningAlgorithm;
    readonly signingKey: webcrypto.CryptoKey;
  },
  subject: Subject,
  key: KeyObject,
  validity: Validity,
  extensions: readonly x509.Extension[],
): Promise<string> {
  const spki = key.export({ type: 'spki', format: 'der' });
  const certificate = await x509.X509CertificateGenerator.create({
    ...issuer,
    ...validity,
    subject: nameOf(subject),
    publicKey: new x509.PublicKey(new Uint8Array(spki)),
    extensions: [
      ...extensions,
      ...(subject.altNames.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension([...subject.altNames])]),
      // Any value that is unique to the key will do.
      new x509.SubjectKeyIdentifierExtension(createHash('sha256').update(spki).digest('hex').slice(0, 40)),
    ],
  });
  return `${certificate.toString('pem')}\n`;
}

const nameOf = ({ name }: Subject): x509.Name =>
  new x509.Name(Object.entries(name).map(([attribute, utf8String]) => ({ [attribute]: [{ utf8String }] })));

export async function signingRequest(key: KeyObject): Promise<string> {
  const signingAlgorithm = algorithmOf(key);
  const spki = createPublicKey(key).export({ type: 'spki', format: 'der' });
  const keys = {
    privateKey: await signingKeyOf(key),
    publicKey: await webcrypto.subtle.importKey('spki', spki, signingAlgorithm, true, ['verify']),
  };
  const request = await x509.Pkcs10CertificateRequestGenerator.create({ name: 'O=Corral', keys, signingAlgorithm });
  return `${request.toString('pem')}\n`;
}

/**
 * Returns the public key of a signing request, after verifying that its sender has the private key. Names and extensions are ignored.
 * @throws InvalidIdentityInputError
 */
export async function requestedKey(pem: string): Promise<KeyObject> {
  let request: x509.Pkcs10CertificateRequest;
  let key: KeyObject;
  try {
    request = new x509.Pkcs10CertificateRequest(pem);
    key = createPublicKey({ key: Buffer.from(request.publicKey.rawData), format: 'der', type: 'spki' });
  } catch (cause) {
    throw new InvalidIdentityInputError('csr', 'must be a PKCS #10 certificate request in PEM', { cause });
  }
  if (!isSupportedKey(key)) throw new InvalidIdentityInputError('csr', `must have a key of ${SUPPORTED_KEYS}`);
  if (await request.verify().catch(() => false)) return key;
  throw new InvalidIdentityInputError('csr', 'must be signed with its own key');
}

/** @throws InvalidIdentityInputError if the key cannot sign certificates */
export function algorithmOf({ asymmetricKeyDetails, asymmetricKeyType }: KeyObject): SigningAlgorithm {
  const kind = asymmetricKeyDetails?.namedCurve ?? String(asymmetricKeyType);
  const algorithm = ALGORITHMS[kind];
  if (algorithm !== undefined) return algorithm;
  throw new InvalidIdentityInputError('key', `is ${kind}; allowed: RSA, P-256, P-384, P-521 or Ed25519`);
}

function signingKeyOf(key: KeyObject): Promise<webcrypto.CryptoKey> {
  const pkcs8 = key.export({ type: 'pkcs8', format: 'der' });
  return webcrypto.subtle.importKey('pkcs8', pkcs8, algorithmOf(key), false, ['sign']);
}
