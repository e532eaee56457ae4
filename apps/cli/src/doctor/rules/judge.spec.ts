import { describe, expect, it } from '@jest/globals';
import { joinFacts, type PartialFacts, type PortFacts, type SettingsFile, summaryOf } from '../facts.js';
import { judge } from './judge.js';

const DAY_MS = 86_400_000;
const NOW_MS = 1_000 * DAY_MS;

const CLOSED: PortFacts = {
  kind: 'client',
  place: 'zk1:2281',
  isExposed: true,
  isAnswering: true,
  plain: undefined,
  tls: 'rejected',
};
const OPEN: PortFacts = { ...CLOSED, plain: 'served', tls: undefined };

/** Severity, place and fix of each finding. */
function judged(facts: PartialFacts, file: SettingsFile | 'none' = 'zoo.cfg'): string[] {
  const findings = judge(joinFacts(file === 'none' ? undefined : file, [facts]), NOW_MS);
  return findings.map(({ fix, severity, where }) => `${severity}: ${where}: ${fix}`);
}

describe('a port', () => {
  it('is well if strangers are rejected by TLS', () => {
    expect(judged({ ports: [CLOSED] })).toEqual([]);
  });

  it('is well on loopback', () => {
    expect(judged({ ports: [{ ...OPEN, isExposed: false }] })).toEqual([]);
  });

  it.each<[string, PortFacts, string[]]>([
    [
      'for clients without TLS and authentication',
      OPEN,
      [
        'problem: zk1:2281 (clients): secureClientPort and ssl.* instead of clientPort',
        'problem: zk1:2281 (clients): ssl.clientAuth=need, or enforce.auth.enabled=true',
      ],
    ],
    [
      'that accepts clients without TLS as well',
      { ...CLOSED, plain: 'rejected' },
      ['problem: zk1:2281 (clients): remove clientPort, once all clients use TLS'],
    ],
    [
      'with admin pages',
      { ...OPEN, kind: 'admin' },
      ['problem: zk1:2281 (admin pages): admin.serverAddress=127.0.0.1'],
    ],
    [
      'of a platform without tokens, on loopback',
      { ...OPEN, kind: 'http', isExposed: false },
      ['warning: zk1:2281 (platform, HTTP): platform.auth.tokenFile; "corral token create NAME" makes its lines'],
    ],
    [
      'of a platform with tokens, but without TLS',
      { ...OPEN, kind: 'grpc', plain: 'rejected' },
      ['problem: zk1:2281 (platform, gRPC): platform.tls.certFile'],
    ],
    [
      'that does not answer',
      { ...CLOSED, isAnswering: false },
      ['warning: zk1:2281 (clients): start it, then run this again'],
    ],
  ])('%s is reported', (_, port, findings) => {
    expect(judged({ ports: [port] })).toEqual(findings);
  });

  it('that does not answer is a problem if no file says anything about it', () => {
    expect(judged({ ports: [{ ...OPEN, isAnswering: false }] }, 'none')).toEqual([
      'problem: zk1:2281 (clients): start it, then run this again',
    ]);
  });

  it('between members has TLS or a secret', () => {
    const open = { place: 'zk1:2888', isExposed: true, hasTls: false, acceptsPlain: true, requiresSecret: false };
    expect(judged({ quorum: [open] }, 'yaml')).toEqual([
      'problem: zk1:2888 (quorum): ensemble.tlsEnabled: true, or ensemble.secretFile',
    ]);
    expect(judged({ quorum: [{ ...open, hasTls: true }] })).toEqual([
      'warning: zk1:2888 (quorum): portUnification=false',
    ]);
    expect(judged({ quorum: [{ ...open, requiresSecret: true }] })).toEqual([]);
    expect(judged({ quorum: [{ ...open, hasTls: true, acceptsPlain: false }] })).toEqual([]);
  });
});

