/** A client that writes without pause until its connection is lost, and remembers what it asked and what it was told. */
import type { RawClient, Reply } from '../chaos/client/raw-client.js';
import { RecordCursor } from '../chaos/client/record.js';
import { ErrorCode, readCreatedPath } from '../chaos/client/requests.js';
import type { Prng } from '../../harness/prng.js';
import { requestOf, type Action } from './actions.js';
import { ActionSource } from './action-source.js';
import { ExpectedTree } from './expected-tree.js';
import type { HistoryEntry, Witness } from './verify.js';

/** A writer sends at most this many requests in one cycle, which bounds the time of the check. */
const REQUESTS_MAX = 3_000;

/** A writer with a part of the tree of its own. */
export class Writer {
  readonly client: RawClient;
  readonly base: string;
  /** Every request in the order it was sent. */
  readonly history: HistoryEntry[] = [];
  /** The number of answered requests. They are always the first ones, because answers come in order. */
  answeredCount = 0;
  /** The answers that were wrong, in words. */
  readonly violations: string[] = [];
  /** How many requests were answered with an error after `declareFaulty`. */
  refusedWhileFaultyCount = 0;
  /** The largest zxid of any answer. */
  zxidMax = 0n;
  readonly #windowMax: number;
  readonly #source: ActionSource;
  readonly #prng: Prng;
  /** The tree as it would be if every sent request had been executed. */
  readonly #ahead = new ExpectedTree();
  readonly #deletable: [data: string, path: string][] = [];
  #stopped = false;
  #mayFail = false;
  #faulty = false;
  #isPaused = false;
  /** The requests that were sent when they could no longer become durable. */
  #doomed: Set<HistoryEntry> | undefined;

  constructor(client: RawClient, base: string, prng: Prng) {
    this.client = client;
    this.base = base;
    this.#prng = prng;
    this.#windowMax = 1 + prng.below(32);
    this.#source = new ActionSource(base, prng);
    void client.closed.then(() => {
      this.#stopped = true;
    });
  }

  /** Starts to write. Each answer triggers the next request. */
  start(): void {
    this.#isPaused = false;
    while (this.history.length - this.answeredCount < this.#windowMax && this.#mayGoOn()) this.#sendNext();
  }

  /** Sends nothing until the next `start`. */
  pause(): void {
    this.#isPaused = true;
  }

  /** Sends a request to close the session after all other requests. Nothing is sent after it. */
  closeSession(): void {
    this.#stopped = true;
    this.#send({ kind: 'close-session' });
  }

  /** Announces that the disk may fail. An unexpected error then counts as the fault, and no later request may be acknowledged. */
  expectFault(): void {
    this.#mayFail = true;
  }

  /** No request that is sent from now on can become durable, so none may be acknowledged. Earlier ones may, however late the answer arrives. */
  doomLaterRequests(): void {
    this.#doomed ??= new Set();
  }

  /** Announces that the disk has failed. The writer sends nothing more, and counts any further acknowledgement as a violation. */
  declareFaulty(): void {
    this.#stopped = true;
    this.#faulty = true;
  }

  /** Returns whether every request was answered or the connection was closed. A server must do one or the other. */
  isTold(): boolean {
    return this.client.isClosed || this.answeredCount + this.refusedWhileFaultyCount === this.history.length;
  }

  /**
   * Returns the history that the check needs. A request that got an error while the disk failed must have no effect, nor may those after
   * it.
   */
  witness(): Witness {
    const possible = this.refusedWhileFaultyCount > 0 ? this.history.slice(0, this.answeredCount) : this.history;
    return {
      base: this.base,
      sessionId: this.client.session.id,
      history: possible,
      answeredCount: this.answeredCount,
    };
  }

  #mayGoOn(): boolean {
    return !this.#stopped && !this.#isPaused && this.history.length < REQUESTS_MAX;
  }

  #sendNext(): void {
    const action = this.#source.next(this.#ahead, this.#deletable);
    if (action.kind === 'delete-sequential') {
      this.#deletable.splice(
        this.#deletable.findIndex(([data]) => data === action.data),
        1,
      );
    }
    this.#send(action);
  }

  #send(action: Action): void {
    const entry: HistoryEntry = { action, expectedCode: this.#ahead.apply(action), told: undefined };
    this.history.push(entry);
    this.#doomed?.add(entry);
    this.client.request(requestOf(action)).then(
      (reply) => this.#onReply(entry, reply),
      () => undefined,
    );
  }

  #onReply(entry: HistoryEntry, reply: Reply): void {
    const code = codeOf(entry.action, reply);
    if (this.#mayFail && code !== ErrorCode.ok && code !== entry.expectedCode) this.declareFaulty();
    if (code === ErrorCode.ok && this.#doomed?.has(entry) === true) this.declareFaulty();
    if (this.#faulty) {
      this.refusedWhileFaultyCount += 1;
      if (code === ErrorCode.ok)
        this.violations.push(`${this.base}: ${entry.action.kind} was acknowledged on a failing disk`);
      return;
    }
    this.answeredCount += 1;
    if (code !== entry.expectedCode) {
      const { action } = entry;
      this.violations.push(
        `${this.base}: request ${this.answeredCount} (${action.kind}) was answered ${code} instead of ${entry.expectedCode}`,
      );
    }
    const createdPath =
      entry.action.kind === 'create-sequential' && code === ErrorCode.ok ? readCreatedPath(reply.body) : undefined;
    entry.told = { zxid: reply.zxid, createdPath };
    if (reply.zxid < this.zxidMax) {
      this.violations.push(`${this.base}: zxid ${reply.zxid} was answered after ${this.zxidMax}`);
    }
    this.zxidMax = reply.zxid;
    if (createdPath !== undefined && entry.action.kind === 'create-sequential' && this.#prng.chance(0.5)) {
      this.#deletable.push([entry.action.data, createdPath]);
    }
    if (this.#mayGoOn()) this.#sendNext();
  }
}

/** The code of a reply; the code of a multi is that of the part that failed. */
function codeOf(action: Action, reply: Reply): number {
  if (action.kind !== 'multi' || reply.error !== ErrorCode.ok) return reply.error;
  const cursor = new RecordCursor(reply.body);
  for (;;) {
    const type = cursor.int();
    const done = cursor.bool();
    cursor.int();
    // If a multi took effect, its first part is not an error. If it did not, all its parts are errors.
    if (done || type !== -1) return ErrorCode.ok;
    const code = cursor.int();
    if (code !== ErrorCode.ok) return code;
  }
}
