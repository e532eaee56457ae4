import { describe, expect, it } from '@jest/globals';
import { Series } from './ensemble-sampler.js';
import { lagBehind, readServerReport, viewsOf } from './ensemble-survey.js';
import { memberAddresses } from './member-addresses.js';

const SRVR = `Zookeeper version: 3.9.3-c26634f34490bb0ea7a09cc51e05ede3b4e320ee, built on 2024-10-17 23:21 UTC
Latency min/avg/max: 0/0.5429/18
Received: 1234
Sent: 1233
Connections: 2
Outstanding: 1
Zxid: 0x200000007
Mode: follower
Node count: 12
`;

describe('the addresses of members', () => {
  it('come from the configuration, in all of its forms', () => {
    const configuration = [
      'server.1=zk1:2888:3888:participant;0.0.0.0:2181',
      'server.2=[::2]:2888:3888:participant;[::]:2182',
      'server.3=zk3:2888:3888:observer;10.0.0.3:2183',
      'server.4=zk4:2888:3888|zk4b:2888:3888:participant',
      'version=100000000',
    ].join('\n');
    expect(memberAddresses(configuration, 'balancer:2281/shop')).toEqual([
      { id: 1, host: 'zk1', port: 2181 },
      { id: 2, host: '::2', port: 2182 },
      { id: 3, host: '10.0.0.3', port: 2183 },
      { id: 4, host: 'zk4', port: 2281 },
    ]);
  });

  it('have the ports that clients use, where the connect string names them', () => {
    const configuration = 'server.1=zk1:2888:3888:participant;2181\nserver.2=zk2:2888:3888:participant;2181';
    const ports = memberAddresses(configuration, 'zk1:2281,zk2:2281').map(({ port }) => port);
    expect(ports).toEqual([2281, 2281]);
  });

  it('are those of the connect string where members share a host, since only their own files have their ports', () => {
    const configuration = 'server.1=127.0.0.1:1:2:participant;0.0.0.0:2181\nserver.2=127.0.0.1:3:4:participant';
    const both = memberAddresses(configuration, '127.0.0.1:2181,127.0.0.1:2182');
    expect(both.map(({ port }) => port)).toEqual([2181, 2182]);
    const one = memberAddresses(configuration, '127.0.0.1:2181');
    expect(one.map(({ port }) => port)).toEqual([2181, undefined]);
  });

  it('have the TLS ports of the connect string where members share a host and their lines name plain ports', () => {
    const configuration = 'server.1=127.0.0.1:1:2:participant;2181\nserver.2=127.0.0.1:3:4:participant;2182';
    expect(memberAddresses(configuration, '127.0.0.1:2281,127.0.0.1:2282').map(({ port }) => port)).toEqual([
      2281, 2282,
    ]);
    expect(memberAddresses(configuration, '127.0.0.1:2182,127.0.0.1:2181').map(({ id }) => id)).toEqual([1, 2]);
  });

  it('are those of the connect string for a server without an ensemble', () => {
    expect(memberAddresses('', 'localhost:2181')).toEqual([{ host: 'localhost', port: 2181 }]);
  });
});

describe('the report of a member', () => {
  it('is read from the answer of Apache ZooKeeper and of Corral', () => {
    expect(readServerReport(SRVR)).toMatchObject({ state: 'follower', version: 'ZooKeeper 3.9.3', requestCount: 1234 });
    const corral = SRVR.replace(/version: .*/, 'version: 3.8.0-corral-0.1.0, built on 2026-01-31 12:00 UTC');
    expect(readServerReport(corral)).toMatchObject({ version: 'Corral 0.1.0', zxid: 0x200000007n, connections: 2 });
  });

  it('has no fewer than 0 outstanding requests, also if a busy Apache server says -1', () => {
    const busy = SRVR.replace('Outstanding: 1', 'Outstanding: -1');
    expect(readServerReport(busy)).toMatchObject({ outstandingRequests: 0 });
  });

  it('tells how far a member is behind, also across an election', () => {
    expect(lagBehind(0x200000009n, 0x200000007n)).toBe(2);
    expect(lagBehind(0x300000004n, 0x200000007n)).toBe(4);
    expect(lagBehind(0x200000007n, 0x200000009n)).toBe(0);
  });

  it('is replaced by what would help, when a member gives none', () => {
    const address = { host: 'zk1', port: 2181 };
    const views = viewsOf([
      { ...address, isReached: false, problem: 'does not answer: ECONNREFUSED' },
      {
        ...address,
        isReached: true,
        isUnaskable: true,
        problem: 'does not allow the word srvr; add it to 4lw.commands.whitelist',
      },
      { ...address, isReached: true, problem: 'This ZooKeeper instance is not currently serving requests' },
    ]);
    expect(views.map(({ state }) => state)).toEqual(['unreachable', 'unknown', 'looking']);
  });
});

describe('the series', () => {
  it('has rates from the second point on, also when a member started again', () => {
    const series = new Series(10_000, 900_000);
    series.add(0, new Map([['a', 100]]), 1.5);
    series.add(10_000, new Map([['a', 200], ['b', 7]]), undefined); // prettier-ignore
    series.add(20_000, new Map([['a', 50], ['b', 27]]), 2); // prettier-ignore
    expect(series.view.points).toEqual([
      { atMs: 0, latencyMs: 1.5 },
      { atMs: 10_000, requestsPerSecond: 10 },
      { atMs: 20_000, requestsPerSecond: 7, latencyMs: 2 },
    ]);
  });

  it('is bounded', () => {
    const series = new Series(10, 30);
    for (let atMs = 0; atMs < 100; atMs += 10) series.add(atMs, new Map(), 1);
    expect(series.view.points.map(({ atMs }) => atMs)).toEqual([70, 80, 90]);
  });
});