describe('a server', () => {
  it('checks ACLs that are closed, and has an audit log', () => {
    const where = 'zoo.cfg';
    const trees = [{ place: 'zk1:2181', isExposed: true, openPaths: ['/', '/services'] }];
    const settings = [{ where, isExposed: true, aclChecksSkipped: true, auditEnabled: false }];
    expect(judged({ trees, settings, placesWithAllWords: ['zk1:2181'] })).toEqual([
      'problem: zk1:2181 (/, /services): corral acl close FILE',
      'problem: zoo.cfg: skipACL=no',
      'warning: zoo.cfg: audit.enable=true',
      'warning: zk1:2181 (four-letter words): 4lw.commands.whitelist=srvr, ruok',
    ]);
  });

  it('has no open trees of other programs', () => {
    const trees = [{ place: 'zk1:2181', isExposed: true, openPaths: ['/a', '/b', '/c', '/d', '/e', '/f'] }];
    expect(judged({ trees })).toEqual([
      'problem: zk1:2181 (/a, /b, /c, /d, /e and 1 more): corral acl close FILE, with your own trees below "paths" in FILE',
    ]);
  });

  it('has certificates that are valid for 30 days, and name it', () => {
    const certificate = (days: number, ...unnamedHosts: string[]): string[] =>
      judged({ certificates: [{ where: 'a.pem', expiresAtMs: NOW_MS + days * DAY_MS, unnamedHosts }] });
    expect(certificate(30)).toEqual([]);
    expect(certificate(29)).toEqual([
      'warning: a.pem: put a renewed certificate in the same file; no restart is needed',
    ]);
    expect(certificate(0)).toEqual([
      'problem: a.pem: put a renewed certificate in the same file; no restart is needed',
    ]);
    expect(certificate(90, 'zk1')).toEqual(['problem: a.pem: issue one with the host as subjectAltName']);
    const early = { where: 'a.pem', validFromMs: NOW_MS + 1, expiresAtMs: Infinity, unnamedHosts: [] };
    expect(judged({ certificates: [early] })).toEqual([expect.stringMatching(/^problem: .* clock/)]);
  });

  it('keeps its secrets to itself', () => {
    const file = { path: '/etc/key', content: 'a key', isDirectory: false, isOpenToOthers: true };
    const files = [file, { ...file, path: '/data', isDirectory: true }, { ...file, isOpenToOthers: false }];
    expect(judged({ files })).toEqual(['problem: /etc/key: chmod 600 /etc/key', 'problem: /data: chmod 700 /data']);
  });
});

describe('an ensemble', () => {
  const THREE = ['server.1=a:1:2:participant', 'server.2=b:1:2:participant', 'server.3=c:1:2:participant'];
  const member = (place: string, members: readonly string[], clockOffsetMs = 0): object => ({
    place,
    members,
    clockOffsetMs,
  });

  it('names a problem once, also if two surveys have found it', () => {
    const looking = { place: 'a', members: THREE, clockOffsetMs: 0, state: 'looking' };
    expect(judged({ members: [looking, looking] })).toHaveLength(1);
  });

  it('blames the clock of this machine if the other hosts agree', () => {
    const offsets = (...all: number[]): string[] =>
      judged({ members: all.map((ms, i) => member('abc'[i]!, THREE, ms)) as NonNullable<PartialFacts['members']> }).map(
        (text) => text.split(': ')[1]!,
      );
    expect(offsets(0, -600_000, -601_000)).toEqual(['this machine']);
    expect(offsets(0, -600_000, 600_000)).toEqual(['b', 'c']);
  });

  it('has one list of members, an odd number of them, and one time', () => {
    const reversed = THREE.toReversed();
    const four = [...THREE, 'server.4=d:1:2:participant'];
    const members = (...all: object[]): string[] => judged({ members: all as NonNullable<PartialFacts['members']> });
    expect(members(member('a', THREE), member('b', reversed, 4_000))).toEqual([]);
    expect(members(member('a', THREE), member('b', four, -6_000))).toEqual([
      'problem: b: write the same server.N lines (members) for all, and restart one after the other',
      'warning: b: synchronize the clocks, such as with chrony',
    ]);
    expect(members(member('a', four))).toEqual(['warning: a: add a member, or make one an observer']);
    expect(members(member('a', [...THREE, 'server.4=d:1:2:observer;2181']))).toEqual([]);
  });
});

it('counts problems and warnings', () => {
  const findings = judge(joinFacts('zoo.cfg', [{ ports: [OPEN], placesWithAllWords: ['a'] }]), NOW_MS);
  expect(summaryOf(findings)).toBe('2 problems, 1 warning');
});

it('calls a suspicion that still stands a problem', () => {
  expect(judged({ suspects: [{ scope: 'shop/web', text: 'release 2 may be bad' }] })).toEqual([
    expect.stringMatching(/^problem: shop\/web: .*corral config history shop\/web$/u),
  ]);
});
