import { randomBytes } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { IntegrityError, KeyMissingError, KeyRingError } from '../errors.js';
import { parseContent } from '../formats/parse.js';
import { KeyRing } from './key-ring.js';
import { reencryptDocument, type EncryptableDocument, encryptDocument, decryptDocument } from './encrypted-document.js';
import { isEncrypted, encryptText, keyIdOf, decryptText } from './encrypted-value.js';

const OLD = { id: '2025', key: randomBytes(32) };
const NEW = { id: '2026', key: randomBytes(32) };
const ring = new KeyRing([OLD]);
const rotated = new KeyRing([NEW, OLD]);
const scope = { namespace: 'shop', application: 'cart' };
const document = (
  content: string,
  format: EncryptableDocument['format'] = 'yaml',
  encrypted = false,
): EncryptableDocument => ({
  name: 'main',
  format,
  content,
  encrypted,
});

describe('a key ring', () => {
  it('is read from lines, the first key encrypts', () => {
    const text = `# keys\n\n${NEW.id}: ${NEW.key.toString('base64')}\n${OLD.id}:${OLD.key.toString('base64')}\n`;
    const read = KeyRing.parse(text);
    expect(read.primaryId).toBe('2026');
    expect(read.key('2025')).toEqual(OLD.key);
    expect(read.key('2024')).toBeUndefined();
  });

  it('is read from the environment, or is not there', () => {
    const keys = `${OLD.id}:${OLD.key.toString('base64')},${NEW.id}:${NEW.key.toString('base64')}`;
    expect(KeyRing.fromEnvironment({ CORRAL_CONFIG_KEYS: keys })?.primaryId).toBe('2025');
    expect(KeyRing.fromEnvironment({})).toBeUndefined();
    expect(KeyRing.fromEnvironment({ CORRAL_CONFIG_KEYS: ' ' })).toBeUndefined();
  });

  it.each([
    ['', 'empty'],
    ['a:AAAA', 'has 3 bytes, it must have 32'],
    [`a:${OLD.key.toString('base64')}\na:${NEW.key.toString('base64')}`, 'there twice'],
    [`a b:${OLD.key.toString('base64')}`, 'key id'],
    [OLD.key.toString('base64'), 'must be written id:base64'],
  ])('%j is refused', (text, reason) => {
    expect(() => KeyRing.parse(text)).toThrow(KeyRingError);
    expect(() => KeyRing.parse(text)).toThrow(reason);
  });

  it('shows no key, in an error or in a log', () => {
    const secret = OLD.key.toString('base64');
    expect(() => KeyRing.parse(secret)).toThrow(expect.not.stringContaining(secret));
    expect(JSON.stringify(ring)).toBe('{"primaryId":"2025","ids":["2025"]}');
  });

  it('names a file that it cannot read', async () => {
    await expect(KeyRing.fromFile('/nowhere/keys')).rejects.toThrow('key file /nowhere/keys cannot be read');
  });
});

describe('an encrypted value', () => {
  it('is read back with its key at its place', () => {
    const token = encryptText('hunter2', 'shop/cart:main#/db', ring);
    expect(isEncrypted(token)).toBe(true);
    expect(keyIdOf(token)).toBe('2025');
    expect(token).not.toContain('hunter2');
    expect(decryptText(token, 'shop/cart:main#/db', rotated)).toBe('hunter2');
    expect(encryptText('hunter2', 'x', ring)).not.toBe(encryptText('hunter2', 'x', ring));
  });

  it('cannot be moved, changed, cut, or read with another key of the same name', () => {
    const token = encryptText('hunter2', 'here', ring);
    const other = new KeyRing([{ id: '2025', key: NEW.key }]);
    const changed = token.slice(0, -4) + (token.endsWith('AAAA') ? 'BBBB' : 'AAAA');
    expect(() => decryptText(token, 'there', ring)).toThrow(IntegrityError);
    expect(() => decryptText(changed, 'here', ring)).toThrow(IntegrityError);
    expect(() => decryptText(token.slice(0, 25), 'here', ring)).toThrow(IntegrityError);
    expect(() => decryptText(token, 'here', other)).toThrow(IntegrityError);
  });

  it('says which key is missing', () => {
    const token = encryptText('hunter2', 'here', rotated);
    expect(() => decryptText(token, 'here', ring)).toThrow(KeyMissingError);
    expect(() => decryptText(token, 'here', undefined)).toThrow('here needs the key "2026"');
  });
});

