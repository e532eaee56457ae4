import { expect, it } from '@jest/globals';
import { type ConnectionUse, parseTraffic, type Traffic, useOf } from './connection-traffic.js';

const ago = (sinceReceivedMs: number, sinceSentMs: number, more: Partial<Traffic> = {}): Traffic => ({
  queuedBytes: 0,
  receivedBytes: 100,
  sinceReceivedMs,
  sinceSentMs,
  ...more,
});

it.each<[string, Traffic, boolean, ConnectionUse]>([
  ['a request without an answer', ago(60_000, 70_000), false, 'call'],
  ['a request in the same tick as the previous answer', ago(8000, 8000), false, 'call'],
  ['a download', ago(200_000, 3000), true, 'call'],
  ['an answer that the client has not read', ago(8010, 8000, { queuedBytes: 1 }), true, 'call'],
  ['a recent scrape', ago(2010, 2000), true, 'used'],
  ['an answer in the same tick as its request', ago(8000, 8000), true, 'idle'],
  ['a slow call that has been answered', ago(20_000, 6000), false, 'used'],
  ['a connection that never had a request', ago(8000, 8000, { receivedBytes: 0 }), false, 'idle'],
  ['a client of HTTP/2 that spoke last, long ago', ago(90_000, 90_010), false, 'idle'],
])('classifies %s', (_name, traffic, isInteractive, use) => {
  expect(useOf(traffic, { isInteractive })).toBe(use);
});

it('reads the output of ss, and skips connections without an account', () => {
  const text = [
    'State Recv-Q Send-Q Local Address:Port Peer Address:Port Process',
    'SYN-RECV 0 0 127.0.0.1:80 127.0.0.9:4000',
    'ESTAB 1 2 [::ffff:127.0.0.1]:80 [::ffff:127.0.0.9]:4001',
    '\t cubic bytes_received:7 segs_in:3 lastsnd:40 lastrcv:20',
    'ESTAB 0 0 [::1]:80 [::1]:4002   ',
    '\t cubic segs_in:2 lastrcv:20',
  ].join('\n');
  expect([...parseTraffic(text)]).toEqual([
    ['80 127.0.0.9 4001', { queuedBytes: 3, receivedBytes: 7, sinceReceivedMs: 20, sinceSentMs: 40 }],
    ['80 ::1 4002', { queuedBytes: 0, receivedBytes: 0, sinceReceivedMs: 20, sinceSentMs: 0 }],
  ]);
});
