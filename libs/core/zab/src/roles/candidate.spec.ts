import { describe, expect, it } from '@jest/globals';
import type { ServerState } from '../election-messages.js';
import { outranks } from '../election/ballot.js';
import { majorityQuorums } from '../quorum/verifiers.js';
import { storedLog, id, TestReplica, voteFor, zxid } from '../replica.fake.js';

describe('a vote outranks another', () => {
  it.each([
    ['by the epoch first', voteFor(1, zxid(1, 1), 2), voteFor(3, zxid(1, 9), 1)],
    ['then by the last transaction', voteFor(1, zxid(1, 9), 1), voteFor(3, zxid(1, 1), 1)],
    ['then by the id', voteFor(3, zxid(1, 1), 1), voteFor(1, zxid(1, 1), 1)],
  ])('%s', (_title, better, worse) => {
    expect(outranks(better, worse)).toBe(true);
    expect(outranks(worse, better)).toBe(false);
    expect(outranks(better, { ...better })).toBe(false);
  });
});

describe('a candidate', () => {
  it('first votes for itself', () => {
    const member = new TestReplica(1, storedLog([zxid(4, 2)]), { acceptedEpoch: 5, currentEpoch: 4 });
    expect(
      member
        .take('notify')
        .map(({ to, notification }) => [to, notification.state, notification.electionEpoch, notification.vote]),
    ).toEqual([
      [2, 'looking', 1, voteFor(1, zxid(4, 2), 4)],
      [3, 'looking', 1, voteFor(1, zxid(4, 2), 4)],
    ]);
  });

  it('adopts a better vote, and follows at once if all connected members agree', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    expect(member.state).toBe('following/discovery/3');
  });

  it('waits a moment while a connected member disagrees', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(2));
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    expect(member.state).toBe('looking/election/null');
    member.ticks(3);
    expect(member.state).toBe('following/discovery/3');
  });

  it('does not wait for a disconnected member', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(2));
    member.replica.peerConnected(id(3));
    member.receiveVote(2, 'looking', 1, voteFor(2));
    expect(member.state).toBe('looking/election/null');
    member.replica.peerDisconnected(id(3));
    expect(member.state).toBe('following/discovery/2');
  });

  it('gives up the best candidate for a while if other members seem to have rejected it', () => {
    const quorums = majorityQuorums([id(1), id(2), id(3), id(4), id(5)]);
    const member = new TestReplica(1, storedLog([]), { acceptedEpoch: 1, currentEpoch: 1 }, { quorums });
    const proposal = (): number | undefined => member.take('notify').at(-1)?.notification.vote?.leader;
    member.replica.peerConnected(id(5));
    member.receiveVote(5, 'looking', 1, voteFor(5, zxid(9, 1), 9));
    member.receiveVote(2, 'looking', 1, voteFor(2, zxid(1, 1), 1));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    expect(proposal()).toBe(5);
    member.ticks(50);
    expect(proposal()).toBe(2);
    member.ticks(50);
    expect(proposal()).toBe(5);
    member.receiveVote(3, 'looking', 1, voteFor(2, zxid(1, 1), 1));
    member.ticks(55);
    expect(member.state).toBe('following/discovery/2');
  });

  it('joins a later round, and notifies members in an earlier one', () => {
    const member = new TestReplica(3);
    member.replica.peerConnected(id(1));
    member.receiveVote(1, 'looking', 7, voteFor(1));
    member.take('notify');
    member.receiveVote(2, 'looking', 6, voteFor(2));
    expect(member.take('notify').map(({ to, notification }) => [to, notification.electionEpoch])).toEqual([[2, 7]]);
  });

  it('sends an adopted vote once, however often it receives it', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(2));
    const vote = voteFor(3);
    member.receiveVote(3, 'looking', 1, vote);
    member.take('notify');
    member.receiveVote(3, 'looking', 1, vote);
    expect(member.take('notify')).toEqual([]);
  });

  it('joins a leader only if a quorum follows it and the leader confirms it', () => {
    const member = new TestReplica(1);
    member.receiveVote(2, 'following', 4, voteFor(3, zxid(0, 0), 1));
    expect(member.state).toBe('looking/election/null');
    member.receiveVote(3, 'leading', 4, voteFor(3, zxid(0, 0), 1));
    expect(member.state).toBe('following/discovery/3');
  });

  it('does not join a crashed leader, whatever its followers claim', () => {
    const member = new TestReplica(1);
    member.receiveVote(2, 'following', 4, voteFor(3, zxid(0, 0), 1));
    member.receiveVote(3, 'following', 4, voteFor(3, zxid(0, 0), 1));
    expect(member.state).toBe('looking/election/null');
  });

  it('repeats its vote at growing intervals', () => {
    const member = new TestReplica(1);
    member.take('notify');
    const sent = Array.from({ length: 40 }, () => {
      member.ticks(1);
      return member.take('notify').length;
    });
    expect(sent.flatMap((count, tick) => (count > 0 ? [tick + 1] : []))).toEqual([5, 15, 35]);
  });
});