describe('a document with marked values', () => {
  it.each([
    ['yaml', 'db:\n  password: "{encrypt}s3cret" # mine\n  user: me\n'],
    ['json', '{"db": {"password": "{encrypt}s3cret", "user": "me"}}'],
    ['properties', 'db.password={encrypt}s3cret\ndb.user=me\n'],
  ] as const)('in %s has them encrypted, and only them', (format, content) => {
    const encrypted = encryptDocument(document(content, format), scope, ring);
    expect(encrypted.content).not.toContain('s3cret');
    const { db } = parseContent(format, encrypted.content, 'main') as { db: { password: string; user: string } };
    expect([isEncrypted(db.password), db.user]).toEqual([true, 'me']);
    const clear = decryptDocument(encrypted, scope, rotated);
    expect(parseContent(format, clear.content, 'main')).toEqual({ db: { password: 's3cret', user: 'me' } });
  });

  it.each([
    ['yaml', 'a: "\\x7Bencrypt}x"\n'],
    ['yaml', 'a: "{enc\\\n  rypt}x"\n'],
    ['json', '{"a": "\\u007bencrypt}x"}'],
    ['properties', 'a={enc\\\n  rypt}x\n'],
  ] as const)('is made in %s also where the mark is written with escapes: %j', (format, content) => {
    const encrypted = encryptDocument(document(content, format), scope, ring);
    expect(encrypted.content).toContain('{aes-gcm:2025}');
    expect(parseContent(format, decryptDocument(encrypted, scope, ring).content, 'main')).toEqual({ a: 'x' });
  });

  it('keeps tokens that are there, byte for byte', () => {
    const encrypted = encryptDocument(document('a: "{encrypt}x"\n'), scope, ring);
    expect(encryptDocument(encrypted, scope, ring)).toEqual(encrypted);
  });

  it('refuses a token that was taken from another place', () => {
    const encrypted = encryptDocument(document('a: "{encrypt}x"\n'), scope, ring);
    const moved = document(encrypted.content.replace('a:', 'b:'));
    expect(() => encryptDocument(moved, scope, ring)).toThrow(IntegrityError);
    expect(() => decryptDocument(encrypted, { namespace: 'shop', application: 'admin' }, ring)).toThrow(IntegrityError);
    expect(() => decryptDocument({ ...encrypted, name: 'other' }, scope, ring)).toThrow(IntegrityError);
  });

  it('cannot be encrypted without a key', () => {
    expect(() => encryptDocument(document('a: "{encrypt}x"\n'), scope, undefined)).toThrow(
      'main has values to encrypt',
    );
  });

  it('may be encrypted whole', () => {
    const encrypted = encryptDocument(document('a: 1\n', 'yaml', true), scope, ring);
    expect(isEncrypted(encrypted.content)).toBe(true);
    expect(decryptDocument(encrypted, scope, ring)).toMatchObject({ content: 'a: 1\n', encrypted: false });
  });
});

describe('rotation', () => {
  it('encrypts with the new key what has the old one, and leaves the rest alone', () => {
    const marked = document('a: "{encrypt}x"\nb: plain\n');
    const old = encryptDocument(marked, scope, ring);
    const fresh = reencryptDocument(old, scope, rotated);
    expect(fresh.content).toContain('{aes-gcm:2026}');
    expect(fresh.content).not.toContain('{aes-gcm:2025}');
    expect(parseContent('yaml', decryptDocument(fresh, scope, new KeyRing([NEW])).content, 'main')).toEqual({
      a: 'x',
      b: 'plain',
    });
    expect(reencryptDocument(fresh, scope, rotated)).toEqual(fresh);
    const whole = encryptDocument(document('a: 1\n', 'yaml', true), scope, ring);
    expect(keyIdOf(reencryptDocument(whole, scope, rotated).content)).toBe('2026');
  });
});
