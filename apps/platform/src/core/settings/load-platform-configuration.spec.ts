import { describe, expect, it } from '@jest/globals';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigurationError } from '@corral/primitives';
import { loadPlatformConfiguration, type PlatformConfig } from './load-platform-configuration.js';

async function load(
  yaml: string | undefined,
  environment: NodeJS.ProcessEnv = {},
  connect?: string,
): Promise<PlatformConfig> {
  if (yaml === undefined) return loadPlatformConfiguration({ environment, connect });
  const file = join(mkdtempSync(join(tmpdir(), 'corral-platform-')), 'corral.yaml');
  writeFileSync(file, yaml);
  return loadPlatformConfiguration({ file, environment, connect });
}

async function complaintOf(run: () => Promise<unknown>): Promise<string> {
  try {
    await run();
  } catch (error) {
    if (error instanceof ConfigurationError) return error.message;
  }
  return 'none';
}

describe("a platform's configuration", () => {
  it('has a default for everything', async () => {
    expect(await load(undefined)).toMatchObject({
      httpAddress: '127.0.0.1',
      httpPort: 8181,
      grpcPort: 8182,
      logLevel: 'info',
    });
  });

  it('is read from the group platform; the others belong to the coordinator', async () => {
    const config = await load(
      'tickMs: 100\nplatform:\n  connect: a:1,b:2/c\n  http:\n    port: 0\n  gates:\n    up: { kind: registry, service: web }\n',
    );
    expect(config).toMatchObject({ connect: 'a:1,b:2/c', httpPort: 0 });
    expect(config.gates.get('up')).toEqual({ kind: 'registry', service: 'web' });
  });

  it('takes the endpoint for spans from the variable of OpenTelemetry, too', async () => {
    const environment = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:4318' };
    expect((await load(undefined, environment)).tracingEndpoint).toBe('http://127.0.0.1:4318');
    expect((await load(undefined, { ...environment, OTEL_SDK_DISABLED: 'true' })).tracingEndpoint).toBeUndefined();
  });

  it('does not mind what Kubernetes writes about a service "corral-platform" into the environment', async () => {
    const environment = {
      CORRAL_PLATFORM_SERVICE_HOST: '10.96.0.7',
      CORRAL_PLATFORM_SERVICE_PORT: '8181',
      CORRAL_PLATFORM_SERVICE_PORT_GRPC: '8182',
      CORRAL_PLATFORM_PORT: 'tcp://10.96.0.7:8181',
      CORRAL_PLATFORM_PORT_8181_TCP: 'tcp://10.96.0.7:8181',
      CORRAL_PLATFORM_PORT_8181_TCP_ADDR: '10.96.0.7',
      // Of a service "corral-platform-http".
      CORRAL_PLATFORM_HTTP_PORT: 'tcp://10.96.0.8:80',
    };
    expect(await load(undefined, environment)).toEqual(await load(undefined));
  });

  it('is overruled by the environment, and that by the command line', async () => {
    const environment = { CORRAL_PLATFORM_HTTP_PORT: '9000', CORRAL_PLATFORM_CONNECT: 'b:2' };
    expect(await load('platform: { http: { port: 1 }, connect: "a:1" }', environment)).toMatchObject({
      httpPort: 9000,
      connect: 'b:2',
    });
    expect(await load(undefined, environment, 'c:3')).toMatchObject({ connect: 'c:3' });
  });

  it.each([
    [
      'platform:\n  http:\n    port: high',
      'corral.yaml:3: platform.http.port: "high"; allowed: an integer from 0 to 65535',
    ],
    ['platform:\n  htp: {}', 'corral.yaml:2: platform.htp: does not exist; did you mean platform.http?'],
    ['platform:\n  somethingElse: 1', 'platform.somethingElse: does not exist; allowed: enabled, connect'],
    ['platform:\n  http: 8181', 'platform.http: is a group; allowed: address, hostNames, port below it'],
    ['platform:\n  connect: nowhere', 'platform.connect: "nowhere"; allowed: host:port'],
    ['platform:\n  registry: { root: services }', 'platform.registry.root: "services"; allowed: the path of a znode'],
    ['platform:\n  registry: { root: /a/../b }', 'allowed: the path of a znode'],
    [
      'platform:\n  gates: { g: { kind: ping } }',
      'platform.gates.g: kind is "ping"; allowed: registry, http, prometheus',
    ],
    ['platform:\n  gates: { g: { kind: http, url: "file:///x" } }', 'allowed: an address that begins with http'],
    ['platform:\n  gates: { g: { kind: prometheus, url: "http://p", query: up } }', 'has no bound'],
    [
      'platform:\n  registry:\n    checks:\n      intervalMs: 10',
      'corral.yaml:4: platform.registry.checks.intervalMs: 10; allowed: an integer from 500 to 3600000',
    ],
    [
      'platform: { registry: { selfPreservation: { failures: 0 } } }',
      'platform.registry.selfPreservation.failures: 0; allowed: an integer',
    ],
    [
      'platform: { registry: { selfPreservation: 5 } }',
      'is a group; allowed: intervalMs, timeoutMs, failures below it',
    ],
    ['platform:\n  spring: { namespace: a/b }', 'platform.spring.namespace: "a/b"; allowed: a namespace'],
    ['platform:\n  spring: { decrypt: 1 }', 'platform.spring.decrypt: 1; allowed: true or false'],
    [
      'platform:\n  spring:\n    namespace: shop\n    root: /corral',
      'corral.yaml:4: platform.spring.root: "/corral" would mix with /corral/config',
    ],
    ['platform: { config: { root: /config/corral }, spring: { namespace: shop } }', 'would mix with /config/corral'],
    ['platform: [1', 'is not YAML'],
    ['dataDir=/data\nclientPort=2181', 'holds no settings; allowed: a corral.yaml'],
  ])('%j is refused, and it is said where and what is allowed', async (yaml, complaint) => {
    expect(await complaintOf(() => load(yaml))).toContain(complaint);
  });

  it('tells everything that is wrong at once', async () => {
    const yaml = 'platform:\n  http: { port: -1 }\n  grpc: { enabled: perhaps }';
    expect((await complaintOf(() => load(yaml))).split('\n')).toHaveLength(2);
  });

  it('tells of variables that do not exist', async () => {
    expect(await complaintOf(() => load(undefined, { CORRAL_PLATFORM_PORT: '1' }))).toContain(
      'environment: CORRAL_PLATFORM_PORT: does not exist',
    );
  });

  it.each(['0.0.0.0', '10.0.0.1', '::', 'platform.example.org'])(
    'does not listen at %s without tokens, and says what to do',
    async (address) => {
      const complaint = await complaintOf(() => load(undefined, { CORRAL_PLATFORM_HTTP_ADDRESS: address }));
      expect(complaint).toContain('is open to the network without authentication');
      expect(complaint).toContain('platform.auth.tokenFile');
      expect(await complaintOf(() => load(undefined, { CORRAL_PLATFORM_GRPC_ADDRESS: address }))).toContain(
        'GRPC_ADDRESS',
      );
    },
  );

  it('listens anywhere with tokens and TLS or if it is told to be insecure, and on loopback without', async () => {
    const tokens = { CORRAL_PLATFORM_HTTP_ADDRESS: '0.0.0.0', CORRAL_PLATFORM_AUTH_TOKEN_FILE: 'tokens.yaml' };
    expect(await complaintOf(() => load(undefined, tokens))).toContain('tokens from the network without TLS');
    await load(undefined, { ...tokens, CORRAL_PLATFORM_TLS_CERT_FILE: 'tls.pem' });
    await load(undefined, { ...tokens, CORRAL_INSECURE: 'true' });
    for (const address of ['127.0.0.1', '127.1.2.3', '::1', 'localhost'])
      await load(undefined, { CORRAL_PLATFORM_HTTP_ADDRESS: address });
  });
});