describe('an observer', () => {
  it('asks without a vote, and observes the elected leader', () => {
    const member = new TestReplica(4);
    expect(member.take('notify').map(({ notification }) => [notification.electionEpoch, notification.vote])).toEqual([
      [0, null],
      [0, null],
      [0, null],
    ]);
    member.receiveVote(2, 'looking', 5, voteFor(3));
    member.receiveVote(3, 'looking', 5, voteFor(3));
    member.ticks(3);
    expect(member.state).toBe('observing/discovery/3');
  });

  it('does not answer earlier rounds, and is answered once per tick, which prevents an endless exchange', () => {
    const observer = new TestReplica(4);
    observer.receiveVote(2, 'looking', 5, voteFor(2));
    observer.take('notify');
    observer.receiveVote(1, 'looking', 3, voteFor(1));
    expect(observer.take('notify')).toEqual([]);
    const participant = new TestReplica(1);
    participant.take('notify');
    participant.receiveVote(4, 'looking', 9, voteFor(2));
    participant.receiveVote(4, 'looking', 9, voteFor(2));
    expect(participant.take('notify').map(({ to }) => to)).toEqual([4]);
  });
});

describe('a learner', () => {
  // An elected Apache member opens its port a moment after the election.
  it('retries for two seconds while the elected member refuses connections, then starts an election', () => {
    const member = new TestReplica(1, undefined, undefined, { initLimit: 20 });
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    for (let waitedMs = 0; waitedMs < 2000; waitedMs += 40) {
      expect(member.state).toBe('following/discovery/3');
      member.replica.leaderUnreachable(id(3));
      member.ticks(2);
    }
    member.replica.leaderUnreachable(id(3));
    expect(member.state).toBe('looking/election/null');
  });

  it('starts an election at once if the elected member is gone', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    member.replica.peerDisconnected(id(3));
    member.replica.leaderUnreachable(id(3));
    expect(member.state).toBe('looking/election/null');
  });

  it.each<[string, ServerState, number, number]>([
    ['is in a later round', 'looking', 2, 3],
    ['has taken over a better vote', 'looking', 1, 2],
    ['follows another member', 'following', 1, 2],
  ])('looks again at once when the elected member %s', (_title, state, round, votesFor) => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    member.receiveVote(3, state, round, voteFor(votesFor));
    expect(member.state).toBe('looking/election/null');
  });

  it.each<[string, number, ServerState, number, number]>([
    ['the elected member, which votes for itself yet', 3, 'looking', 1, 3],
    ['the elected member, which leads', 3, 'leading', 1, 3],
    ['the elected member, in an older round', 3, 'looking', 0, 2],
    ['another candidate', 2, 'looking', 1, 2],
  ])('goes on asking whatever it hears from %s', (_title, from, state, round, votesFor) => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, voteFor(3));
    member.receiveVote(from, state, round, voteFor(votesFor));
    expect(member.state).toBe('following/discovery/3');
  });
});

