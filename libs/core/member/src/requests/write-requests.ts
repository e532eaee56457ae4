/**
 * A client may send a write to any member, yet all members must end with the same tree. So only the leader decides a write: it turns the
 * request into a transaction that cannot fail, and every member applies the transactions in the order of their zxids. A client is told of a
 * success only after a quorum has the transaction on disk and the client's own member has applied it.
 *
 * A write enters here from `client-requests.ts`, which keeps a connection's answers in order. On a follower, it waits in
 * `../follower/follower-service.ts` for the leader's answer. On the leader, `write-decider.ts` validates it and `../leader/leader-commit.ts`
 * proposes it, and each member applies it in `../replication/applier.ts`. A standalone member commits in `../standalone/group-commit.ts`
 * instead. "The path of a write" in the package's README lists the steps.
 */

import { type Change, ErrorCode, type NodeChange, OpCode } from '@corral/model';
import {
  create2Positions,
  MalformedRecordError,
  readPathRequest,
  type RecordReader,
  type RecordWriter,
  writeMultiEnd,
  writeMultiHeader,
} from '@corral/wire';
import type { AnyCreateChange, ChangeResult, ZnodeRecord } from '@corral/znode';
import { operationsOf } from '../audit/audited-operations.js';
import type { Connection } from '../connections/connection.js';
import type { PendingRequest, WriteForwarder } from './pending-request.js';
import { WRITE_NAMES } from './read-table.js';
import { beginReply, writeEmptyReply, writeStatOf } from './replies.js';
import type { RequestContext } from './request-context.js';
import type { Turn } from './turn.js';
import type { WriteDecider } from './write-decider.js';

/** Has writes decided here or forwards them to the leader, and encodes their answers. */
export class WriteRequests {
  readonly #context: RequestContext;
  readonly #turn: Turn;

  constructor(context: RequestContext, turn: Turn) {
    this.#context = context;
    this.#turn = turn;
  }

  /** Handles the write whose body the reader stands at. */
  handle(connection: Connection, reader: RecordReader, xid: number, type: number): void {
    const { decider, forwarder, member } = this.#context;
    if (forwarder !== undefined) this.#forward(forwarder, connection, reader, xid, type);
    else if (decider !== undefined && type === OpCode.sync) this.#sync(decider, connection, reader, xid);
    else if (decider === undefined || member.failure !== undefined) {
      this.refuse(connection, xid, type, ErrorCode.notReadOnly);
    } else this.#decide(decider, connection, reader, xid, type);
  }

  #forward(forwarder: WriteForwarder, connection: Connection, reader: RecordReader, xid: number, type: number): void {
    if (forwarder.isKnown?.(type) === false) {
      this.refuse(connection, xid, type, ErrorCode.unimplemented);
      return;
    }
    const request = restOf(reader);
    const path = type === OpCode.sync ? readSyncPath(reader) : null;
    if (path === undefined) {
      this.refuse(connection, xid, type, ErrorCode.marshallingError);
      return;
    }
    const pending = this.newPending(connection, xid, type, ErrorCode.ok, path);
    if (type === OpCode.multi) pending.create2At = create2Positions(reader);
    if (this.#context.ports.audit !== undefined) pending.operations = operationsOf(type, reader);
    connection.writesProposed += 1;
    forwarder.forward(pending, connection.sessionId, connection, request);
  }

  #decide(decider: WriteDecider, connection: Connection, reader: RecordReader, xid: number, type: number): void {
    const create2At = type === OpCode.multi ? create2Positions(reader) : undefined;
    const bodyAt = reader.offset;
    const decision = decider.decide(type, reader, connection);
    if (typeof decision === 'number' || 'length' in decision) {
      const refused = this.newPending(connection, xid, type, decision);
      reader.offset = bodyAt;
      if (this.#context.ports.audit !== undefined) refused.operations = operationsOf(type, reader);
      this.#confirm(decider, refused, connection);
      return;
    }
    connection.writesProposed += 1;
    const pending = this.newPending(connection, xid, type);
    pending.create2At = create2At;
    decider.proposals.propose(pending, connection.sessionId, this.#turn.wallClockMs, decision);
  }

  /** Answers when everything that was proposed before is applied. */
  #sync(decider: WriteDecider, connection: Connection, reader: RecordReader, xid: number): void {
    const path = readSyncPath(reader);
    if (path === undefined) this.refuse(connection, xid, OpCode.sync, ErrorCode.marshallingError);
    else this.#confirm(decider, this.newPending(connection, xid, OpCode.sync, ErrorCode.ok, path), connection);
  }

  /** Answers a request that changes nothing. A leader first has a quorum confirm that it still leads. */
  #confirm({ proposals }: WriteDecider, pending: PendingRequest, connection: Connection): void {
    if (proposals.confirm === undefined) {
      this.#answerInOrder(pending, connection);
    } else if (this.#context.member.failure !== undefined) {
      this.refuse(connection, pending.xid, pending.type, ErrorCode.notReadOnly);
    } else {
      connection.writesProposed += 1;
      proposals.confirm(pending, connection.sessionId, this.#turn.wallClockMs);
    }
  }

