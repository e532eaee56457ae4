/** Reads one file with keys or certificates: PEM or PKCS#12, recognized by its content. */
import { messageOf } from '@corral/primitives';
import type forge from 'node-forge';
import { createHmac, createPrivateKey, type KeyObject, pbkdf2Sync, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { TlsFilesError } from './tls-files-error.js';

const PEM_BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----[^]+?-----END \1-----/g;
/** The first bytes of Java's own formats, JKS and JCEKS. */
const JAVA_STORES: ReadonlySet<number> = new Set([0xfeedfeed, 0xcececece]);
const DER_SEQUENCE = 0x30;

/** @throws TlsFilesError that names the file and what would be right. */
export function readStoreFile(file: string, password: string | undefined): StoreContent {
  const bytes = readBytes(file);
  if (bytes.length >= 4 && JAVA_STORES.has(bytes.readUInt32BE(0))) {
    const convert = `keytool -importkeystore -srckeystore ${file} -destkeystore ${withEnding(file, 'p12')} -deststoretype PKCS12`;
    throw new TlsFilesError(`${file} is a JKS store; allowed: PEM or PKCS#12, which this command writes: ${convert}`);
  }
  try {
    return bytes[0] === DER_SEQUENCE ? readPkcs12(bytes, password ?? '') : readPem(bytes.toString('latin1'), password);
  } catch (error) {
    const reason = messageOf(error);
    const hint = password === undefined ? 'no password is set' : 'the password may be wrong';
    const mayBePassword = bytes[0] !== DER_SEQUENCE || error instanceof WrongPasswordError;
    throw new TlsFilesError(`failed to read ${file}: ${reason}${mayBePassword ? ` (${hint})` : ''}`, { cause: error });
  }
}

/** The revocation lists of a file, each as a PEM block. @throws TlsFilesError */
export function readRevocationLists(file: string): string[] {
  const bytes = readBytes(file);
  if (bytes[0] === DER_SEQUENCE) {
    return [`-----BEGIN X509 CRL-----\n${bytes.toString('base64')}\n-----END X509 CRL-----\n`];
  }
  const lists = [...bytes.toString('latin1').matchAll(PEM_BLOCK)].filter(([, label]) => label === 'X509 CRL');
  if (lists.length === 0) throw new TlsFilesError(`${file} has no revocation list; allowed: PEM or DER`);
  return lists.map(([block]) => `${block}\n`);
}

/** A password from a file, as `ssl.keyStore.passwordPath` names it. */
export function readPasswordFile(file: string): string {
  return readBytes(file)
    .toString('utf8')
    .replace(/\r?\n$/, '');
}

function readBytes(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new TlsFilesError(`failed to read ${file}: ${(error as Error).message}`, { cause: error });
  }
}

function readPem(text: string, passphrase: string | undefined): StoreContent {
  const keys: KeyObject[] = [];
  const certificates: X509Certificate[] = [];
  for (const [block, label = ''] of text.matchAll(PEM_BLOCK)) {
    if (label === 'CERTIFICATE' || label === 'TRUSTED CERTIFICATE') certificates.push(new X509Certificate(block));
    else if (label.endsWith('PRIVATE KEY')) keys.push(createPrivateKey({ key: block, passphrase }));
  }
  if (keys.length + certificates.length === 0) throw new Error('it is neither PEM nor PKCS#12');
  return { keys, certificates };
}

function withEnding(file: string, ending: string): string {
  return `${file.replace(/\.\w+$/, '')}.${ending}`;
}

// Reads the keys and certificates of a PKCS#12 store. Node itself takes such a store only with a private key in it, which a trust store has not.

const require = createRequire(import.meta.url);

/** What a key store or a trust store holds. */
interface StoreContent {
  readonly keys: readonly KeyObject[];
  readonly certificates: readonly X509Certificate[];
}

/** The password does not open the store, or the store was changed after it was written. */
export class WrongPasswordError extends Error {
  override readonly name = 'WrongPasswordError';
}

/** @throws WrongPasswordError; Error if the bytes are no such store, or use an unsupported algorithm */
export function readPkcs12(bytes: Buffer, password: string): StoreContent {
  // Not loaded at the start: few servers have such a store, and it is a large library.
  const library = require('node-forge') as typeof forge;
  const { asn1, pki } = library;
  const keys: KeyObject[] = [];
  const certificates: X509Certificate[] = [];
  const store = decrypt(library, bytes, password);
  const derOf = (value: forge.asn1.Asn1): Buffer => Buffer.from(asn1.toDer(value).getBytes(), 'latin1');
  for (const bag of store.safeContents.flatMap(({ safeBags }) => safeBags)) {
    // The library reads RSA alone; of other keys and certificates it hands on the structure.
    if (bag.type === pki.oids['certBag']) {
      certificates.push(new X509Certificate(derOf(bag.cert ? pki.certificateToAsn1(bag.cert) : bag.asn1)));
    } else if (bag.type === pki.oids['keyBag'] || bag.type === pki.oids['pkcs8ShroudedKeyBag']) {
      const key = bag.key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(bag.key)) : bag.asn1;
      keys.push(createPrivateKey({ key: derOf(key), format: 'der', type: 'pkcs8' }));
    }
  }
  return { keys, certificates };
}

