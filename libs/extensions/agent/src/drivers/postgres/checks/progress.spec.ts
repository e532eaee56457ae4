import { expect, it } from '@jest/globals';
import { type Progress, WaitObserver } from './progress.js';

const IDLE: Progress = {
  isStandby: false,
  lsn: '0/5000',
  timeline: '1',
  synchronousNames: '',
  segmentBytes: 2 ** 24,
  receivedLsn: null,
  isWritingWal: false,
  fileUsers: [],
  isAwaitingStandbys: false,
  isReplayHeld: false,
  senders: [],
};

const sendersAt = (...lsns: string[]): Progress['senders'] =>
  lsns.map((flushLsn) => ({ name: 'b', flushLsn, replyTime: null }));

it.each<[string, Partial<Progress>, object]>([
  ['an idle primary', {}, {}],
  ['a write of WAL', { isWritingWal: true }, { storage: 0x5000n }],
  ['a commit without standbys', { isAwaitingStandbys: true }, { standbys: 0n }],
  [
    'a commit whose standbys are behind',
    { isAwaitingStandbys: true, senders: sendersAt('0/10', '0/20') },
    { standbys: 0x20n },
  ],
  ['a commit that a standby has, but has not applied', { isAwaitingStandbys: true, senders: sendersAt('0/5000') }, {}],
  ['a record that is not replayed', { isStandby: true, receivedLsn: '0/5028' }, { replay: 0x5000n }],
  ['the first part of a record', { isStandby: true, receivedLsn: '0/6000' }, {}],
  ['a replay that a query holds up', { isStandby: true, receivedLsn: '0/5028', isReplayHeld: true }, {}],
])('tells what %s waits for', (_name, change, waiting) => {
  expect(new WaitObserver().waitingIn({ ...IDLE, ...change }, 1)).toEqual(waiting);
});

it('tells a session that is stuck in a data file from one that scans it', () => {
  const activities = ['1', '2', '2'];
  const observer = new WaitObserver(() => activities.shift());
  const looks = [1, 2, 3].map(() => observer.waitingIn({ ...IDLE, fileUsers: [7] }, 1).storage);
  expect(looks).toEqual([undefined, undefined, 0x5000n]);
});
