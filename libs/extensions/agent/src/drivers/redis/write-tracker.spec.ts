import { expect, it } from '@jest/globals';
import { parseInfo, type RedisInfo } from './info.js';
import { following, type Lineage, observed, reloadOf, withStreams } from './lineage.js';
import { WriteTracker } from './write-tracker.js';

const INFO = 'run_id:run\r\nrole:master\r\nmaster_replid:stream\r\ndb0:keys=1\r\n';
const info = (change: Partial<RedisInfo>): RedisInfo => ({ ...parseInfo(INFO), ...change });
const PRIMARY: Lineage = { runId: 'run', timeline: 2, replicationId: 'old', streamId: 'stream' };
const REPLICAS = [{ offset: 0n, lagS: 0 }];

it('does not take a ping for a write', () => {
  const tracker = new WriteTracker();
  const after = (offset: bigint, writeMark: string): bigint => (
    tracker.note(info({ offset, writeMark })),
    tracker.writtenOffset
  );
  expect([after(100n, 'a'), after(114n, 'a'), after(150n, 'b'), after(164n, 'b')]).toEqual([100n, 100n, 150n, 150n]);
});

/** Inspects a primary, and returns what the next process of the server reports. */
function reloadAfter(inspections: readonly Partial<RedisInfo>[], restarted: Partial<RedisInfo>) {
  const tracker = new WriteTracker();
  let lineage = PRIMARY;
  for (const each of inspections) {
    const seen = info({ writeMark: String(each.offset), ...each });
    tracker.note(seen);
    lineage = tracker.withFacts(lineage, seen, false);
  }
  const next = info({ runId: 'next', isPrimary: false, ...restarted });
  return reloadOf(observed(lineage, next), next, tracker.loggedOffset);
}

it('claims for an append-only file only what Redis has written to it', () => {
  const running = { isAofOn: true, replicas: REPLICAS };
  const inspections = [
    { ...running, offset: 100n },
    { ...running, offset: 200n, isAofBehind: true },
  ];
  const restarted = { isAofOn: true, replicationId: 'new' };
  expect(reloadAfter(inspections, restarted)).toEqual({
    source: 'log',
    position: { timeline: 2, offset: 100n },
    isAheadOfStandbys: false,
  });
  expect(reloadAfter(inspections, { ...restarted, hasKeys: false })).toBeUndefined();
  expect(reloadAfter(inspections, { ...restarted, isLinkUp: true })).toBeUndefined();
});

it('is ahead of replicas that have left only with a snapshot from after that', () => {
  const inspections = [{ offset: 100n, replicas: REPLICAS }, { offset: 200n }, { offset: 300n }];
  const isAhead = (offset: bigint): boolean | undefined => reloadAfter(inspections, { offset })?.isAheadOfStandbys;
  expect([isAhead(199n), isAhead(200n)]).toEqual([false, true]);
});

it("takes the position of a snapshot only from the group's own stream", () => {
  const positionOf = (restarted: Partial<RedisInfo>) =>
    reloadAfter([{ offset: 300n }], { offset: 250n, ...restarted })?.position;
  expect(positionOf({})?.offset).toBe(250n);
  expect(positionOf({ replicationId: 'new', formerId: 'stream', forkOffset: 240n })?.offset).toBe(240n);
  expect(positionOf({ replicationId: 'other' })).toBeUndefined();
  expect(reloadAfter([{ offset: 300n }], { replicationId: 'new', hasKeys: false })).toBeUndefined();
});

it('places a snapshot from before a switchover on the timeline that it was taken on', () => {
  const promoted = info({ runId: 'other', replicationId: 'later', forkOffset: 300n, offset: 310n });
  const follow = (lineage: Lineage): Lineage =>
    following(lineage, info({}), promoted, { timeline: 3, upstream: 'b 1' });
  const replica = (offset: bigint): RedisInfo => info({ isPrimary: false, replicationId: 'later', offset });
  const steps = [
    follow,
    (lineage: Lineage) => observed(lineage, replica(290n)),
    (lineage: Lineage) => observed(lineage, replica(320n)),
    (lineage: Lineage): Lineage => ({ ...lineage, next: undefined, timeline: 4 }),
    (lineage: Lineage): Lineage => ({ ...lineage, streamId: 'last' }),
  ];
  const last = steps.reduce((lineage, step) => withStreams(step(lineage), lineage), withStreams(PRIMARY, undefined));
  const positionOf = (replicationId: string, offset: bigint) =>
    reloadOf(last, info({ runId: 'next', isPrimary: false, replicationId, offset }))?.position;
  expect([positionOf('stream', 250n), positionOf('later', 320n), positionOf('unknown', 900n)]).toEqual([
    { timeline: 2, offset: 250n },
    { timeline: 3, offset: 320n },
    undefined,
  ]);
});
