import { expect, it } from '@jest/globals';
import { decodeText } from './decode-text.js';

it.each(['a: ß', '\ufeffa: ß'])('reads %j from UTF-8', (text) => {
  expect(decodeText(Buffer.from(text), 'a.yaml')).toBe('a: ß');
});

it.each([
  ['UTF-16', [0xff, 0xfe, 0x61, 0], 1],
  ['UTF-16 without a byte order mark', [0x61, 0, 0x62, 0], 1],
  ['ISO 8859-1', [0x61, 0x0a, 0xdf, 0x0a], 2],
])('refuses %s, and names the line', (_encoding, bytes, line) => {
  expect(() => decodeText(Uint8Array.from(bytes), 'a.yaml')).toThrow(
    `a.yaml:${line} is not UTF-8; save the file as UTF-8`,
  );
});
