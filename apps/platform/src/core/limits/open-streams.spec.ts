import { ANONYMOUS, type Caller } from '@corral/serving';
import { describe, expect, it } from '@jest/globals';
import { OpenStreams } from './open-streams.js';

const ada: Caller = { name: 'ada', grants: [] };
const bob: Caller = { name: 'bob', grants: [] };
const from = (caller: Caller, address = '127.0.0.1') => ({ caller, address });
const streamsMax = 10;

describe('open streams', () => {
  it('end when the token of their caller is taken back, and only then', () => {
    const known = new Set([ada, bob]);
    const streams = new OpenStreams({ streamsMax, streamsPerCallerMax: 5 }, (caller) => known.has(caller));
    const [ofAda, ofBob] = [streams.enter(from(ada)), streams.enter(from(bob))];
    known.delete(ada);
    streams.recheck();
    expect(ofAda.signal.reason).toMatchObject({
      kind: 'unauthenticated',
      detail: 'the token "ada" was changed or taken back',
    });
    expect(ofBob.signal.aborted).toBe(false);
    expect(() => streams.enter(from(ada))).toThrow('taken back');
  });

  it('are counted, bounded, and ended when the platform stops', () => {
    const streams = new OpenStreams({ streamsMax: 2, streamsPerCallerMax: 2 });
    const [one] = [streams.enter(from(ada)), streams.enter(from(bob))];
    expect(() => streams.enter(from(ada))).toThrow('2 streams are open');
    one.leave();
    one.leave();
    const third = streams.enter(from(ada));
    expect(streams.count).toBe(2);
    streams.stop();
    expect(third.signal.reason).toMatchObject({ kind: 'stopping' });
    expect(() => streams.enter(from(ada))).toThrow('stopping');
  });

  it('are bounded for each token, or each address without authentication, so that one caller cannot take all', () => {
    const streams = new OpenStreams({ streamsMax, streamsPerCallerMax: 1 });
    const first = streams.enter(from(ada));
    expect(() => streams.enter(from(ada, '127.0.0.2'))).toThrow('1 streams of this caller are open');
    streams.enter(from(bob));
    first.leave();
    streams.enter(from(ada));
    streams.enter(from(ANONYMOUS));
    streams.enter(from(ANONYMOUS, '127.0.0.2'));
    expect(() => streams.enter(from(ANONYMOUS))).toThrow('1 streams of this caller');
  });
});
