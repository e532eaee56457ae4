import { expect, it } from '@jest/globals';
import { ZXID_ZERO } from '@corral/primitives';
import { MemoryTransactionLog, MemoryTreeStore } from '@corral/storage-memory';
import type { LogEntry } from '@corral/zab';
import { checkHistory, HistoryGapError } from '../history-gap.js';
import { ManualClock, StandaloneStage } from './standalone-stage.fake.js';

const clock = new ManualClock();
clock.nowMs = Date.UTC(2027, 0, 1) - clock.wallClockMs();

function startLater(log: MemoryTransactionLog): StandaloneStage {
  clock.nowMs += 1000;
  return new StandaloneStage(log, new MemoryTreeStore(), { skipsUnseenHistory: true }, false, clock);
}

/** Starts a server a second later, writes 20 transactions, and returns the first zxid that a client has got. */
function run(log: MemoryTransactionLog): number {
  const stage = startLater(log);
  stage.newSession();
  const first = log.lastZxid;
  for (let count = 1; count < 20; count += 1) stage.newSession();
  return first;
}

function copyOf(entries: Iterable<LogEntry>): MemoryTransactionLog {
  const copy = new MemoryTransactionLog();
  for (const { bytes, zxid } of entries) copy.append(zxid, bytes);
  return copy;
}

it('continues above the lost history, from a snapshot of its disk and from an empty one', () => {
  const log = new MemoryTransactionLog();
  run(log);
  const snapshot = copyOf(log.read(ZXID_ZERO));
  run(log);
  run(log);
  expect(run(snapshot)).toBeGreaterThan(log.lastZxid);
  expect(run(new MemoryTransactionLog())).toBeGreaterThan(snapshot.lastZxid);
});

it('still tells a skip from lost transactions', () => {
  const log = new MemoryTransactionLog();
  const first = run(log);
  const last = log.lastZxid;
  run(log);
  const rest = copyOf(log.read(last));
  expect(() => checkHistory(last, rest)).not.toThrow();
  expect(() => checkHistory(first as typeof last, rest)).toThrow(HistoryGapError);
});

it('ends the session of a client that has seen the lost history, and of no other', () => {
  const log = new MemoryTransactionLog();
  const before = startLater(log);
  const { password, sessionId } = before.newSession();
  const [snapshot, keptZxid] = [copyOf(log.read(ZXID_ZERO)), log.lastZxid];
  before.newSession();
  const after = startLater(snapshot);
  after.newSession();
  const isResumed = (lastZxidSeen: number): boolean => !after.newSession({ sessionId, password, lastZxidSeen }).closed;
  expect(isResumed(log.lastZxid)).toBe(false);
  expect(isResumed(keptZxid)).toBe(true);
  expect(isResumed(snapshot.lastZxid)).toBe(true);
});
