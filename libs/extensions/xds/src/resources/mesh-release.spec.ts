import { loadTrafficCheck, type TrafficCheck } from '@corral/live-config/internal';
import type { InboundPolicy, TrafficConfig } from '@corral/mesh';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { cluster, mixedCluster, mutualTlsCluster } from '../envoy/cluster.js';
import { grpcServerListener, inboundListener, inboundRoutes } from '../envoy/inbound.js';
import { outboundListener, serviceListener } from '../envoy/listener.js';
import type { Message } from '../envoy/messages.js';
import { outboundRoutes, serviceRoutes } from '../envoy/route-configuration.js';
import { upstreamListener } from '../envoy/tcp.js';
import { type ResourceType, typeUrlOf } from '../sessions/resource-type.js';
import { MeshRelease } from './mesh-release.js';
import { usePlatformProtoFiles } from './proto-files.fake.js';
import { definitionOf, encodeMessage } from './resource-encoder.js';

usePlatformProtoFiles();

const TRAFFIC = {
  services: {
    tea: {
      versions: { v1: 90, v2: 10 },
      timeoutMs: 1_500,
      retries: { retriesMax: 2, on: ['5xx', 'unavailable'], attemptTimeoutMs: 500 },
      mirror: { service: 'milk', percent: 5 },
      fault: { delayMs: 20, abortStatus: 503, abortPercent: 0.5 },
      protocol: 'http2',
      connectTimeoutMs: 100,
      balancing: { strategy: 'consistent-hash', hashHeader: 'x-user', ownZoneFirst: true, zones: ['eu-1'] },
      ejection: { consecutiveFailures: 3, errorRate: 0.2 },
      limits: { connectionsMax: 10, pendingRequestsMax: 20, requestsMax: 30, retriesMax: 3 },
      tls: {
        serverName: 'tea.internal',
        caFile: '/ca.pem',
        certificateFile: '/tea.pem',
        keyFile: '/tea.key',
        names: ['tea'],
      },
      routes: [
        { match: { path: '/new', headers: { 'x-canary': 'yes', cookie: { present: true } } }, versions: { v2: 1 } },
        { match: { pathPattern: '/cups/[0-9]+', headers: { 'user-agent': { prefix: 'curl' } } }, service: 'milk' },
      ],
    },
  },
} as const satisfies TrafficConfig;

/** Every field of a message that was lost or changed by the encoder; the encoder drops without a word what no .proto file declares. */
function lost(sent: unknown, got: unknown, path = ''): string[] {
  if (sent === null || typeof sent !== 'object') return [];
  const { '@type': type, ...fields } = sent as Record<string, unknown>;
  const name = typeof type === 'string' ? type.slice(type.indexOf('/') + 1) : undefined;
  const message = name === undefined ? got : definitionOf(name).deserialize((got as { value: Buffer }).value);
  return Object.entries(fields).flatMap(([key, value]) => {
    const found = (message as Record<string, unknown> | undefined)?.[key];
    return found === undefined || found === null ? [`${path}/${key}`] : lost(value, found, `${path}/${key}`);
  });
}

const SERVICES = ['milk', 'tea'];
const LOCAL = { address: '127.0.0.1', port: 15_006 };
const RULE = { from: ['shop'], methods: ['GET'], paths: ['/a', '/b/*'] };
const POLICY: InboundPolicy = { mtls: 'permissive', audit: true, allow: [RULE], deny: [RULE] };

describe('the resources of a release', () => {
  it.each<[ResourceType, Message]>([
    ['cluster', cluster('tea', TRAFFIC.services.tea, 'envoy')],
    ['cluster', cluster('tea', TRAFFIC.services.tea, 'grpc')],
    ['listener', outboundListener({ address: '127.0.0.1', port: 15_001 })],
    ['listener', serviceListener('tea')],
    ['routes', outboundRoutes(SERVICES, TRAFFIC)],
    ['routes', serviceRoutes('tea', TRAFFIC)],
    ['cluster', mixedCluster('tea', TRAFFIC.services.tea, 'corral')],
    ['cluster', mutualTlsCluster('/mtls/tea', TRAFFIC.services.tea, 'corral')],
    ['listener', inboundListener({ ...LOCAL, application: LOCAL, protocol: 'http' }, POLICY, 'corral')],
    ['listener', inboundListener({ ...LOCAL, application: LOCAL, protocol: 'tcp' }, POLICY, 'corral')],
    ['listener', grpcServerListener('server', LOCAL, { ...POLICY, audit: false }, 'corral')],
    ['listener', upstreamListener(LOCAL, 'tea', 'active 1')],
    ['routes', inboundRoutes(POLICY, 'corral')],
  ])('are encoded without losing a field: %s', (type, message) => {
    const typeUrl = typeUrlOf(type);
    const value = encodeMessage(typeUrl.slice(typeUrl.indexOf('/') + 1), message);
    expect(lost({ '@type': typeUrl, ...message }, { value })).toEqual([]);
  });

  it('have a cluster for each service, and for each version that gets requests', () => {
    const names = new MeshRelease('1.0', TRAFFIC).clusters(SERVICES).map(({ name }) => name);
    expect(names).toEqual(['milk', 'tea', 'tea/v1', 'tea/v2']);
  });

  it('have the same version when another platform makes them', () => {
    const [one, other] = [TRAFFIC, structuredClone(TRAFFIC)].map((traffic) => new MeshRelease('1.0', traffic));
    expect(one!.outboundRoutes(SERVICES).version).toBe(other!.outboundRoutes([...SERVICES]).version);
  });
});

describe('documents of traffic', () => {
  let check: TrafficCheck;

  beforeAll(async () => {
    check = await loadTrafficCheck();
  });

  const issues = (service: object): string[] =>
    check({ services: { tea: service } } as never).map(({ path, message }) => `${path} ${message}`);

  it('may say everything that the types have, beside the defaults of the namespace', () => {
    expect(check({ ...TRAFFIC, database: {} })).toEqual([]);
  });

  it.each([
    [{ timeout: 5 }, '/services/tea must NOT have additional properties: "timeout"'],
    [{ versions: { v1: -1 } }, '/services/tea/versions/v1 must be >= 0'],
    [
      { balancing: { strategy: 'consistent-hash' } },
      "/services/tea/balancing must have required property 'hashHeader'",
    ],
    [{ routes: [{ match: { path: '/a', pathPrefix: '/b' } }] }, '/services/tea/routes/0/match must NOT be valid'],
    [
      { routes: [{ match: { pathPattern: '/(' } }] },
      '/services/tea/routes/0/match/pathPattern must be a regular expression of RE2: missing closing ): /(',
    ],
    [
      { routes: [{ match: { headers: { 'x-a': { pattern: '(?=b)' } } } }] },
      '/services/tea/routes/0/match/headers/x-a/pattern must be a regular expression of RE2: invalid or unsupported Perl syntax: (?=',
    ],
    [
      { routes: [{ match: { pathPattern: 'a{1000}'.repeat(36) } }] },
      '/services/tea/routes/0/match/pathPattern must cost at most 10000 (length times repeats), not 252000',
    ],
  ])('are rejected: %j', (service, issue) => {
    expect(issues(service)).toContain(issue);
  });
});
