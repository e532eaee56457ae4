import { FileCopy } from '@corral/recipes/internal';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { IntegrityError, KeyMissingError } from '../../values/errors.js';
import { decodeCopy, encodeCopy, type LocalCopy } from './local-copy.js';

const scope = { namespace: 'shop', application: 'cart', profiles: ['dev'] };
const ring = new KeyRing([{ id: 'k1', key: randomBytes(32) }]);
const copy: LocalCopy = {
  savedAtMs: 1234,
  state: {
    isCandidate: false,
    defaults: { release: 1, documents: [] },
    own: {
      release: 7,
      documents: [{ name: 'main', format: 'text', content: 'hello', hash: 'h', sizeBytes: 5, encrypted: false }],
    },
  },
};

describe('a local copy', () => {
  it.each([undefined, ring])('is read back (%#)', (keys) => {
    expect(decodeCopy(encodeCopy(copy, scope, keys), scope, ring, 'file')).toEqual(copy);
  });

  // Written by release 0.1.0a: plain, and encrypted.
  it.each([
    'Y29ycmFsLWNvbmZpZyAxIHBsYWluIGI1YjQ1MjczMzYwOTlmNzA4N2ZjNjc4MTk5ZjRjOGNiNDVmMTNkMWYzOTAzMTNmNjYzNzU0ZDZlNDljYzM0MGMKeyJ0YXJnZXQiOnsibmFtZXNwYWNlIjoic2hvcCIsImFwcGxpY2F0aW9uIjoiY2FydCIsInByb2ZpbGVzIjpbImRldiJdfSwic2F2ZWRBdE1zIjoxMjM0LCJzdGF0ZSI6eyJpc0NhbmRpZGF0ZSI6ZmFsc2UsImRlZmF1bHRzIjp7InJlbGVhc2UiOjEsImRvY3VtZW50cyI6W119LCJvd24iOnsicmVsZWFzZSI6NywiZG9jdW1lbnRzIjpbeyJuYW1lIjoibWFpbiIsImZvcm1hdCI6InRleHQiLCJjb250ZW50IjoiaGVsbG8iLCJoYXNoIjoiaCIsInNpemVCeXRlcyI6NSwiZW5jcnlwdGVkIjpmYWxzZX1dfX19',
    'Y29ycmFsLWNvbmZpZyAxIGFlcy1nY206azEgLQpjGBMKqZAu8ELO7VzopK7VDufwLCetkp+ReJFicPLxqwmOkR2xpviKSttHu6hYPqnCv7SP/MnqNrHdMChz+uer1LvrQK4yEPbJrVea2hj3FzNRoLT01rCjY44g2xrpVs0o7VPg7fY4+hxFtD0U5oB+6OD7V3Zyw5YCX8j2Q2jLCv8DTg27FCAkKZheN732g85DxR0Kjj/ZjCiurXghokjjhSJzcDCYjmqJtIUyksIqZAN4SLoWkyukpQlNV0XH4IT4yyRRA3IWZZnkzy0GL8AaUwhNubqtKsQqs9gidknuLDc4Z4+Q9Nukax2HUPITVu9Jhi6qp1P1HDF6u0Q9sZzMjsmWWoGn4Njsk+iKJyPq86MyVJNyaZoRlS4w0j1LcQJaAm0c2YSQ4JtPUhsiNDC5P4+Hr8DxS2oZ',
  ])('of format 1 is read (%#)', (base64) => {
    const keys = new KeyRing([{ id: 'k1', key: Buffer.alloc(32, 1) }]);
    const bytes = Buffer.from(base64, 'base64');
    expect(decodeCopy(bytes, scope, keys, 'file')).toEqual(copy);
    expect(() => decodeCopy(bytes, { ...scope, profiles: [] }, keys, 'file')).toThrow(IntegrityError);
  });

  it('that is damaged anywhere is not believed', () => {
    const bytes = encodeCopy(copy, scope, undefined);
    for (let i = 0; i < bytes.length; i += 1) {
      const damaged = Buffer.from(bytes);
      damaged[i]! ^= 0x01;
      expect(() => decodeCopy(damaged, scope, undefined, 'file')).toThrow();
    }
    expect(() => decodeCopy(bytes.subarray(0, bytes.length - 1), scope, undefined, 'file')).toThrow(IntegrityError);
    expect(() => decodeCopy(Buffer.alloc(0), scope, undefined, 'file')).toThrow(IntegrityError);
  });

  it('of another application is refused', () => {
    const other = { ...scope, profiles: ['prod'] };
    expect(() => decodeCopy(encodeCopy(copy, scope, undefined), other, undefined, 'file')).toThrow(
      'is the copy of shop/cart:dev',
    );
    expect(() => decodeCopy(encodeCopy(copy, scope, ring), other, ring, 'file')).toThrow(IntegrityError);
  });

  it('that is encrypted shows nothing and needs its key', () => {
    const bytes = encodeCopy(copy, scope, ring);
    expect(bytes.includes('hello')).toBe(false);
    expect(() => decodeCopy(bytes, scope, undefined, 'file')).toThrow(KeyMissingError);
  });
});

describe('a file copy', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'corral-copy-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('is nothing at first, then the last that was written, readable by the owner alone', async () => {
    const file = new FileCopy(join(folder, 'deep', 'cart.conf'));
    expect(await file.read()).toBeUndefined();
    await file.write(Buffer.from('one'));
    await file.write(Buffer.from('two'));
    expect(Buffer.from((await file.read())!).toString()).toBe('two');
    expect(statSync(file.name).mode & 0o077).toBe(0);
    expect(readdirSync(join(folder, 'deep'))).toEqual(['cart.conf']);
  });

  it('leaves the old one when the new one cannot be written', async () => {
    const file = new FileCopy(join(folder, 'cart.conf'));
    await file.write(Buffer.from('one'));
    // A file handle also writes a stream, so this write breaks off after its first bytes, as on a full disk.
    function* breakingOff() {
      yield Buffer.from('tw');
      throw new Error('no space left');
    }
    await expect(file.write(breakingOff() as unknown as Uint8Array)).rejects.toThrow('no space left');
    expect(readFileSync(file.name, 'utf8')).toBe('one');
    await file.write(Buffer.from('three'));
    expect([readFileSync(file.name, 'utf8'), readdirSync(folder)]).toEqual(['three', ['cart.conf']]);
  });
});
