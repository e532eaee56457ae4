import { ANONYMOUS } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { expect, it } from '@jest/globals';
import { EventEmitter } from 'node:events';
import type { Feed } from '../../core/feeds/feed.js';
import { OpenStreams } from '../../core/limits/open-streams.js';
import { sendEvents, WatcherGoneError } from './event-stream.js';
import type { HttpReply } from './exchange.js';

it('opens no stream for a watcher that left while its feed was prepared', async () => {
  const streams = new OpenStreams({ streamsMax: 1, streamsPerCallerMax: 1 });
  const raw = Object.assign(new EventEmitter(), { destroyed: true });
  const reply = { raw, call: { caller: ANONYMOUS, address: '127.0.0.1' } } as unknown as HttpReply;
  const feed: Feed = { ready: () => Promise.resolve(), since: () => [], onChange: () => () => undefined };
  const ensemble = { clock: HostClock.system, isConnected: true, onConnection: () => () => undefined };
  await expect(sendEvents(feed, { reply, streams, ensemble, from: undefined })).rejects.toThrow(WatcherGoneError);
});
