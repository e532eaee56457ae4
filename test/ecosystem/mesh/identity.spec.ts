/** Envoy and proxyless gRPC use mutual TLS on three members and two platforms, while certificates and the root rotate and servers fail. */
import { Client } from '@corral/client';
import { Registry } from '@corral/registry';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { randomBytes, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type SecureClientSessionOptions } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { outputOf } from '../../system/e2e/platform/command-in-process.js';
import { HttpApi } from '../../virtual/contract/support/http-api.js';
import { ANY_PORTS, PlatformProcess } from '../../system/e2e/platform/platform-process.js';
import { until } from '../../harness/until.js';
import { Authority, needsOpenssl } from '../../system/apache/client/certificates.js';
import {
  DEFAULT_PORT_RANGE,
  returnPorts,
  RunningProgram,
  takeFreePorts,
  ProcessEnsemble,
} from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import { callOnce } from './call-once.js';
import { Caller } from './caller.js';
import { answerGrpc, readTlsFiles, type TlsFiles, TlsInstance } from './tls-instance.js';
import { GO_CALLER, needsGoCaller, needsMeshTools, tools } from './tools.js';

jest.setTimeout(360_000);

const CLI = 'apps/cli/bin/corral.js';
/** A rotation takes 2.2 lifetimes. A renewal may be half a lifetime late. */
const LIFETIME_SECONDS = 50;
/** The session timeout of the instances in this process. It outlasts the time without a quorum: a renewal, and the start of two members. */
const SESSION_TIMEOUT_MS = 180_000;
const GRPC_CALLERS = ['go', 'node', 'python'] as const;
const CALLERS = ['envoy', ...GRPC_CALLERS] as const;
type CallerName = (typeof CALLERS)[number];

