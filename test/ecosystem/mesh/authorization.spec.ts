/** Mutual TLS and authorization rules with real Envoy, gRPC and databases, on three members and two platforms. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { credentials } from '@grpc/grpc-js';
import fc from 'fast-check';
import { Failover, FailoverGroup } from '@corral/failover';
import { decideAccess } from '@corral/mesh';
import { postgres, redis } from '../databases/harness/databases.js';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import { until } from '../../harness/until.js';
import { DEFAULT_PORT_RANGE, takeFreePorts } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { callOnce } from './call-once.js';
import type { Caller } from './caller.js';
import { PostgresPair } from './postgres-pair.js';
import { PricingInstance } from './pricing-instance.js';
import { SecureStage, type Sidecar } from './secure-stage.js';
import { GO_CALLER, needsGoCaller, needsMeshTools, tools } from './tools.js';
import { meshSecurity } from './traffic-arbitrary.js';

jest.setTimeout(600_000);

const POLICIES = Number(process.env['CORRAL_MESH_POLICIES'] ?? 25);
const SEED = Number(process.env['CORRAL_MESH_SEED'] ?? 1);
const CALLERS = ['shop', 'billing', undefined] as const;
/** Other spellings of `/admin`, and paths that only look like one. */
const PATHS = [
  ...['/', '/admin', '/admin/', '/admin/users', '/ADMIN', '/administrator', '/admin?a=/../b', '//admin', '/%61dmin'],
  ...[
    '/admin;a',
    '/public/a%20b',
    '/public/../admin',
    '/public/%2e%2e/admin',
    '/public/..%2Fadmin',
    '/.well-known/a.b',
  ],
];

type Identity = Awaited<ReturnType<SecureStage['certificate']>>;

const stage = new SecureStage();
const identities = new Map<string | undefined, Identity>();
const script = (name: string): string => join(repositoryRoot(), 'test/ecosystem/mesh', name);
const freePorts = (count: number): Promise<number[]> => takeFreePorts(DEFAULT_PORT_RANGE, count);
const isDenial = (answer: string): boolean => /PERMISSION_DENIED|PermissionDenied/.test(answer);
/** The sidecar of `shop`, and its local TCP ports. */
let shop: Sidecar;
let cachePort: number;
let databasePort: number;

async function enforce(security: object): Promise<number> {
  const { acknowledgement, release } = await stage.publish(security);
  expect(acknowledgement).toMatchObject({ acknowledged: acknowledgement.subscribers, failed: [] });
  return release.release;
}

