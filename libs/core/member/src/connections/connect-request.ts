import { ErrorCode, OpCode } from '@corral/model';
import { formatZxid, NO_SESSION, type SessionId, sessionIdOf } from '@corral/primitives';
import {
  MalformedRecordError,
  ProtocolViolationError,
  readConnectRequest,
  type RecordReader,
  writeConnectResponse,
} from '@corral/wire';
import { auditConnect } from '../audit/audit-requests.js';
import type { Authentication } from '../authentication/authentication.js';
import type { MemberOptions } from '../options.js';
import type { PendingRequest } from '../requests/pending-request.js';
import type { RequestContext } from '../requests/request-context.js';
import type { WriteRequests } from '../requests/write-requests.js';
import type { Connection } from './connection.js';

const NO_PASSWORD = Buffer.alloc(16);

/** The `echo` of a client that sent the read-only flag, and expects it in the response. Clients before ZooKeeper 3.4 do not. */
const KNOWS_READ_ONLY = 'knows the read-only flag';

type TimeoutOptions = Pick<MemberOptions, 'sessionTimeoutMsMin' | 'sessionTimeoutMsMax'>;

/** The session timeout that the client gets for the one that it requested. */
function negotiateTimeoutMs(requestedMs: number, options: TimeoutOptions): number {
  return Math.min(Math.max(requestedMs, options.sessionTimeoutMsMin), options.sessionTimeoutMsMax);
}

/** Answers the first frame of a connection: with a new session, with the client's own session, or that this session has expired. */
export class ConnectRequests {
  readonly #context: RequestContext;
  readonly #writes: WriteRequests;
  readonly #authentication: Authentication;

  constructor(context: RequestContext, writes: WriteRequests, authentication: Authentication) {
    this.#context = context;
    this.#writes = writes;
    this.#authentication = authentication;
  }

  /** @throws ProtocolViolationError when the connection must be closed. */
  handle(connection: Connection, reader: RecordReader): void {
    connection.phase = 'open';
    for (const identity of this.#authentication.identitiesOfCertificate(connection.channel)) {
      connection.addIdentity(identity);
    }
    this.#authentication.noteHolder(connection);
    try {
      this.#connect(connection, reader);
    } catch (error) {
      if (!(error instanceof MalformedRecordError)) throw error;
      throw new ProtocolViolationError('the first frame is not a connect request', { cause: error });
    }
  }

  #connect(connection: Connection, reader: RecordReader): void {
    const { member, options, tree } = this.#context;
    const { lastZxidSeen, password, readOnly, sessionId, timeoutMs } = readConnectRequest(reader);
    if (!member.hasQuorum && readOnly !== true) {
      this.#reject(connection, 'the client does not accept a read-only member');
      return;
    }
    // A resumed session would keep values that the tree no longer has, because no watch fires for a znode that has become older.
    const hasSeenLostHistory = sessionId !== 0n && member.hasSkipped?.(lastZxidSeen) === true;
    if (lastZxidSeen > tree.appliedZxid && !hasSeenLostHistory) {
      throw new ProtocolViolationError(
        `the client has seen zxid ${formatZxid(lastZxidSeen)}, this member has only ${formatZxid(tree.appliedZxid)}; ` +
          'the client must try another member',
      );
    }
    const grantedMs = negotiateTimeoutMs(timeoutMs, options);
    const echo = readOnly === undefined ? null : KNOWS_READ_ONLY;
    const pending = this.#writes.newPending(connection, 0, OpCode.createSession, ErrorCode.ok, echo);
    if (hasSeenLostHistory) this.#respondExpired(connection, pending);
    else if (sessionId === 0n) this.#create(connection, grantedMs, pending);
    else this.#reattach(connection, sessionIdOf(sessionId), password ?? Buffer.alloc(0), grantedMs, pending);
  }

  #create(connection: Connection, timeoutMs: number, pending: PendingRequest): void {
    const { member, sessions } = this.#context;
    if (member.failure !== undefined) {
      throw new ProtocolViolationError('no new session: this member is read-only', { cause: member.failure });
    }
    this.#await(connection);
    sessions.create(connection, timeoutMs, pending);
  }

  /** The response waits, and so do the client's next requests. */
  #await(connection: Connection): void {
    connection.phase = 'connecting';
    connection.writesProposed += 1;
  }

  #reattach(
    connection: Connection,
    id: SessionId,
    password: Uint8Array,
    timeoutMs: number,
    pending: PendingRequest,
  ): void {
    const { decider, member, ports, sessions } = this.#context;
    ports.metrics?.sessionRevalidated('member');
    const result = sessions.reattach(connection, { id, password, timeoutMs }, pending);
    if (result === 'later') {
      this.#await(connection);
    } else if (result === 'elsewhere') {
      this.#reject(connection, 'only members with a quorum know its session');
    } else if (result) {
      this.#respond(connection, id, timeoutMs, pending);
    } else if (decider?.proposals.confirm === undefined) {
      this.#respondExpired(connection, pending);
    } else if (member.failure !== undefined) {
      this.#reject(connection, 'only the next leader knows whether its session has expired');
    } else {
      // A newer leader may have opened the session. Only a quorum can confirm that there is none.
      this.#await(connection);
      const refused = { ...pending, refusal: ErrorCode.sessionExpired };
      decider.proposals.confirm(refused, NO_SESSION, ports.clock.wallClockMs());
    }
  }

  /** Completes a connect request that had to wait. */
  answer(connection: Connection, pending: PendingRequest): void {
    const { session } = connection;
    if (session === undefined || pending.refusal !== ErrorCode.ok) {
      this.#respondExpired(connection, pending);
      return;
    }
    this.#respond(connection, session.id, session.timeoutMs, pending);
    connection.lastOperation = 'SESS';
    connection.writesAnswered += 1;
    connection.phase = 'open';
  }

  #respondExpired(connection: Connection, pending: PendingRequest): void {
    this.#respond(connection, undefined, 0, pending);
    this.#context.member.closeConnection(connection);
  }

  /** Closes the connection without a response, so that the client tries another member. */
  #reject(connection: Connection, reason: string): void {
    const { member, ports } = this.#context;
    ports.logger('debug', 'rejected client', { client: connection.channel.remoteAddress, reason });
    member.closeConnection(connection);
  }

  /** Without an id the response says that the session has expired. */
  #respond(connection: Connection, id: SessionId | undefined, timeoutMs: number, pending: PendingRequest): void {
    const { member, ports } = this.#context;
    if (ports.audit !== undefined) auditConnect(ports.audit, connection, pending, id);
    connection.hasGuessablePassword = ports.passwords.areGuessable === true;
    const writer = connection.channel.outgoing();
    const at = writer.beginFrame();
    writeConnectResponse(writer, {
      protocolVersion: 0,
      timeoutMs,
      sessionId: id ?? 0n,
      password: id === undefined ? NO_PASSWORD : ports.passwords.issue(id),
      readOnly: pending.echo === KNOWS_READ_ONLY ? !member.hasQuorum : undefined,
    });
    writer.endFrame(at);
  }
}
