/** The shortcuts that make a write beside many keys cheap must not change any result. */
import { encodeContent, ENCRYPT_MARK, mayHaveSecrets, reencodeContent } from '@corral/live-config/internal';
import { expect, it } from '@jest/globals';
import { linesOf } from './key-release.js';

const isSearched = (content: string): boolean =>
  mayHaveSecrets({ name: 'main', format: 'properties', content, encrypted: false });

it.each([ENCRYPT_MARK, '{aes-gcm:'])('finds %s in properties, however one of its characters is escaped', (mark) => {
  const spellings = [...mark].flatMap((letter, at) => {
    const code = letter.charCodeAt(0).toString(16);
    const escapes = [letter, `\n  ${letter}`, `\r\n${letter}`, `u00${code}`, `u00${code.toUpperCase()}`];
    return escapes.map((escape) => `a=${mark.slice(0, at)}\\${escape}${mark.slice(at + 1)}`);
  });
  const marked = spellings.filter((line) => linesOf(line).get('a') === mark);
  expect(marked.length).toBeGreaterThan(40);
  expect(marked.filter((line) => !isSearched(line))).toEqual([]);
});

it('does not search for secrets only because a value has line breaks', () => {
  expect(isSearched(String.raw`file={\n\t"port": 80\n}`)).toBe(false);
});

it('reads an escaped character of two code units', () => {
  expect([...linesOf('\\😀=\\😀x')]).toEqual([['😀', '😀x']]);
});

it('reads a long value as it reads a short one', () => {
  const pieces = ['\\', '"', 'b', 'n', 'u0041', '/', ' ', '\t', '\n', '\r', '😀'];
  const pairs = pieces.flatMap((one) => pieces.map((other) => one + other));
  const padding = 'x'.repeat(600);
  const read = (start: string, end: string): string => JSON.stringify([...linesOf(`a=${start}${end}\nnext=1\n`)]);
  const ends = pairs.flatMap((pair) => pieces.map((piece) => pair + piece));
  expect(ends.filter((end) => read(padding, end).replace(padding, 'x') !== read('x', end))).toEqual([]);
});

it('finds the stored bytes of a text again, with either effort', async () => {
  const text = Array.from({ length: 500 }, (_, at) => `key${at}=${at * at}`).join('\n');
  const both = [encodeContent(text), encodeContent(text, 'quick')];
  expect(both[0]).not.toEqual(both[1]);
  expect(await Promise.all(both.map(({ ref }) => reencodeContent(ref, text)))).toEqual(both);
});
