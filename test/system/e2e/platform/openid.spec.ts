/** Callers with tokens of an OpenID provider or with certificates, over TLS: a real provider, real certificates. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { credentials } from '@grpc/grpc-js';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { Authority, type Certificate, needsOpenssl } from '../../apache/client/certificates.js';
import { startCorral } from '../../../harness/index.js';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { until } from '../../../harness/until.js';
import { GrpcApi } from '../../../virtual/contract/support/grpc-client.js';
import { OpenIdProvider } from './openid-provider.js';
import type { PlatformProcess } from './platform-process.js';
import { Stage } from './stage.js';

const TARGET = { namespace: 'shop', application: 'app' };
const PROTO = 'corral/config/v1/config.proto';

describeWith('a platform with TLS and an OpenID provider', [needsCorral, needsOpenssl], () => {
  const directory = mkdtempSync(join(tmpdir(), 'corral-openid-'));
  const file = (name: string): string => join(directory, name);
  const authority = new Authority(file('ca'));
  let provider: OpenIdProvider;
  let stage: Stage;
  let platform: PlatformProcess;

  const issueCertificate = (): void => {
    const { cert, key } = authority.issue('IP:127.0.0.1');
    writeFileSync(file('server.pem'), cert + key);
  };

  beforeAll(async () => {
    issueCertificate();
    writeFileSync(file('ca.crl'), authority.revocationList([]));
    writeFileSync(
      file('tokens.yaml'),
      `groups:
  - { name: pricing-team, grants: [{ role: reader, namespace: shop }] }
tokens:
  - { name: billing, x509: CN=a test, grants: [{ role: reader, namespace: shop }] }
`,
    );
    const [started, server] = await Promise.all([OpenIdProvider.start(), startCorral()]);
    provider = started;
    stage = new Stage(server);
    platform = await stage.startPlatform({
      CORRAL_PLATFORM_TLS_CERT_FILE: file('server.pem'),
      CORRAL_PLATFORM_TLS_CA_FILE: file('ca/ca.pem'),
      CORRAL_PLATFORM_TLS_CRL_FILE: file('ca.crl'),
      CORRAL_PLATFORM_TLS_CLIENT_AUTH: 'want',
      CORRAL_PLATFORM_AUDIT_ENABLED: 'true',
      CORRAL_PLATFORM_AUDIT_DIRECTORY: file('audit'),
      CORRAL_PLATFORM_AUTH_TOKEN_FILE: file('tokens.yaml'),
      CORRAL_PLATFORM_AUTH_OIDC_ISSUER: provider.issuer,
      CORRAL_PLATFORM_AUTH_OIDC_AUDIENCE: provider.audience,
    });
  }, 120_000);

  afterAll(async () => {
    provider?.close();
    await stage?.stop();
  });

  const statusOf = (namespace: string, caller: string | Certificate): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const url = `${platform.url}/v1/config/namespaces/${namespace}/applications/app/status`;
      const identity = typeof caller === 'string' ? { headers: { Authorization: `Bearer ${caller}` } } : caller;
      const options = { ca: authority.cert, agent: false, ...identity };
      get(url, options, (response) => resolve(response.resume().statusCode)).once('error', reject);
    });

  const grpcAs = ({ cert, key }: Certificate): GrpcApi => {
    const channel = credentials.createSsl(...[authority.cert, key, cert].map((text) => Buffer.from(text)));
    return new GrpcApi(platform.grpcAddress, PROTO, 'corral.config.v1.Config', undefined, channel);
  };

  it('knows callers by their groups, over HTTP and gRPC', async () => {
    const token = await provider.token();
    expect(await statusOf('shop', token)).toBe(200);
    expect(await statusOf('bank', token)).toBe(403);
    expect(await statusOf('shop', await provider.token('elsewhere'))).toBe(401);
    expect(await statusOf('shop', `${token.slice(0, -8)}AAAAAAAA`)).toBe(401);
    const channel = credentials.createSsl(Buffer.from(authority.cert));
    const grpc = new GrpcApi(platform.grpcAddress, PROTO, 'corral.config.v1.Config', await provider.token(), channel);
    await grpc.call('Get', { namespace: 'shop', application: 'app' });
    await expect(grpc.call('Get', { namespace: 'bank', application: 'app' })).rejects.toMatchObject({ code: 7 });
    grpc.close();
  });

  it('knows callers by the certificate that the token file names, unless another authority has issued it', async () => {
    const stranger = new Authority(file('stranger'), 'another authority');
    const [billing, forged] = [authority, stranger].map((each) => each.issue('DNS:billing'));
    expect(await Promise.all([statusOf('shop', billing!), statusOf('bank', billing!)])).toEqual([200, 403]);
    expect(await statusOf('shop', forged!)).toBe(401);
    const get = async (certificate: Certificate): Promise<unknown> => {
      const grpc = grpcAs(certificate);
      return grpc.call('Get', TARGET).finally(() => grpc.close());
    };
    await get(billing!);
    await expect(get(forged!)).rejects.toMatchObject({ code: 16 });
  });

  it('closes the connections of a certificate that is revoked', async () => {
    const [revoked, other] = [authority.issue('DNS:lost'), authority.issue('DNS:billing')];
    const [ended, open] = [grpcAs(revoked), grpcAs(other)];
    const [endedWatch, openWatch] = [ended, open].map((grpc) => grpc.open('Watch', { target: TARGET }));
    await Promise.all([endedWatch!.next(), openWatch!.next()]);
    const { hostname: host, port } = new URL(platform.url);
    const socket = connect({ host, port: Number(port), ca: authority.cert, ...revoked }).on('error', () => undefined);
    await once(socket, 'secureConnect');
    writeFileSync(file('ca.crl'), authority.revocationList([revoked]));
    await Promise.all([once(socket.resume(), 'close'), endedWatch!.failure()]);
    expect(await statusOf('shop', revoked)).toBe(401);
    await open.call('Get', TARGET);
    openWatch!.cancel();
    for (const grpc of [ended, open]) grpc.close();
    const events = async (): Promise<string> => {
      const logs = readdirSync(file('audit')).map((log) => readFileSync(join(file('audit'), log), 'utf8'));
      return logs.join('');
    };
    const closed = /"port":"grpc","principals":\["x509:CN=a test"\].*"its certificate is revoked"/;
    await until('the audit log has it', events, (text) => closed.test(text));
  });

  it('accepts tokens that are signed with a new key', async () => {
    provider.rotateKey();
    const token = await provider.token();
    await until(
      'the new key is known',
      () => statusOf('shop', token),
      (status) => status === 200,
    );
  });

  it('serves a new certificate without a restart', async () => {
    const { hostname: host, port } = new URL(platform.url);
    const serialNumber = (): Promise<string> =>
      new Promise((resolve, reject) => {
        const socket = connect({ host, port: Number(port), ca: authority.cert }, () => {
          resolve(socket.getPeerCertificate().serialNumber);
          socket.destroy();
        }).once('error', reject);
      });
    const before = await serialNumber();
    issueCertificate();
    await until('the new certificate is served', serialNumber, (after) => after !== before);
  });
});