  /** Answers with an error. It may rest on outstanding proposals, so it waits until they are durable. */
  refuse(connection: Connection, xid: number, type: number, refusal: ErrorCode): void {
    this.#answerInOrder(this.newPending(connection, xid, type, refusal), connection);
  }

  #answerInOrder(pending: PendingRequest, connection: Connection): void {
    connection.writesProposed += 1;
    this.#context.pendingRequests.answerInOrder(pending);
  }

  /** The request as it waits for its answer. */
  newPending(
    connection: Connection,
    xid: number,
    type: number,
    refusal: ErrorCode | readonly ErrorCode[] = ErrorCode.ok,
    echo: string | null = null,
  ): PendingRequest {
    const receivedAtMs = this.#turn.nowMs;
    return {
      connection,
      xid,
      type,
      refusal,
      echo,
      frame: this.#context.forwarder === undefined ? undefined : this.#turn.frame,
      create2At: undefined,
      receivedAtMs,
      operations: undefined,
      cause: undefined,
      transaction: undefined,
    };
  }

  /** Appends the reply to a write that is done. */
  answer(
    connection: Connection,
    pending: PendingRequest,
    result: ChangeResult | ChangeResult[],
    writer: RecordWriter,
  ): void {
    const { refusal, transaction, type, xid } = pending;
    const zxid = this.#context.tree.appliedZxid;
    this.#turn.noteWriteLatency(connection, pending);
    if (transaction !== undefined) this.#context.ports.stages?.answered(transaction, pending.receivedAtMs);
    this.#turn.noteAnswer(connection, WRITE_NAMES[type] ?? 'NA', xid);
    if (typeof refusal === 'number' && (refusal !== ErrorCode.ok || type === OpCode.closeSession)) {
      writeEmptyReply(writer, xid, zxid, refusal);
      return;
    }
    const at = beginReply(writer, xid, zxid, ErrorCode.ok);
    if (typeof refusal === 'object') writeMultiErrors(writer, refusal);
    else if (transaction !== undefined) writeResult(writer, transaction.change, result, pending.create2At);
    else writer.writeString(pending.echo);
    writer.endFrame(at);
  }
}

/** The bytes from where the reader stands to the end of the request. */
function restOf(reader: RecordReader): Uint8Array {
  const at = reader.offset;
  const rest = reader.readRest();
  reader.offset = at;
  return rest;
}

/** Undefined when the request is malformed. */
function readSyncPath(reader: RecordReader): string | null | undefined {
  try {
    return readPathRequest(reader).path;
  } catch (error) {
    if (error instanceof MalformedRecordError) return undefined;
    throw error;
  }
}

/** Appends the body of the reply to a write that was applied. `create2At` says which parts of a multi were create2. */
function writeResult(
  writer: RecordWriter,
  change: Change,
  result: ChangeResult | ChangeResult[],
  create2At?: readonly number[],
): void {
  switch (change.type) {
    case OpCode.create:
      writer.writeString(change.path);
      return;
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTtl:
      writeCreate2Result(writer, change, result);
      return;
    case OpCode.setData:
    case OpCode.setAcl:
      writeStatOf(writer, result as ZnodeRecord);
      return;
    case OpCode.reconfig:
      writer.writeBuffer(change.data);
      writeStatOf(writer, result as ZnodeRecord);
      return;
    case OpCode.multi:
      writeMultiResults(writer, change.changes, result as ChangeResult[], create2At);
      return;
    default:
  }
}

function writeCreate2Result(
  writer: RecordWriter,
  { path }: AnyCreateChange,
  result: ChangeResult | ChangeResult[],
): void {
  writer.writeString(path);
  writeStatOf(writer, result as ZnodeRecord);
}

/** In a multi createContainer and createTTL are answered as create2. */
function isAnsweredAsCreate2(change: NodeChange, wasCreate2: boolean): change is AnyCreateChange {
  switch (change.type) {
    case OpCode.create:
      return wasCreate2;
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTtl:
      return true;
    default:
      return false;
  }
}

function writeMultiResults(
  writer: RecordWriter,
  changes: readonly NodeChange[],
  results: ChangeResult[],
  create2At: readonly number[] | undefined,
): void {
  let create2Count = 0;
  changes.forEach((change, at) => {
    // The positions ascend. A multi may have tens of thousands of parts, so none is searched for.
    const wasCreate2 = create2At?.[create2Count] === at;
    if (wasCreate2) create2Count += 1;
    if (isAnsweredAsCreate2(change, wasCreate2)) {
      writeMultiHeader(writer, OpCode.create2, ErrorCode.ok);
      writeCreate2Result(writer, change, results[at]);
    } else {
      writeMultiHeader(writer, change.type, ErrorCode.ok);
      writeResult(writer, change, results[at]);
    }
  });
  writeMultiEnd(writer);
}

/** Appends the body of the reply to a multi that was refused: an error for each of its parts. */
function writeMultiErrors(writer: RecordWriter, codes: readonly ErrorCode[]): void {
  for (const code of codes) {
    writeMultiHeader(writer, OpCode.error, code);
    writer.writeInt(code);
  }
  writeMultiEnd(writer);
}