describeWith('mutual TLS', [needsCorral, needsMeshTools, needsGoCaller, needsOpenssl], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-identity-'));
  const at = (name: string): string => join(directory, name);
  const platforms: PlatformProcess[] = [];
  const programs: RunningProgram[] = [];
  const instances: TlsInstance[] = [];
  const callers: Caller[] = [];
  const vaultCallers: Caller[] = [];
  const app = createServer().on('stream', (stream) => answerGrpc(stream, 'from the sidecar'));
  let ports: readonly number[] = [];
  let [appPort, inboundPort, outboundPort] = [0, 0, 0];
  let ensemble: ProcessEnsemble;
  let client: Client;
  let registry: Registry;
  /** The API of the platform that is not killed. */
  let api: HttpApi;
  let environment: Record<string, string>;
  let startPlatform: (index: number) => Promise<void>;
  let expiring: TlsFiles;
  const handshakes = { stop: new AbortController(), errors: [] as string[], serverSerials: new Set<string>() };

  const grpcPlatforms = (): string => platforms.map(({ grpcAddress }) => grpcAddress).join();
  const start = (...words: string[]): void => void programs.push(new RunningProgram(CLI, words, environment));
  const outputs = (): string => programs.map(({ output }) => output).join('');
  const states = async (): Promise<string> =>
    ((await api.get('/v1/identity')).body.authorities as { state: string }[]).map(({ state }) => state).join();

  function startSidecar(service: string, listenPort: number, ...more: string[]): void {
    const mesh = ['--mesh', '--mesh-platform', grpcPlatforms(), '--mesh-listen', `127.0.0.1:${listenPort}`];
    start('run', ...mesh, '--service', service, '--envoy', tools.envoy, ...more);
  }

  function startCaller(name: CallerName, service: string): Caller {
    const script = (file: string): string => join(repositoryRoot(), 'test/ecosystem/mesh', file);
    const node = [script('call-service.cjs'), tools.nodeModules];
    if (name === 'envoy') return new Caller(process.execPath, [...node, `127.0.0.1:${outboundPort}`, service]);
    const commands = {
      go: [GO_CALLER],
      node: [process.execPath, ...node],
      python: [tools.python, script('call-service.py')],
    };
    const [command = '', ...words] = commands[name];
    return new Caller(command, [...words, `xds:///${service}`], {
      GRPC_XDS_BOOTSTRAP: at(`${name}.json`),
      XDS_TLS: '1',
    });
  }

  async function addInstance(service: string, files: () => TlsFiles): Promise<TlsInstance> {
    const instance = await TlsInstance.start(files);
    instances.push(instance);
    const { port } = instance;
    await registry.register({ service, address: '127.0.0.1', port, metadata: { meshPort: String(port) } });
    return instance;
  }

  /** Open connections outlast any rotation, so a new instance makes each caller shake hands again. Returns the callers' issuers. */
  async function issuersOfNewHandshakes(): Promise<Set<string>> {
    const instance = await addInstance('pricing', () => readTlsFiles(at('pricing')));
    const ids = CALLERS.map((name) => `URI:spiffe://corral/service/${name}`);
    await until(
      'all callers reach the instance',
      async () => instance.callers,
      (seen) => ids.every((id) => seen.has(id)),
      150_000,
    );
    return new Set([...instance.callers.values()].map(({ issuer }) => issuer));
  }

  /** Calls the sidecar of pricing on a new connection, and resolves with the serial number of its certificate. */
  async function callSidecar(options: SecureClientSessionOptions, scheme = 'https'): Promise<string> {
    let serial = '';
    const session = connect(`${scheme}://127.0.0.1:${inboundPort}`, {
      ...options,
      checkServerIdentity(_host, { serialNumber, subjectaltname }) {
        serial = serialNumber;
        return subjectaltname === 'URI:spiffe://corral/service/pricing' ? undefined : new Error(subjectaltname);
      },
    });
    try {
      const status = await new Promise((resolve, reject) => {
        session.on('error', reject);
        const stream = session.request({ ':method': 'POST', ':path': '/test.Pricing/Get' }).on('error', reject);
        stream.on('response', (headers) => resolve(headers[':status'])).on('close', () => reject(new Error('closed')));
        stream.end();
      });
      if (status !== 200) throw new Error(`status ${String(status)}`);
      return serial;
    } finally {
      session.destroy();
    }
  }

  async function keepShakingHands(): Promise<void> {
    while (!handshakes.stop.signal.aborted) {
      await callSidecar(readTlsFiles(at('go'))).then(
        (serial) => handshakes.serverSerials.add(serial),
        (error: Error) => handshakes.errors.push(`${new Date().toISOString()} ${error.message}`),
      );
      await delay(200);
    }
  }

  beforeAll(async () => {
    ports = await takeFreePorts(DEFAULT_PORT_RANGE, 7);
    [appPort = 0, inboundPort = 0, outboundPort = 0] = ports;
    await once(app.listen(appPort, '127.0.0.1'), 'listening');
    ensemble = await ProcessEnsemble.start({
      kinds: ['corral', 'corral', 'corral'],
      configLines: [`maxSessionTimeout=${SESSION_TIMEOUT_MS}`],
    });
    const servers = ensemble.clientPorts.map((port) => `127.0.0.1:${port}`).join();
    const settings = {
      ...ANY_PORTS,
      CORRAL_PLATFORM_SESSION_TIMEOUT_MS: '40000',
      CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
      CORRAL_PLATFORM_IDENTITY_LIFETIME_SECONDS: String(LIFETIME_SECONDS),
      CORRAL_CONFIG_KEYS: `k1:${randomBytes(32).toString('base64')}`,
    };
    startPlatform = async (index) => {
      const environment = { ...settings, CORRAL_PLATFORM_GRPC_PORT: String(ports[5 + index]) };
      platforms[index] = await PlatformProcess.start({ commandLine: ['platform', '--server', servers], environment });
    };
    await Promise.all([0, 1].map(startPlatform));
    api = new HttpApi(platforms[1]!.url);
    environment = { CORRAL_URL: platforms.map(({ url }) => url).join(), TMPDIR: directory };
    client = await Client.connect({ connect: servers, sessionTimeoutMs: SESSION_TIMEOUT_MS });
    registry = new Registry(client);
    const changes = [{ name: 'security', format: 'yaml', content: 'meshSecurity: { mtls: strict }' }];
    const release = await api.send('POST', '/v1/config/namespaces/default/applications/mesh/releases', { changes });
    expect(release).toMatchObject({ status: 201 });

    for (const service of ['pricing', ...GRPC_CALLERS]) start('mesh', 'certificate', service, at(service), '--watch');
    const inbound = ['--port', `${appPort}`, '--mesh-port', `${inboundPort}`, '--address', '127.0.0.1'];
    startSidecar('pricing', ports[3]!, ...inbound, '--server', servers);
    startSidecar('envoy', outboundPort);
    await outputOf(['mesh', 'certificate', 'vault', at('expiring')], environment);
    expiring = readTlsFiles(at('expiring'));
    for (const name of GRPC_CALLERS) {
      const reader = ['--for', name === 'node' ? 'grpc-node' : 'grpc', '--identity-dir', at(name)];
      const line = ['mesh', 'bootstrap', name, '--platform', grpcPlatforms(), '--server', servers, ...reader];
      writeFileSync(at(`${name}.json`), await outputOf(line, {}));
    }
    await until(
      'the certificates are written',
      async () => outputs(),
      (text) => text.split('is valid until').length > 4,
    );
    await until(
      'the sidecar is registered',
      () => registry.instances('pricing'),
      (all) => all[0]?.status === 'UP',
    );
    await until(
      'Envoy listens',
      () => callOnce(`127.0.0.1:${outboundPort}`, 'pricing'),
      (answer) => answer === 'from the sidecar',
    );
    callers.push(...CALLERS.map((name) => startCaller(name, 'pricing')));
    await Promise.all(
      callers.map((caller) => caller.sees('the sidecar answers', (latest) => latest.at(-1) === 'from the sidecar')),
    );
    // A caller's first call includes loading its libraries, while all the others start.
    for (const { answers } of callers) if (/deadline/i.test(answers[0] ?? '')) answers.shift();
    void keepShakingHands();
  });

  afterAll(async () => {
    handshakes.stop.abort();
    await Promise.all([...callers, ...vaultCallers].map((caller) => caller.stop()));
    await Promise.all([...programs, ...platforms].map((program) => program.stop('SIGKILL')));
    for (const instance of instances) instance.stop();
    app.close();
    await client?.close();
    await ensemble?.stop();
    returnPorts(ports);
    rmSync(directory, { recursive: true, force: true });
  });

  let oldRoot = '';

  it('trusts a new root before it signs', async () => {
    oldRoot = new X509Certificate(expiring.ca).subject;
    expect(await outputOf(['mesh', 'ca', 'rotate'], environment)).toMatch(/\nsigning .*\npending /);
    expect(await issuersOfNewHandshakes()).toContain(oldRoot);
  });

  it("answers a program's first call through its sidecar", async () => {
    const listen = `127.0.0.1:${ports[4]}`;
    const program = `require('http2').connect('http://${listen}').request({ ':authority': 'pricing' })
      .on('response', (headers) => process.exit(headers[':status'] === 200 ? 7 : 1))`;
    startSidecar('job', ports[4]!, '--wait', '120000', '--', process.execPath, '-e', program);
    const run = programs.at(-1)!;
    await run.ended();
    expect([run.exitCode, run.output]).toEqual([7, expect.any(String)]);
  });

  it('renews every certificate without a quorum and with one platform killed', async () => {
    await until('the other platform knows the new root', states, (seen) => seen !== 'signing');
    await platforms[0]!.stop('SIGKILL');
    await Promise.all(callers.map((caller) => caller.next(20)));
    const stopped = [await ensemble.leader()];
    stopped.push(ensemble.ids.find((id) => id !== stopped[0])!);
    await Promise.all(stopped.map((id) => ensemble.stopMember(id, 'SIGKILL')));
    const certificates = (): string[] => ['pricing', ...GRPC_CALLERS].map((name) => readTlsFiles(at(name)).cert);
    const [before, serial] = [certificates(), await callSidecar(readTlsFiles(at('go')))];
    await until(
      'the files are renewed',
      async () => certificates(),
      (now) => now.every((pem) => !before.includes(pem)),
    );
    await until(
      'Envoy is renewed',
      async () => [...handshakes.serverSerials].at(-1),
      (latest) => latest !== serial,
    );
    // gRPC for Go and Python keep their last state until their own platform is back; they do not move to another.
    await Promise.all([startPlatform(0), ...stopped.map((id) => ensemble.startMember(id))]);
    await until(
      'the client has a session',
      () => client.sync('/'),
      () => true,
    );
  });

  it('a sidecar rejects a caller with a missing, expired or foreign certificate', async () => {
    const expiresAtMs = Date.parse(new X509Certificate(expiring.cert).validTo);
    await until(
      'the certificate has expired',
      async () => Date.now(),
      (nowMs) => nowMs > expiresAtMs + 1000,
    );
    const { ca } = readTlsFiles(at('go'));
    const foreign = new Authority(at('foreign')).issue('URI:spiffe://corral/service/go');
    await expect(callSidecar({}, 'http')).rejects.toThrow();
    await expect(callSidecar({ ca })).rejects.toThrow();
    await expect(callSidecar({ ...expiring, ca })).rejects.toThrow();
    await expect(callSidecar({ ...foreign, ca })).rejects.toThrow();
    await expect(callSidecar(readTlsFiles(at('go')))).resolves.toMatch(/^[\dA-F]+$/);
  });

  it('callers reject an instance with an expired or foreign certificate, or that of another service', async () => {
    const trusting = (own: Omit<TlsFiles, 'ca'>) => (): TlsFiles => ({ ...own, ca: readTlsFiles(at('go')).ca });
    const impostors = [
      await addInstance('vault', trusting(expiring)),
      await addInstance('vault', trusting(new Authority(at('forger')).issue('URI:spiffe://corral/service/vault'))),
      await addInstance('vault', () => readTlsFiles(at('pricing'))),
    ];
    start('mesh', 'certificate', 'vault', at('vault'), '--watch');
    vaultCallers.push(...CALLERS.map((name) => startCaller(name, 'vault')));
    await Promise.all(vaultCallers.map((caller) => caller.next(1)));
    const fewestTries = async (): Promise<number> =>
      Math.min(...impostors.map(({ connectionCount }) => connectionCount));
    await until('the impostors are tried', fewestTries, (count) => count >= CALLERS.length);
    await until(
      'the certificate is written',
      async () => readTlsFiles(at('vault')),
      () => true,
    );
    const genuine = await addInstance('vault', () => readTlsFiles(at('vault')));
    await until(
      'all callers reach the genuine instance',
      async () => genuine.callers.size,
      (size) => size === CALLERS.length,
    );
    await Promise.all(vaultCallers.map((caller) => caller.stop()));
    expect(impostors.map((impostor) => [...impostor.callers.keys()])).toEqual([[], [], []]);
  });

  it('signs with the new root, and drops the old one', async () => {
    await until('the new root signs', states, (seen) => !seen.includes('pending'));
    await issuersOfNewHandshakes();
    await until(
      'the old root is dropped',
      // Each directory is renewed on its own schedule.
      async () => ['pricing', ...GRPC_CALLERS].map((name) => readTlsFiles(at(name)).ca),
      (bundles) => bundles.every((ca) => !ca.includes(expiring.ca)),
      120_000,
    );
    expect(await issuersOfNewHandshakes()).toEqual(new Set([new X509Certificate(readTlsFiles(at('go')).ca).subject]));
    expect(await states()).toBe('signing');
  });

  it.each(CALLERS)('fails no request of %s', async (name) => {
    const caller = callers[CALLERS.indexOf(name)]!;
    await caller.next(5);
    expect(caller.failures.slice(0, 5)).toEqual([]);
  });

  it('fails no new connection to the sidecar', () => {
    expect(handshakes.errors).toEqual([]);
    expect(handshakes.serverSerials.size).toBeGreaterThan(3);
  });
});
