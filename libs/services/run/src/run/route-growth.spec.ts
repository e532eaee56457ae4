import { expect, it } from '@jest/globals';
import { routesIn, sumRoutes } from './request-metrics.js';
import { requestsBetween } from './request-scraper.js';

function requestsIn(page: string, ownCount = 0) {
  const routes = routesIn(page, { ignoredPaths: ['/ping'] })!;
  const sums = sumRoutes(routes.values());
  const users = { ...sums, served: sums.served - ownCount };
  return requestsBetween(new Map(), routes, users, ['/ping']).filter(([, count]) => count > 0);
}

it("gives Micrometer's requests their mean duration, and leaves out the run's own checks under a context path", () => {
  const series = (labels: string, count: number, seconds: number) =>
    `http_server_requests_seconds_count{method="GET",${labels}} ${count}\nhttp_server_requests_seconds_sum{method="GET",${labels}} ${seconds}\n`;
  const page =
    series('status="200",uri="/items/{id}"', 4, 2) +
    series('status="500",uri="/items/{id}"', 1, 30) +
    series('status="200",uri="/shop/ping"', 3, 0.1) +
    series('status="404",uri="/**"', 2, 0.1);
  expect(requestsIn(page, 3)).toEqual([
    ['failed', 1, 'GET /items/{id}'],
    ['served', 4, 'GET /items/{id}', 500],
    ['refused', 2, 'unknown paths'],
  ]);
});

it("keeps the durations of FastAPI's requests within their buckets", () => {
  const labels = 'handler="/search",method="GET"';
  const page = `http_requests_total{${labels},status="2xx"} 10
http_requests_total{handler="none",method="GET",status="4xx"} 1
http_request_duration_seconds_bucket{${labels},le="0.1"} 9
http_request_duration_seconds_bucket{${labels},le="1.0"} 9
http_request_duration_seconds_bucket{${labels},le="+Inf"} 10
http_request_duration_seconds_count{${labels}} 10
http_request_duration_seconds_sum{${labels}} 5
`;
  expect(requestsIn(page)).toEqual([
    ['served', 9, 'GET /search', 100],
    ['served', 1, 'GET /search', 1000],
    ['refused', 1, 'unknown paths'],
  ]);
});

it('joins the paths of an exporter that writes no templates', () => {
  const page = [1, 2].map(
    (id) => `gin_requests_total{code="500",handler="main.item",method="GET",url="/items/${id}"} 1\n`,
  );
  expect(requestsIn(page.join(''))).toEqual([['failed', 2, 'GET /items/:value']]);
});
