import { expect, it } from '@jest/globals';
import { isAnswered, judge, type Judgement, parseTraffic } from './connection-traffic.js';

/** At a time in seconds, the program receives (`in`) or sends (`out`) some bytes. The drain begins at 0. */
type Message = readonly [atS: number, direction: 'in' | 'out', bytes: number];

const exchange = (atS: number, requestBytes = 200, answerBytes = 900): Message[] => [
  [atS, 'in', requestBytes],
  [atS + 0.01, 'out', answerBytes],
];
const ping = (atS: number): Message[] => exchange(atS, 39, 39);
const every = (stepS: number, at: (atS: number) => Message[], untilS = 200): Message[] =>
  Array.from({ length: Math.ceil(untilS / stepS) }, (_, index) => at(0.1 + index * stepS)).flat();

/** Samples four times a second, and returns the distinct verdicts from the 40th to the 150th second. */
function usesOf(
  messages: readonly Message[],
  queuedBytes = 0,
  verdictOf = ({ use }: Judgement): string => use,
): string {
  const uses = new Set<string>();
  let judgement: Judgement | undefined;
  for (let nowS = 0; nowS <= 150; nowS += 0.25) {
    const account = (wanted: Message[1]): [number, number] => {
      const past = messages.filter(([atS, direction]) => atS <= nowS && direction === wanted);
      return [past.reduce((sum, [, , bytes]) => sum + bytes, 0), (nowS - (past.at(-1)?.[0] ?? -60)) * 1000];
    };
    const [[receivedBytes, sinceReceivedMs], [sentBytes, sinceSentMs]] = [account('in'), account('out')];
    judgement = judge({ queuedBytes, receivedBytes, sentBytes, sinceReceivedMs, sinceSentMs }, judgement);
    if (nowS >= 40) uses.add(verdictOf(judgement));
  }
  return [...uses].join();
}

it.each<[string, Message[]]>([
  ['a first request without an answer', [[-1, 'in', 80]]],
  ['a later request without an answer', [...exchange(-20), [-1, 'in', 80]]],
  ['a slow request after two polls', [...exchange(5), ...exchange(20), [35, 'in', 200]]],
  ['five calls a second', every(0.2, exchange)],
  ['such calls with a pause', every(0.2, exchange).filter(([atS]) => atS < 60 || atS > 64)],
  ['an upload', every(0.1, (atS) => [[atS, 'in', 9000]])],
  ['an answer that trickles', [[-1, 'in', 80], ...every(3, (atS) => [[atS, 'out', 20]])]],
])('sees a call in %s, however long it takes', (_name, messages) => {
  expect(usesOf(messages)).toBe('call');
});

it('sees a call in an answer that the client has not read', () => {
  expect(usesOf(exchange(-5), 1)).toBe('call');
});

it.each<[string, Message[]]>([
  ['the tickets of TLS after a request', [...exchange(1, 500, 1500), ...exchange(1.3, 200, 550)]],
  ['a call of gRPC with pings', [...exchange(-1, 300, 50), ...every(20, ping)]],
  ['a slow call of HTTP/2 beside a short one', [...exchange(-1, 300, 50), ...exchange(10)]],
  [
    'slow calls that follow each other',
    every(6, (atS) => [
      [atS, 'out', 900],
      [atS + 0.004, 'in', 200],
    ]),
  ],
  ['headers whose body is late', exchange(10, 200, 130)],
  ['such headers after two polls', [...exchange(5), ...exchange(20), ...exchange(35, 200, 130)]],
  ['another request after two polls', [...exchange(5), ...exchange(20), ...exchange(35, 210)]],
])('does not rule out a call behind %s', (_name, messages) => {
  expect(usesOf(messages)).toBe('unknown');
});

it.each<[string, Message[], string]>([
  ['a scrape every 15 s', every(15, exchange), 'polled'],
  [
    'a scrape that spans two samples',
    every(15, (atS) => [...exchange(atS), [atS + 0.3, 'out', 9000]]),
    'unknown,polled',
  ],
  ['a probe every 5 s', every(5, exchange), 'polled'],
  ['a probe every second', every(1, exchange), 'unknown'],
  ['pings every second', every(1, ping), 'unknown'],
  ['a connection that never had a request', [], 'unknown'],
  ['a connection that is kept alive', exchange(-5), 'unknown'],
  ['a client that has acknowledged the last answer', [...exchange(-5), [-4.9, 'in', 17]], 'unknown'],
  ['a client that has cancelled its call', [...exchange(-5), [10, 'in', 35]], 'unknown'],
  ['calls that have ended', every(0.2, exchange, 30), 'unknown'],
])('sees no call in %s', (_name, messages, uses) => {
  expect(usesOf(messages).split(',').sort()).toEqual(uses.split(',').sort());
});

it.each<[string, Message[], number, boolean]>([
  ['a connection that is kept alive', exchange(-5), 0, true],
  ['a scrape', every(15, exchange), 0, true],
  ['quick calls that keep arriving', every(0.25, exchange), 0, true],
  ['a request right after an answer', [...exchange(-5), [-4.9, 'in', 200]], 0, false],
  ['an answer that the client has not read', exchange(-5), 1, false],
  ['an answer that trickles', [[-1, 'in', 80], ...every(3, (atS) => [[atS, 'out', 20]])], 0, false],
])('tells whether the program has answered everything: %s', (_name, messages, queuedBytes, expected) => {
  expect(usesOf(messages, queuedBytes, (each) => String(isAnswered(each)))).toBe(String(expected));
});

it('reads the output of ss, and skips connections without an account', () => {
  const text = [
    'State Recv-Q Send-Q Local Address:Port Peer Address:Port Process',
    'SYN-RECV 0 0 127.0.0.1:80 127.0.0.9:4000',
    'ESTAB 1 2 [::ffff:127.0.0.1]:80 [::ffff:127.0.0.9]:4001',
    '\t cubic bytes_acked:9 bytes_received:7 segs_in:3 lastsnd:40 lastrcv:20',
    'ESTAB 0 0 [::1]:80 [::1]:4002   ',
    '\t cubic segs_in:2 lastrcv:20',
  ].join('\n');
  expect([...parseTraffic(text)]).toEqual([
    ['80 127.0.0.9 4001', { queuedBytes: 3, receivedBytes: 7, sentBytes: 11, sinceReceivedMs: 20, sinceSentMs: 40 }],
    ['80 ::1 4002', { queuedBytes: 0, receivedBytes: 0, sentBytes: 0, sinceReceivedMs: 20, sinceSentMs: 0 }],
  ]);
});
