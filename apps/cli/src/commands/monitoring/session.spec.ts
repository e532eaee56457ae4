import { expect, it } from '@jest/globals';
import { sessionsIn } from './session.js';

const CONNECTIONS = ` /127.0.0.1:50001[1](queued=0,recved=7,sent=7,sid=0x10,lop=PING,est=1,to=10000,lcxid=0x1,lzxid=0x2,lresp=3,llat=0,minlat=0,avglat=2,maxlat=9)
 /127.0.0.1:50002[0](queued=0,recved=1,sent=0)

`;
const DUMP = `SessionTracker dump:
Sessions with Ephemerals (1):
0x10:
	/locks/a
	/locks/b
Connections dump:
`;

it('a session is told by its connection and its ephemerals', () => {
  expect(sessionsIn(CONNECTIONS, DUMP, 'zk1:2181')).toEqual([
    {
      session: '0x10',
      client: '127.0.0.1:50001',
      member: 'zk1:2181',
      timeoutMs: 10_000,
      requests: 7,
      latencyMs: 2,
      ephemeralCount: 2,
      ephemerals: ['/locks/a', '/locks/b'],
    },
  ]);
});
