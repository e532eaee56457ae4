import { describe, expect, it } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { readPkcs12, WrongPasswordError } from './store-file.js';

const PASSWORD = 'pässwört-密码';

// Written by `openssl pkcs12 -export` 3.6: by default, with -pbmac1_pbkdf2, and with PBE-SHA1-3DES.
describe.each(['pbes2', 'pbmac1', 'pbmac1-sha512', 'triple-des'])(
  'a %s store with a password outside ASCII',
  (name) => {
    const bytes = readFileSync(new URL(`../../fixtures/${name}.p12`, import.meta.url));

    it('is read', () => {
      const { certificates, keys } = readPkcs12(bytes, PASSWORD);
      expect(certificates.map((certificate) => [certificate.subject, certificate.checkPrivateKey(keys[0]!)])).toEqual([
        ['CN=store', true],
      ]);
    });

    it('is rejected with another password', () => {
      expect(() => readPkcs12(bytes, 'passwort')).toThrow(WrongPasswordError);
    });
  },
);