describe('a candidate without data, among members that have data,', () => {
  const newest = voteFor(3, zxid(1, 9), 1);
  const proposals = (member: TestReplica): (number | undefined)[] =>
    member.take('notify').map(({ notification }) => notification.vote?.leader);

  it('votes for itself until a quorum of the others has a leader', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, newest);
    expect(new Set(proposals(member))).toEqual(new Set([1]));
    expect(member.state).toBe('looking/election/null');
    member.receiveVote(3, 'leading', 1, newest);
    expect(member.state).toBe('looking/election/null');
    member.receiveVote(2, 'following', 1, newest);
    expect(member.state).toBe('following/discovery/3');
  });

  it('takes its vote for another member without data back', () => {
    const quorums = majorityQuorums([id(1), id(2), id(3), id(4), id(5)]);
    const member = new TestReplica(1, undefined, undefined, { quorums });
    member.replica.peerConnected(id(3));
    member.replica.peerConnected(id(2));
    member.receiveVote(2, 'looking', 1, voteFor(2));
    expect(proposals(member).at(-1)).toBe(2);
    member.receiveVote(3, 'looking', 1, newest);
    expect(proposals(member).at(-1)).toBe(1);
  });

  it.each([
    ['before', [1, 1, 3], 1],
    ['after', [3, 1, 1], 2],
  ])('votes at once if those are no quorum, and it hears that %s it hears of them', (_when, senders, round) => {
    const member = new TestReplica(2);
    const votes = new Map([
      [1, voteFor(2)],
      [3, newest],
    ]);
    member.replica.peerConnected(id(3));
    for (const from of senders) member.receiveVote(from, 'looking', 1, votes.get(from)!);
    member.receiveVote(3, 'looking', round, newest);
    expect(member.state).toBe('following/discovery/3');
  });

  it('does not take the first vote after a connection for the present one', () => {
    const member = new TestReplica(2);
    member.receiveVote(1, 'looking', 1, voteFor(1));
    member.receiveVote(1, 'looking', 1, voteFor(1));
    member.replica.peerConnected(id(1));
    member.receiveVote(1, 'looking', 1, voteFor(1));
    member.receiveVote(3, 'looking', 1, newest);
    member.receiveVote(3, 'looking', 2, newest);
    expect(member.state).toBe('looking/election/null');
  });

  it('never leads if it has to wait for the others, even with a quorum of votes', () => {
    const member = new TestReplica(2, undefined, undefined, { votesWithoutData: false });
    member.receiveVote(3, 'looking', 1, newest);
    member.receiveVote(1, 'looking', 1, voteFor(2));
    member.ticks(500);
    expect(member.state).toBe('looking/election/null');
  });

  it('by default waits for a member that is down, however long it takes', () => {
    const member = new TestReplica(1);
    member.replica.peerConnected(id(3));
    for (let round = 1; round <= 10; round += 1) {
      member.receiveVote(3, 'looking', round, newest);
      member.ticks(500);
    }
    expect([member.state, new Set(proposals(member))]).toEqual(['looking/election/null', new Set([1])]);
    expect(member.replica.state.reason).toContain('db.autocreate=true');
  });

  it('does not take the past vote of a leader for the end of its log', () => {
    const member = new TestReplica(1);
    for (const from of [3, 3]) member.receiveVote(from, 'leading', 1, voteFor(3, zxid(1, 1), 2));
    for (const round of [2, 2, 3]) member.receiveVote(2, 'looking', round, voteFor(2, zxid(2, 5), 2));
    member.ticks(500);
    expect(new Set(proposals(member))).toEqual(new Set([1]));
  });

  it('waits for a member that is down even if too few of the others have data', () => {
    const quorums = majorityQuorums([id(1), id(2), id(3), id(4), id(5)]);
    const member = new TestReplica(1, undefined, undefined, { quorums });
    for (const from of [2, 2, 4, 4]) member.receiveVote(from, 'looking', 1, voteFor(from));
    member.receiveVote(3, 'looking', 1, newest);
    member.ticks(500);
    expect(proposals(member).at(-1)).toBe(1);
    const newer = voteFor(5, zxid(9, 1), 9);
    member.receiveVote(5, 'looking', 1, newer);
    member.receiveVote(3, 'looking', 2, newest);
    expect(proposals(member).at(-1)).toBe(1);
    member.receiveVote(5, 'looking', 2, newer);
    expect(proposals(member).at(-1)).toBe(5);
  });

  it.each([
    ['an older log', voteFor(3, zxid(2, 4), 2), 'looking/election/null'],
    ['an older epoch', voteFor(3, zxid(2, 9), 1), 'looking/election/null'],
    ['no data', voteFor(3), 'looking/election/null'],
    ['the same log', voteFor(3, zxid(2, 5), 2), 'following/discovery/3'],
  ])('knows where its discarded log ended, and judges a candidate with %s', (_what, vote, state) => {
    const lostData = { logEnd: { peerEpoch: 2, zxid: zxid(2, 5) } };
    const member = new TestReplica(1, undefined, { acceptedEpoch: 2, currentEpoch: 0 }, { lostData });
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, vote);
    expect(member.state).toBe(state);
  });

  it('does not vote for an older log than its discarded one while another member is empty too', () => {
    const lostData = { logEnd: { peerEpoch: 2, zxid: zxid(2, 5) } };
    const member = new TestReplica(1, undefined, { acceptedEpoch: 2, currentEpoch: 0 }, { lostData });
    for (const round of [1, 1, 2, 2]) {
      member.receiveVote(2, 'looking', round, voteFor(2));
      member.receiveVote(3, 'looking', round, voteFor(3, zxid(2, 4), 2));
    }
    expect(new Set(proposals(member))).toEqual(new Set([1]));
  });

  it('does not found a new ensemble with empty members after it has discarded its data', () => {
    const member = new TestReplica(3, undefined, undefined, { lostData: { logEnd: undefined } });
    for (const from of [1, 1, 2, 2]) member.receiveVote(from, 'looking', 1, voteFor(3));
    member.ticks(500);
    expect(member.state).toBe('looking/election/null');
  });

  it('waits for the member with data, if it knows that the ensemble is founded', () => {
    const member = new TestReplica(2, undefined, undefined, { isFounded: true });
    for (const from of [1, 1]) member.receiveVote(from, 'looking', 1, voteFor(2));
    member.ticks(20);
    expect(member.state).toBe('looking/election/null');
    member.replica.peerConnected(id(3));
    for (const round of [1, 2]) member.receiveVote(3, 'looking', round, newest);
    expect(member.state).toBe('following/discovery/3');
  });

  it('does not lead alone, if it knows that the ensemble is founded', () => {
    const member = new TestReplica(1, undefined, undefined, { isFounded: true, quorums: majorityQuorums([id(1)]) });
    member.ticks(500);
    expect(member.state).toBe('looking/election/null');
  });

  it('votes once they have elected no leader within initLimit, if the operator allows it', () => {
    const member = new TestReplica(1, undefined, undefined, { votesWithoutData: true });
    member.replica.peerConnected(id(3));
    member.receiveVote(3, 'looking', 1, newest);
    member.ticks(49);
    expect(member.state).toBe('looking/election/null');
    member.ticks(1);
    member.receiveVote(3, 'looking', 2, newest);
    expect(member.state).toBe('following/discovery/3');
  });
});
