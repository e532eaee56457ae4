import { ErrorCode, type Identity, OpCode, type Transaction, type TransactionHeader } from '@corral/model';
import { type AuditEvent, formatSessionId, formatZxid, NO_SESSION, type SessionId } from '@corral/primitives';
import type { RecordReader } from '@corral/wire';
import type { Connection } from '../connections/connection.js';
import type { PendingRequest } from '../requests/pending-request.js';
import {
  type AuditedOperation,
  type AuditTrail,
  operationName,
  operationOfChange,
  operationsOf,
} from './audited-operations.js';

const errorNames = new Map<number, string>(Object.entries(ErrorCode).map(([name, code]) => [code, name]));

/** Reports a write that is done or refused: each member those of its own clients, and the leader what it does by itself. */
export function auditWrite({ record }: AuditTrail, pending: PendingRequest): void {
  const { cause, connection, refusal, transaction, type } = pending;
  if ((connection === undefined && cause === undefined) || type === OpCode.sync || type === OpCode.createSession)
    return;
  const caller = callerOf(connection, transaction);
  if (refusal !== ErrorCode.ok) {
    const operations = pending.operations ?? [{ operation: operationName(type) ?? String(type), path: undefined }];
    operations.forEach((operation, at) => {
      const code = typeof refusal === 'number' ? refusal : (refusal[at] ?? ErrorCode.ok);
      const error = code === ErrorCode.ok ? 'rolledBack' : nameOf(code);
      record(eventOf(caller, operation, error, cause));
    });
    return;
  }
  if (transaction === undefined || isRenewal(transaction)) return;
  for (const operation of effectsOf(transaction)) {
    const isOwnDelete = operation.operation === 'delete' && transaction.change.type === OpCode.closeSession;
    const reason = cause ?? (isOwnDelete ? 'sessionClosed' : undefined);
    record(eventOf(caller, operation, undefined, reason, transaction.header));
  }
}

/** A platform renews the lease of a grant every few seconds, by touching the holder's znode and the lease's record. That changes nothing. */
function isRenewal({ change }: Transaction): boolean {
  const last = change.type === OpCode.multi && change.changes.length === 2 ? change.changes[1] : undefined;
  return last?.type === OpCode.setData && last.path.startsWith('/corral/leases/');
}

function effectsOf({ change }: Transaction): AuditedOperation[] {
  switch (change.type) {
    case OpCode.multi:
      return change.changes.map(operationOfChange);
    case OpCode.createSession:
      return [];
    case OpCode.closeSession: {
      const deletes = (change.paths ?? []).map((path) => ({ operation: 'delete', path }));
      return [{ operation: 'closeSession', path: undefined }, ...deletes];
    }
    default:
      return [operationOfChange(change)];
  }
}

/** Reports that a client has got a new session, or its own one back, or that the session has expired or the password is wrong. */
export function auditConnect(
  { record }: AuditTrail,
  connection: Connection,
  pending: PendingRequest,
  id?: SessionId,
): void {
  const operation = pending.transaction?.change.type === OpCode.createSession ? 'createSession' : 'attachSession';
  const outcome = outcomeOf(id === undefined ? ErrorCode.sessionExpired : ErrorCode.ok);
  record({ ...callerOf(connection, undefined), operation, ...outcome });
}

/** Reports an attempt to authenticate. `login` is who the client claims to be: `digest:alice`. */
export function auditLogin({ record }: AuditTrail, connection: Connection, login: string, code: ErrorCode): void {
  record({ ...callerOf(connection, undefined), operation: 'auth', login, ...outcomeOf(code) });
}

/** A read that is answered, and where its body begins. */
export interface AnsweredRead {
  readonly type: number;
  readonly reader: RecordReader;
  readonly bodyAt: number;
}

/** Reports a read that is refused, and others if they are wanted. */
export function auditRead(trail: AuditTrail, connection: Connection, read: AnsweredRead, code: ErrorCode): void {
  const { type, reader, bodyAt } = read;
  if (!(trail.includesReads || code === ErrorCode.noAuth) || operationName(type) === undefined) return;
  reader.offset = bodyAt;
  for (const operation of operationsOf(type, reader)) auditOperation(trail, connection, operation, code);
}

/** Reports one operation that needs no transaction. */
export function auditOperation(
  { record }: AuditTrail,
  connection: Connection,
  operation: AuditedOperation,
  code: ErrorCode,
): void {
  const error = code === ErrorCode.ok ? undefined : nameOf(code);
  record(eventOf(callerOf(connection, undefined), operation, error, undefined));
}

/** Written out, because copying the properties of objects takes four times as long. */
function eventOf(
  { address, port, principals, session }: Caller,
  { operation, path }: AuditedOperation,
  error: string | undefined,
  cause: string | undefined,
  header?: TransactionHeader,
): AuditEvent {
  const result = error === undefined ? 'success' : 'failure';
  const zxid = header && formatZxid(header.zxid);
  return { port, principals, address, session, xid: header?.cxid, zxid, operation, path, result, error, cause };
}

type Caller = Pick<AuditEvent, 'port' | 'principals' | 'address' | 'session'>;

function callerOf(connection: Connection | undefined, transaction: Transaction | undefined): Caller {
  const id = transaction?.header.sessionId ?? connection?.sessionId ?? NO_SESSION;
  if (connection === undefined) return { port: 'member', principals: [], session: textOf(id) };
  const { channel, identities } = connection;
  const known = callers.get(connection);
  if (known?.identities === identities && known.id === id) return known.caller;
  const principals = principalsOf(identities);
  const caller = { port: 'zookeeper', principals, address: channel.remoteAddress, session: textOf(id) };
  callers.set(connection, { identities, id, caller });
  return caller;
}

/** The caller of a connection's latest event: most connections log in once and then write a lot. */
const callers = new WeakMap<
  Connection,
  { readonly identities: readonly Identity[]; readonly id: SessionId; readonly caller: Caller }
>();

function textOf(id: SessionId): string | undefined {
  return id === NO_SESSION ? undefined : formatSessionId(id);
}

/** Without addresses, and digests without their hashes. */
function principalsOf(identities: readonly Identity[]): string[] {
  return identities
    .filter(({ scheme }) => scheme !== 'ip')
    .map(({ scheme, id }) => `${scheme}:${scheme === 'digest' ? id.replace(/:.*/u, '') : id}`);
}

function outcomeOf(code: ErrorCode): Pick<AuditEvent, 'result' | 'error'> {
  return code === ErrorCode.ok ? { result: 'success' } : { result: 'failure', error: nameOf(code) };
}

function nameOf(code: ErrorCode): string {
  return errorNames.get(code) ?? String(code);
}
