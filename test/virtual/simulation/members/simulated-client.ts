import { formatSessionId, NO_SESSION, type ServerId, type SessionId, sessionIdOf, type Zxid } from '@corral/primitives';
import { ErrorCode } from '@corral/model';
import { FrameSplitter, readConnectResponse, RecordReader } from '@corral/wire';
import type { AnswersChecker, SentRequest } from '../checkers/answers.js';
import { InvariantViolationError } from '../checkers/invariant-violation.js';
import type { ReferenceTree } from '../checkers/reference-tree.js';
import type { SessionsChecker } from '../checkers/sessions.js';
import { WatchesChecker } from '../checkers/watches.js';
import type { Connection, Network } from '../environment/network.js';
import type { Prng } from '../../../harness/prng.js';
import type { Timeline } from '../environment/timeline.js';
import type { Trace } from '../environment/trace.js';
import { type Answer, connectFrame, readBody, type Request, requestFrame, xidOf } from './requests.js';

const FRAME_BYTES_MAX = 1024 * 1024;
const EVENT_XID = -1;
const NO_PASSWORD = Buffer.alloc(16);
/** Without faults each request is answered, or its connection closed, within this time. It includes elections. */
const SILENCE_MS_MAX = 3_000;

/** A member as clients see it. */
export interface ServingMember {
  readonly serverId: ServerId;
  readonly isUp: boolean;
  acceptClient(connection: Connection<Buffer>): void;
}

export interface ClientPorts {
  readonly name: string;
  /** Its network address; those of members are smaller. */
  readonly address: ServerId;
  readonly timeoutMs: number;
  readonly members: readonly ServingMember[];
  readonly timeline: Timeline;
  readonly prng: Prng;
  readonly trace: Trace;
  readonly network: Network<Buffer>;
  readonly tree: ReferenceTree;
  readonly answers: AnswersChecker;
  readonly sessions: SessionsChecker;
  /** The session is established or resumed, and no request is pending. */
  readonly ready: () => void;
  /** In a run without faults every connection lasts until the client leaves it. */
  readonly losesNoConnection: boolean;
  /** An answer has arrived; `isIdle` if no other request is pending. */
  readonly answered: (asked: SentRequest, answer: Answer, isIdle: boolean) => void;
}

/** One connection of the client. */
interface Attachment {
  readonly connection: Connection<Buffer>;
  readonly splitter: FrameSplitter;
  readonly sent: SentRequest[];
  hasSession: boolean;
  heardAtMs: number;
  /** When the oldest pending request was sent, the connect request included. */
  waitingSinceMs: number;
}

/**
 * A client on the wire protocol. Every answer and event is checked as it arrives. Like a client library it pings, abandons an unresponsive member,
 * reconnects with session, password and watches, and starts a new session when the old one has
 * expired.
 */
export class SimulatedClient {
  readonly name: string;
  readonly watches: WatchesChecker;
  readonly #ports: ClientPorts;
  readonly #reader = new RecordReader();
  #attachment: Attachment | undefined;
  #sessionId = NO_SESSION;
  #password: Buffer = NO_PASSWORD;
  #lastZxid = 0 as Zxid;
  #xid = 0;
  #isLeaving = false;
  #isDead = false;
  #trustsMembersSinceMs = Infinity;

  constructor(ports: ClientPorts) {
    this.#ports = ports;
    this.name = ports.name;
    this.watches = new WatchesChecker(ports.name, ports.tree);
  }

  get sessionId(): SessionId {
    return this.#sessionId;
  }

  /** Whether it can send requests, and is not closing its session. */
  get isReady(): boolean {
    return this.#attachment?.hasSession === true && !this.#isLeaving;
  }

  get outstanding(): number {
    return this.#attachment?.sent.length ?? 0;
  }

  start(): void {
    this.#connect();
    this.#pingLater();
  }

  /** From now on it never abandons a member, and reports an unanswered request as a violation. */
  expectAnswers(): void {
    this.#trustsMembersSinceMs = this.#ports.timeline.nowMs;
  }

  /* Connections. */

