import { type Acl, ErrorCode, type Identity, Perms } from '@corral/model';
import { type Zxid, ZXID_ZERO } from '@corral/primitives';
import {
  readReadLogRequest,
  readReadSnapshotRequest,
  type RecordWriter,
  writeReadSnapshotResponse,
} from '@corral/wire';
import { permits, SUPER_SCHEME } from '@corral/znode';
import { auditOperation } from '../audit/audit-requests.js';
import type { Connection } from '../connections/connection.js';
import type { ReadContext, ReadHandler } from '../requests/read-handlers.js';
import type { BackupSnapshot, BackupSource } from './backup-source.js';

/** A reply ends with the transaction that reaches this. */
const LOG_REPLY_BYTES = 256 * 1024;

interface OpenSnapshot {
  readonly snapshot: BackupSnapshot;
  readonly pieces: Iterator<Buffer>;
  /** The tree has znodes that the client may not read. */
  isForbidden: boolean;
}

/**
 * Answers the requests of backups. A client gets a snapshot if it may read every znode in it and every ACL, and the log only with the rights of a superuser:
 * the log also has what was deleted or protected since.
 */
export class BackupReads {
  readonly #source: BackupSource;
  readonly snapshots = new ClientSnapshots<OpenSnapshot>();
  /** Connections whose reading of the log is in the audit log. */
  readonly #audited = new WeakSet<Connection>();

  constructor(source: BackupSource) {
    this.#source = source;
  }

  readonly answerSnapshot: ReadHandler = (context, connection, reader, writer) => {
    if (readReadSnapshotRequest(reader).begins) {
      const open = (): OpenSnapshot => this.#begin(isSuper(context, connection), connection.identities);
      if (!this.snapshots.begin(connection, open)) return ErrorCode.throttledOp;
      auditBackup(context, connection, ErrorCode.ok);
    }
    const open = this.snapshots.continue(connection);
    if (open === undefined) return ErrorCode.badArguments;
    const next = open.pieces.next();
    if (open.isForbidden) {
      this.snapshots.forget(connection);
      auditBackup(context, connection, ErrorCode.noAuth);
      return ErrorCode.noAuth;
    }
    const piece = next.done === true ? null : next.value;
    writeReadSnapshotResponse(writer, { zxid: open.snapshot.zxid, piece });
    if (piece === null) this.snapshots.forget(connection);
    return ErrorCode.ok;
  };

  #begin(seesAll: boolean, identities: readonly Identity[]): OpenSnapshot {
    const snapshot = this.#source.openSnapshot();
    const pieces = snapshot.pieces('file', (acl) => {
      if (!seesAll && !isVisible(acl, identities)) open.isForbidden = true;
    });
    const open: OpenSnapshot = {
      snapshot,
      pieces: pieces[Symbol.iterator](),
      isForbidden: false,
    };
    return open;
  }

  readonly answerLog: ReadHandler = (context, connection, reader, writer) => {
    const { after } = readReadLogRequest(reader);
    const code = isSuper(context, connection) ? ErrorCode.ok : ErrorCode.noAuth;
    if (code !== ErrorCode.ok || !this.#audited.has(connection)) auditBackup(context, connection, code);
    this.#audited.add(connection);
    if (code === ErrorCode.ok) this.#writeLog(writer, after, context.tree.appliedZxid);
    return code;
  };

  /** Only what is applied is committed for certain. */
  #writeLog(writer: RecordWriter, after: Zxid, appliedZxid: Zxid): void {
    if (after < this.#startZxid(appliedZxid)) {
      writer.writeInt(-1);
      return;
    }
    const at = writer.length;
    writer.writeInt(0);
    let count = 0;
    for (const { bytes, zxid } of this.#source.readLog(after)) {
      if (zxid > appliedZxid) break;
      writer.writeBuffer(bytes);
      count += 1;
      if (writer.length - at >= LOG_REPLY_BYTES) break;
    }
    writer.buffer.writeInt32BE(count, at);
  }

  /** The transaction before the log's first one. */
  #startZxid(appliedZxid: Zxid): Zxid {
    for (const { zxid } of this.#source.readLog(ZXID_ZERO)) return Math.min(zxid - 1, appliedZxid) as Zxid;
    return appliedZxid;
  }
}

function isSuper({ skipAcl }: ReadContext, { identities }: Connection): boolean {
  return skipAcl || identities.some(({ scheme }) => scheme === SUPER_SCHEME);
}

/** Whether a client may read the znodes with this ACL, and the ACL with the hashes of its passwords. */
function isVisible(acl: readonly Acl[], identities: readonly Identity[]): boolean {
  if (!permits(acl, Perms.read, identities)) return false;
  return permits(acl, Perms.admin, identities) || !acl.some(({ scheme }) => scheme === 'digest');
}

function auditBackup({ audit }: ReadContext, connection: Connection, code: ErrorCode): void {
  if (audit !== undefined) auditOperation(audit, connection, { operation: 'backup', path: '/' }, code);
}

/** Each open snapshot keeps pages of the tree's file from being used again. */
const OPEN_MAX = 4;
/** A client that has not asked for the next piece in this time has gone, and its snapshot is closed. */
const IDLE_MS_MAX = 60_000;

/** The snapshots that clients read piece by piece, one for each connection. */
export class ClientSnapshots<Reading extends { readonly snapshot: BackupSnapshot }> {
  readonly #open = new Map<Connection, { readonly reading: Reading; usedAtMs: number }>();
  #nowMs = 0;

  /** Opens a snapshot in the place of the one before. Answers false if too many clients have one. */
  begin(connection: Connection, open: () => Reading): boolean {
    this.forget(connection);
    if (this.#open.size >= OPEN_MAX) return false;
    this.#open.set(connection, { reading: open(), usedAtMs: this.#nowMs });
    return true;
  }

  /** What the client reads, to go on with it. */
  continue(connection: Connection): Reading | undefined {
    const open = this.#open.get(connection);
    if (open !== undefined) open.usedAtMs = this.#nowMs;
    return open?.reading;
  }

  has(connection: Connection): boolean {
    return this.#open.has(connection);
  }

  /** Closes the snapshots of clients that have stopped to read. `nowMs` is monotonic. */
  tick(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const [connection, { usedAtMs }] of this.#open) {
      if (nowMs - usedAtMs > IDLE_MS_MAX) this.forget(connection);
    }
  }

  /** Closes the snapshot of a connection, if it has one. */
  forget(connection: Connection): void {
    this.#open.get(connection)?.reading.snapshot.close();
    this.#open.delete(connection);
  }
}
