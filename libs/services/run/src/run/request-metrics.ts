/** Reads the request counts of a program from a page in Prometheus's text format. */
import type { RequestOutcome } from '@corral/live-config';
import {
  isProbePath,
  OTHER_REQUESTS,
  outcomeOfStatus,
  statusOfGrpcCode,
  UNKNOWN_PATHS,
} from '@corral/live-config/internal';
import type { MetricsSpec } from './options.js';

export type PageCounts = Record<RequestOutcome, number>;

/** The totals of one route. The durations are those of its served requests, or of all if the page does not tell them apart. */
export interface RouteTotals extends PageCounts {
  timedCount: number;
  timedMs: number;
  /** The number of requests that took at most a time, by that time in milliseconds. It is empty without a histogram. */
  readonly buckets: Map<number, number>;
}

/** The usual counters, for HTTP and for gRPC. A program may export several for the same requests, so the first of each list counts. */
const USUAL_METRICS = [
  [
    'http_server_requests_seconds_count', // Micrometer
    'http_server_request_duration_seconds_count', // OpenTelemetry
    'http_server_request_duration_count',
    'http_server_duration_milliseconds_count',
    'http_server_duration_count',
    'http_requests_total', // FastAPI's instrumentator, Go's promhttp
    'http_request_duration_seconds_count', // express-prom-bundle, fastify-metrics, prometheus-net
    'http_server_requests_total', // Rack
    'flask_http_request_duration_seconds_count', // Unlike Flask's counter, it has the path.
    'flask_http_request_total',
    'django_http_responses_total_by_status_view_method_total',
    'django_http_responses_total_by_status_total',
    'starlette_requests_total',
    'gin_requests_total',
    'echo_requests_total',
  ],
  ['grpc_server_handled_total', 'grpc_server_call_duration_seconds_count', 'rpc_server_duration_milliseconds_count'],
];
/** The usual gauges of the requests that have begun and not ended. Micrometer's has had three names. */
const OPEN_METRICS = [
  'http_server_requests_active_seconds_active_count',
  'http_server_requests_active_seconds_gcount',
  'http_server_requests_active_seconds_count',
  'http_server_active_requests', // OpenTelemetry
  'http_requests_inprogress', // FastAPI's instrumentator
  'http_requests_in_progress', // prometheus-net
  'starlette_requests_in_progress',
];
/** The usual histograms and summaries of the programs whose counter of requests is a metric of its own. */
const DURATION_METRICS = [
  [
    'http_request_duration_seconds',
    'http_server_request_duration_seconds',
    'starlette_request_duration_seconds',
    'starlette_requests_processing_time_seconds',
    'django_http_requests_latency_seconds_by_view_method',
    'gin_request_duration_seconds',
    'echo_request_duration_seconds',
  ],
  ['grpc_server_handling_seconds'],
];
const ROUTE_LABELS = [
  'uri',
  'http_route',
  'route',
  'handler',
  'path_template',
  'path',
  'url_rule',
  'endpoint',
  'view',
  'url',
];
const METHOD_LABELS = ['method', 'http_request_method', 'http_method'];
/** The exporters write these, or a wildcard, instead of a template if no route has matched. */
const NO_ROUTE = /^(?:|none|unknown|unmatched|not_found|__unknown__|<unnamed view>|#fallback|.*\*.*)$/iu;
/** Some exporters write the path instead of its template. These segments are then values. */
const VALUE_SEGMENT = /(?<=\/)(?:\d+|(?=[^/]*\d)[\w-]{16,}|[^/]+(?:@|%40)[^/]+)(?=\/|$)/gu;
const STATUS_LABELS = [
  'status',
  'status_code',
  'code',
  'http_response_status_code',
  'http_status_code',
  'http_status',
  'grpc_code',
  'grpc_status',
  'rpc_grpc_status_code',
];
const PROBE_VIEWS = /^prometheus-django-metrics$|health[_-]?(?:check\w*|view)?$/iu;
const SAMPLE = /^([\w:]+)\s*(?:\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\}\s*|\s)([\d.][\d.eE+-]*)(?:\s|$)/u;
const LABEL = /(\w+)\s*=\s*"((?:[^"\\]|\\.)*)"/gu;