  #connect(): void {
    if (this.#isDead) return;
    const { address, members, network, prng, timeline } = this.#ports;
    const member = prng.pick(members);
    timeline.after(network.delayMs() * 2, () => {
      if (this.#isDead || this.#attachment !== undefined) return;
      if (!member.isUp) {
        this.#connectLater();
        return;
      }
      const connection = network.open(address, member.serverId);
      const attachment = {
        connection,
        splitter: new FrameSplitter(FRAME_BYTES_MAX),
        sent: [],
        hasSession: false,
        heardAtMs: timeline.nowMs,
        waitingSinceMs: timeline.nowMs,
      };
      this.#attachment = attachment;
      connection.endpoints.set(address, {
        onMessage: (_connection, bytes) => {
          if (this.#attachment === attachment) this.#received(attachment, bytes);
        },
        onClosed: () => {
          if (this.#attachment === attachment) this.#closed(attachment);
        },
      });
      member.acceptClient(connection);
      this.#connected(connection);
    });
  }

  #connectLater(): void {
    this.#ports.timeline.after(this.#ports.prng.between(10, 150), () => {
      this.#connect();
    });
  }

  #connected(connection: Connection<Buffer>): void {
    const { timeoutMs } = this.#ports;
    this.#trace(() => `greets ${String(connection.accepter)} with session ${formatSessionId(this.#sessionId)}`);
    this.#write(
      connectFrame({ lastZxidSeen: this.#lastZxid, timeoutMs, sessionId: this.#sessionId, password: this.#password }),
    );
  }

  #closed({ connection, hasSession }: Attachment): void {
    if (this.#ports.losesNoConnection && hasSession)
      throw new InvariantViolationError('KeptClients', `member ${String(connection.accepter)} closes ${this.name}`);
    this.#lost('it was closed');
  }

  /** The connection is lost. Its pending requests may or may not be executed. */
  #lost(why: string): void {
    this.#trace(() => `has lost its connection: ${why}`);
    this.#attachment = undefined;
    if (this.#isLeaving) this.#forgetSession();
    this.#connectLater();
  }

  /** Moves to another member, with or without closing the old connection. */
  move(): void {
    const attachment = this.#attachment;
    if (attachment === undefined) return;
    this.#leaveConnection(attachment, this.#ports.prng.chance(0.5));
    this.#lost('the client moves');
  }

