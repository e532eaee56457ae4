/** What protects port 2181 of an ensemble, mostly through its followers. */
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Client, type ClientOptions, NoAuthError } from '@corral/client';
import type { AuditEvent } from '@corral/primitives';
import { RawClient } from '../../chaos/client/raw-client.js';
import { create, CreateMode } from '../../chaos/client/requests.js';
import { eventually } from '../../chaos/support/eventually.js';
import { Authority, type Certificate, needsOpenssl } from '../../apache/client/certificates.js';
import { ProcessEnsemble } from '../../../harness/index.js';
import { describeWith } from '../../../harness/requirements.js';

const PORTS = { first: 23_100, last: 23_199 };

let home: string;
let ensemble: ProcessEnsemble;
let certificate: Certificate | undefined;
const clients: Client[] = [];

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'corral-security-'));
  const sha256 = createHash('sha256').update('token-of-deploy').digest('hex');
  const token = `{ name: deploy, sha256: ${sha256}, grants: [{ role: writer, namespace: shop }] }`;
  const billing = '{ name: billing, x509: CN=a test, grants: [{ role: writer, namespace: bank }] }';
  const tls = needsOpenssl() === undefined ? issueCertificates() : [];
  ensemble = await ProcessEnsemble.start({
    kinds: ['corral', 'corral', 'corral'],
    ports: PORTS,
    configLines: [
      'audit.enable=true',
      `java.security.auth.login.config=${fileOf('users', 'bob:secret\n')}`,
      `corral.tokenFile=${fileOf('tokens.yaml', `tokens:\n  - ${token}\n  - ${billing}\n`)}`,
      ...tls,
    ],
  });
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

afterAll(async () => {
  await ensemble?.stop();
  rmSync(home, { recursive: true });
});

function fileOf(name: string, text: string): string {
  const file = join(home, name);
  writeFileSync(file, text);
  return file;
}

/** Lets clients speak TLS at the same port. */
function issueCertificates(): string[] {
  const authority = new Authority(join(home, 'ca'));
  certificate = authority.issue('IP:127.0.0.1');
  return [
    'client.portUnification=true',
    `ssl.keyStore.location=${fileOf('server.pem', certificate.key + certificate.cert)}`,
    `ssl.trustStore.location=${fileOf('ca.pem', authority.cert)}`,
    'ssl.clientAuth=want',
  ];
}

async function connect(id: number, options: Partial<ClientOptions> = {}): Promise<Client> {
  const client = await Client.connect({ connect: `127.0.0.1:${ensemble.clientPort(id)}`, ...options });
  clients.push(client);
  return client;
}

/** Returns the events in the audit logs of all members. A member that has logged nothing has no audit directory. */
function audited(): AuditEvent[] {
  return ensemble.ids.flatMap((id) => {
    const directory = join(ensemble.dataDirectory(id), 'corral/audit');
    const names = existsSync(directory) ? readdirSync(directory) : [];
    const lines = names.flatMap((name) => readFileSync(join(directory, name), 'utf8').split('\n'));
    return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as AuditEvent);
  });
}

describe('an ACL', () => {
  it.each([
    ['a user of SASL', 'sasl', 'bob', { auth: [{ scheme: 'sasl', data: 'bob:secret' }] }],
    ['a token', 'token', 'deploy', { auth: [{ scheme: 'token', data: 'token-of-deploy' }] }],
    ['a role', 'role', 'reader:namespace:shop', { auth: [{ scheme: 'token', data: 'token-of-deploy' }] }],
  ])('names %s, and closes a znode to others at every member', async (_, scheme, id, options) => {
    await opensOnlyFor(`/${scheme}`, { scheme, id }, options);
  });

  describeWith('with TLS', [needsOpenssl], () => {
    it.each([
      ['the subject of a certificate', 'x509', 'CN=a test'],
      ['the entry that a certificate has in the token file', 'token', 'billing'],
      ['a role that a certificate has there', 'role', 'writer:namespace:bank'],
    ])('names %s', async (_, scheme, id) => {
      const tls = { ca: readFileSync(join(home, 'ca.pem')), ...certificate! };
      await opensOnlyFor(`/certificate-${scheme}`, { scheme, id }, { tls });
    });
  });

  async function opensOnlyFor(
    path: string,
    identity: { readonly scheme: string; readonly id: string },
    options: Partial<ClientOptions>,
  ): Promise<void> {
    const [owner, stranger] = await Promise.all([connect(1, options), connect(2)]);
    await owner.create(path, 'x', { acl: [{ perms: 31, ...identity }] });
    await owner.set(path, 'y');
    await stranger.sync('/');
    await expect(stranger.get(path)).rejects.toBeInstanceOf(NoAuthError);
    await expect(stranger.set(path, 'z')).rejects.toBeInstanceOf(NoAuthError);
  }
});

describe('the audit log', () => {
  it('tells who wrote, who was refused, and why an ephemeral is gone, each once in the ensemble', async () => {
    const owner = await connect(1, { auth: [{ scheme: 'sasl', data: 'bob:secret' }] });
    await owner.create('/audited', 'x', { acl: [{ perms: 31, scheme: 'sasl', id: 'bob' }] });
    // This client authenticates, because only some refusals of anonymous clients are recorded.
    const other = await connect(2, { auth: [{ scheme: 'digest', data: 'ada:secret' }] });
    await expect(other.set('/audited', 'y')).rejects.toBeInstanceOf(NoAuthError);
    const lost = await RawClient.connect({ port: ensemble.clientPort(2), sessionTimeoutMs: 4000 });
    await lost.request(create('/lost', Buffer.alloc(0), CreateMode.ephemeral));
    lost.destroy();
    const about = (path: string): AuditEvent[] => audited().filter((event) => event.path === path);
    await eventually('the session has expired', () => about('/lost').length === 2);
    expect(about('/audited')).toMatchObject([
      { operation: 'create', principals: ['sasl:bob'], address: '127.0.0.1', result: 'success' },
      { operation: 'setData', principals: ['digest:ada'], result: 'failure', error: 'noAuth' },
    ]);
    expect(about('/lost').find(({ operation }) => operation === 'delete')).toMatchObject({ cause: 'sessionExpired' });
  });
});
