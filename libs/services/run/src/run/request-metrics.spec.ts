import { expect, it } from '@jest/globals';
import { routesIn, sumRoutes, openRequestsIn } from './request-metrics.js';

function countsIn(...page: Parameters<typeof routesIn>) {
  const routes = routesIn(...page);
  return routes && sumRoutes(routes.values());
}

const spec = { ignoredPaths: ['/ping'] };

it.each([
  ['http_server_requests_seconds_count{outcome="X",status="STATUS",uri="/orders/{id}",}', '200 401 503'],
  ['http_server_request_duration_seconds_count{http_response_status_code="STATUS"}', '302 404 500'],
  ['http_requests_total{handler="/a \\"b\\"",status="STATUS"}', '2xx 4xx 5xx'],
  ['grpc_server_handled_total{grpc_code="STATUS"}', 'OK PermissionDenied Unavailable'],
  ['rpc_server_duration_milliseconds_count{rpc_grpc_status_code="STATUS"}', '0 16 13'],
  ['http_requests_total{status="STATUS"}', 'Created Not_Found Internal_Server_Error'],
  ['http_requests_total{status="STATUS"}', 'ok 404 error'],
  ['http_requests_total{status="STATUS"}', 'NoContent BadRequest BAD-GATEWAY'],
])('reads %s', (series, statuses) => {
  const page = statuses
    .split(' ')
    .map((status, i) => `${series.replace('STATUS', status.replaceAll('_', ' '))} ${i + 1}.0e1`);
  expect(countsIn(page.join('\n'), spec)).toMatchObject({ served: 10, refused: 20, failed: 30 });
});

it('counts each request once, and no health checks', () => {
  const page = ['/a', '/ping', '/actuator/health'].flatMap((path) =>
    ['http_requests_total', 'http_request_duration_seconds_count'].map(
      (name) => `${name}{path="${path}",code="200"} 5`,
    ),
  );
  expect(countsIn(page.join('\n'), spec)?.served).toBe(5);
});

it("leaves out Django's views for checks and metrics", () => {
  const views = ['shop.views.order', 'health_records', 'ping', 'shop.views.health', 'prometheus-django-metrics'];
  const page = views.map(
    (view) => `django_http_responses_total_by_status_view_method_total{status="200",view="${view}"} 1`,
  );
  expect(countsIn(page.join('\n'), spec)).toEqual({ served: 2, refused: 0, failed: 0 });
});

it('tells an idle program from one that does not count by status', () => {
  const declaration = '# TYPE http_requests_total counter\n';
  expect(countsIn(declaration, spec)?.served).toBe(0);
  expect(countsIn(`${declaration}http_requests_total{path="/"} 3`, spec)).toBeUndefined();
});

it('reads the open requests, with labels or without', () => {
  const pages = [
    'http_requests_inprogress 3.0',
    'http_server_active_requests{a="} 9"} 1\nhttp_server_active_requests{} 2',
  ];
  expect([...pages, ''].map(openRequestsIn)).toEqual([3, 3, 0]);
});

it('reads a counter that is named', () => {
  expect(countsIn('calls_total{result="500"} 2', { ...spec, metric: 'calls', statusLabel: 'result' })?.failed).toBe(2);
});
