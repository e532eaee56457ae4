import { OpCode } from '@corral/model';
import { formatSessionId, formatZxid, type SessionId, writeTraceOf, type Zxid } from '@corral/primitives';

/** The part of a tracer that the client uses. `trace.getTracer('shop')` of `@opentelemetry/api` is one. */
export interface RequestTracer {
  /**
   * Begins the span of a request, below the span that is active when the request is made. If it returns `undefined`, the request is not
   * traced.
   */
  startSpan(name: string, options: RequestSpanOptions): RequestSpan | undefined;
}

/** The initial properties of a span. */
export interface RequestSpanOptions {
  /** `SpanKind` of OpenTelemetry. */
  readonly kind: number;
  readonly attributes: Readonly<Record<string, string | number>>;
}

/** The part of a span that the client uses. */
export interface RequestSpan {
  setAttributes(attributes: Readonly<Record<string, string | number>>): unknown;
  /** Sets the status of the span. `code` is a `SpanStatusCode` of OpenTelemetry. */
  setStatus(status: { readonly code: number; readonly message: string }): unknown;
  /** This method is optional, because OpenTelemetry's API has it only since version 1.9. */
  addLink?(link: SpanLink): unknown;
  end(): void;
}

/** Leads to a span of another trace. */
export interface SpanLink {
  readonly context: { readonly traceId: string; readonly spanId: string; readonly traceFlags: number };
}

/** `SpanKind.CLIENT`, `SpanStatusCode.ERROR` and `TraceFlags.SAMPLED` of OpenTelemetry. */
const CLIENT = 2;
const ERROR = 2;
const SAMPLED = 1;

/** The requests that members trace. */
const WRITES: ReadonlySet<OpCode> = new Set([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTtl,
  OpCode.delete,
  OpCode.setData,
  OpCode.setAcl,
  OpCode.multi,
  OpCode.reconfig,
]);

/** What a span says of its request. */
interface TracedRequest {
  readonly operation: { readonly name: string; readonly type: OpCode };
  readonly path: string | undefined;
}

/**
 * The span of one request. The protocol carries no trace, so the span has what servers know the request by: session, xid and zxid, which are in
 * the audit logs of members, too. That of a write has a link to the trace that the members make of it, if they do.
 */
export class RequestTrace {
  readonly #span: RequestSpan;
  readonly #session: { readonly id: SessionId };
  readonly #isWrite: boolean;
  #zxid: Zxid | undefined;

  private constructor(span: RequestSpan, session: { readonly id: SessionId }, isWrite: boolean) {
    this.#span = span;
    this.#session = session;
    this.#isWrite = isWrite;
  }

  /** `undefined`: the tracer does not want the request. */
  static start(
    tracer: RequestTracer,
    { operation: { name, type }, path }: TracedRequest,
    session: { readonly id: SessionId },
  ): RequestTrace | undefined {
    const attributes = { 'db.system.name': 'zookeeper', 'db.operation.name': name };
    const span = tracer.startSpan(`ZooKeeper ${name}`, {
      kind: CLIENT,
      attributes: path === undefined ? attributes : { ...attributes, 'zookeeper.path': path },
    });
    return span && new RequestTrace(span, session, WRITES.has(type));
  }

  /** A server has answered. `zxid`: of the write, or the newest one that a read has seen. */
  answered(xid: number, zxid: number): void {
    this.#zxid = zxid as Zxid;
    this.#span.setAttributes({
      'zookeeper.session_id': formatSessionId(this.#session.id),
      'zookeeper.xid': xid,
      'zookeeper.zxid': formatZxid(this.#zxid),
    });
  }

  /** The caller has the result. */
  ended(error?: Error): void {
    if (error !== undefined) this.#span.setStatus({ code: ERROR, message: error.message });
    else if (this.#isWrite && this.#zxid !== undefined) {
      this.#span.addLink?.({ context: { ...writeTraceOf(this.#session.id, this.#zxid), traceFlags: SAMPLED } });
    }
    this.#span.end();
  }
}