/** Returns the totals of each route, or `undefined` if the page has no counter of requests by their status. */
export function routesIn(
  page: string,
  { ignoredPaths, metric, statusLabel }: Omit<MetricsSpec, 'url'>,
): Map<string, RouteTotals> | undefined {
  const lines = page.split('\n');
  const statusLabels = statusLabel === undefined ? STATUS_LABELS : [statusLabel];
  const families = metric === undefined ? USUAL_METRICS : [[metric, `${metric}_total`, `${metric}_count`]];
  const routes = new Map<string, RouteTotals>();
  let isFound = false;
  families.forEach((names, family) => {
    const samplesByName = names.map((name) => withStatuses(samplesOf(lines, name), statusLabels));
    const index = samplesByName.findIndex(({ length }) => length > 0);
    isFound ||= index >= 0 || names.some((name) => isUnused(lines, name));
    for (const { count, labels, status } of samplesByName[index] ?? []) {
      if (isProbe(labels, ignoredPaths)) continue;
      const name = routeNameOf(labels, status);
      if (!routes.has(name))
        routes.set(name, { served: 0, refused: 0, failed: 0, timedCount: 0, timedMs: 0, buckets: new Map() });
      routes.get(name)![outcomeOfStatus(status)] += count;
    }
    if (index < 0) return;
    const own = names[index]!.replace(/_count$/u, '');
    const timed = [own, ...DURATION_METRICS[family]!].find((each) =>
      lines.some((line) => line.startsWith(`${each}_sum`)),
    );
    if (timed !== undefined) addDurations(routes, lines, timed, statusLabels, ignoredPaths);
  });
  return isFound ? routes : undefined;
}

export function sumRoutes(routes: Iterable<PageCounts>): PageCounts {
  const sums = { served: 0, refused: 0, failed: 0 };
  for (const each of routes)
    for (const outcome of ['served', 'refused', 'failed'] as const) sums[outcome] += each[outcome];
  return sums;
}

function addDurations(
  routes: ReadonlyMap<string, RouteTotals>,
  lines: readonly string[],
  metric: string,
  statusLabels: readonly string[],
  ignoredPaths: readonly string[],
): void {
  // The unit of OpenTelemetry's old metric is not in its name.
  const unitMs = /milliseconds$|^http_server_duration$/u.test(metric) ? 1 : 1000;
  for (const suffix of ['count', 'sum', 'bucket']) {
    for (const { count, labels, value } of samplesOf(lines, `${metric}_${suffix}`)) {
      const text = firstOf(labels, statusLabels);
      const status = text === undefined ? 200 : (statusOf(text) ?? 500);
      const route = routes.get(routeNameOf(labels, status));
      if (route === undefined || status >= 400 || isProbe(labels, ignoredPaths)) continue;
      const endMs = Number(labels.get('le')) * unitMs;
      if (suffix === 'count') route.timedCount += count;
      else if (suffix === 'sum') route.timedMs += value * unitMs;
      else if (Number.isFinite(endMs)) route.buckets.set(endMs, (route.buckets.get(endMs) ?? 0) + count);
    }
  }
}

const firstOf = (labels: ReadonlyMap<string, string>, keys: readonly string[]): string | undefined =>
  keys.map((key) => labels.get(key)).find((each) => each !== undefined && each !== '');

function routeNameOf(labels: ReadonlyMap<string, string>, status: number): string {
  const call = firstOf(labels, ['grpc_method', 'rpc_method']);
  if (call !== undefined) return [firstOf(labels, ['grpc_service', 'rpc_service']) ?? [], call].flat().join('/');
  // Gin's exporter has the name of a function in `handler`, so a path is preferred.
  const texts = ROUTE_LABELS.flatMap((key) => labels.get(key) ?? []);
  const route = texts.find((each) => each.startsWith('/')) ?? texts[0];
  // OpenTelemetry leaves its label out if no route has matched, and FastAPI's instrumentator writes each refusal as `4xx`.
  const isUnmatched = route === undefined ? labels.has('http_request_method') : NO_ROUTE.test(route);
  if (isUnmatched && (status === 404 || firstOf(labels, STATUS_LABELS) === '4xx')) return UNKNOWN_PATHS;
  if (route === undefined || (isUnmatched && !route.includes('*'))) return OTHER_REQUESTS;
  return [firstOf(labels, METHOD_LABELS)?.toUpperCase() ?? [], route.replaceAll(VALUE_SEGMENT, ':value')]
    .flat()
    .join(' ');
}

