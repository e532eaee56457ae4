/** What real proxies make of policies, on three members and two platforms. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, get, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ServerCredentials } from '@grpc/grpc-js';
import fc from 'fast-check';
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { until } from '../../harness/until.js';
import { Authority, needsOpenssl } from '../../system/apache/client/certificates.js';
import { DEFAULT_PORT_RANGE, takeFreePorts, ProcessEnsemble } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { Caller } from './caller.js';
import { PricingInstance } from './pricing-instance.js';
import { GO_CALLER, needsGoCaller, needsMeshTools, tools } from './tools.js';
import { serviceTraffic } from './traffic-arbitrary.js';

const POLICIES = Number(process.env['CORRAL_MESH_POLICIES'] ?? 100);
const SEED = Number(process.env['CORRAL_MESH_SEED'] ?? 1);

interface Acknowledgement {
  readonly acknowledged: number;
  readonly failed: readonly { readonly error: string }[];
}

describeWith('policies', [needsCorral, needsMeshTools, needsGoCaller, needsOpenssl], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-policies-'));
  const caFile = join(directory, 'ca.pem');
  const ends: (() => unknown)[] = [() => rmSync(directory, { recursive: true })];
  let authority: Authority;
  let registry: Registry;
  let api: HttpApi;
  let grpcPort: string;
  let envoyPort: number;
  let adminPort: number;
  let deadPort: number;

  async function bootstrap(name: string, ...options: string[]): Promise<string> {
    const command = [join(repositoryRoot(), 'apps/cli/bin/corral.js'), 'mesh', 'bootstrap', 'shop', '--id', name];
    const { stdout } = await promisify(execFile)(process.execPath, [...command, ...options], { env: {} });
    writeFileSync(join(directory, name), stdout);
    return join(directory, name);
  }

  async function listen(server: Server): Promise<number> {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    ends.push(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  }

  async function serve(service: string, version = 'v1'): Promise<void> {
    const server = createServer((_request, response) => response.end(`${service} ${version}`));
    server.on('upgrade', (_request, socket) => {
      socket.on('error', () => undefined);
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
      socket.pipe(socket);
    });
    await registry.register({ service, version, address: '127.0.0.1', port: await listen(server) });
  }

  const call = (host: string, path = '/', port = envoyPort) =>
    new Promise<string>((resolve, reject) => {
      get({ host: '127.0.0.1', port, path, agent: false, headers: { host } }, (response) => {
        response.toArray().then((chunks) => resolve(`${response.statusCode} ${chunks.join('')}`), reject);
      }).on('error', reject);
    });

  const answers = (host: string, expected: string, path?: string) =>
    until(
      `${host} answers ${expected}`,
      () => call(host, path),
      (seen) => seen === `200 ${expected}`,
    );

  /** Resolves with the answer to a raw request, as soon as it contains `end`. */
  async function exchange(request: string, end: RegExp, afterUpgrade = ''): Promise<string> {
    const socket = connect(envoyPort, '127.0.0.1');
    socket.write(request);
    let seen = '';
    for await (const chunk of socket) {
      if (seen === '') socket.write(afterUpgrade);
      seen += String(chunk);
      if (end.test(seen)) break;
    }
    return seen;
  }

  async function release(services: object): Promise<{ status: number; acknowledgement: Acknowledgement }> {
    const { status, body } = await api.send('POST', '/v1/config/namespaces/default/applications/mesh/releases', {
      changes: [{ name: 'all', format: 'json', content: JSON.stringify({ services }) }],
      // A release that Envoy rejects must stay, because the tests look at what the proxy makes of it.
      force: true,
      wait: { share: 1, timeoutMs: 30_000 },
    });
    return { status, ...(body as unknown as { acknowledgement: Acknowledgement }) };
  }

  beforeAll(async () => {
    authority = new Authority(join(directory, 'ca'));
    writeFileSync(caFile, authority.cert);
    const ensemble = await ProcessEnsemble.start({ kinds: ['corral', 'corral', 'corral'] });
    ends.push(() => ensemble.stop());
    const hosts = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
    const start = async () => {
      const platform = await PlatformProcess.start({
        commandLine: ['platform', '--server', hosts],
        environment: ANY_PORTS,
      });
      ends.push(() => platform.stop('SIGKILL'));
      return platform;
    };
    api = new HttpApi((await start()).url);
    grpcPort = (await start()).grpcAddress.split(':').at(-1)!;
    const client = await Client.connect({ connect: hosts, sessionTimeoutMs: 40_000 });
    registry = new Registry(client);
    ends.push(
      () => client.close(),
      () => registry.close(),
    );
    for (const service of ['pricing', 'orders']) for (const version of ['v1', 'v2']) await serve(service, version);
    await serve('catalog');
    [envoyPort = 0, adminPort = 0, deadPort = 0] = await takeFreePorts(DEFAULT_PORT_RANGE, 3);
    const file = await bootstrap(
      'envoy.yaml',
      '--platform',
      `localhost:${grpcPort}`,
      '--listen',
      `127.0.0.1:${envoyPort}`,
    );
    const admin = JSON.stringify({
      admin: { address: { socket_address: { address: '127.0.0.1', port_value: adminPort } } },
    });
    const envoy = new Caller(tools.envoy, [
      '-c',
      file,
      '--config-yaml',
      admin,
      '--disable-hot-restart',
      '--concurrency',
      '1',
      '-l',
      'error',
    ]);
    ends.push(() => envoy.stop());
    await answers('catalog', 'catalog v1');
  }, 240_000);

  afterAll(async () => {
    for (const end of ends.reverse()) await end();
  }, 120_000);

  it('pass WebSockets and HTTP/1.0', async () => {
    const upgrade = 'GET / HTTP/1.1\r\nHost: catalog\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
    expect(await exchange(upgrade, /ping| 4\d\d /, 'ping')).toMatch(/^HTTP\/1.1 101 .*ping$/s);
    expect(await exchange('GET / HTTP/1.0\r\nHost: catalog\r\n\r\n', /v1| 4\d\d /)).toMatch(/ 200 .*catalog v1$/s);
  });

  it('leave quiet streams open', async () => {
    expect(await call('admin', '/config_dump?resource=dynamic_listeners', adminPort)).toContain(
      '"stream_idle_timeout": "0s"',
    );
  });

  it('hide a dead instance from 30 callers by default', async () => {
    await registry.register({ service: 'busy', address: '127.0.0.1', port: deadPort });
    await serve('busy');
    await serve('busy');
    await until(
      'Envoy knows three instances',
      () => call('admin', '/clusters', adminPort),
      (seen) => seen.match(/^busy::.*::health_flags/gm)?.length === 3,
    );
    await answers('busy', 'busy v1');
    const seen = new Set<string>();
    const caller = async () => {
      for (let count = 0; count < 20; count += 1) seen.add(await call('busy'));
    };
    await Promise.all(Array.from({ length: 30 }, caller));
    expect([...seen]).toEqual(['200 busy v1']);
  });

  it('route by a pattern that exceeds the default program size of RE2', async () => {
    const routes = [{ match: { pathPattern: '/orders/[a-zA-Z0-9_-]{1,32}' }, versions: { v2: 1 } }];
    const { acknowledgement } = await release({ orders: { versions: { v1: 1 }, routes } });
    expect(acknowledgement).toMatchObject({ acknowledged: 1, failed: [] });
    expect([await call('orders', '/orders/a-1'), await call('orders')]).toEqual(['200 orders v2', '200 orders v1']);
  });

  it('reach a service named corral, and those that register after it', async () => {
    for (const service of ['corral', 'after-corral']) await serve(service);
    for (const service of ['corral', 'after-corral']) expect(await answers(service, `${service} v1`)).toBeDefined();
  });

  it('stay in force for other services while Envoy rejects the cluster of one', async () => {
    const orders = { tls: { caFile: join(directory, 'missing.pem') } };
    const rejected = { failed: [{ error: expect.stringContaining('missing.pem') }] };
    expect((await release({ pricing: { versions: { v1: 1 } }, orders })).acknowledgement).toMatchObject(rejected);
    for (const service of ['later', 'last']) {
      await serve(service);
      await answers(service, `${service} v1`);
    }
    expect((await release({ pricing: { versions: { v2: 1 } }, orders })).acknowledgement).toMatchObject(rejected);
    expect(await call('pricing')).toBe('200 pricing v2');
    expect((await release({})).acknowledgement).toMatchObject({ acknowledged: 1, failed: [] });
  });

  it('reach an instance that accepts only TLS 1.3', async () => {
    const server = createTlsServer({ ...authority.issue('DNS:modern'), minVersion: 'TLSv1.3' }, (_request, response) =>
      response.end('modern'),
    );
    await registry.register({ service: 'modern', address: '127.0.0.1', sslPort: await listen(server) });
    await release({ modern: { tls: { caFile, names: ['modern'] } } });
    expect(await answers('modern', 'modern')).toBe('200 modern');
  });

  it(`are accepted by Envoy if Corral accepts them, seed ${SEED}`, async () => {
    const rejections: string[] = [];
    let accepted = 0;
    for (const orders of fc.sample(serviceTraffic, { seed: SEED, numRuns: POLICIES })) {
      const { acknowledgement, status } = await release({ orders });
      if (status === 422) continue;
      accepted += 1;
      if (acknowledgement.acknowledged !== 1)
        rejections.push(JSON.stringify([orders, acknowledgement.failed[0]?.error.slice(-300)]));
    }
    expect(rejections).toEqual([]);
    expect(accepted).toBeGreaterThan(POLICIES / 3);
    expect(await call('catalog')).toBe('200 catalog v1');
  }, 600_000);

  it('make proxyless gRPC check the name in a certificate', async () => {
    const { cert, key } = authority.issue('DNS:vault.internal');
    const credentials = ServerCredentials.createSsl(null, [
      { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) },
    ]);
    const instance = await PricingInstance.start(registry, '127.0.0.6', 'v1', {
      credentials,
      services: ['vault', 'forged'],
    });
    ends.push(() => instance.stop());
    const tls = (name: string) => ({ tls: { caFile, names: [name] } });
    await release({ vault: tls('vault.internal'), forged: tls('other.internal') });
    const options = ['--for', 'grpc', '--platform', `127.0.0.1:${grpcPort}`, '--instance-ca', caFile];
    const environment = { GRPC_XDS_BOOTSTRAP: await bootstrap('grpc.json', ...options), XDS_TLS: '1' };
    const script = (name: string) => join(repositoryRoot(), 'test/ecosystem/mesh', name);
    const programs = [
      [process.execPath, script('call-service.cjs'), tools.nodeModules],
      [tools.python, script('call-service.py')],
      [GO_CALLER],
    ] as const;
    for (const [command, ...line] of programs) {
      const [vault, forged] = ['vault', 'forged'].map(
        (name) => new Caller(command, [...line, `xds:///${name}`], environment),
      );
      try {
        await vault!.sees(`${command} is answered`, (latest) => latest.includes('v1 127.0.0.6'));
        await forged!.sees(`${command} rejects the name`, (latest) =>
          latest.some((each) => /SAN|alternative name/i.test(each)),
        );
        expect(forged!.answers).not.toContain('v1 127.0.0.6');
      } finally {
        await Promise.all([vault!.stop(), forged!.stop()]);
      }
    }
  });
});
