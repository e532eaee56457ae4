import { type Change, ErrorCode, OpCode } from '@corral/model';
import type { ServerId, SessionId, Zxid } from '@corral/primitives';
import type { LinkId, QuorumMessage, RequestMessage } from '@corral/zab';
import { type PrepareContext, SessionTracker } from '@corral/znode';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { WriteDecider } from '../requests/write-decider.js';
import type { GlobalSessions } from '../sessions/global-sessions.js';
import type { LeaderCommit } from './leader-commit.js';
import { ForwardedRequests } from './leader-service.js';

const SESSION = 7n as SessionId;
const [LINK, OTHER_LINK] = [1 as LinkId, 2 as LinkId];
const FROM = 2 as ServerId;

describe('what a learner asks of its leader', () => {
  let nowMs: number;
  let tracker: SessionTracker;
  let story: unknown[];
  let requests: ForwardedRequests;

  beforeEach(() => {
    nowMs = 0;
    tracker = new SessionTracker(nowMs);
    tracker.add(SESSION, 1000, nowMs);
    story = [];
    const commit = {
      nextZxid: 1 as Zxid,
      canPropose: true,
      propose: (pending: { xid: number }, session: SessionId, _timeMs: number, change: Change) => {
        story.push(['proposed', session, pending.xid, 'code' in change ? change.code : change.type]);
      },
      answer: (link: LinkId, message: QuorumMessage) => story.push(['answered', link, message]),
      answerConfirmed: (link: LinkId, message: QuorumMessage) => story.push(['answered when confirmed', link, message]),
    };
    requests = new ForwardedRequests({
      // Nothing here gets so far that the tree is looked at.
      decider: new WriteDecider({ zxid: 0 } as unknown as PrepareContext, commit as unknown as LeaderCommit),
      commit: commit as unknown as LeaderCommit,
      sessions: {
        moved: (id: SessionId) => story.push(['moved', id]),
      } as unknown as GlobalSessions,
      tracker,
      clock: { wallClockMs: () => 0, monotonicMs: () => nowMs },
    });
  });

  /** A setData whose body is cut short: one that is let in is refused as malformed. */
  const request = (cxid: number, type: number = OpCode.setData): RequestMessage => ({
    kind: 'request',
    sessionId: SESSION,
    cxid,
    type,
    request: Buffer.alloc(0),
    identities: [],
  });
  const revalidation = { kind: 'revalidate', sessionId: SESSION, timeoutMs: 1000 } as const;

  it('is answered by a transaction, though it is an error', () => {
    requests.handle(LINK, FROM, request(5));
    expect(story).toEqual([['proposed', SESSION, 5, ErrorCode.marshallingError]]);
  });

  it('is refused when its session is over', () => {
    tracker.remove(SESSION);
    requests.handle(LINK, FROM, request(5));
    expect(story).toEqual([['proposed', SESSION, 5, ErrorCode.sessionExpired]]);
  });

  it('is refused from where its session no longer is: the client may have sent it again elsewhere', () => {
    requests.handle(LINK, FROM, request(1));
    requests.handle(OTHER_LINK, FROM, revalidation);
    requests.handle(LINK, FROM, request(2));
    requests.handle(OTHER_LINK, FROM, request(2));
    expect(story.filter((what) => (what as unknown[])[0] === 'proposed')).toEqual([
      ['proposed', SESSION, 1, ErrorCode.marshallingError],
      ['proposed', SESSION, 2, ErrorCode.sessionMoved],
      ['proposed', SESSION, 2, ErrorCode.marshallingError],
    ]);
  });

  it('is refused when its client has gone to the leader, also after the client has left the leader again', () => {
    requests.handle(LINK, FROM, request(1));
    requests.attachedHere(SESSION);
    requests.handle(LINK, FROM, request(2));
    requests.handle(OTHER_LINK, FROM, revalidation);
    requests.handle(OTHER_LINK, FROM, request(3));
    expect(story.filter((what) => (what as unknown[])[0] === 'proposed')).toEqual([
      ['proposed', SESSION, 1, ErrorCode.marshallingError],
      ['proposed', SESSION, 2, ErrorCode.sessionMoved],
      ['proposed', SESSION, 3, ErrorCode.marshallingError],
    ]);
  });

  it('keeps a session alive by its pings, and by asking for it', () => {
    nowMs = 900;
    const touches = [{ sessionId: SESSION, timeoutMs: 1000 }];
    requests.handle(LINK, FROM, { kind: 'ping', zxid: 0 as Zxid, touches });
    expect(tracker.get(SESSION)?.expiresAtMs).toBeGreaterThanOrEqual(1900);
    nowMs = 1800;
    requests.handle(LINK, FROM, revalidation);
    expect(tracker.get(SESSION)?.expiresAtMs).toBeGreaterThanOrEqual(2800);
    expect(story).toContainEqual(['answered', LINK, { kind: 'revalidated', sessionId: SESSION, valid: true }]);
    expect(story).toContainEqual(['moved', SESSION]);
  });

  it('is told that a session is over, once a quorum has confirmed that this leader still leads', () => {
    tracker.remove(SESSION);
    requests.handle(LINK, FROM, revalidation);
    const answer = { kind: 'revalidated', sessionId: SESSION, valid: false };
    expect(story).toEqual([['answered when confirmed', LINK, answer]]);
  });

  it('is a sync that is answered when a quorum has confirmed all that was proposed before', () => {
    requests.handle(LINK, FROM, request(4, OpCode.sync));
    expect(story).toEqual([['answered when confirmed', LINK, { kind: 'sync' }]]);
  });
});
