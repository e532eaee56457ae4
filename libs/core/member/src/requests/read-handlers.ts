import { childPath, ErrorCode, maskDigests, OpCode, Perms } from '@corral/model';
import {
  asksForChildrenStats,
  readMultiReadRequest,
  type RecordReader,
  type RecordWriter,
  writeMultiEnd,
  writeMultiHeader,
} from '@corral/wire';
import { type DeliverEvent, hasOpenAcl, permits, type Tree, WatchMode, type ZnodeRecord } from '@corral/znode';
import { auditOperation } from '../audit/audit-requests.js';
import { type AuditTrail, operationName } from '../audit/audited-operations.js';
import type { Connection } from '../connections/connection.js';
import { writeDataAndStat, writeStatOf } from './replies.js';

/** What answering a read needs. */
export interface ReadContext {
  readonly tree: Tree<Connection>;
  /** Sends a watch event. */
  readonly deliver: DeliverEvent<Connection>;
  readonly skipAcl: boolean;
  readonly audit: AuditTrail | undefined;
}

/** Answers a read. It appends the body to the writer and returns ok, or returns an error, in which case the caller discards the body. */
export type ReadHandler = (
  context: ReadContext,
  connection: Connection,
  reader: RecordReader,
  writer: RecordWriter,
) => ErrorCode;

function isForbidden(context: ReadContext, connection: Connection, record: ZnodeRecord, perms: number): boolean {
  if (hasOpenAcl(record) || context.skipAcl) return false;
  return !permits(context.tree.aclOf(record), perms, connection.identities);
}

export const answerGetData: ReadHandler = (context, connection, reader, writer) => {
  const path = reader.readString();
  const watch = reader.readBool();
  if (path === null) return ErrorCode.marshallingError;
  const record = context.tree.get(path);
  if (record === undefined) return ErrorCode.noNode;
  if (isForbidden(context, connection, record, Perms.read)) return ErrorCode.noAuth;
  if (watch) context.tree.dataWatches.add(path, connection, WatchMode.oneShot);
  writeDataAndStat(writer, record);
  return ErrorCode.ok;
};

/**
 * The watch of `exists` is set even if the znode is missing. If the znode exists, the client must be allowed to read it, as since ZooKeeper
 * 3.8.4.
 */
export const answerExists: ReadHandler = (context, connection, reader, writer) => {
  const path = reader.readString();
  const watch = reader.readBool();
  if (path === null) return ErrorCode.marshallingError;
  if (path.includes('\0')) return ErrorCode.badArguments;
  const record = context.tree.get(path);
  if (record !== undefined && isForbidden(context, connection, record, Perms.read)) return ErrorCode.noAuth;
  if (watch) context.tree.dataWatches.add(path, connection, WatchMode.oneShot);
  if (record === undefined) return ErrorCode.noNode;
  writeStatOf(writer, record);
  return ErrorCode.ok;
};

/**
 * A reply has no stats for more children than this, because that would hold up the member's other clients. The client then reads the
 * children itself, a few at a time.
 */
const CHILDREN_STATS_MAX = 20_000;

/** Answers getChildren and getChildren2. The latter adds the stat of the znode, and those of its children if the client asks for them. */
const childrenAnswer =
  (withStat: boolean): ReadHandler =>
  (context, connection, reader, writer) => {
    const path = reader.readString();
    const watch = reader.readBool();
    if (path === null) return ErrorCode.marshallingError;
    const record = context.tree.get(path);
    if (record === undefined) return ErrorCode.noNode;
    if (isForbidden(context, connection, record, Perms.read)) return ErrorCode.noAuth;
    if (watch) context.tree.childWatches.add(path, connection, WatchMode.oneShot);
    const names = context.tree.childNames(path);
    writer.writeStrings(names);
    if (!withStat) return ErrorCode.ok;
    writeStatOf(writer, record);
    if (!asksForChildrenStats(reader) || names.length > CHILDREN_STATS_MAX) return ErrorCode.ok;
    for (const name of names) {
      const child = context.tree.get(childPath(path, name));
      const isShown = child !== undefined && !isForbidden(context, connection, child, Perms.read);
      writer.writeBool(isShown);
      if (isShown) writeStatOf(writer, child);
    }
    return ErrorCode.ok;
  };

