import { expect, it } from '@jest/globals';
import { EventEmitter } from 'node:events';
import { Writable } from 'node:stream';
import { SlicedSink } from './sliced-sink.js';

it('gives a stream one slice of a large buffer at a time, and keeps the order of what follows', async () => {
  const chunks: Buffer[] = [];
  let bufferedMax = 0;
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      chunks.push(chunk);
      bufferedMax = Math.max(bufferedMax, this.writableLength);
      setImmediate(done);
    },
  });
  let held = 0;
  const unread = { hold: () => void (held += 1), release: () => (held -= 1) };
  const sink = new SlicedSink(stream, Object.assign(new EventEmitter(), { destroy: () => undefined }), unread);
  const large = Buffer.alloc(1_000_000, 'abc');
  expect([sink.write(large), sink.write(': ü'), sink.write(large), held]).toEqual([false, false, false, 2]);
  await new Promise<void>((resolve) => sink.whenWritten(resolve));
  expect(Buffer.concat(chunks).equals(Buffer.concat([large, Buffer.from(': ü'), large]))).toBe(true);
  expect([bufferedMax, held]).toEqual([64 * 1024, 0]);
});