async function listen(server: Server): Promise<{ address: string; port: number }> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  stage.ends.push(() => server.close());
  return { address: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

/** Calls an inbound port directly, so that the path arrives as it is written. */
function call(port: number, caller: string | undefined, method = 'GET', path = '/'): Promise<string> {
  const identity = identities.get(caller);
  const options = { host: '127.0.0.1', port, method, path, headers: { 'x-forwarded-client-cert': 'URI=forged' } };
  return new Promise((resolve) => {
    const sent = identity ? tlsRequest({ ...options, ...tlsOf(identity) }) : plainRequest(options);
    sent.on('response', (response) => {
      response.toArray().then((chunks) => resolve(`${response.statusCode} ${chunks.join('')}`), resolve);
    });
    sent.on('error', () => resolve('closed')).end();
  });
}

const anyHost = (): undefined => undefined;
const tlsOf = ({ ca, cert, key }: Identity) => ({ ca, cert, key, checkServerIdentity: anyHost });

/** What an inbound TCP port sends back before it closes, or until the echo of `sent`. */
async function converse(port: number, caller: string | undefined, sent = 'a long ping'): Promise<string> {
  const identity = identities.get(caller);
  const socket = identity ? connectTls({ host: '127.0.0.1', port, ...tlsOf(identity) }) : connect(port, '127.0.0.1');
  socket.write(sent);
  let seen = '';
  try {
    for await (const chunk of socket) if ((seen += String(chunk)).endsWith(`hello ${sent}`)) break;
  } catch {
    // A denied connection may be reset.
  }
  return seen;
}

describeWith(
  'a secured mesh',
  [needsCorral, needsMeshTools, needsGoCaller, postgres.whyMissing, redis.whyMissing],
  () => {
    beforeAll(async () => {
      await stage.start();
      for (const service of ['shop', 'billing']) identities.set(service, await stage.certificate(service));
      [cachePort = 0, databasePort = 0] = await freePorts(2);
      const flags = ['--upstream', `${cachePort}=cache,${databasePort}=failover:orders-db`];
      shop = await stage.sidecar('shop', 'shop-envoy', { flags });
    }, 300_000);

    afterAll(() => stage.stop(), 120_000);

    describe('with gRPC', grpcSuite);
    describe('with rules', rulesSuite);
    describe('with databases', databaseSuite);
  },
);

function grpcSuite(): void {
  const callers = new Map<string, Caller>();
  const programs: Caller[] = [];
  const old: PricingInstance[] = [];
  const all = (check: (caller: Caller, name: string) => Promise<unknown>) =>
    Promise.all([...callers].map(([name, caller]) => check(caller, name)));
  const allHear = (...expected: string[]) =>
    all((caller, name) =>
      caller.sees(
        `${name} hears ${expected.join()}`,
        (latest) => [...new Set(latest)].sort().join() === expected.join(),
      ),
    );
  const failures = () => [...callers].flatMap(([name, caller]) => caller.failures.map((each) => `${name} ${each}`));
  const ONLY_SHOP = { mtls: 'strict', allow: [{ from: ['shop'], methods: ['POST'], paths: ['/test.Pricing/*'] }] };

  async function grpc(service: string, id: string, command: string, line: readonly string[]): Promise<Caller> {
    const { directory } = identities.get(service)!;
    const file = await stage.bootstrap(service, id, ['--for', 'grpc', '--identity-dir', directory]);
    const environment = {
      GRPC_XDS_BOOTSTRAP: file,
      XDS_TLS: '1',
      GRPC_XDS_EXPERIMENTAL_RBAC: 'true',
      CALL_PAUSE_MS: '20',
    };
    programs.push(stage.run(command, line, environment));
    return programs.at(-1)!;
  }

  beforeAll(async () => {
    for (const last of [2, 3]) old.push(await PricingInstance.start(stage.registry, `127.0.0.${last}`, 'v1'));
    stage.ends.push(() => old.forEach((instance) => instance.stop()));
    const node = [script('call-service.cjs'), tools.nodeModules];
    await until(
      'Envoy knows pricing',
      () => callOnce(`127.0.0.1:${shop.listenPort}`, 'pricing'),
      (seen) => seen.startsWith('v1'),
    );
    callers.set('node', await grpc('shop', 'shop-node', process.execPath, [...node, 'xds:///pricing']));
    callers.set(
      'python',
      await grpc('shop', 'shop-python', tools.python, [script('call-service.py'), 'xds:///pricing']),
    );
    callers.set('go', await grpc('shop', 'shop-go', GO_CALLER, ['xds:///pricing']));
    callers.set(
      'envoy',
      stage.run(process.execPath, [...node, `127.0.0.1:${shop.listenPort}`, 'pricing'], { CALL_PAUSE_MS: '20' }),
    );
    await allHear('v1 127.0.0.2', 'v1 127.0.0.3');
    // A caller may have timed out while the others started.
    for (const caller of callers.values()) caller.answers.length = 0;
  }, 300_000);

  afterAll(() => Promise.all([...callers.values(), ...programs].map((program) => program.stop())));

  it('migrates a service instance by instance and then to strict mode, without a failed request', async () => {
    const app = await PricingInstance.start(stage.registry, '127.0.0.4', 'v1', { services: [] });
    stage.ends.push(() => app.stop());
    const sidecar = await stage.serve('pricing', 'pricing-envoy', { app, flags: [] });
    programs.push(sidecar.process);
    await allHear('v1 127.0.0.2', 'v1 127.0.0.3', 'v1 127.0.0.4');
    await old[0]!.leave();
    await allHear('v1 127.0.0.3', 'v1 127.0.0.4');
    await old[1]!.leave();
    await allHear('v1 127.0.0.4');
    const direct = () => callOnce(`127.0.0.4:${sidecar.inboundPort}`, 'pricing');
    expect(await direct()).toBe('v1 127.0.0.4');
    await enforce({ services: { pricing: { ...ONLY_SHOP, mtls: 'permissive', audit: true } } });
    const audited = () => sidecar.admin('/stats?filter=rbac.shadow_denied');
    const isQuiet = async (): Promise<boolean> => {
      const before = await audited();
      await all((caller) => caller.next(10));
      return before === (await audited());
    };
    await until('all callers present their identity', isQuiet, Boolean);
    await enforce({ services: { pricing: ONLY_SHOP } });
    await until('plaintext is rejected', direct, (seen) => !seen.startsWith('v1'));
    await all((caller) => caller.next(10));
    expect(failures()).toEqual([]);
  });

  it('reaches xDS-enabled servers in Go, Python and Node, also while their rules change', async () => {
    identities.set('pricing', await stage.certificate('pricing'));
    const servers = [
      ['go', GO_CALLER, 'serve'],
      ['python', tools.python, script('serve-service.py')],
      ['node', process.execPath, script('serve-service.cjs'), tools.nodeModules],
    ] as const;
    for (const [name, command, ...line] of servers) {
      const [port = 0] = await freePorts(1);
      await grpc('pricing', `pricing-${name}`, command, [...line, `127.0.0.1:${port}`]);
      const callAs = (channel?: ReturnType<typeof credentials.createSsl>) =>
        callOnce(`127.0.0.1:${port}`, 'pricing', channel);
      const withIdentity = ({ ca, cert, key }: Identity) =>
        credentials.createSsl(ca, key, cert, { checkServerIdentity: anyHost });
      await until(
        `the ${name} server answers shop`,
        () => callAs(withIdentity(identities.get('shop')!)),
        (seen) => seen === name,
      );
      await until(
        `the ${name} server denies billing`,
        () => callAs(withIdentity(identities.get('billing')!)),
        isDenial,
      );
      const withoutIdentity = credentials.createSsl(identities.get('shop')!.ca, null, null, {
        checkServerIdentity: anyHost,
      });
      for (const channel of [withoutIdentity, undefined]) expect(await callAs(channel)).not.toBe(name);
      await stage.registry.register({ service: 'pricing', address: '127.0.0.1', metadata: { meshPort: String(port) } });
    }
    await allHear('go', 'node', 'python', 'v1 127.0.0.4');
    await enforce({ services: { pricing: { ...ONLY_SHOP, deny: [{ from: ['billing'] }] } } });
    await all((caller) => caller.next(30));
    await allHear('go', 'node', 'python', 'v1 127.0.0.4');
    // All servers drain their connections for the new rules at once, and grpc-js repeats a refused call only once.
    const refused = 'node failed: 14 UNAVAILABLE: Stream refused by server';
    expect(failures().filter((failure) => failure !== refused)).toEqual([]);
  });

  it.each([
    ['another caller', { allow: [{ from: ['billing'] }] }],
    ['a denied method', { deny: [{ from: ['*'], paths: ['/test.Pricing/Get'] }] }],
  ])('denies every caller at every server on open connections, until a rollback: %s', async (_name, rules) => {
    const release = await enforce({ services: { pricing: { mtls: 'strict', ...rules } } });
    await all((caller, name) => caller.sees(`${name} is denied`, (latest) => latest.every(isDenial)));
    expect(await stage.corral('config', 'rollback', 'default/mesh', String(release - 1))).toMatchObject({ code: 0 });
    await allHear('go', 'node', 'python', 'v1 127.0.0.4');
  });

  it.each([0, 1])('lists the proxies of both platforms and the rules at platform %i', async (index) => {
    const api = new HttpApi(stage.platforms[index]!.url);
    type Status = { release: number; proxies: { release: number }[] };
    const status = await until(
      'all proxies have the release',
      async () => (await api.send('GET', '/v1/mesh/namespaces/default')).body as unknown as Status,
      ({ proxies, release }) => proxies.length === 8 && proxies.every((proxy) => proxy.release === release),
    );
    const of = (service: string) => [
      { id: `${service}-envoy`, service, kind: 'envoy', hasIdentity: true, certificateExpiresAtMs: expect.any(Number) },
      ...['go', 'node', 'python'].map((name) => ({ id: `${service}-${name}`, service, kind: 'grpc' })),
    ];
    expect(status).toMatchObject({
      trustDomain: 'corral',
      policies: [{ service: 'pricing', audit: false, ...ONLY_SHOP, deny: [{ from: ['billing'] }] }],
      proxies: [...of('pricing'), ...of('shop')],
    });
  });
}

function rulesSuite(): void {
  let web: Sidecar;
  let feed: Sidecar;

  beforeAll(async () => {
    await enforce({});
    // By default Node closes an idle connection after 5 s, and a request that Envoy sends just then fails.
    const http = createServer({ keepAliveTimeout: 0 }, ({ headers, url }, response) =>
      response.end(`${url} ${String(headers['x-forwarded-client-cert'])}`),
    );
    const greeter = createTcpServer((socket) => {
      socket.on('error', () => undefined).write('hello ');
      socket.pipe(socket);
    });
    web = await stage.serve('web', 'web', { app: await listen(http), flags: [] });
    feed = await stage.serve('feed', 'feed', { app: await listen(greeter), flags: ['--protocol', 'tcp'] });
  }, 300_000);

  afterAll(() => Promise.all([web, feed].map((sidecar) => sidecar?.process.stop())));

  it('forwards the path unchanged, with an identity that the caller cannot forge', async () => {
    expect(await call(web.inboundPort, 'shop', 'GET', '/a//b%2Fc')).toMatch(
      /^200 \/a\/\/b%2Fc By=[^,]*;URI=spiffe:\/\/corral\/service\/shop$/,
    );
    expect(await call(web.inboundPort, undefined)).toBe('200 / undefined');
  });

  it('passes the greeting of a TCP server to silent callers, but to no denied one', async () => {
    expect([await converse(feed.inboundPort, 'billing', ''), await converse(feed.inboundPort, undefined, '')]).toEqual([
      'hello ',
      'hello ',
    ]);
    await enforce({ services: { feed: { allow: [{ from: ['shop'] }] } } });
    const greetings = () => Promise.all(CALLERS.map((caller) => converse(feed.inboundPort, caller, '')));
    await until('only shop is greeted', greetings, (seen) => seen.join() === 'hello ,,');
  });

  it('counts and logs in audit mode what it would deny', async () => {
    const rules = { allow: [{ from: ['shop'] }] };
    await enforce({ audit: true, services: { web: rules, feed: rules } });
    for (const caller of CALLERS) expect(await call(web.inboundPort, caller, 'GET', '/a?secret')).toMatch(/^200/);
    expect(await web.admin('/stats?filter=rbac.shadow_denied')).toBe('http.inbound.rbac.shadow_denied: 2\n');
    await until(
      'billing is accepted',
      () => converse(feed.inboundPort, 'billing'),
      (seen) => seen === 'hello a long ping',
    );
    expect(await feed.admin('/stats?filter=rbac.shadow_denied')).toBe('inbound.rbac.shadow_denied: 1\n');
    await until(
      'both log the caller',
      async () => [web, feed].map(({ process }) => process.errors),
      (logs) => logs.every((log) => log.includes('would deny caller=spiffe://corral/service/billing')),
    );
    expect(web.process.errors).toMatch(/ method=GET path=\/a\n/);
    expect(web.process.errors).not.toContain('service/shop');
  });

  it('is explained by corral mesh check', async () => {
    const rules = { allow: [{ from: ['shop'] }], deny: [{ from: ['*'], paths: ['/admin/*'] }] };
    await enforce({ services: { web: rules } });
    expect(await stage.corral('mesh', 'check', 'shop', 'web')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(
        /^allowed: shop -> web \(GET \/\)\n.*\nrule: \/meshSecurity\/services\/web\/allow\/0 /s,
      ),
    });
    const { code, stdout } = await stage.corral('mesh', 'check', 'shop', 'web', '--path', '/a/../admin', '-o', 'json');
    expect([code, JSON.parse(stdout)]).toMatchObject([
      1,
      { verdict: 'denied', rule: '/meshSecurity/services/web/deny/0' },
    ]);
    expect(await call(web.inboundPort, 'shop')).toMatch(/^200/);
    expect(await call(web.inboundPort, 'shop', 'GET', '/a/../admin')).toBe('403 RBAC: access denied');
  });

  it(`has Envoy accept every accepted policy and decide as corral mesh check does, seed ${SEED}`, async () => {
    const requests = CALLERS.flatMap((caller) => [
      ...PATHS.map((path, index) => ({ caller, service: 'web', http: { method: index % 3 ? 'GET' : 'POST', path } })),
      { caller, service: 'feed', http: undefined },
    ]);
    const isServed = async ({ caller, http }: (typeof requests)[number]): Promise<boolean> =>
      http === undefined
        ? (await converse(feed.inboundPort, caller)).endsWith('ping')
        : (await call(web.inboundPort, caller, http.method, http.path)).startsWith('200');
    const verdicts = new Set<string>();
    for (const security of fc.sample(meshSecurity(['web', 'feed']), { seed: SEED, numRuns: POLICIES })) {
      const { acknowledgement, status } = await stage.publish(security);
      if (status === 422) continue;
      expect([security, acknowledgement]).toMatchObject([security, { acknowledged: acknowledgement.subscribers }]);
      const differences = async (): Promise<object[]> => {
        const found: object[] = [];
        for (const request of requests) {
          const { verdict } = decideAccess(security, request);
          verdicts.add(verdict);
          if ((await isServed(request)) !== (verdict !== 'denied')) found.push({ ...request, verdict });
        }
        return found;
      };
      await until(`Envoy agrees on ${JSON.stringify(security)}`, differences, (found) => found.length === 0);
    }
    expect([...verdicts].sort()).toEqual(['allowed', 'audited', 'denied']);
  });
}

