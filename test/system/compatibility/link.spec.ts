/** Real services keep their link through proxies, under TLS, and beside the last release, on a WebSocket wherever one is possible. */
import { PlatformClient } from '@corral/platform-client';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { get as getSecurely } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  DEFAULT_PORT_RANGE,
  type RunningServer,
  startApache,
  startCorral,
  takeFreePorts,
  TestProcess,
} from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsApache, needsCorral } from '../../harness/requirements.js';
import { until } from '../../harness/until.js';
import { Authority, needsOpenssl } from '../apache/client/certificates.js';
import { OpenIdProvider } from '../e2e/platform/openid-provider.js';
import { ANY_PORTS, PlatformProcess } from '../e2e/platform/platform-process.js';
import { buildRelease } from './build-release.js';
import { LAST_RELEASE } from './releases.js';

const TEST_MS = 600_000;
const STEP_MS = 90_000;
/** The service prints its release and its peers, and ends without `process.exit`, so that a socket which kept it alive would show. */
const SERVICE = `import { connect } from '@corral/sdk';
  import { createServer } from 'node:http';
  const corral = await connect({ processName: process.argv[1] });
  const config = await corral.config('shop/cart');
  const server = createServer().listen(0, '127.0.0.1');
  await corral.register('cart', server);
  const pool = corral.pool('cart');
  let leads = false;
  corral.lead(process.argv[1], ({ signal }) => {
    leads = true;
    return new Promise((end) => signal.addEventListener('abort', () => end((leads = false))));
  });
  const timer = setInterval(() => console.log('release', config.release, 'peers', pool.instances.length, 'leads', leads), 200);
  process.once('SIGTERM', () => corral.close().then(() => (clearInterval(timer), server.close())));`;

const needs = (program: string) => () =>
  existsSync(`/usr/sbin/${program}`) ? undefined : `${program} is missing (Debian: nginx, haproxy)`;

let home: string;
let ports: number[];
let ends: (() => unknown)[];
beforeEach(async () => {
  home = mkdtempSync(join(tmpdir(), 'corral-link-'));
  ports = await takeFreePorts(DEFAULT_PORT_RANGE, 6);
  ends = [() => rmSync(home, { recursive: true })];
});
afterEach(async () => {
  for (const end of ends.reverse()) await end();
}, STEP_MS);

function write(name: string, content: string): string {
  writeFileSync(join(home, name), content);
  return join(home, name);
}

function run(...args: ConstructorParameters<typeof TestProcess>): TestProcess {
  const started = new TestProcess(...args);
  ends.push(() => started.stop('SIGKILL'));
  return started;
}

const startService = (name: string, environment: Record<string, string>, cwd = repositoryRoot()): TestProcess =>
  run(process.execPath, ['--input-type=module', '-e', SERVICE, name], { cwd, environment });

/** One platform, which keeps its port across restarts, and an operator's view of it. */
function siteOn(server: RunningServer, environment = {}, access: { ca?: string; token?: string } = {}) {
  const url = `${access.ca === undefined ? 'http' : 'https'}://127.0.0.1:${ports[0]}`;
  const client = new PlatformClient({ urls: [url], token: access.token, tls: { ca: access.ca } });
  let platform: PlatformProcess | undefined;
  let release = 0;
  ends.push(
    () => server.stop(),
    () => platform?.stop('SIGKILL'),
    () => client.close(),
  );
  const countSockets = async (): Promise<number> => {
    const options = {
      ca: access.ca,
      agent: false,
      headers: access.token === undefined ? {} : { authorization: `Bearer ${access.token}` },
    };
    const request = (access.ca === undefined ? get : getSecurely)(`${url}/metrics`, options);
    const metrics = await new Promise<string>((resolve, reject) =>
      request.on('response', (body) => resolve(text(body))).on('error', reject),
    );
    return Number(/^corral_platform_link_sockets (\d+)/m.exec(metrics)?.[1]);
  };
  return {
    url,
    async restart(mainFile?: string): Promise<void> {
      await platform?.stop();
      platform = await PlatformProcess.start({
        mainFile,
        commandLine: ['platform', '--server', `127.0.0.1:${server.clientPort}`],
        environment: { ...ANY_PORTS, CORRAL_PLATFORM_HTTP_PORT: String(ports[0]), ...environment },
      });
    },
    untilSockets: (count: number) =>
      until(`${count} sockets are open`, countSockets, (seen) => seen === count, STEP_MS),
    /** Publishes a release, and waits until each service runs it, sees all the others, and leads its election. */
    async release(services: readonly TestProcess[] = []): Promise<void> {
      const changes = [{ name: 'main', format: 'yaml' as const, content: `n: ${++release}` }];
      const input = { path: { namespace: 'shop', application: 'cart' }, body: { changes } };
      await client.request('post', '/v1/config/namespaces/{namespace}/applications/{application}/releases', input);
      const line = `release ${release} peers ${services.length} leads true`;
      await until(
        line,
        async () => services.filter(({ output }) => !output.includes(line)).length,
        (left) => left === 0,
        STEP_MS,
      );
    },
  };
}