function decrypt(library: typeof forge, bytes: Buffer, password: string): forge.pkcs12.Pkcs12Pfx {
  const pfx = library.asn1.fromDer(bytes.toString('latin1'));
  const parts = Array.isArray(pfx.value) ? pfx.value : [];
  const hasMac = parts.length > 2;
  if (hasMac && !isMacValid(library, pfx, password)) throw new WrongPasswordError('the integrity check failed');
  const open = (encoded: string): forge.pkcs12.Pkcs12Pfx =>
    library.pkcs12.pkcs12FromAsn1({ ...pfx, value: parts.slice(0, 2) }, encoded);
  // PBES2 takes the password as UTF-8 and the older schemes as UTF-16, but the library gives both the same string.
  try {
    return open(Buffer.from(password).toString('latin1'));
  } catch {
    try {
      return open(password);
    } catch (cause) {
      if (!hasMac) throw new WrongPasswordError('decryption failed', { cause });
      throw new Error('its encryption is unsupported; export it again with AES-256', { cause });
    }
  }
}

// The integrity check of a PKCS#12 store: RFC 7292, or PBMAC1 of RFC 9579, which node-forge does not know.

type Asn1 = forge.asn1.Asn1;

const PBMAC1 = '1.2.840.113549.1.5.14';
/** The purpose "MAC key" in the key derivation of RFC 7292. */
const MAC_KEY_ID = 3;

const HASHES: Readonly<Record<string, 'sha1' | 'sha256' | 'sha384' | 'sha512'>> = {
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
  // The same as HMAC.
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
};

const partsOf = (node: Asn1 | undefined): readonly (Asn1 | undefined)[] =>
  Array.isArray(node?.value) ? node.value : [];

/** BER may split an octet string into parts. */
const bytesOf = (node: Asn1 | undefined): Buffer =>
  typeof node?.value === 'string' ? Buffer.from(node.value, 'latin1') : Buffer.concat(partsOf(node).map(bytesOf));

const integerOf = (node: Asn1 | undefined): number => bytesOf(node).reduce((sum, byte) => sum * 256 + byte, 0);

/** Whether the password is that of the store. `pfx` must have a MAC. @throws Error if its algorithm is unknown */
function isMacValid(library: typeof forge, pfx: Asn1, password: string): boolean {
  const oidOf = (algorithm: Asn1 | undefined): string =>
    library.asn1.derToOid(library.util.createBuffer(bytesOf(partsOf(algorithm)[0]).toString('latin1')));
  const hashOf = (algorithm: Asn1 | undefined): (typeof HASHES)[string] => {
    const hash = HASHES[oidOf(algorithm)];
    if (hash !== undefined) return hash;
    throw new Error(`its MAC uses the unsupported algorithm ${oidOf(algorithm)}; export it again with SHA-256`);
  };
  const [, authSafe, macData] = partsOf(pfx);
  const [digestInfo, salt, iterations] = partsOf(macData);
  const [algorithm, expected] = partsOf(digestInfo);
  const matches = (hash: string, key: Buffer): boolean =>
    createHmac(hash, key)
      .update(bytesOf(partsOf(authSafe)[1]))
      .digest()
      .equals(bytesOf(expected));

  if (oidOf(algorithm) === PBMAC1) {
    const [derivation, scheme] = partsOf(partsOf(algorithm)[1]);
    const [ownSalt, ownIterations, keyBytes, prf] = partsOf(partsOf(derivation)[1]);
    const derivationHash = prf === undefined ? 'sha1' : hashOf(prf);
    const key = pbkdf2Sync(password, bytesOf(ownSalt), integerOf(ownIterations), integerOf(keyBytes), derivationHash);
    return matches(hashOf(scheme), key);
  }
  const hash = hashOf(algorithm);
  const digest = library.md[hash].create();
  const saltBuffer = library.util.createBuffer(bytesOf(salt).toString('latin1'));
  const count = iterations === undefined ? 1 : integerOf(iterations);
  const key = library.pkcs12.generateKey(password, saltBuffer, MAC_KEY_ID, count, digest.digestLength, digest);
  return matches(hash, Buffer.from(key.getBytes(), 'latin1'));
}
