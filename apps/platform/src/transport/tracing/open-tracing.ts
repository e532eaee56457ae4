/** The only module that loads OpenTelemetry's SDK; it is loaded when tracing is on. */
import type { RequestTracer } from '@corral/client';
import { openTracer } from '@corral/server-kit/internal';
import {
  type Metadata,
  type sendUnaryData,
  type ServiceDefinition,
  status,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import {
  type Context,
  context,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
  type Tracer,
} from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { ParentBasedSampler, TraceIdRatioBasedSampler } from '@opentelemetry/sdk-trace';
import type { Logger } from 'pino';
import { maskPrivatePaths } from '../../core/security/private-paths.js';
import type { PlatformConfig } from '../../core/settings/load-platform-configuration.js';
import type { Tracing } from '../../core/tracing.js';
import { PLATFORM_VERSION } from '../../core/version.js';
import { streamOf } from '../grpc/caller-session.js';
import { RequestSpans } from './request-spans.js';

/** Begins to trace, and to send spans to the endpoint. The environment may say more: `OTEL_SERVICE_NAME`, `OTEL_EXPORTER_OTLP_HEADERS`. */
export function openTracing(endpoint: string, { tracingSampledPercent }: PlatformConfig, log: Logger): Tracing {
  // A program that has set up OpenTelemetry itself keeps its own.
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  const { tracer, close } = openTracer({
    endpoint,
    version: PLATFORM_VERSION,
    defaults: { 'service.name': 'corral-platform', 'service.version': PLATFORM_VERSION },
    sampler: new ParentBasedSampler({ root: new TraceIdRatioBasedSampler(tracingSampledPercent / 100) }),
    onFailure: (reason) => log.warn({ endpoint, reason }, 'failed to send spans'),
  });
  const spans = new RequestSpans(tracer);
  return {
    tracer: maskSecrets({
      startSpan: (spanName, options) =>
        trace.getActiveSpan()?.isRecording() === true ? tracer.startSpan(spanName, options) : undefined,
    }),
    traceHttp: (server) => spans.traceHttp(server),
    traceMethods: (service, methods) => traceMethods(tracer, service, methods),
    close,
  };
}

// Spans of gRPC calls, as OpenTelemetry's conventions for RPC have them.

type Method = UntypedServiceImplementation[string];
type AnyMethod = (call: AnyCall, done?: sendUnaryData<unknown>) => void;

interface AnyCall extends NodeJS.EventEmitter {
  readonly metadata: Metadata;
  write?(message: unknown, sent?: () => void): boolean;
}

/** Statuses that are the fault of the server. */
const FAULTS: ReadonlySet<number> = new Set([
  status.UNKNOWN,
  status.DEADLINE_EXCEEDED,
  status.UNIMPLEMENTED,
  status.INTERNAL,
  status.UNAVAILABLE,
  status.DATA_LOSS,
]);

/** The same methods, each call with a span below that of the caller. */
function traceMethods(
  tracer: Tracer,
  service: ServiceDefinition,
  methods: UntypedServiceImplementation,
): UntypedServiceImplementation {
  return Object.fromEntries(
    Object.entries(methods).map(([name, method]) => {
      const path = service[name]?.path.slice(1);
      return [name, path === undefined ? method : traced(tracer, path, method)];
    }),
  );
}

function traced(tracer: Tracer, path: string, method: Method): Method {
  const run = method as AnyMethod;
  const withSpan: AnyMethod = (call, done) => {
    const caller = propagation.extract(ROOT_CONTEXT, call.metadata.getMap());
    const attributes = { 'rpc.system.name': 'grpc', 'rpc.method': path };
    const span = tracer.startSpan(path, { kind: SpanKind.SERVER, attributes }, caller);
    const within = trace.setSpan(caller, span);
    if (done === undefined) {
      context.with(traceStream(tracer, call, span, within), () => run(call));
      return;
    }
    const answered: sendUnaryData<unknown> = (error, ...answer) => {
      end(span, error === null ? status.OK : (error.code ?? status.UNKNOWN), error?.details);
      done(error, ...answer);
    };
    context.with(within, () => run(call, answered));
  };
  return withSpan as Method;
}

/**
 * Ends the span with the stream, which may be after days. Each answer has one of its own, until the connection has taken it. The first begins with the
 * call, and what is asked of the ensemble meanwhile is below it. Returns the context for that.
 */
function traceStream(tracer: Tracer, call: AnyCall, span: Span, within: Context): Context {
  let count = 1;
  const answer = (): Span =>
    tracer.startSpan('response', { attributes: { 'rpc.message.type': 'SENT', 'rpc.message.id': count++ } }, within);
  const first = answer();
  let next: Span | undefined = first;
  const write = call.write?.bind(call);
  if (write !== undefined) {
    call.write = (message) => {
      const sending = next ?? answer();
      next = undefined;
      return write(message, () => sending.end());
    };
  }
  let outcome: { readonly code?: number; readonly details?: string } = { code: status.OK };
  call.once('error', (error: typeof outcome) => (outcome = error));
  const stream = streamOf(call);
  stream.once('close', () => {
    next?.end();
    // grpc-js calls each stream that has ended cancelled.
    if (stream.aborted) outcome = { code: status.CANCELLED };
    end(span, outcome.code ?? status.UNKNOWN, outcome.details);
  });
  return trace.setSpan(within, first);
}

function end(span: Span, code: number, details: string | undefined): void {
  span.setAttribute('rpc.response.status_code', status[code] ?? String(code));
  if (FAULTS.has(code)) {
    span.setStatus({ code: SpanStatusCode.ERROR, ...(details && { message: maskPrivatePaths(details) }) });
  }
  span.end();
}

/** Keeps the ids of leases out of spans: paths and errors of the client contain them. */
export function maskSecrets(tracer: RequestTracer): RequestTracer {
  return {
    startSpan: (name, { kind, attributes }) => {
      const masked = Object.entries(attributes).map(([key, value]) => [
        key,
        typeof value === 'string' ? maskPrivatePaths(value) : value,
      ]);
      const span = tracer.startSpan(name, {
        kind,
        attributes: Object.fromEntries(masked) as typeof attributes,
      });
      return (
        span && {
          setAttributes: (more) => span.setAttributes(more),
          setStatus: ({ code, message }) => span.setStatus({ code, message: maskPrivatePaths(message) }),
          addLink: (link) => span.addLink?.(link),
          end: () => span.end(),
        }
      );
    },
  };
}