function databaseSuite(): void {
  const ONLY_SHOP = { mtls: 'strict', allow: [{ from: ['shop'] }] };
  const flags = ['--protocol', 'tcp'];

  it('reaches Redis through a local port, until its rules deny the caller', async () => {
    await enforce({ services: { cache: ONLY_SHOP } });
    const [port = 0] = await freePorts(1);
    stage.run('redis-server', ['--port', String(port), '--bind', '127.0.0.1', '--save', '']);
    const cache = await stage.serve('cache', 'cache', { app: { address: '127.0.0.1', port }, flags });
    const ping = (at: number): Promise<string> =>
      promisify(execFile)('redis-cli', ['-p', String(at), 'ping']).then(({ stdout }) => stdout, String);
    await until(
      'Redis answers',
      () => ping(cachePort),
      (seen) => seen === 'PONG\n',
    );
    expect(await ping(cache.inboundPort)).not.toContain('PONG');
    const open = connect(cachePort, '127.0.0.1').on('error', () => undefined);
    open.write('PING\r\n');
    expect(String(await once(open, 'data'))).toBe('+PONG\r\n');
    await enforce({ services: { cache: { ...ONLY_SHOP, allow: [] } } });
    await until('the open connection is closed', async () => open.resume().destroyed, Boolean);
    expect(await ping(cachePort)).not.toContain('PONG');
    await cache.process.stop();
  });

  it('follows a switchover of PostgreSQL after a leader change, and closes the connections to the former active', async () => {
    await enforce({ services: { 'orders-db': ONLY_SHOP } });
    const databases = await PostgresPair.start(stage, await freePorts(2));
    const leaving = new AbortController();
    const candidacies: Promise<void>[] = [];
    stage.ends.push(() => (leaving.abort(), Promise.all(candidacies)));
    const failover = new Failover(stage.client);
    for (const [index, port] of databases.ports.entries()) {
      await stage.serve('orders-db', `db-${index}`, { app: { address: '127.0.0.1', port }, flags });
      const group = new FailoverGroup(stage.client, 'orders-db', { id: `db-${index}`, address: `127.0.0.1:${port}` });
      candidacies.push(group.serve({ signal: leaving.signal }));
      await until(
        'db-0 is active',
        () => failover.activeOf('orders-db'),
        (active) => active?.id === 'db-0',
      );
    }
    const session = () => databases.session(databasePort);
    const idle = await until('the first database answers', session, ({ port }) => port === databases.ports[0]);
    await stage.ensemble.stopMember(await stage.ensemble.leader());
    await until(
      'the group has its standby',
      () => failover.status('orders-db'),
      ({ candidates, stale }) => !stale && candidates.length === 2,
    );
    await enforce({ services: { 'orders-db': ONLY_SHOP, cache: { allow: [] } } });
    await idle.query();
    const busy = await session();
    await failover.switchover('orders-db', { to: 'db-1' });
    await until('the second database answers', session, ({ port }) => port === databases.ports[1]);
    await until(
      'the busy connection fails',
      () =>
        busy.query().then(
          () => false,
          () => true,
        ),
      Boolean,
    );
    await until('the idle connection is closed', async () => idle.isClosed(), Boolean);
    // The former active member still runs, so it was the proxy that closed the connections.
    expect((await databases.session(databases.ports[0]!)).port).toBe(databases.ports[0]);
    // Envoy closed the busy connection at its next use, and not at the end of the drain time.
    expect(await shop.admin('/config_dump?resource=dynamic_listeners')).toContain('"check_drain_close": true');
  });
}