export const answerGetChildren = childrenAnswer(false);
export const answerGetChildren2 = childrenAnswer(true);

/** Without the admin permission a client sees digests without their hashes. */
export const answerGetAcl: ReadHandler = (context, connection, reader, writer) => {
  const path = reader.readString();
  if (path === null) return ErrorCode.marshallingError;
  const record = context.tree.get(path);
  if (record === undefined) return ErrorCode.noNode;
  if (isForbidden(context, connection, record, Perms.read | Perms.admin)) return ErrorCode.noAuth;
  const acl = context.tree.aclOf(record);
  writer.writeAcl(isForbidden(context, connection, record, Perms.admin) ? maskDigests(acl) : acl);
  writeStatOf(writer, record);
  return ErrorCode.ok;
};

export const answerGetAllChildrenNumber: ReadHandler = (context, connection, reader, writer) => {
  const path = reader.readString();
  if (path === null) return ErrorCode.marshallingError;
  const record = context.tree.get(path);
  if (record === undefined) return ErrorCode.noNode;
  if (isForbidden(context, connection, record, Perms.read)) return ErrorCode.noAuth;
  writer.writeInt(context.tree.countBelow(path));
  return ErrorCode.ok;
};

/** The session's own ephemerals, all or those whose path begins with a prefix. */
export const answerGetEphemerals: ReadHandler = (context, connection, reader, writer) => {
  const prefix = reader.readString() ?? '';
  const all = [...context.tree.owned.ofSession(connection.sessionId)];
  const trimmed = prefix.trim();
  writer.writeStrings(trimmed === '' || trimmed === '/' ? all : all.filter((path) => path.startsWith(prefix)));
  return ErrorCode.ok;
};

/** The connection's identities, without secrets. */
export const answerWhoAmI: ReadHandler = (_context, connection, _reader, writer) => {
  writer.writeInt(connection.identities.length);
  for (const { scheme, id } of connection.identities) {
    writer.writeString(scheme);
    writer.writeString(scheme === 'digest' ? id.slice(0, id.indexOf(':')) : id);
  }
  return ErrorCode.ok;
};

/** The reply of a multi-read is limited, because a small request can name a large znode thousands of times. */
const MULTI_READ_REPLY_BYTES_MAX = 16 * 1024 * 1024;

/** Answers several reads at one moment, each with its own result. Their watch flags are ignored, as in ZooKeeper. */
export const answerMultiRead: ReadHandler = (context, connection, reader, writer) => {
  const startedAt = writer.length;
  // The permission check is cached by path, because a request can name a znode with a long ACL thousands of times.
  const codes = new Map<string, ErrorCode>();
  for (const operation of readMultiReadRequest(reader)) {
    const { path } = operation;
    if (writer.length - startedAt > MULTI_READ_REPLY_BYTES_MAX) return ErrorCode.badArguments;
    if (path === null) return ErrorCode.marshallingError;
    const record = context.tree.get(path);
    const code = codes.get(path) ?? readCode(context, connection, record);
    codes.set(path, code);
    const { audit } = context;
    if (audit !== undefined && (audit.includesReads || code === ErrorCode.noAuth)) {
      auditOperation(audit, connection, { operation: operationName(operation.type) ?? '', path }, code);
    }
    if (record === undefined || code !== ErrorCode.ok) {
      writeMultiHeader(writer, OpCode.error, code);
      writer.writeInt(code);
      continue;
    }
    writeMultiHeader(writer, operation.type, ErrorCode.ok);
    if (operation.type === OpCode.getData) {
      writeDataAndStat(writer, record);
    } else {
      writer.writeStrings(context.tree.childNames(path));
    }
  }
  writeMultiEnd(writer);
  return ErrorCode.ok;
};

function readCode(context: ReadContext, connection: Connection, record: ZnodeRecord | undefined): ErrorCode {
  if (record === undefined) return ErrorCode.noNode;
  return isForbidden(context, connection, record, Perms.read) ? ErrorCode.noAuth : ErrorCode.ok;
}