function startProxies(): void {
  const [platform, plain, upgrading, http, refusing, tcp] = ports;
  const pass = `proxy_pass http://127.0.0.1:${platform};`;
  const upgrade =
    'proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $http_connection;';
  const nginx = `daemon off; master_process off; pid ${home}/nginx.pid; error_log stderr; events {}
    http { access_log off;
      server { listen 127.0.0.1:${plain}; location / { ${pass} } }
      server { listen 127.0.0.1:${upgrading}; location / { ${pass} ${upgrade} } } }`;
  const listen = (port: number | undefined, ...lines: string[]) =>
    [`listen p${port}`, `bind 127.0.0.1:${port}`, ...lines, `server a 127.0.0.1:${platform}`].join('\n ');
  const haproxy = [
    'defaults\n timeout connect 5s\n timeout client 50s\n timeout server 50s',
    listen(http, 'mode http'),
    listen(refusing, 'mode http', 'http-request deny if { hdr(upgrade) -m found }'),
    listen(tcp, 'mode tcp'),
  ];
  run('/usr/sbin/nginx', ['-e', 'stderr', '-c', write('nginx.conf', nginx)]);
  run('/usr/sbin/haproxy', ['-db', '-f', write('haproxy.cfg', `${haproxy.join('\n')}\n`)]);
}

describeWith(
  'a link through proxies, on Apache ZooKeeper',
  [needsCorral, needsApache, needs('nginx'), needs('haproxy')],
  () => {
    it(
      'is a socket where nginx and HAProxy pass the upgrade, and a long poll where they do not',
      async () => {
        const site = siteOn(await startApache());
        startProxies();
        await site.restart();
        await site.release();
        const services = ports
          .slice(1)
          .map((port) => startService(`p${port}`, { CORRAL_URL: `http://127.0.0.1:${port}` }));
        await site.untilSockets(3);
        await site.release(services);
        await site.restart();
        await site.release(services);
        await site.untilSockets(3);
      },
      TEST_MS,
    );
  },
);

describeWith('a link under TLS', [needsCorral, needsOpenssl], () => {
  it(
    'opens its socket with a token of an OpenID provider, returns after a restart, and lets its process end',
    async () => {
      const authority = new Authority(join(home, 'ca'));
      const { cert, key } = authority.issue('IP:127.0.0.1');
      const provider = await OpenIdProvider.start();
      ends.push(() => provider.close());
      const grant = '{ role: admin, namespace: "*", services: "*", locks: "*" }';
      const environment = {
        CORRAL_PLATFORM_TLS_CERT_FILE: write('server.pem', cert + key),
        CORRAL_PLATFORM_AUTH_TOKEN_FILE: write(
          'tokens.yaml',
          `groups: [{ name: pricing-team, grants: [${grant}] }]\ntokens: []`,
        ),
        CORRAL_PLATFORM_AUTH_OIDC_ISSUER: provider.issuer,
        CORRAL_PLATFORM_AUTH_OIDC_AUDIENCE: provider.audience,
      };
      const site = siteOn(await startCorral(), environment, { ca: authority.cert, token: await provider.token() });
      await site.restart();
      await site.release();
      const access = { CORRAL_TOKEN: await provider.token(), CORRAL_CA_FILE: write('ca.pem', authority.cert) };
      const service = startService('a', { CORRAL_URL: site.url, ...access });
      await site.untilSockets(1);
      await site.restart();
      await site.untilSockets(1);
      await site.release([service]);
      expect((await service.stop('SIGTERM')).code).toBe(0);
    },
    TEST_MS,
  );
});

describeWith('a link beside the last release', [needsCorral], () => {
  it(
    'works for old and new services, before and after the platform is upgraded',
    async () => {
      const { directory, mainFile } = await buildRelease(LAST_RELEASE, 'linked');
      const site = siteOn(await startCorral());
      await site.restart(mainFile);
      await site.release();
      const services = [
        startService('old', { CORRAL_URL: site.url }, directory),
        startService('new', { CORRAL_URL: site.url }),
      ];
      await site.release(services);
      await site.restart();
      await site.release(services);
      await site.untilSockets(1);
      await site.restart(mainFile);
      await site.release(services);
    },
    TEST_MS,
  );
});
