/** Envoy and proxyless gRPC, unmodified, call a service while instances leave and traffic moves: no request fails. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ServerCredentials } from '@grpc/grpc-js';
import { Registry } from '@corral/registry';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import { Stage } from '../../system/e2e/platform/stage.js';
import { until } from '../../harness/until.js';
import { Authority, needsOpenssl } from '../../system/apache/client/certificates.js';
import { DEFAULT_PORT_RANGE, returnPorts, RunningProgram, startCorral, takeFreePorts } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { callOnce } from './call-once.js';
import { Caller } from './caller.js';
import { PricingInstance } from './pricing-instance.js';
import { GO_CALLER, needsGoCaller, needsMeshTools, tools } from './tools.js';

const MESH = '/v1/config/namespaces/default/applications/mesh';
type Proxy = 'envoy' | 'go' | 'node' | 'python';
const hasGo = needsGoCaller() === undefined;
const PROXIES: readonly Proxy[] = ['envoy', 'node', 'python', ...(hasGo ? (['go'] as const) : [])];

/** The sample is so large that a version with a tenth of the traffic always gets some of the calls, and never half of them. */
const SAMPLE = 300;

describeWith('a mesh', [needsCorral, needsMeshTools, needsOpenssl], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-mesh-'));
  const instances: PricingInstance[] = [];
  const callers = new Map<Proxy, Caller>();
  let ports: readonly number[] = [];
  let stage: Stage;
  let registry: Registry;
  let api: HttpApi;
  let envoy: Caller;
  let member: string;
  /** Where Envoy listens. */
  let listen: string;
  const caFile = join(directory, 'ca.pem');
  let vaultCertificate: ReturnType<Authority['issue']>;

  /** Writes the file that `corral mesh bootstrap` prints. */
  function bootstrap(id: Proxy, platform: string, ...more: readonly string[]): string {
    const main = join(repositoryRoot(), 'apps/cli/bin/corral.js');
    const file = join(directory, id === 'envoy' ? 'envoy.yaml' : `${id}.json`);
    // The first platform is down; all go on with the next.
    const line = [main, 'mesh', 'bootstrap', 'shop', '--id', id, '--platform', `127.0.0.1:1,${platform}`, ...more];
    writeFileSync(file, execFileSync(process.execPath, line, { env: { PATH: process.env['PATH'] } }));
    return file;
  }

  beforeAll(async () => {
    // Before any call: making keys blocks this process, in which the instances run.
    const authority = new Authority(join(directory, 'ca'));
    writeFileSync(caFile, authority.cert);
    vaultCertificate = authority.issue('DNS:vault.internal');
    const server = await startCorral();
    member = `127.0.0.1:${server.clientPort}`;
    stage = new Stage(server);
    const { grpcAddress, url } = await stage.startPlatform();
    api = new HttpApi(url);
    registry = new Registry(stage.client.start());
    for (const last of [2, 3, 4]) instances.push(await PricingInstance.start(registry, `127.0.0.${last}`, 'v1'));
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 1);
    listen = `127.0.0.1:${ports[0]}`;
    const file = bootstrap('envoy', grpcAddress, '--listen', listen);
    envoy = new Caller(tools.envoy, ['-c', file, '--use-dynamic-base-id', '--concurrency', '1', '-l', 'warn']);
    const script = (name: string): string => join(repositoryRoot(), 'test/ecosystem/mesh', name);
    const node = [script('call-service.cjs'), tools.nodeModules];
    const forGrpc = (id: Proxy): Record<string, string> => ({
      GRPC_XDS_BOOTSTRAP: bootstrap(id, grpcAddress, '--for', id === 'node' ? 'grpc-node' : 'grpc'),
    });
    callers.set('node', new Caller(process.execPath, [...node, 'xds:///pricing'], forGrpc('node')));
    callers.set('python', new Caller(tools.python, [script('call-service.py'), 'xds:///pricing'], forGrpc('python')));
    if (hasGo) callers.set('go', new Caller(GO_CALLER, ['xds:///pricing'], forGrpc('go')));
    callers.set('envoy', new Caller(process.execPath, [...node, listen, 'pricing']));
    await Promise.all([...callers.values()].map((caller) => caller.sees('all instances answer', hears('2', '3', '4'))));
    // What came before Envoy listened does not count.
    for (const caller of callers.values()) caller.answers.length = 0;
  }, 120_000);

  afterAll(async () => {
    await Promise.all([...callers.values(), envoy].map((caller) => caller?.stop()));
    for (const instance of instances) instance.stop();
    await registry?.close();
    await stage?.stop();
    returnPorts(ports);
    rmSync(directory, { recursive: true, force: true });
  });

  const publish = (content: string): Promise<{ status: number; body: Record<string, never> }> =>
    api.send('POST', `${MESH}/releases`, {
      changes: [{ name: 'pricing', format: 'yaml', content }],
      // A release that the proxies reject must stay, because a test looks at what they make of it.
      force: true,
      wait: { share: 1, timeoutMs: 20_000 },
    });

  it('takes an instance out that drains', async () => {
    await instances[0]!.drain();
    await Promise.all([...callers.values()].map((caller) => caller.sees('two instances answer', hears('3', '4'))));
  });

  it('gives a tenth of the requests to a new version', async () => {
    const content = 'services: { pricing: { versions: { v1: 90, v2: 10 } } }';
    expect(await publish(content)).toMatchObject({
      status: 422,
      body: { errors: [{ message: expect.stringContaining('v1') }] },
    });
    instances.push(await PricingInstance.start(registry, '127.0.0.5', 'v2'));
    const { body } = await publish(content);
    expect(body).toMatchObject({ acknowledgement: { subscribers: PROXIES.length, acknowledged: PROXIES.length } });
    const samples = await Promise.all(PROXIES.map((proxy) => callers.get(proxy)!.next(SAMPLE)));
    const shares = samples.map(
      (answers) => answers.filter((answer) => answer.startsWith('v2')).length / answers.length,
    );
    for (const share of shares) expect(share).toBeGreaterThan(0.02);
    for (const share of shares) expect(share).toBeLessThan(0.25);
  });

  it('gives the share of a drained version to the other one until it returns, and doctor says so', async () => {
    const allHear = (...last: string[]) =>
      Promise.all([...callers.values()].map((caller) => caller.sees(`${last.join()} answer`, hears(...last))));
    await instances.at(-1)!.drain();
    await allHear('3', '4');
    const doctor = new RunningProgram('apps/cli/bin/corral.js', ['doctor', '--server', member]);
    await doctor.ended();
    expect(doctor.stdout).toContain('Version v2 of pricing has no serving instance, so its share goes to the other');
    instances.push(await PricingInstance.start(registry, '127.0.0.7', 'v2'));
    await allHear('3', '4', '7');
  });

  it('shows why a proxy rejects a release, and goes on with the one before', async () => {
    // Only the proxies know that there is no such file, and no such certificate provider.
    const { body } = await publish(
      'services: { pricing: { versions: { v1: 90, v2: 10 }, tls: { caFile: /missing.pem } } }',
    );
    expect(body).toMatchObject({ acknowledgement: { acknowledged: 0, failed: expect.any(Array) } });
    const { failed } = (body as unknown as { acknowledgement: { failed: { instance: string; error: string }[] } })
      .acknowledgement;
    expect(failed.map(({ error }) => error)).toEqual(PROXIES.map(() => expect.stringMatching(/^cluster: ./)));
    await Promise.all([...callers.values()].map((caller) => caller.next(50)));
  });

  it('reaches an instance by TLS when its certificate is right', async () => {
    const { cert, key } = vaultCertificate;
    const credentials = ServerCredentials.createSsl(null, [
      { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) },
    ]);
    const services = ['vault', 'forged-vault'];
    instances.push(await PricingInstance.start(registry, '127.0.0.6', 'v1', { credentials, services }));
    const tls = (name: string): object => ({ tls: { caFile, names: [name] } });
    const traffic = { services: { vault: tls('vault.internal'), 'forged-vault': tls('other.internal') } };
    const changes = [{ name: 'vaults', format: 'json', content: JSON.stringify(traffic) }];
    expect(await api.send('POST', `${MESH}/releases`, { changes })).toMatchObject({ status: 201 });
    const answers = new Map<string, string>();
    await until(
      'the right instance answers, and the other is not called',
      async () => {
        for (const service of services) answers.set(service, await callOnce(listen, service));
        return [...answers.values()];
      },
      ([vault = '', forged = '']) => vault === 'v1 127.0.0.6' && forged.includes('remote connection failure'),
    );
  });

  it.each(PROXIES)('fails no request of %s', (proxy) => {
    expect(callers.get(proxy)!.failures).toEqual([]);
  });

  // This skipped suite says which tool is missing.
  if (!hasGo) describeWith('fails no request of go', [needsGoCaller], () => undefined);
});

/** Whether the latest answers come from these instances of 127.0.0.0/24, and from no other. */
function hears(...last: readonly string[]): (answers: readonly string[]) => boolean {
  const expected = last.map((each) => `127.0.0.${each}`).join();
  return (answers) => [...new Set(answers.map((answer) => answer.split(' ').at(-1)))].sort().join() === expected;
}
