import { formatSessionId, type ServerId, type SessionId } from '@corral/primitives';
import { OpCode, type Transaction } from '@corral/model';
import type { SessionTouch } from '@corral/zab';
import { InvariantViolationError } from './invariant-violation.js';
import type { ReferenceTree } from './reference-tree.js';

/**
 * A session lives while its client is active. A member reports active sessions to the leader with its next ping, and how much of their timeout is left. A
 * leader does not expire a session before that has passed, nor within its timeout after the election. No client of a live session is told that it has
 * expired.
 */
export class SessionsChecker {
  readonly #tree: ReferenceTree;
  readonly #nowMs: () => number;
  /** When each leader started, and how long each session lives by what was reported to it. */
  readonly #ledSinceMs = new Map<ServerId, number>();
  readonly #livesUntilMs = new Map<ServerId, Map<SessionId, number>>();
  /** When each member was last active for a client, unless it has reported that. */
  readonly #heardAtMs = new Map<ServerId, Map<SessionId, number>>();
  /** Clients that have closed their session. */
  readonly #leaving = new Set<SessionId>();
  /** Sessions whose closing was proposed, committed or not. */
  readonly #closing = new Set<SessionId>();
  expired = 0;

  constructor(tree: ReferenceTree, nowMs: () => number) {
    this.#tree = tree;
    this.#nowMs = nowMs;
  }

  /** The role of a member has changed. */
  roleChanged(member: ServerId): void {
    this.#heardAtMs.delete(member);
    this.#livesUntilMs.delete(member);
    this.#ledSinceMs.set(member, this.#nowMs());
  }

  /** A member has received something from a client with a session. */
  heard(member: ServerId, sessionId: SessionId, isLeading: boolean): void {
    if (isLeading) {
      this.told(member, { sessionId, timeoutMs: this.#timeoutMs(sessionId) });
      return;
    }
    const heardAtMs = this.#heardAtMs.get(member) ?? new Map<SessionId, number>();
    this.#heardAtMs.set(member, heardAtMs.set(sessionId, this.#nowMs()));
  }

  /** A session is reported to the leader. */
  told(leader: ServerId, { sessionId, timeoutMs }: SessionTouch): void {
    const livesUntilMs = this.#livesUntilMs.get(leader) ?? new Map<SessionId, number>();
    const untilMs = Math.max(livesUntilMs.get(sessionId) ?? 0, this.#nowMs() + timeoutMs);
    this.#livesUntilMs.set(leader, livesUntilMs.set(sessionId, untilMs));
  }

  /** A learner answers a ping. @throws InvariantViolationError if it omits an active session, or understates what is left of its timeout. */
  pinging(member: ServerId, touches: readonly SessionTouch[]): void {
    const told = new Map(touches.map(({ sessionId, timeoutMs }) => [sessionId, timeoutMs]));
    for (const [sessionId, heardAtMs] of this.#heardAtMs.get(member) ?? []) {
      const leftMs = heardAtMs + this.#timeoutMs(sessionId) - this.#nowMs();
      const toldMs = told.get(sessionId);
      if (toldMs !== undefined && toldMs >= leftMs) continue;
      const what = `${String(member)} has heard ${name(sessionId)}, and tells ${String(toldMs)} ms`;
      throw new InvariantViolationError('Session', `${what} instead of ${leftMs.toFixed(0)}`);
    }
    this.#heardAtMs.delete(member);
  }

  /** 0 for a session that is not committed. */
  #timeoutMs(sessionId: SessionId): number {
    return this.#tree.sessions.get(sessionId)?.timeoutMs ?? 0;
  }

  leaving(sessionId: SessionId): void {
    this.#leaving.add(sessionId);
  }

  /** A leader proposes a transaction. @throws InvariantViolationError if it closes a live session. */
  proposed(leader: ServerId, { change, header: { sessionId } }: Transaction): void {
    if (change.type !== OpCode.closeSession) return;
    this.#closing.add(sessionId);
    if (this.#leaving.has(sessionId)) return;
    this.expired += 1;
    const ledUntilMs = (this.#ledSinceMs.get(leader) ?? 0) + this.#timeoutMs(sessionId);
    const leftMs = Math.max(ledUntilMs, this.#livesUntilMs.get(leader)?.get(sessionId) ?? 0) - this.#nowMs();
    if (leftMs <= 0) return;
    const what = `${String(leader)} ends ${name(sessionId)} ${leftMs.toFixed(0)} ms too early`;
    throw new InvariantViolationError('Session', what);
  }

  /** A reconnecting client is told that its session has expired. @throws InvariantViolationError if it has not. */
  refused(client: string, sessionId: SessionId): void {
    const life = this.#tree.sessions.get(sessionId);
    if (life?.closedZxid !== undefined || this.#closing.has(sessionId)) return;
    throw new InvariantViolationError(
      'Session',
      `${client} is told that ${name(sessionId)} is over, but no request has ended it`,
    );
  }

  /** The live sessions, by committed transactions. */
  living(): SessionId[] {
    return [...this.#tree.sessions].filter(([, { closedZxid }]) => closedZxid === undefined).map(([id]) => id);
  }
}

const name = (sessionId: SessionId): string => `session ${formatSessionId(sessionId)}`;
