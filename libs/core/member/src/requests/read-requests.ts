import { ErrorCode, OpCode } from '@corral/model';
import { MalformedRecordError, type RecordReader } from '@corral/wire';
import { SessionAdministration } from '../administration/session-administration.js';
import { auditRead } from '../audit/audit-requests.js';
import type { AuditTrail } from '../audit/audited-operations.js';
import { BackupReads } from '../backup/backup-reads.js';
import type { Connection } from '../connections/connection.js';
import { Surveys } from '../surveys/surveys.js';
import { UsageReads } from '../usage/usage-reads.js';
import type { ReadContext } from './read-handlers.js';
import { type Read, readTable } from './read-table.js';
import { beginReply, writeEmptyReply } from './replies.js';
import type { RequestContext } from './request-context.js';
import type { Turn } from './turn.js';

/** The xid that ZooKeeper answers every ping with. */
const PING_XID = -2;

/** Answers pings and reads from the applied tree. */
export class ReadRequests {
  readonly #context: ReadContext;
  readonly #turn: Turn;
  readonly #audit: AuditTrail | undefined;
  readonly #table: readonly (Read | undefined)[];
  readonly #backups: BackupReads | undefined;
  readonly #usage: UsageReads;
  readonly #surveys: Surveys;

  constructor({ decider, ports, sessions, statistics, tree, options, watchEvents }: RequestContext, turn: Turn) {
    this.#context = { tree, deliver: watchEvents.deliver, skipAcl: options.skipAcl, audit: ports.audit };
    this.#turn = turn;
    this.#audit = ports.audit;
    this.#backups = ports.backups && new BackupReads(ports.backups);
    this.#usage = new UsageReads(statistics.requestSamples, ports.backups, () => turn.nowMs);
    this.#surveys = new Surveys(
      { serverId: options.serverId, host: options.host, isLeader: decider !== undefined },
      () => turn.nowMs,
    );
    this.#table = readTable(new SessionAdministration(sessions), this.#usage, this.#surveys, this.#backups);
  }

  /** Frees what clients have asked for and no longer use. `nowMs` is monotonic. */
  tick(nowMs: number): void {
    this.#backups?.snapshots.tick(nowMs);
    this.#usage.snapshots.tick(nowMs);
    this.#surveys.tick(nowMs);
  }

  /** Whether the client reads something that only this member has open. */
  isBusyWith(connection: Connection): boolean {
    return this.#backups?.snapshots.has(connection) === true || this.#usage.snapshots.has(connection);
  }

  /** Frees what a closed connection had open. */
  forget(connection: Connection): void {
    this.#backups?.snapshots.forget(connection);
    this.#usage.snapshots.forget(connection);
  }

  /** Whether requests of this type are answered here. */
  includes(type: number): boolean {
    return type === OpCode.ping || this.#table[type] !== undefined;
  }

  /** Appends the reply to a request. The reader must be positioned at the body of that request. */
  answer(connection: Connection, reader: RecordReader, xid: number, type: number): void {
    this.#turn.noteRead();
    const writer = connection.channel.outgoing();
    const zxid = this.#context.tree.appliedZxid;
    const read = this.#table[type];
    if (read === undefined) {
      this.#turn.noteAnswer(connection, 'PING', PING_XID);
      writeEmptyReply(writer, PING_XID, zxid, ErrorCode.ok);
      return;
    }
    this.#turn.noteAnswer(connection, read.name, xid);
    if (read.bodiless) {
      const code = this.#run(read, connection, reader);
      writeEmptyReply(writer, xid, zxid, code);
      return;
    }
    const bodyAt = reader.offset;
    const at = beginReply(writer, xid, zxid, ErrorCode.ok);
    const code = this.#run(read, connection, reader);
    if (this.#audit !== undefined) auditRead(this.#audit, connection, { type, reader, bodyAt }, code);
    if (code === ErrorCode.ok) {
      writer.endFrame(at);
    } else {
      writer.truncate(at);
      writeEmptyReply(writer, xid, zxid, code);
    }
  }

  #run(read: Read, connection: Connection, reader: RecordReader): ErrorCode {
    try {
      return read.answer(this.#context, connection, reader, connection.channel.outgoing());
    } catch (error) {
      if (error instanceof MalformedRecordError) return ErrorCode.marshallingError;
      throw error;
    }
  }
}
