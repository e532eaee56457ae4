import { expect, it } from '@jest/globals';
import { KEEPING_SLOT, slotOf, slotsBeforeSubscribers } from '../replication/slot-keeper.js';
import {
  foreignSlotWarnings,
  haveFlushed,
  restartWarnings,
  whyArchiveIsAtRisk,
  whyNotSynchronous,
  whySlotsAreMissing,
} from './condition.js';
import type { Observation, Sender, Slot } from './observation.js';

const STANDBYS = { synchronousCount: 1, acknowledging: ['b', 'c'] };
const SETTINGS = { synchronous_standby_names: 'ANY 1 ("b", "c")', wal_level: 'logical', max_connections: '200' };

const sender = (name: string, more: Partial<Sender> = {}) => ({
  pid: 1,
  application_name: name,
  state: 'streaming',
  sync_priority: 1,
  flush_lsn: '0/10',
  ...more,
});
const slot = (name: string, more: Partial<Slot> = {}) => ({
  slot_name: name,
  slot_type: 'physical',
  temporary: false,
  active_pid: 1,
  restart_lsn: '0/0',
  invalidation_reason: null,
  ...more,
});
const seen = (more: object = {}) =>
  ({
    lsn: 2n ** 21n,
    settings: SETTINGS,
    senders: [],
    slots: [],
    pendingRestart: [],
    onCommandLine: [],
    ...more,
  }) as unknown as Observation;

it.each([
  [{ senders: [sender('b'), sender('c')] }, undefined],
  [{ settings: { ...SETTINGS, synchronous_standby_names: '' } }, expect.stringContaining("names is ''")],
  [{ settings: { ...SETTINGS, synchronous_commit: 'remote_write' } }, expect.stringContaining('synchronous_commit')],
  [{ senders: [sender('b'), sender('B')] }, expect.stringContaining('two connections')],
])('judges whether commits are synchronous: %j', (change, problem) => {
  expect(whyNotSynchronous(seen(change), STANDBYS)).toEqual(problem);
});

it('counts only standbys that stream, may acknowledge and have flushed', () => {
  const others = [
    sender('c', { state: 'catchup' }),
    sender('d', { sync_priority: 0 }),
    sender('e', { flush_lsn: null }),
  ];
  const look = seen({ senders: [sender('b'), ...others] });
  expect([haveFlushed(look, 16n, 1), haveFlushed(look, 17n, 1), haveFlushed(look, 0n, 2)]).toEqual([
    true,
    false,
    false,
  ]);
});

it.each([
  [{ synced: true }, false],
  [{ synced: true, temporary: true }, true],
  [{ synced: true, invalidation_reason: 'rows_removed' }, true],
  [{ synced: false }, true],
])('takes the copy %j of a logical slot for missing: %s', (copy, isMissing) => {
  const notes = { keptSegment: 0, clientRulesHash: '', settingHashes: {}, timelineMax: 1, logicalSlots: ['cdc'] };
  expect(whySlotsAreMissing(seen({ slots: [slot('cdc', copy)] }), notes) !== undefined).toBe(isMissing);
});

it('is not ready once the archive is further behind than a standby keeps WAL', () => {
  const notes = (to: number) => ({
    keptSegment: 0,
    clientRulesHash: '',
    settingHashes: {},
    timelineMax: 1,
    logicalSlots: [],
    archive: { timeline: 1, from: 0, to, histories: 1 },
  });
  const look = seen({ lsn: 1050n, segmentBytes: 100 });
  expect(whyArchiveIsAtRisk(look, notes(4), 500)).toContain('would leave a gap');
  expect([whyArchiveIsAtRisk(look, notes(5), 500), whyArchiveIsAtRisk(look, undefined, 0)]).toEqual([
    undefined,
    undefined,
  ]);
});

it('names the slots that do not survive a failover', () => {
  const slots = [
    slot(slotOf('b')),
    slot(KEEPING_SLOT),
    slot('barman', { active_pid: null }),
    slot('cdc', { slot_type: 'logical' }),
  ];
  const physical = 'the slot barman does not survive a failover; nothing uses it now, and it keeps 2 MiB of WAL';
  expect(foreignSlotWarnings(seen({ slots }), 16)).toEqual([physical, expect.stringContaining('cdc does not survive')]);
  expect(foreignSlotWarnings(seen({ slots }), 17)).toEqual([physical]);
});

it('names pending restarts, except for what the agent overrides or does not need', () => {
  const pendingRestart = ['max_connections', 'recovery_target_time', 'shared_buffers', 'wal_log_hints'];
  expect(restartWarnings(seen({ pendingRestart, onCommandLine: ['max_connections'], hasChecksums: true }))).toEqual([
    expect.stringContaining('max_connections = 200'),
    expect.stringMatching(/^shared_buffers takes effect/),
  ]);
});

it('keeps subscribers behind the standbys that serve, and stops them if those are too few', () => {
  const peers = (...serving: string[]) =>
    ['b', 'c'].map((id) => ({ id, isServing: serving.includes(id), isReady: true }));
  const look = seen({ slots: [slot(KEEPING_SLOT, { active_pid: null }), slot('corral_b'), slot('corral_c')] });
  expect(slotsBeforeSubscribers(look, STANDBYS, peers('b', 'c'))).toEqual(['corral_b', 'corral_c']);
  expect(slotsBeforeSubscribers(look, STANDBYS, peers('c'))).toEqual(['corral_c']);
  expect(slotsBeforeSubscribers(look, STANDBYS, peers())).toEqual([KEEPING_SLOT]);
  expect(slotsBeforeSubscribers(look, { ...STANDBYS, synchronousCount: 0 }, peers())).toEqual([]);
});

it('gives each id a valid slot name of its own', () => {
  const names = ['db-1', 'db.1', 'db_1', `${'a'.repeat(62)}b`, `${'a'.repeat(62)}c`].map(slotOf);
  expect(new Set(names).size).toBe(5);
  for (const name of names) expect(name).toMatch(/^corral_[a-z\d_]{1,56}$/);
});