function isProbe(labels: ReadonlyMap<string, string>, ignoredPaths: readonly string[]): boolean {
  // The root is also a path of users.
  const isProbed = (path: string): boolean => isProbePath(path) || (path !== '/' && ignoredPaths.includes(path));
  // Django has the name of a view instead of its path, and that is mostly the path's last part.
  const view = labels.get('view')?.split(/[.:]/u).at(-1);
  const isProbedView = view !== undefined && (PROBE_VIEWS.test(view) || isProbed(`/${view}`) || isProbed(`/${view}/`));
  return isProbedView || [...labels.values()].some(isProbed);
}

/** Returns how many requests have begun and not ended, or 0 if the page does not say. */
export function openRequestsIn(page: string): number {
  const lines = page.split('\n');
  const samples = OPEN_METRICS.map((name) => samplesOf(lines, name)).find(({ length }) => length > 0) ?? [];
  return samples.reduce((sum, { count }) => sum + count, 0);
}

/** A counter with labels has no samples before the first request, but most libraries declare it. */
function isUnused(lines: readonly string[], name: string): boolean {
  const declarations = [name, name.replace(/_(?:count|total)$/u, '')].map((each) => `# TYPE ${each} `);
  return (
    !lines.some((line) => line.startsWith(name)) &&
    lines.some((line) => declarations.some((each) => line.startsWith(each)) && isTypeOf(name, line))
  );
}

const isTypeOf = (name: string, declaration: string): boolean =>
  name.endsWith('_count') !== declaration.trimEnd().endsWith(' counter');

interface Sample {
  readonly value: number;
  /** The value as a whole number. */
  readonly count: number;
  readonly labels: ReadonlyMap<string, string>;
}

function samplesOf(lines: readonly string[], name: string): Sample[] {
  return lines
    .filter((line) => line.startsWith(name))
    .flatMap((line) => {
      const [, found, text = '', value] = SAMPLE.exec(line) ?? [];
      const labels = new Map([...text.matchAll(LABEL)].map(([, key, each]) => [key!, each!]));
      const count = Math.round(Number(value));
      return found === name && Number.isSafeInteger(count) ? { value: Number(value), count, labels } : [];
    });
}

/** Returns no samples if none has a status. Beside known statuses, another word such as `error` is a failure, because it may hide one. */
function withStatuses(samples: readonly Sample[], statusLabels: readonly string[]): (Sample & { status: number })[] {
  const read = samples.flatMap((sample) => {
    const texts = statusLabels.flatMap((key) => sample.labels.get(key) || []);
    return texts.length === 0 ? [] : { ...sample, status: texts.map(statusOf).find((each) => each !== undefined) };
  });
  if (read.every(({ status }) => status === undefined)) return [];
  return read.map(({ status = 500, ...sample }) => ({ ...sample, status }));
}

/** Reads `503`, `5xx`, `Service Unavailable`, or a code of gRPC such as `14` or `Unavailable`. */
function statusOf(text: string): number | undefined {
  if (/^[1-5](?:\d\d|xx)$/iu.test(text)) return Number(text.replace(/xx/iu, '00'));
  const status = statusOfGrpcCode(/^\d+$/u.test(text) ? Number(text) : text);
  if (status !== undefined) return status;
  // An import would load the module into every `corral run`.
  const phrases = Object.entries(process.getBuiltinModule('node:http').STATUS_CODES);
  const code = phrases.find(([, phrase]) => lettersOf(phrase!) === lettersOf(text))?.[0];
  return code === undefined ? undefined : Number(code);
}

const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/[^a-z]/gu, '');
