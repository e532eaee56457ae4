import { type Change, ErrorCode, OpCode, type Transaction } from '@corral/model';
import type { SessionId, Zxid } from '@corral/primitives';
import type { RequestMessage } from '@corral/zab';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { Connection } from '../connections/connection.js';
import type { PendingRequest } from '../requests/pending-request.js';
import { ForwardQueue } from './follower-service.js';

const SESSION = 7n as SessionId;
const connectionOf = (sessionId: SessionId): Connection => ({ sessionId, identities: [] }) as unknown as Connection;

describe('what a learner passes on', () => {
  const connection = connectionOf(SESSION);
  let sent: RequestMessage[];
  let completed: PendingRequest[];
  let loggedZxid: Zxid;
  let queue: ForwardQueue;

  beforeEach(() => {
    loggedZxid = 0 as Zxid;
    sent = [];
    completed = [];
    queue = new ForwardQueue({
      sendToLeader: (message) => sent.push(message),
      loggedZxid: () => loggedZxid,
      complete: (pending) => completed.push(pending),
    });
  });

  const pendingOf = (xid: number, type: number, from = connection): PendingRequest => ({
    connection: from,
    xid,
    type,
    refusal: ErrorCode.ok,
    echo: null,
    frame: undefined,
    create2At: undefined,
    receivedAtMs: 0,
    operations: undefined,
    cause: undefined,
    transaction: undefined,
  });
  const forward = (xid: number, type: number = OpCode.setData, from = connection): PendingRequest => {
    const pending = pendingOf(xid, type, from);
    queue.forward(pending, from.sessionId, from, Buffer.from([xid]));
    return pending;
  };
  const transactionOf = (cxid: number, change: Change, sessionId = SESSION, zxid = cxid): Transaction => ({
    header: { sessionId, cxid, zxid: zxid as Zxid, timeMs: 0 },
    change,
  });
  /** The leader answers the oldest sync, and all that the answer rests on is applied. */
  const answerSync = (): void => {
    const sync = queue.takeSync();
    if (sync !== undefined) queue.synced(sync);
  };
  const deleted: Change = { type: OpCode.delete, path: '/a' };

  it('goes to the leader with session, xid and body', () => {
    forward(3);
    expect(sent).toEqual([
      { kind: 'request', sessionId: SESSION, cxid: 3, type: OpCode.setData, request: Buffer.from([3]), identities: [] },
    ]);
  });

  it('is answered by the transaction with the same session and cxid', () => {
    const first = forward(1);
    forward(2);
    expect(queue.applied(transactionOf(1, deleted, 8n as SessionId), undefined)).toBe(false);
    expect(queue.applied(transactionOf(2, deleted), undefined)).toBe(false);
    expect(queue.applied(transactionOf(1, deleted), undefined)).toBe(true);
    expect(completed).toEqual([first]);
    expect(first.transaction?.header.cxid).toBe(1);
    expect(queue.size).toBe(1);
  });

  it('is answered with the error of an error transaction, and with those of the parts of a refused multi', () => {
    forward(1);
    forward(2, OpCode.multi);
    queue.applied(transactionOf(1, { type: OpCode.error, code: ErrorCode.noNode }), undefined);
    const parts = [ErrorCode.ok, ErrorCode.badVersion].map((code) => ({ type: OpCode.error, code }) as const);
    queue.applied(transactionOf(2, { type: OpCode.multi, changes: parts }), undefined);
    expect(completed.map(({ refusal }) => refusal)).toEqual([ErrorCode.noNode, [ErrorCode.ok, ErrorCode.badVersion]]);
  });

  it('is not answered by the end of its expired session, which has cxid 0 as well', () => {
    const write = forward(0);
    expect(queue.applied(transactionOf(0, { type: OpCode.closeSession, paths: [] }, SESSION, 1), undefined)).toBe(
      false,
    );
    queue.applied(transactionOf(0, { type: OpCode.error, code: ErrorCode.sessionExpired }, SESSION, 2), undefined);
    expect(completed).toEqual([{ ...write, refusal: ErrorCode.sessionExpired }]);
  });

  it('keeps the order of one session: a refusal waits for the writes before it, a sync for the leader', () => {
    const write = forward(1);
    const sync = forward(2, OpCode.sync);
    const refused = pendingOf(3, OpCode.setData);
    queue.answerInOrder(refused);
    queue.applied(transactionOf(1, deleted), undefined);
    expect(completed).toEqual([write]);
    answerSync();
    expect(completed).toEqual([write, sync, refused]);
    expect([queue.size, queue.sizeBytes, queue.pendingSyncs]).toEqual([0, 0, 0]);
  });

  it('does not make one session wait for another', () => {
    forward(1);
    const refused = pendingOf(2, OpCode.setData, connectionOf(8n as SessionId));
    queue.answerInOrder(refused);
    expect(completed).toEqual([refused]);
  });

  it('answers a write behind a sync, and every sync of a burst', () => {
    const asked = [OpCode.sync, OpCode.setData, OpCode.sync, OpCode.sync, OpCode.setData];
    const pending = asked.map((type, at) => forward(at + 1, type));
    answerSync();
    queue.applied(transactionOf(2, deleted), undefined);
    answerSync();
    answerSync();
    queue.applied(transactionOf(5, deleted), undefined);
    expect(completed).toEqual(pending);
    expect([queue.size, queue.pendingSyncs]).toEqual([0, 0]);
  });

  it('keeps the requests of a lost connection in their place: the next one may use the same cxids', () => {
    const lost = [forward(1), forward(2, OpCode.sync), forward(3)];
    const again = connectionOf(SESSION);
    const next = [forward(1, OpCode.setData, again), forward(2, OpCode.sync, again)];
    queue.applied(transactionOf(1, deleted), undefined);
    answerSync();
    queue.applied(transactionOf(3, deleted), undefined);
    expect(completed).toEqual(lost);
    queue.applied(transactionOf(1, deleted), undefined);
    answerSync();
    expect(completed).toEqual([...lost, ...next]);
  });

  it('is not answered by what its session wrote elsewhere before, with the same cxid', () => {
    loggedZxid = 7 as Zxid;
    const pending = forward(1);
    expect(queue.applied(transactionOf(1, deleted, SESSION, 7), undefined)).toBe(false);
    expect(queue.applied(transactionOf(1, deleted, SESSION, 8), undefined)).toBe(true);
    expect(completed).toEqual([pending]);
  });
});
