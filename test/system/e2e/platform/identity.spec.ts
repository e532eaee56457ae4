/** Tests which callers get a certificate, and the commands of the CA. OpenSSL verifies the issued certificates. */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { needsOpenssl } from '../../apache/client/certificates.js';
import { startCorral } from '../../../harness/index.js';
import { describeWith } from '../../../harness/requirements.js';
import { corral } from './command-in-process.js';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { ANY_PORTS, PlatformProcess } from './platform-process.js';
import { Stage } from './stage.js';

jest.setTimeout(120_000);

const EVERYTHING = { namespace: '*', services: '*', locks: '*', failover: '*', sharding: '*' };
const GRANTS = {
  operator: { role: 'admin', ...EVERYTHING },
  shop: { role: 'writer', namespace: 'default', services: 'shop' },
  reader: { role: 'reader', ...EVERYTHING },
};

describeWith('identities', [needsOpenssl], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-identity-'));
  const at = (...names: string[]): string => join(directory, ...names);
  const openssl = (line: string): string =>
    execFileSync('openssl', line.split(' '), { cwd: directory, encoding: 'utf8', stdio: 'pipe' });
  const mesh = (token: keyof typeof GRANTS, ...words: string[]) =>
    corral(['mesh', ...words], { CORRAL_URL: platform.url, CORRAL_TOKEN: token });
  let stage: Stage;
  let platform: PlatformProcess;

  beforeAll(async () => {
    const tokens = Object.entries(GRANTS).map(([name, grant]) => {
      return { name, sha256: createHash('sha256').update(name).digest('hex'), grants: [grant] };
    });
    writeFileSync(at('tokens.yaml'), JSON.stringify({ tokens }));
    stage = new Stage(await startCorral());
    platform = await stage.startPlatform({
      CORRAL_PLATFORM_AUTH_TOKEN_FILE: at('tokens.yaml'),
      CORRAL_PLATFORM_IDENTITY_ENABLED: 'true',
      CORRAL_CONFIG_KEYS: `k1:${randomBytes(32).toString('base64')}`,
    });
    await platform.untilOutput(/created the root CA/);
  });

  afterAll(async () => {
    await stage?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  it('require a key for the CA', async () => {
    const environment = { ...ANY_PORTS, CORRAL_PLATFORM_IDENTITY_ENABLED: 'true', CORRAL_CONFIG_KEYS: '' };
    const { code, output } = await PlatformProcess.run({
      commandLine: ['platform', '--server', stage.connect],
      environment,
    });
    expect([code === 0, output]).toEqual([false, expect.stringContaining('set platform.config.keyFile')]);
  });

  it('are X.509-SVIDs, in files that are replaced together', async () => {
    for (let count = 0; count < 3; count += 1) {
      expect(await mesh('shop', 'certificate', 'shop', at('identity'))).toMatchObject({ code: 0 });
    }
    for (const purpose of ['sslclient', 'sslserver']) {
      expect(openssl(`verify -x509_strict -purpose ${purpose} -CAfile identity/ca.pem identity/cert.pem`)).toContain(
        'OK',
      );
    }
    expect(openssl('x509 -in identity/cert.pem -noout -ext subjectAltName,keyUsage')).toMatch(
      /Key Usage: critical\s+Digital Signature\n.*\s+URI:spiffe:\/\/corral\/service\/shop\n$/,
    );
    expect(openssl('x509 -in identity/cert.pem -noout -pubkey')).toBe(openssl('pkey -in identity/key.pem -pubout'));
    expect(statSync(at('identity', 'key.pem')).mode & 0o007).toBe(0);
    expect(readdirSync(at('identity')).filter((name) => name.startsWith('.certificate-'))).toHaveLength(2);
    expect((await mesh('reader', 'ca', 'bundle')).stdout).toBe(readFileSync(at('identity', 'ca.pem'), 'utf8'));
  });

  it("do not overwrite an operator's files", async () => {
    mkdirSync(at('taken'));
    writeFileSync(at('taken', 'key.pem'), 'mine');
    expect(await mesh('shop', 'certificate', 'shop', at('taken'))).toMatchObject({ code: 1 });
    expect(readFileSync(at('taken', 'key.pem'), 'utf8')).toBe('mine');
  });

  it.each([
    ['shop', 'pricing'],
    ['reader', 'shop'],
  ] as const)('are denied to the token %s for the service %s, as files and by SDS', async (token, service) => {
    const denial = expect.stringContaining(`needs the role writer on service "${service}"`);
    expect(await mesh(token, 'certificate', service, at('denied'))).toMatchObject({ code: 1, stderr: denial });
    const file = 'envoy/service/discovery/v3/discovery.proto';
    const api = new GrpcApi(platform.grpcAddress, file, 'envoy.service.discovery.v3.AggregatedDiscoveryService', token);
    try {
      const stream = api.duplex('StreamAggregatedResources');
      stream.write({
        node: { id: `proxy-${token}`, cluster: service, metadata: { fields: { identity: { boolValue: true } } } },
        typeUrl: 'type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret',
        resourceNames: ['corral:identity'],
      });
      await expect(stream.next()).rejects.toMatchObject({ code: 7, details: denial });
    } finally {
      api.close();
    }
  });

  it.each([
    ['missing-envoy', '"missing-envoy" is not on the PATH; install Envoy'],
    ['false', 'cannot run without envoy'],
  ])('are not used by a program whose Envoy is %s', async (envoy, message) => {
    const commandLine = ['run', '--mesh', '--service', 'shop', '--envoy', envoy, '--', 'sleep', '600'];
    const environment = { CORRAL_URL: platform.url, CORRAL_TOKEN: 'shop' };
    expect(await PlatformProcess.run({ commandLine, environment })).toEqual({
      code: 125,
      output: expect.stringContaining(message),
    });
  });

  it('get a new root only from an admin, one rotation at a time', async () => {
    expect(await mesh('shop', 'ca', 'rotate')).toMatchObject({ code: 1, stderr: expect.stringContaining('admin') });
    expect(await mesh('operator', 'ca', 'rotate')).toMatchObject({ code: 0 });
    expect((await mesh('reader', 'ca', 'status')).stdout).toMatch(/\nsigning .*\npending /);
    expect((await mesh('operator', 'ca', 'rotate')).stderr).toContain('a rotation is in progress');
  });

  it("come from an operator's intermediate, whose key is stored encrypted", async () => {
    const ca = '-x509 -noenc -days 30 -addext keyUsage=critical,keyCertSign';
    openssl(`req ${ca} -newkey rsa:2048 -subj /CN=Root -keyout root.key -out root.pem`);
    const curve = '-newkey ec -pkeyopt ec_paramgen_curve:P-384';
    openssl(`req ${ca} ${curve} -subj /CN=Mesh -CA root.pem -CAkey root.key -keyout mesh.key -out mesh.pem`);
    const [intermediate = '', root = ''] = ['mesh.pem', 'root.pem'].map((name) => readFileSync(at(name), 'utf8'));
    writeFileSync(at('chain.pem'), intermediate + root);
    const rotate = (certificate: string, key: string) =>
      mesh('operator', 'ca', 'rotate', '--force', '--certificate', at(certificate), '--key', at(key));
    expect((await rotate('mesh.pem', 'mesh.key')).stderr).toContain('up to the self-signed root');
    expect((await rotate('chain.pem', 'root.key')).stderr).toContain('must belong to the first certificate');
    expect((await rotate('identity/cert.pem', 'identity/key.pem')).stderr).toContain('must be a CA certificate');
    expect(await rotate('chain.pem', 'mesh.key')).toMatchObject({ code: 0 });
    await mesh('shop', 'certificate', 'shop', at('identity'));
    expect(readFileSync(at('identity', 'ca.pem'), 'utf8')).toBe(root);
    expect(openssl('verify -x509_strict -CAfile root.pem -untrusted identity/cert.pem identity/cert.pem')).toContain(
      'OK',
    );
    expect((await mesh('operator', 'ca', 'rotate')).stderr).toContain('the current CA was imported');
    const { data } = await stage.client.start().get('/corral/identity');
    expect(JSON.parse(data.toString())).toEqual({
      encrypted: expect.stringMatching(/^\{aes-gcm:k1\}[\w-]+$/),
      formatVersion: 1,
    });
  });
});
