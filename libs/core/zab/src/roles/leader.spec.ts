import { describe, expect, it } from '@jest/globals';
import type { SessionId } from '@corral/primitives';
import { hierarchicalQuorums, majorityQuorums } from '../quorum/verifiers.js';
import {
  bytes,
  configOf,
  learnerInfo,
  storedLog,
  id,
  link,
  newLeader,
  TestReplica,
  voteFor,
  zxid,
} from '../replica.fake.js';

/** A leader of epoch 1 that serves, with member 2 as its follower on link 2. */
function servingLeader(features?: number): TestReplica {
  const member = newLeader();
  const { replica } = member;
  replica.learnerConnected(link(2));
  replica.receive(link(2), learnerInfo(2, 0, features));
  replica.epochsStored(1, 0);
  replica.receive(link(2), { kind: 'ack-epoch', lastZxid: zxid(0, 0), currentEpoch: 0 });
  replica.epochsStored(1, 1);
  replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 0) });
  return member;
}

const kinds = (member: TestReplica): string[] => member.sentMessages().map(({ kind }) => kind);

describe('a leader before broadcast', () => {
  it('tells a member that connects whom it voted for', () => {
    const member = newLeader();
    member.take('notify');
    member.replica.peerConnected(id(1));
    expect(member.take('notify')).toMatchObject([{ to: 1, notification: { state: 'leading', vote: { leader: 3 } } }]);
  });

  it('proposes the epoch after the highest that a quorum accepted, once it is durable', () => {
    const member = newLeader(storedLog([]), { acceptedEpoch: 4, currentEpoch: 0 });
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 6));
    expect(member.take('store-epochs')).toEqual([{ kind: 'store-epochs', acceptedEpoch: 7, currentEpoch: 0 }]);
    expect(member.sentMessages()).toEqual([]);
    member.replica.epochsStored(7, 0);
    expect(member.sentMessages()).toMatchObject([{ kind: 'leader-info', epochZxid: zxid(7, 0) }]);
  });

  it('begins above the epochs that a lost history may have had', () => {
    const member = newLeader(storedLog([]), undefined, { unseenEpochMax: 35_000 });
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 0));
    expect(member.take('store-epochs')).toMatchObject([{ acceptedEpoch: 35_001 }]);
  });

  it('steps down if a follower has a newer log', () => {
    const member = newLeader(storedLog([zxid(1, 4)]), { acceptedEpoch: 1, currentEpoch: 1 });
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 1));
    member.replica.epochsStored(2, 1);
    member.replica.receive(link(2), { kind: 'ack-epoch', lastZxid: zxid(1, 5), currentEpoch: 1 });
    expect(member.state).toBe('looking/election/null');
  });

  it('chooses an epoch above one that a follower has accepted from another leader', () => {
    const member = newLeader();
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 0));
    member.replica.epochsStored(1, 0);
    member.replica.learnerConnected(link(1));
    member.replica.receive(link(1), learnerInfo(1, 7));
    expect(member.state).toBe('looking/election/null');
    member.receiveVote(2, 'looking', 2, voteFor(3));
    member.take('store-epochs');
    member.ticks(5);
    member.replica.learnerConnected(link(3));
    member.replica.receive(link(3), learnerInfo(2, 1));
    expect(member.take('store-epochs')).toEqual([{ kind: 'store-epochs', acceptedEpoch: 8, currentEpoch: 0 }]);
  });

  it('counts a follower that it gave up as a candidate, if the log of that follower is not newer', () => {
    const log = zxid(1, 1);
    const quorums = majorityQuorums([id(1), id(2), id(3), id(4), id(5)]);
    const member = new TestReplica(3, storedLog([log]), { acceptedEpoch: 1, currentEpoch: 1 }, { quorums });
    member.receiveVote(1, 'looking', 1, voteFor(2, log, 9));
    member.receiveVote(4, 'looking', 1, voteFor(4));
    member.ticks(50);
    for (const follower of [1, 2]) member.receiveVote(follower, 'looking', 1, voteFor(3, log, 1));
    for (const follower of [1, 2]) {
      member.replica.learnerConnected(link(follower));
      member.replica.receive(link(follower), learnerInfo(follower, 1));
    }
    member.replica.epochsStored(2, 1);
    for (const follower of [1, 2])
      member.replica.receive(link(follower), { kind: 'ack-epoch', lastZxid: log, currentEpoch: 1 });
    expect(member.state).toBe('leading/synchronization/3');
  });

  it('ignores the newer log of a follower without weight: no quorum can have it', () => {
    const quorums = hierarchicalQuorums(
      [id(1), id(2), id(3)],
      [{ id: 1, members: [id(1), id(2), id(3)] }],
      new Map([[id(2), 0]]),
    );
    const member = newLeader(storedLog([zxid(1, 4)]), { acceptedEpoch: 1, currentEpoch: 1 }, { quorums });
    member.receiveVote(1, 'looking', 1, voteFor(3, zxid(1, 4), 1));
    for (const follower of [1, 2]) {
      member.replica.learnerConnected(link(follower));
      member.replica.receive(link(follower), learnerInfo(follower, 1));
    }
    member.replica.epochsStored(2, 1);
    member.replica.receive(link(2), { kind: 'ack-epoch', lastZxid: zxid(1, 5), currentEpoch: 1 });
    member.replica.receive(link(1), { kind: 'ack-epoch', lastZxid: zxid(1, 4), currentEpoch: 1 });
    expect(member.state).toBe('leading/synchronization/3');
  });

  it('does not count a follower that had accepted the epoch before', () => {
    const member = newLeader();
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 0));
    member.replica.epochsStored(1, 0);
    member.replica.receive(link(2), { kind: 'ack-epoch', lastZxid: zxid(0, 0), currentEpoch: null });
    expect(member.state).toBe('leading/discovery/3');
  });

  it('starts broadcast once a quorum, the leader included, has synchronized durably', () => {
    const member = newLeader();
    const { replica } = member;
    replica.learnerConnected(link(2));
    replica.receive(link(2), learnerInfo(2, 0));
    replica.epochsStored(1, 0);
    replica.receive(link(2), { kind: 'ack-epoch', lastZxid: zxid(0, 0), currentEpoch: 0 });
    replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 0) });
    expect(member.state).toBe('leading/synchronization/3');
    expect(replica.nextZxid).toBeUndefined();
    replica.epochsStored(1, 1);
    expect(member.state).toBe('leading/broadcast/3');
    expect(kinds(member)).toEqual(['leader-info', 'new-leader', 'up-to-date']);
    expect(replica.nextZxid).toBe(zxid(1, 1));
  });

  it('commits its whole log before it reports broadcast', () => {
    const member = newLeader(storedLog([zxid(1, 1), zxid(1, 2)]), { acceptedEpoch: 1, currentEpoch: 1 });
    const { replica } = member;
    replica.learnerConnected(link(2));
    replica.receive(link(2), learnerInfo(2, 1));
    replica.epochsStored(2, 1);
    replica.receive(link(2), { kind: 'ack-epoch', lastZxid: zxid(1, 2), currentEpoch: 1 });
    replica.epochsStored(2, 2);
    member.take();
    replica.receive(link(2), { kind: 'ack', zxid: zxid(2, 0) });
    expect(member.take('commit', 'state')).toMatchObject([
      { kind: 'commit', through: zxid(1, 2) },
      { kind: 'state', state: { serverState: 'leading', phase: 'broadcast' } },
    ]);
  });

  it('accepts learners that connected during the election', () => {
    const member = new TestReplica(3);
    member.replica.peerConnected(id(2));
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 0));
    expect(member.take('close', 'store-epochs')).toEqual([]);
    member.receiveVote(2, 'looking', 1, voteFor(3));
    expect(member.take('close', 'store-epochs')).toEqual([{ kind: 'store-epochs', acceptedEpoch: 1, currentEpoch: 0 }]);
  });

  it('starts an election if no quorum forms in time', () => {
    const member = newLeader();
    member.ticks(51);
    expect(member.state).toBe('looking/election/null');
  });

  it('rejects a learner with a newer configuration, and accepts one with the same', () => {
    const member = newLeader(undefined, undefined, { config: configOf('1a') });
    for (const [at, version] of [0x1b, 0x1a].entries()) {
      member.replica.learnerConnected(link(at));
      member.replica.receive(link(at), learnerInfo(2, 0, undefined, version));
    }
    expect(member.take('close', 'store-epochs')).toEqual([
      { kind: 'close', link: link(0), reason: expect.stringContaining('this member has the older version 1a') },
      { kind: 'store-epochs', acceptedEpoch: 1, currentEpoch: 0 },
    ]);
  });

  it('rejects a member of another ensemble, and ignores its epoch', () => {
    const member = newLeader();
    member.replica.learnerConnected(link(7));
    member.replica.receive(link(7), learnerInfo(7, 99));
    member.replica.learnerConnected(link(2));
    member.replica.receive(link(2), learnerInfo(2, 0));
    expect(member.take('close', 'store-epochs')).toEqual([
      {
        kind: 'close',
        link: link(7),
        reason: expect.stringMatching(/^member 7 is not in .* which names 1, 2, 3, 4, 5/),
      },
      { kind: 'store-epochs', acceptedEpoch: 1, currentEpoch: 0 },
    ]);
  });

  it('closes a link whose first message is not FOLLOWERINFO or OBSERVERINFO', () => {
    const member = newLeader();
    member.replica.learnerConnected(link(9));
    member.replica.receive(link(9), { kind: 'ack', zxid: zxid(1, 0) });
    expect(member.take('close').map((effect) => effect.link)).toEqual([9]);
  });
});

