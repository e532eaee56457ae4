import { ErrorCode, OpCode } from '@corral/model';
import type { Authentication } from '../authentication/authentication.js';
import type { AuthenticationOptions } from '../authentication/options.js';
import type { Connection, Frame } from '../connections/connection.js';
import type { MemberOptions } from '../options.js';
import type { RequestContext } from './request-context.js';
import type { Turn } from './turn.js';

/** Revoked roles are accepted no longer than this. */
const ROLES_CHECK_INTERVAL_MS = 1000;

/** Rejects requests of clients that have not proved a required identity, or whose roles were revoked. */
export class Admission {
  readonly #authentication: Authentication;
  readonly #requiredSchemes: readonly string[];
  readonly #turn: Turn;

  /** Undefined when no identity is required and there are no roles. */
  static of(options: AuthenticationOptions, authentication: Authentication, turn: Turn): Admission | undefined {
    const { requiredSchemes, tokenHolders } = options;
    if (requiredSchemes.length === 0 && tokenHolders === undefined) return undefined;
    return new Admission(requiredSchemes, authentication, turn);
  }

  private constructor(requiredSchemes: readonly string[], authentication: Authentication, turn: Turn) {
    this.#turn = turn;
    this.#authentication = authentication;
    this.#requiredSchemes = requiredSchemes;
  }

  /** The error after which the connection is closed, or ok. */
  check(connection: Connection, type: number): ErrorCode {
    if (this.#requiredSchemes.length > 0 && !this.#isAuthenticated(connection, type))
      return ErrorCode.sessionClosedRequireSaslAuth;
    if (connection.tokenHolders !== undefined && this.#hasRevokedRoles(connection)) return ErrorCode.authFailed;
    return ErrorCode.ok;
  }

  /** Whether the client has an identity of a required scheme, or is about to prove one. */
  #isAuthenticated({ identities }: Connection, type: number): boolean {
    if (type === OpCode.auth || type === OpCode.sasl) return true;
    return identities.some(({ scheme }) => this.#requiredSchemes.includes(scheme));
  }

  #hasRevokedRoles(connection: Connection): boolean {
    const { nowMs } = this.#turn;
    if (nowMs - connection.rolesCheckedAtMs < ROLES_CHECK_INTERVAL_MS) return false;
    connection.rolesCheckedAtMs = nowMs;
    return !this.#authentication.hasValidRoles(connection);
  }
}

type AllowanceOptions = Pick<MemberOptions, 'requestsPerSecondMax' | 'bytesPerSecondMax'>;

/** What one caller may still ask for. Both are refilled all the time, up to one second's worth, and can be overdrawn once. */
interface Allowance {
  requests: number;
  bytes: number;
  refilledAtMs: number;
}

/** Callers that ask for nothing are forgotten from this number on. */
const CALLERS_MAX = 10_000;

/**
 * Limits the requests and bytes of each caller at this member, so that one cannot slow down all others. All connections with the same identity share an
 * allowance; a client without one has the allowance of its session.
 */
export class Allowances {
  readonly #options: AllowanceOptions;
  readonly #byCaller = new Map<unknown, Allowance>();

  /** Undefined when there is no limit. */
  static of(options: AllowanceOptions): Allowances | undefined {
    return options.requestsPerSecondMax + options.bytesPerSecondMax > 0 ? new Allowances(options) : undefined;
  }

  private constructor(options: AllowanceOptions) {
    this.#options = options;
  }

  /** Takes a request from the caller's allowance. False: it has to be refused, and counts for nothing. */
  take(connection: Connection, type: number, sizeBytes: number, nowMs: number): boolean {
    if (isExempt(type)) return true;
    const allowance = this.#refilled(callerOf(connection), nowMs);
    const { bytesPerSecondMax, requestsPerSecondMax } = this.#options;
    const isOver =
      (requestsPerSecondMax > 0 && allowance.requests < 1) || (bytesPerSecondMax > 0 && allowance.bytes <= 0);
    if (isOver) return false;
    allowance.requests -= 1;
    allowance.bytes -= sizeBytes;
    return true;
  }

  /** Takes the bytes of an answer, which are known only afterwards. */
  spend(connection: Connection, sizeBytes: number): void {
    const allowance = this.#byCaller.get(callerOf(connection));
    if (allowance !== undefined) allowance.bytes -= sizeBytes;
  }

  #refilled(caller: unknown, nowMs: number): Allowance {
    const { bytesPerSecondMax, requestsPerSecondMax } = this.#options;
    const known = this.#byCaller.get(caller);
    if (known === undefined) {
      if (this.#byCaller.size >= CALLERS_MAX) this.#forgetIdle(nowMs);
      const full = { requests: requestsPerSecondMax, bytes: bytesPerSecondMax, refilledAtMs: nowMs };
      this.#byCaller.set(caller, full);
      return full;
    }
    const seconds = (nowMs - known.refilledAtMs) / 1000;
    known.requests = Math.min(requestsPerSecondMax, known.requests + seconds * requestsPerSecondMax);
    known.bytes = Math.min(bytesPerSecondMax, known.bytes + seconds * bytesPerSecondMax);
    known.refilledAtMs = nowMs;
    return known;
  }

