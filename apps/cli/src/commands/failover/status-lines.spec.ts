import type { Condition, GroupStatus, Readiness } from '@corral/failover';
import { expect, it } from '@jest/globals';
import { statusLines } from './status-lines.js';

const COUNTED: Condition = { acknowledgingCount: 1 };

/** The lines below the table, for a group that is set to wait for one standby. */
function notesOf(readiness: Partial<Readiness> | undefined, condition?: Condition): string[] {
  const replication = { role: 'primary', acknowledges: true, condition } as const;
  const status: GroupStatus = {
    group: 'db',
    transitions: [],
    stale: false,
    active: { id: 'a', token: 1, sinceMs: 0 },
    candidates: [{ id: 'a', priority: 0, changedAtMs: 0, replication }],
    replication: { timeline: 2, synchronousCount: 1, members: ['a', 'b'], isFailsafe: false },
    readiness: readiness && { state: 'not-ready', reasons: [], warnings: [], ...readiness },
  };
  return statusLines(status).slice(3);
}

it('says "synchronous" only if the primary has confirmed it', () => {
  const verified = 'replication: synchronous to 1 of the standbys';
  const unverified = 'replication: set to wait for 1 of the standbys; not verified';
  expect(notesOf({ state: 'ready' }, COUNTED)).toEqual([verified, 'ready to fail over: yes']);
  expect(notesOf({ state: 'not-ready' }, COUNTED)[0]).toBe(verified);
  expect(notesOf({ state: 'not-ready' })[0]).toBe(unverified);
  expect(notesOf({ state: 'ready' }, {})[0]).toBe(unverified);
  expect(notesOf({ state: 'unknown' }, COUNTED).slice(0, 2)).toEqual([unverified, 'ready to fail over: unknown']);
  expect(notesOf({ notSynchronous: 'fsync is off' }, COUNTED)[0]).toBe(
    'replication: writes may not reach 1 of the standbys: fsync is off',
  );
});

it('takes a status without readiness for unknown', () => {
  expect(notesOf(undefined, COUNTED)).toEqual([
    expect.stringContaining('not verified'),
    'ready to fail over: unknown',
    expect.stringContaining('does not include'),
  ]);
});

it('lists blocked commits, reasons and warnings, without control characters', () => {
  const readiness = { commitsBlocked: 'b\ris down', reasons: ['one\nready', 'two'], warnings: ['\x1b[2Jslot'] };
  expect(notesOf(readiness, COUNTED).slice(1)).toEqual([
    'commits are blocked: b?is down',
    'ready to fail over: no',
    '  - one?ready',
    '  - two',
    'warning: ?[2Jslot',
  ]);
});

it('lists a process that has taken the name of a silent active as a standby', () => {
  const active = { id: 'a', address: 'a:80', token: 1, sinceMs: 0, problem: 'it is silent' };
  const candidates = [{ id: 'a', priority: 0, changedAtMs: 0 }];
  expect(statusLines({ group: 'db', transitions: [], stale: false, active, candidates }).slice(1, 3)).toEqual([
    expect.stringMatching(/^a +standby/),
    expect.stringMatching(/^a +active +a:80 +it is silent$/),
  ]);
});

it('lists an active whose lease has outlasted its listing as a candidate', () => {
  const active = { id: 'a', address: 'a:80', token: 1, sinceMs: 0 };
  const candidates = [{ id: 'b', priority: 0, changedAtMs: 0 }];
  const lines = statusLines({ group: 'db', transitions: [], stale: false, active, candidates });
  expect(lines.slice(1, 3)).toEqual([
    expect.stringMatching(/^b +standby/),
    expect.stringMatching(/^a +active +a:80 +it is silent, and keeps the role until its lease ends/),
  ]);
});
