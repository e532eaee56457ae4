import { expect, it } from '@jest/globals';
import { readConnections, readDump, readWatchersOf } from './session-words.js';
import { mergePages } from './session.service.js';

const CONS = ` /127.0.0.1:40112[1](queued=0,recved=7,sent=8,sid=0x100000a,lop=PING,est=1700000000000,to=10000,lcxid=0x1,lzxid=0x5,lresp=9,llat=0,minlat=0,avglat=1,maxlat=12)
 /127.0.0.1:40113[0](queued=0,recved=1,sent=0)
`;
const FOLLOWER = `SessionTracker dump:
Global Sessions(2):
0x100000a\t10000ms
0x200000b\t4000ms
ephemeral nodes dump:
Sessions with Ephemerals (1):
0x200000b:
\t/locks/a
\t/locks/b
Connections dump:
Connections Sets (1)/(1):
1 expire at Wed Dec 23 16:00:00 UTC 2026:
\tip: /127.0.0.1:40112 sessionId: 0x100000a
`;

it('sessions are read from what members of Apache ZooKeeper say', () => {
  const connection = readConnections(CONS, 'zk1:2181').get('0x100000a');
  expect(connection).toMatchObject({ address: '127.0.0.1:40112', requestCount: 7, latencyMsMax: 12 });
  expect(readDump(FOLLOWER)).toEqual([
    { id: '0x100000a', timeoutMs: 10_000, ephemeralCount: 0, ephemerals: [] },
    { id: '0x200000b', timeoutMs: 4_000, ephemeralCount: 2, ephemerals: ['/locks/a', '/locks/b'] },
  ]);
});

it('watchers are read from what members of Apache ZooKeeper say', () => {
  const text = '/a\n\t0x1\n\t0x2\n/a/b\n\t0x3\n\n';
  expect(readWatchersOf(text, '/a')).toEqual({ total: 2, sessions: ['0x1', '0x2'] });
  expect([readWatchersOf(text, '/a/b').total, readWatchersOf(text, '/c').total]).toEqual([1, 0]);
});

it('what members know of the same sessions is put together', () => {
  const session = (id: string) => ({ id, timeoutMs: 5, ephemeralCount: 0, ephemerals: [] });
  const connection = [...readConnections(CONS, 'zk1:2181').values()][0]!;
  const pages = [
    { address: 'zk1:2181', total: 3, sessions: [{ ...session('0x9'), connection }, session('0x10')] },
    { address: 'zk2:2181', total: 3, sessions: [session('0x9'), { ...session('0x10'), connection }] },
    { address: 'zk3:2181', problem: 'does not answer' },
  ];
  const { sessions, silent, total } = mergePages(pages, { after: '0x0', limit: 10 });
  expect(sessions.map(({ id, connection: found }) => [id, found !== undefined])).toEqual([
    ['0x9', true],
    ['0x10', true],
  ]);
  expect([total, silent.length]).toEqual([3, 1]);
});
