import type { DocumentFormat } from '../documents.js';
import { InvalidInputError } from '../errors.js';
import { rewriteStrings } from '../formats/rewrite.js';
import { describeScope, type DocumentKey, documentId, type Scope } from '../names.js';
import { type KeyRing, KEYS_REMEDY } from './key-ring.js';
import { isEncrypted, encryptText, keyIdOf, decryptText } from './encrypted-value.js';

/** What a value begins with that is to be encrypted. */
export const ENCRYPT_MARK = '{encrypt}';
/** A value that begins with this mark is stored as plain text, without the mark, even if its key is secret. */
export const UNENCRYPTED_MARK = '{unencrypted}';
/** Found in every document with a marked or an encrypted value, whose letters may be written as escapes. Parsing a long one takes time. */
const MAY_HAVE_SECRETS = /\{encrypt\}|\{aes-gcm:|\\[uxU\r\n]/u;
/** In properties each character may have a backslash before it, but a mark still begins with a brace, which may be written as an escape. */
const MAY_HAVE_SECRETS_IN_PROPERTIES = /\{(?:encrypt\}|aes-gcm:|[a-z-]{0,7}\\[^nrt])|\\u007[bB]/u;

/** A document as it is stored, and where it stands. */
export interface EncryptableDocument extends DocumentKey {
  readonly format: DocumentFormat;
  readonly content: string;
  /** Whether the whole content is one token. */
  readonly encrypted: boolean;
}

/**
 * Encrypts what is marked in a document, or, when `encrypted`, all of it. Tokens stay as they are, but must be for their place, so that
 * no value is published that no subscriber could decrypt. A document without either is returned unparsed.
 * @throws InvalidInputError when something is marked and there is no key; ParseError; KeyMissingError; IntegrityError
 */
export function encryptDocument(
  document: EncryptableDocument,
  scope: Scope,
  keys: KeyRing | undefined,
): EncryptableDocument {
  const place = placeOf(scope, document);
  const ring = (): KeyRing => {
    if (keys !== undefined) return keys;
    throw new InvalidInputError(
      documentId(document),
      `has values to encrypt, and there is no key ring: ${KEYS_REMEDY}`,
    );
  };
  if (document.encrypted) {
    if (!isEncrypted(document.content))
      return { ...document, content: encryptText(unmarked(document, place, ring()), place, ring()) };
    decryptText(document.content, place, ring());
    return document;
  }
  if (!mayHaveSecrets(document)) return document;
  const content = rewriteStrings(document.format, document.content, documentId(document), (text, pointer) => {
    if (text.startsWith(ENCRYPT_MARK)) return encryptText(text.slice(ENCRYPT_MARK.length), place + pointer, ring());
    if (isEncrypted(text) && keys !== undefined) decryptText(text, place + pointer, keys);
    return text;
  });
  return { ...document, content };
}

/** Nothing is decrypted within a document that is encrypted whole, so marks and tokens would reach subscribers as they are. */
function unmarked({ format, content, ...key }: EncryptableDocument, place: string, keys: KeyRing): string {
  if (!content.includes(ENCRYPT_MARK) && !hasEncryptedValues(content)) return content;
  return rewriteStrings(format, content, documentId(key), (text, pointer) =>
    text.startsWith(ENCRYPT_MARK) ? text.slice(ENCRYPT_MARK.length) : decryptText(text, place + pointer, keys),
  );
}

/** A document in the clear that is encrypted again wherever it is published: values are marked, and `encrypted` stays. @throws as `decryptDocument` */
export function revealDocument(
  document: EncryptableDocument,
  scope: Scope,
  keys: KeyRing | undefined,
): EncryptableDocument {
  if (document.encrypted) return { ...decryptDocument(document, scope, keys), encrypted: true };
  if (!hasEncryptedValues(document.content)) return document;
  const place = placeOf(scope, document);
  const content = rewriteStrings(document.format, document.content, documentId(document), (text, pointer) =>
    isEncrypted(text) ? ENCRYPT_MARK + decryptText(text, place + pointer, keys) : text,
  );
  return { ...document, content };
}

/** Decrypts a document and everything in it. @throws KeyMissingError | IntegrityError | ParseError */
export function decryptDocument(
  document: EncryptableDocument,
  scope: Scope,
  keys: KeyRing | undefined,
): EncryptableDocument {
  const place = placeOf(scope, document);
  if (document.encrypted) return { ...document, content: decryptText(document.content, place, keys), encrypted: false };
  if (!hasEncryptedValues(document.content)) return document;
  const content = rewriteStrings(document.format, document.content, documentId(document), (text, pointer) =>
    decryptText(text, place + pointer, keys),
  );
  return { ...document, content };
}

/** Encrypts again, with the ring's first key, what is encrypted with another. The same document when there is nothing to do. */
export function reencryptDocument(document: EncryptableDocument, scope: Scope, keys: KeyRing): EncryptableDocument {
  const place = placeOf(scope, document);
  const reencrypt = (text: string, where: string): string => {
    const keyId = keyIdOf(text);
    return keyId === undefined || keyId === keys.primaryId
      ? text
      : encryptText(decryptText(text, where, keys), where, keys);
  };
  if (document.encrypted) return { ...document, content: reencrypt(document.content, place) };
  if (!hasEncryptedValues(document.content)) return document;
  const content = rewriteStrings(document.format, document.content, documentId(document), (text, pointer) =>
    reencrypt(text, place + pointer),
  );
  return { ...document, content };
}

/** Whether a document may have encrypted values, so that reading it needs a key ring. */
export function hasEncryptedValues(content: string): boolean {
  return content.includes('{aes-gcm:');
}

/** A ciphertext is bound to this text, followed by the pointer of its value. */
export function placeOf(scope: Scope, document: DocumentKey): string {
  return `${describeScope(scope)}:${documentId(document)}#`;
}

/** Whether encrypting or decrypting the document has anything to do. */
export function mayHaveSecrets({ format, content, encrypted }: EncryptableDocument): boolean {
  if (encrypted || format !== 'properties') return encrypted || MAY_HAVE_SECRETS.test(content);
  // A search for a fixed text is far faster than the pattern, and rules out most large documents.
  return (content.includes('{') || content.includes('u007')) && MAY_HAVE_SECRETS_IN_PROPERTIES.test(content);
}
