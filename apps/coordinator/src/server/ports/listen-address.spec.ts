import { isLoopback } from '@corral/primitives';
import { describe, expect, it } from '@jest/globals';
import { listenHostOf, localHostOf, memberListenHostOf, placeOf } from './listen-with-retry.js';

describe('addresses to listen on', () => {
  it.each([
    ['0.0.0.0', undefined, '127.0.0.1', false],
    ['::', undefined, '127.0.0.1', false],
    ['10.0.0.1', '10.0.0.1', '10.0.0.1', false],
    ['127.0.0.9', '127.0.0.9', '127.0.0.9', true],
    ['::1', '::1', '::1', true],
    ['localhost', 'localhost', 'localhost', true],
  ])('%s', (address, listenHost, localHost, loopback) => {
    expect([listenHostOf(address), localHostOf(address), isLoopback(address)]).toEqual([
      listenHost,
      localHost,
      loopback,
    ]);
  });

  it('are every address for a member that has several', () => {
    expect(memberListenHostOf(['10.0.0.1'])).toBe('10.0.0.1');
    expect(memberListenHostOf(['0.0.0.0'])).toBeUndefined();
    expect(memberListenHostOf(['10.0.0.1', '10.1.0.1'])).toBeUndefined();
  });

  it('are written with brackets around IPv6', () => {
    expect([placeOf('::1', 1), placeOf('a', 2)]).toEqual(['[::1]:1', 'a:2']);
  });
});
