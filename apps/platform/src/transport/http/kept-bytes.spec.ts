import { onceForEach } from '@corral/serving';
import { describe, expect, it } from '@jest/globals';
import { answerOf } from './http-call.js';
import { compressedBody } from './json-body.js';

describe('bytes that are kept for many callers hold no other memory', () => {
  it('an encoded event', () => {
    const bytes = onceForEach(({ text }: { text: string }) => Buffer.from(text))({ text: 'event' });
    expect([bytes.toString(), bytes.buffer.byteLength]).toEqual(['event', 5]);
  });

  it('a state', () => {
    const body = answerOf({ revision: '1', kind: 'full', text: '{}' }).body as Buffer;
    expect([body.toString(), body.buffer.byteLength]).toEqual(['{}', 2]);
  });

  it('a compressed answer', async () => {
    const bytes = await compressedBody(Buffer.alloc(5000));
    expect(bytes.buffer.byteLength).toBe(bytes.length);
  });
});
