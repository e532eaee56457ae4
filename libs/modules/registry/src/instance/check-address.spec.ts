import { describe, expect, it } from '@jest/globals';
import { checkAddress } from './check-instance.js';

describe('the address of an instance', () => {
  it.each([
    '10.0.0.7',
    '2001:db8::1',
    'fe80::1%eth0',
    'localhost',
    'shop.example.org',
    'shop.example.org.',
    'pricing_1',
    '7-zip.example',
    'bücher.example',
  ])('can be %s', (address) => {
    expect(checkAddress(address)).toBe(address);
  });

  it.each(['0.0.0.0', '::', '0:0:0:0:0:0:0:0', '::ffff:0.0.0.0'])(
    'is not %s, which no other host can reach',
    (address) => {
      expect(() => checkAddress(address)).toThrow('give what clients connect to, such as a host name');
    },
  );

  it.each([
    '127.0.0.7:80',
    'shop.example.org:80',
    'http://127.0.0.7',
    'http://shop.example.org:80/path',
    'shop.example.org/path',
    'user@shop.example.org',
    '[2001:db8::1]',
    '[2001:db8::1]:80',
    '127.0.0.256',
    '127.0.0',
    '0x7f000001',
    'two words',
    ' 127.0.0.7',
    'shop..example',
    '.example',
    '-shop.example',
    `${'a'.repeat(64)}.example`,
  ])('cannot be %s', (address) => {
    expect(() => checkAddress(address)).toThrow('address: must be a host name or an IP address, without scheme, port');
  });
});