describe('a leader during broadcast', () => {
  it('commits what a quorum, the leader included, has on disk', () => {
    const member = servingLeader();
    const { replica } = member;
    replica.propose(bytes);
    replica.propose(bytes);
    member.sentMessages();
    replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 2) });
    expect(replica.committedZxid).toBe(zxid(0, 0));
    replica.logSynced(zxid(1, 1));
    expect(replica.committedZxid).toBe(zxid(1, 1));
    replica.logSynced(zxid(1, 2));
    expect(
      member.take('send', 'commit').map((effect) => (effect.kind === 'commit' ? effect.through : effect.message.kind)),
    ).toEqual([zxid(1, 1), 'commit', zxid(1, 2), 'commit']);
  });

  it('does not count an ACK twice', () => {
    const member = servingLeader();
    member.replica.propose(bytes);
    member.replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 1) });
    member.replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 1) });
    expect(member.replica.committedZxid).toBe(zxid(0, 0));
  });

  it('forgets the ACKs of a follower that disconnects: it may have truncated its log', () => {
    const member = servingLeader();
    member.replica.propose(bytes);
    member.replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 1) });
    member.replica.linkClosed(link(2));
    member.replica.logSynced(zxid(1, 1));
    expect(member.replica.committedZxid).toBe(zxid(0, 0));
  });

  it('sends one COMMIT for many proposals to Corral followers, and one each to Apache followers', () => {
    const commits = (features?: number): number => {
      const member = servingLeader(features);
      for (let count = 0; count < 3; count += 1) member.replica.propose(bytes);
      member.replica.logSynced(zxid(1, 3));
      member.sentMessages();
      member.replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 3) });
      return kinds(member).filter((kind) => kind === 'commit').length;
    };
    expect([commits(1), commits()]).toEqual([1, 3]);
  });

  it.each([
    ['each commit', undefined, ['commit 1', 'sync', 'commit 2', 'commit 3', 'sync', 'sync', 'commit 4']],
    ['one commit for many', 1, ['commit 1', 'sync', 'commit 3', 'sync', 'sync', 'commit 4']],
  ])('answers a sync between its commit and the next, to a follower that receives %s', (_, features, expected) => {
    const member = servingLeader(features);
    const { replica } = member;
    const askAfter = (proposals: number, syncs: number): void => {
      for (let count = 0; count < proposals; count += 1) replica.propose(bytes);
      for (let count = 0; count < syncs; count += 1) replica.answerAfterCommit(link(2), { kind: 'sync' });
    };
    askAfter(1, 1);
    askAfter(2, 2);
    askAfter(1, 0);
    replica.logSynced(zxid(1, 4));
    member.sentMessages();
    replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 4) });
    const said = member.sentMessages().map((message) => {
      return message.kind === 'commit' ? `commit ${String(message.zxid % 2 ** 32)}` : message.kind;
    });
    expect(said).toEqual(expected);
  });

  it('sends committed transactions to an observer, and uncommitted ones to a new follower', () => {
    const member = servingLeader();
    const { replica } = member;
    replica.propose(bytes);
    for (const member of [4, 1]) {
      replica.learnerConnected(link(member));
      replica.receive(link(member), learnerInfo(member, 0));
      replica.receive(link(member), { kind: 'ack-epoch', lastZxid: zxid(0, 0), currentEpoch: 0 });
    }
    const sent = member
      .take('send')
      .filter(({ links, message }) => message.kind === 'proposal' && !links.includes(link(2)));
    expect(sent.map(({ links }) => links)).toEqual([[1]]);
    replica.logSynced(zxid(1, 1));
    replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 1) });
    const informs = member.take('send').filter(({ message }) => message.kind === 'inform');
    expect(informs.map(({ links }) => links)).toEqual([[4]]);
  });

  it('answers an observer only when it has every earlier proposal', () => {
    const member = servingLeader();
    const { replica } = member;
    replica.learnerConnected(link(4));
    replica.receive(link(4), learnerInfo(4, 0));
    replica.receive(link(4), { kind: 'ack-epoch', lastZxid: zxid(0, 0), currentEpoch: 0 });
    replica.receive(link(4), { kind: 'ack', zxid: zxid(1, 0) });
    replica.propose(bytes);
    member.take();
    replica.answer(link(4), { kind: 'revalidated', sessionId: 7n as SessionId, valid: true });
    replica.logSynced(zxid(1, 1));
    replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 1) });
    const toObserver = member.take('send').filter(({ links }) => links.includes(link(4)));
    expect(toObserver.map(({ message }) => message.kind)).toEqual(['inform', 'revalidated']);
  });

  it('closes a link on an ACK of an unknown proposal', () => {
    const member = servingLeader();
    member.replica.receive(link(2), { kind: 'ack', zxid: zxid(1, 9) });
    expect(member.take('close').map((effect) => effect.link)).toEqual([2]);
  });

  it('steps down if it loses the quorum, and if its followers time out', () => {
    const left = servingLeader();
    left.replica.linkClosed(link(2));
    left.ticks(5);
    expect(left.state).toBe('looking/election/null');
    const silent = servingLeader();
    silent.ticks(26);
    expect(silent.state).toBe('looking/election/null');
  });

  it('starts an election if a participant has accepted a newer epoch', () => {
    const member = servingLeader();
    member.replica.learnerConnected(link(1));
    member.replica.receive(link(1), learnerInfo(1, 5));
    expect(member.state).toBe('looking/election/null');
  });
});
