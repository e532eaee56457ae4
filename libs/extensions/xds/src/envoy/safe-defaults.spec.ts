import type { ServiceTraffic } from '@corral/mesh';
import { describe, expect, it } from '@jest/globals';
import { cluster } from './cluster.js';
import { routesOf } from './route.js';
import { splitClusters, withServingShares } from './serving-shares.js';

describe('the share of a version without a serving instance', () => {
  const routes = (tea: ServiceTraffic, ...unserved: string[]): unknown =>
    routesOf('tea', withServingShares({ services: { tea } }, unserved).services!['tea']!, 'envoy');

  it('goes to the versions that have a share, in their ratio', () => {
    expect(routes({ versions: { a: 6, b: 3, c: 1, d: 0 } }, 'tea/c')).toEqual(routes({ versions: { a: 6, b: 3 } }));
  });

  it('stays if no such version serves', () => {
    const traffic = { versions: { a: 9, b: 1, c: 0 } };
    expect(routes(traffic, 'tea/a', 'tea/b')).toEqual(routes(traffic));
  });

  it('moves for each route and port on its own', () => {
    const traffic = {
      versions: { a: 9, b: 1 },
      routes: [
        { match: { path: '/rpc' }, portName: 'grpc' },
        { match: { path: '/b' }, versions: { b: 1 } },
      ],
    };
    expect(splitClusters('tea', traffic)).toEqual(['/port/grpc/tea/a', '/port/grpc/tea/b', 'tea/a', 'tea/b']);
    const expected = ['/port/grpc/tea/b', 'tea/b', 'tea/a'].map((name) => ({ route: { cluster: name } }));
    expect(routes(traffic, '/port/grpc/tea/a', 'tea/b')).toMatchObject(expected);
  });
});

describe('Envoy', () => {
  it('retries what it has not sent, beside what a policy names, unless that allows no retry', () => {
    const route = (retriesMax: number): unknown =>
      routesOf('tea', { retries: { retriesMax, on: ['unavailable'] } }, 'envoy')[0];
    expect(route(1)).toHaveProperty(
      'route.retryPolicy.retryOn',
      'unavailable,connect-failure,refused-stream,reset-before-request',
    );
    expect(route(0)).not.toHaveProperty('route.retryPolicy');
  });

  it('closes idle connections before gunicorn does, unless they are all HTTP/2', () => {
    expect(JSON.stringify(cluster('tea', {}, 'envoy'))).toContain('"idleTimeout":{"seconds":1,');
    expect(JSON.stringify(cluster('tea', { protocol: 'http2' }, 'envoy'))).not.toContain('idleTimeout');
  });
});
