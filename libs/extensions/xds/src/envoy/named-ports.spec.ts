import { clusterName, clusterNames, clusterTarget, endpointsName, mixedName, type ServiceTraffic } from '@corral/mesh';
import { expect, it } from '@jest/globals';
import { routesOf } from './route.js';

it('routes to a cluster for each named port, and lists every such cluster', () => {
  const pricing: ServiceTraffic = {
    portName: 'http',
    versions: { v1: 1 },
    routes: [
      { match: { pathPrefix: '/shop.Pricing/' }, portName: 'grpc', mirror: { version: 'v2' } },
      { match: { path: '/tax' }, service: 'tax' },
    ],
  };
  expect(routesOf('pricing', pricing, 'envoy')).toMatchObject([
    { route: { cluster: '/port/grpc/pricing/v1', requestMirrorPolicies: [{ cluster: '/port/grpc/pricing/v2' }] } },
    { route: { cluster: 'tax' } },
    { route: { cluster: '/port/http/pricing/v1' } },
  ]);
  expect(clusterNames(['pricing', 'tax'], { services: { pricing } }).filter((name) => name.startsWith('/'))).toEqual([
    '/port/grpc/pricing/v1',
    '/port/grpc/pricing/v2',
    '/port/http/pricing/v1',
  ]);
});

it.each([{ service: 'corral' }, { service: 'pricing', version: 'a/b' }])('reads the name for %j back', (target) => {
  const name = mixedName(endpointsName(clusterName({ ...target, portName: 'grpc' }), { tls: {} }));
  expect(clusterTarget(name)).toEqual({ ...target, portName: 'grpc', isTls: true, mutualTls: 'preferred' });
});
