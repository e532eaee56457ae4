import { ANONYMOUS } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { describe, expect, it } from '@jest/globals';
import { EventEmitter } from 'node:events';
import { StateFeed } from '../../core/feeds/state-feed.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import type { HttpReply } from './exchange.js';
import { waitForChange } from './http-call.js';

class Revisions extends StateFeed {
  change(revision: string): void {
    this.put({ revision, kind: 'full', text: '{}' });
  }
}

describe('long polls', () => {
  it('are answered from within the change, once, and one that fails stops no other', async () => {
    const feed = new Revisions();
    const streams = new OpenStreams({ streamsMax: 10, streamsPerCallerMax: 10 });
    const poll = (answer: () => void): Promise<void> => {
      const reply = {
        call: { clock: HostClock.system, caller: ANONYMOUS, address: '127.0.0.1' },
        raw: new EventEmitter(),
      };
      return waitForChange(feed, { index: '1', waitMs: 60_000, answer }, reply as unknown as HttpReply, streams);
    };
    const answered: unknown[] = [];
    feed.change('1');
    const failing = poll(() => {
      throw new Error('broken');
    });
    const served = poll(() => answered.push(feed.event?.revision));
    feed.change('2');
    feed.change('3');
    expect([answered, streams.count]).toEqual([['2'], 0]);
    await expect(failing).rejects.toThrow('broken');
    await served;
  });
});
