import { expect, it } from '@jest/globals';
import { PassThrough, Readable } from 'node:stream';
import { textOf } from './text-of.js';

it('joins a character that two chunks share', async () => {
  const bytes = Buffer.from('größe');
  const chunks = [bytes.subarray(0, 3), bytes.subarray(3)];
  expect(await textOf(Readable.from(chunks, { objectMode: false }))).toBe('größe');
});

it.each([
  ['reset', new Error('reset')],
  ['the connection ended during the response', undefined],
])('rejects with "%s" if the stream ends early, before or during the read', async (message, error) => {
  const [early, late] = [new PassThrough().on('error', () => undefined), new PassThrough()];
  await expect(textOf(early.destroy(error))).rejects.toThrow(message);
  const reading = textOf(late);
  late.write('half');
  late.destroy(error);
  await expect(reading).rejects.toThrow(message);
});
