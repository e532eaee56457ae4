import type { OpCode } from '@corral/model';
import { abortReason, onAbort } from '@corral/timing';
import type { RecordReader, RecordWriter } from '@corral/wire';
import type { RequestTrace } from '../tracing/request-trace.js';
import type { WatchRegistration } from '../watches/watch-table.js';

/** One kind of request: how it is written, and how its reply is read. */
export interface Operation<Body, Result> {
  /** The name in errors. */
  readonly name: string;
  readonly type: OpCode;
  /** Whether the client may send it again when the connection is lost before the reply: it is idempotent. */
  readonly repeatable: boolean;
  /** Whether `noNode` gives the result `undefined` instead of an error. */
  readonly absentIsAnswer?: boolean;
  readonly write: ((writer: RecordWriter, body: Body) => void) | null;
  readonly read: (reader: RecordReader, body: Body) => Result;
}

/** An operation of any type. */
export type AnyOperation = Operation<never, unknown>;

/** The queue of a request. */
export interface RequestOwner {
  /** The caller no longer waits for it. */
  abandoned(request: Request): void;
}

/** A request between the call and its result. */
export class Request {
  /** 0 until it is sent. */
  xid = 0;
  /** Connections that were lost while it was under way. */
  lossCount = 0;
  /** Whether the caller has its result, or no longer waits. */
  settled = false;
  owner: RequestOwner | undefined;
  /** `undefined`: it is not traced. */
  trace: RequestTrace | undefined;
  readonly operation: AnyOperation;
  readonly body: unknown;
  /** As the caller named it, for errors. */
  readonly path: string | undefined;
  /** The watch that the reply sets. */
  readonly registration: WatchRegistration | undefined;
  readonly #resolve: (result: never) => void;
  readonly #reject: (error: Error) => void;
  /** Removes the listener from the caller's signal. */
  #release: (() => void) | undefined;

  constructor(question: RequestParts, resolve: (result: never) => void, reject: (error: Error) => void) {
    this.operation = question.operation;
    this.body = question.body;
    this.path = question.path;
    this.registration = question.registration;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  /** Rejects without waiting for the reply. What was sent may still be applied. */
  abandon(reason: Error): void {
    if (this.settled) return;
    this.fail(reason);
    this.owner?.abandoned(this);
  }

  /** Abandons the request when the signal aborts. */
  abandonOn(signal: AbortSignal): void {
    this.#release = onAbort(signal, () => {
      this.abandon(abortReason(signal));
    });
  }

  succeed(result: unknown): void {
    this.settled = true;
    this.#release?.();
    this.trace?.ended();
    this.#resolve(result as never);
  }

  fail(error: Error): void {
    this.settled = true;
    this.#release?.();
    this.trace?.ended(error);
    this.#reject(error);
  }
}

/** The arguments of a request. */
export interface RequestParts {
  readonly operation: AnyOperation;
  readonly body: unknown;
  readonly path: string | undefined;
  readonly registration?: WatchRegistration | undefined;
}