  #leaveConnection({ connection }: Attachment, tells: boolean): void {
    const { address, network } = this.#ports;
    if (tells) network.close(connection, address);
    else connection.endpoints.delete(address);
  }

  /** Crashes for good. */
  vanish(): void {
    this.#trace(() => 'dies');
    this.#isDead = true;
    if (this.#attachment !== undefined) this.#leaveConnection(this.#attachment, this.#ports.prng.chance(0.5));
    this.#attachment = undefined;
  }

  #forgetSession(): void {
    this.#sessionId = NO_SESSION;
    this.#password = NO_PASSWORD;
    this.#isLeaving = false;
    this.#xid = 0;
    this.watches.clear();
  }

  /* Sending. */

  #pingLater(): void {
    const { timeline, timeoutMs } = this.#ports;
    timeline.after(timeoutMs / 4, () => {
      if (this.#isDead) return;
      const attachment = this.#attachment;
      if (attachment !== undefined && this.#isSilent(attachment)) {
        this.#leaveConnection(attachment, true);
        this.#lost('the member is silent');
      } else if (this.isReady) this.send({ kind: 'ping' });
      this.#pingLater();
    });
  }

  /** Whether to abandon the member. A client cannot tell a slow member from a crashed one; after the last fault no member is crashed. */
  #isSilent({ sent, connection, heardAtMs, hasSession, waitingSinceMs }: Attachment): boolean {
    const { timeline, timeoutMs } = this.#ports;
    if (this.#trustsMembersSinceMs === Infinity) return timeline.nowMs - heardAtMs > timeoutMs * 0.7;
    const silentForMs = timeline.nowMs - Math.max(waitingSinceMs, this.#trustsMembersSinceMs);
    if ((hasSession && sent.length === 0) || silentForMs < SILENCE_MS_MAX) return false;
    const request = hasSession ? JSON.stringify(sent[0]?.request) : 'a handshake';
    throw new InvariantViolationError(
      'Silence',
      `member ${String(connection.accepter)} does not answer ${request} of ${this.name}`,
    );
  }

  send(request: Request): void {
    const attachment = this.#attachment;
    if (attachment === undefined) return;
    const xid = xidOf(request, () => (this.#xid += 1));
    const { answers, sessions } = this.#ports;
    if (request.kind === 'closeSession') {
      this.#isLeaving = true;
      sessions.leaving(this.#sessionId);
    }
    if (attachment.sent.length === 0) attachment.waitingSinceMs = this.#ports.timeline.nowMs;
    attachment.sent.push({
      client: this.name,
      sessionId: this.#sessionId,
      xid,
      request,
      seenByAnybody: answers.seenByAnybody,
    });
    this.#trace(() => `asks ${String(xid)} ${JSON.stringify(request)}`);
    this.#write(requestFrame(xid, request));
  }

  #write(bytes: Buffer): void {
    if (this.#attachment !== undefined)
      this.#ports.network.send(this.#attachment.connection, this.#ports.address, bytes);
  }

  /* Receiving. */

  /** Whether this is its current connection, with an established session. */
  isAttachedOver(connection: Connection<Buffer>): boolean {
    return this.#attachment?.connection === connection && this.#attachment.hasSession;
  }

  #received(attachment: Attachment, bytes: Buffer): void {
    attachment.heardAtMs = this.#ports.timeline.nowMs;
    attachment.splitter.push(bytes, (buffer, start, end) => {
      if (this.#attachment !== attachment) return;
      const reader = this.#reader.reset(Buffer.from(buffer.subarray(start, end)), 0, end - start);
      if (attachment.hasSession) this.#take(attachment, reader);
      else this.#greeted(attachment, reader);
    });
  }

  #greeted(attachment: Attachment, reader: RecordReader): void {
    const { sessionId, password, readOnly, timeoutMs } = readConnectResponse(reader);
    if (readOnly === true)
      throw new InvariantViolationError('ReadOnly', `${this.name} did not ask for a read-only member`);
    if (timeoutMs === 0) {
      this.#trace(() => 'hears that its session is over');
      this.#ports.sessions.refused(this.name, this.#sessionId);
      this.#leaveConnection(attachment, true);
      this.#forgetSession();
      this.#lost('the session is over');
      return;
    }
    const id = sessionIdOf(sessionId);
    this.#trace(() => `has session ${formatSessionId(id)}`);
    if (this.#sessionId !== NO_SESSION && id !== this.#sessionId) {
      throw new InvariantViolationError('Session', `${this.name} gets another session than it asked for`);
    }
    this.#sessionId = id;
    this.#password = Buffer.from(password);
    attachment.hasSession = true;
    this.watches.resetting(false);
    if (this.watches.count > 0) this.#resetWatches();
    this.#ports.ready();
  }

  #resetWatches(): void {
    this.watches.resetting(true);
    this.send({
      kind: 'setWatches',
      relativeZxid: this.#lastZxid,
      dataWatches: this.watches.paths('data'),
      existWatches: this.watches.paths('exist'),
      childWatches: this.watches.paths('child'),
    });
  }

  #take(attachment: Attachment, reader: RecordReader): void {
    const xid = reader.readInt();
    const zxid = reader.readLong() as Zxid;
    const code = reader.readInt();
    if (xid === EVENT_XID) {
      const type = reader.readInt();
      reader.readInt();
      const path = reader.readString() ?? '';
      this.#trace(() => `hears of event ${String(type)} on ${path}`);
      this.watches.event(type, path);
      return;
    }
    const asked = attachment.sent.shift();
    attachment.waitingSinceMs = this.#ports.timeline.nowMs;
    if (asked === undefined)
      throw new InvariantViolationError('Order', `${this.name} is answered ${String(xid)} unasked`);
    const body = code === ErrorCode.ok && xid === asked.xid ? readBody(asked.request.kind, reader) : undefined;
    const answer = { xid, zxid, code, body };
    this.#trace(() => `is answered ${String(xid)} at ${zxid.toString(16)}: ${String(code)}`);
    this.#check(asked, answer);
    if (asked.request.kind === 'closeSession') {
      this.#leaveConnection(attachment, true);
      this.#lost('its session is closed');
      return;
    }
    this.#ports.answered(asked, answer, attachment.sent.length === 0);
  }

  #check(asked: SentRequest, answer: Answer): void {
    const { request } = asked;
    this.#ports.answers.answered(asked, answer, this.#lastZxid);
    this.#lastZxid = answer.zxid;
    if (request.kind === 'setWatches') this.watches.reset(answer.zxid);
    else this.watches.shows(answer.zxid);
    if (!('watch' in request) || !request.watch) return;
    const { path } = request;
    if (answer.code === ErrorCode.ok)
      this.watches.set(request.kind === 'getChildren2' ? 'child' : 'data', path, answer.zxid);
    else if (request.kind === 'exists') this.watches.set('exist', path, answer.zxid);
  }

  #trace(line: () => string): void {
    this.#ports.trace.add(() => `${this.name} ${line()}`);
  }
}