  #forgetIdle(nowMs: number): void {
    for (const [caller, { refilledAtMs }] of this.#byCaller) {
      if (nowMs - refilledAtMs > 60_000) this.#byCaller.delete(caller);
    }
  }
}

/** What keeps a session alive, brings it back or ends it is never refused. */
function isExempt(type: number): boolean {
  switch (type) {
    case OpCode.ping:
    case OpCode.auth:
    case OpCode.sasl:
    case OpCode.setWatches:
    case OpCode.setWatches2:
    case OpCode.closeSession:
      return true;
    default:
      return false;
  }
}

function callerOf({ identities, sessionId }: Connection): unknown {
  // The first identity is the address; those of super and of roles are shared by many.
  const named = identities.find(({ scheme }) => scheme !== 'ip' && scheme !== 'super' && scheme !== 'role');
  return named === undefined ? sessionId : `${named.scheme}:${named.id}`;
}

/** Whether a request of this type sets a watch; its body ends before `end`. */
export function setsWatch(type: number, buffer: Buffer, end: number): boolean {
  switch (type) {
    case OpCode.addWatch:
      return true;
    case OpCode.exists:
    case OpCode.getData:
    case OpCode.getChildren:
    case OpCode.getChildren2:
      return buffer[end - 1] !== 0;
    default:
      return false;
  }
}

/**
 * With this many times a connection's limit of requests pending, the member is flooded, and each connection gets only a small window of writes. Otherwise a few hundred
 * connections could queue seconds of work ahead of other sessions' pings, and ahead of the members' own.
 */
const FLOODED_FACTOR = 4;
const FLOODED_WINDOW = 16;
const NONE: readonly Connection[] = [];

/** Pauses connections, so that what waits for an answer is bounded. */
export class Backpressure {
  readonly #context: Pick<RequestContext, 'options' | 'pendingRequests' | 'statistics'>;
  readonly #paused = new Set<Connection>();
  /** Each has writes in flight, so another batch will end and release it. */
  readonly #overWindow = new Set<Connection>();

  constructor(context: RequestContext) {
    this.#context = context;
  }

  /** Pauses a connection with too many unanswered requests, or one that writes while too many bytes are outstanding. */
  throttle(connection: Connection): void {
    const { statistics, options, pendingRequests } = this.#context;
    const { size, sizeBytes } = pendingRequests;
    if (size > statistics.outstandingRequestsMax) statistics.outstandingRequestsMax = size;
    const hasTooMany = connection.outstandingRequests > options.outstandingRequestsMax;
    const addsToFullQueue = connection.writesInFlight > 0 && sizeBytes > options.outstandingBytesMax;
    if (connection.paused || connection.closed || !(hasTooMany || addsToFullQueue)) return;
    connection.paused = true;
    this.#paused.add(connection);
    connection.channel.pauseReading();
  }

  unthrottle(connection: Connection): void {
    const { options, pendingRequests } = this.#context;
    if (!connection.paused || connection.outstandingRequests > options.outstandingRequestsMax / 2) return;
    if (connection.heldFrames.length > 0 || pendingRequests.sizeBytes > options.outstandingBytesMax / 2) return;
    this.#paused.delete(connection);
    this.resume(connection);
  }

  /** Answers have left. */
  unthrottleAll(): void {
    for (const connection of this.#paused) this.unthrottle(connection);
  }

  isOverWindow({ writesInFlight }: Connection): boolean {
    if (writesInFlight < FLOODED_WINDOW) return false;
    const { options, pendingRequests } = this.#context;
    return pendingRequests.size >= FLOODED_FACTOR * options.outstandingRequestsMax;
  }

  /** Keeps a write until the connection's window has room. */
  holdForWindow(connection: Connection, frame: Frame): void {
    this.hold(connection, frame);
    this.#paused.add(connection);
    this.#overWindow.add(connection);
  }

  /** The connections whose held frames can be handled now. */
  takeReleased(): readonly Connection[] {
    if (this.#overWindow.size === 0) return NONE;
    const released = [...this.#overWindow].filter(({ writesInFlight }) => writesInFlight <= FLOODED_WINDOW / 2);
    for (const connection of released) this.#overWindow.delete(connection);
    return released;
  }

  /** Keeps a frame for the next leader, or behind one that is kept. The rest waits in the socket. */
  hold(connection: Connection, frame: Frame): void {
    connection.heldFrames.push(frame);
    connection.paused = true;
    connection.channel.pauseReading();
  }

  resume(connection: Connection): void {
    connection.paused = false;
    if (connection.phase !== 'authenticating') connection.channel.resumeReading();
  }

  /** The connection is closed. */
  forget(connection: Connection): void {
    this.#overWindow.delete(connection);
    this.#paused.delete(connection);
  }
}
