import { describe, expect, it } from '@jest/globals';
import { gunzipSync } from 'node:zlib';
import { compressedBody, isCompressed } from './json-body.js';

const large = Buffer.from('{"instances":[]}'.repeat(1_000));

describe('a compressed answer', () => {
  it.each(['gzip', 'gzip, deflate, br', 'br;q=1.0, GZIP;q=0.8', 'deflate,gzip'])('is sent for %j', (accepted) => {
    expect(isCompressed(large, accepted)).toBe(true);
  });

  it.each([undefined, '', 'identity', 'br', 'gzip;q=0', 'br, gzip; q=0.0, identity', 'x-gzip2'])(
    'is not sent for %j',
    (accepted) => {
      expect(isCompressed(large, accepted)).toBe(false);
    },
  );

  it('is not sent when it is short or made for one caller', () => {
    expect(isCompressed(Buffer.from('{}'), 'gzip')).toBe(false);
    expect(isCompressed(large.toString(), 'gzip')).toBe(false);
  });

  it('is compressed once for all callers', async () => {
    expect(gunzipSync(await compressedBody(large))).toEqual(large);
    expect(compressedBody(large)).toBe(compressedBody(large));
  });
});
