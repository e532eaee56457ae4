import { silentLogger } from '@corral/primitives';
import { authorOf } from '@corral/serving';
import { HostClock } from '@corral/timing';
import { afterAll, afterEach, describe, expect, it, jest } from '@jest/globals';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AllTokens } from './all-tokens.js';
import { Authenticator } from './authenticator.js';
import { OpenIdTokens } from './openid-tokens.js';
import { TokenFileStore } from './token-file-store.js';
import { hashToken } from './token-hash.js';

const [login, cluster] = await Promise.all([generateKeyPair('ES256'), generateKeyPair('ES256')]);
const keySetOf = async ({ publicKey }: typeof login) => JSON.stringify({ keys: [await exportJWK(publicKey)] });
const loginKeys = await keySetOf(login);

let isDown = false;
const provider = createServer(({ url }, response) => {
  if (isDown) response.writeHead(503).end();
  else response.end(url === '/keys' ? loginKeys : JSON.stringify({ jwks_uri: `${LOGIN}/keys` }));
}).listen(0, '127.0.0.1');
await once(provider, 'listening');
const LOGIN = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
const CLUSTER = 'https://kubernetes.default.svc.cluster.local';
const ACCOUNT = 'system:serviceaccount:shop:billing';

const directory = mkdtempSync(join(tmpdir(), 'corral-issuers-'));
writeFileSync(join(directory, 'cluster.json'), await keySetOf(cluster));
const ADMIN = { role: 'admin', namespace: '*' };
const WRITER = { role: 'writer', services: 'billing' };
const FILE = {
  groups: [{ name: 'ops', grants: [ADMIN] }],
  issuers: [
    { issuer: CLUSTER, audience: 'corral', keysFile: 'cluster.json', subjects: [{ name: ACCOUNT, grants: [WRITER] }] },
  ],
};
const stores: AllTokens[] = [];

function open(content: object = FILE, groupsClaim = 'groups', logger = silentLogger) {
  writeFileSync(join(directory, 'tokens.yaml'), JSON.stringify(content));
  const file = new TokenFileStore(join(directory, 'tokens.yaml'), silentLogger);
  const store = new AllTokens(
    file,
    new OpenIdTokens(file, { issuer: LOGIN, audience: 'corral', groupsClaim }, logger, HostClock.system),
    HostClock.system,
  );
  stores.push(store);
  const authenticator = new Authenticator(store, () => 0);
  const identify = async (token: string | Promise<string>) => {
    const header = `Bearer ${await token}`;
    await authenticator.verify(header);
    return authenticator.identify(header, '127.0.0.1');
  };
  return { identify, file, store };
}

const token = (claims: object, issuer = LOGIN, { privateKey } = issuer === LOGIN ? login : cluster) =>
  new SignJWT({ sub: '7f3c', aud: 'corral', iss: issuer, ...claims })
    .setProtectedHeader({ alg: 'ES256' })
    .setExpirationTime('1h')
    .sign(privateKey);

afterEach(() => {
  isDown = false;
  jest.restoreAllMocks();
  for (const store of stores.splice(0)) store.close();
});

afterAll(() => {
  provider.closeAllConnections();
  provider.close();
  rmSync(directory, { recursive: true });
});

describe('a token of an OpenID provider', () => {
  it.each([
    ['realm_access.roles', { realm_access: { roles: ['ops'] } }],
    ['https://example.net/groups', { 'https://example.net/groups': ['ops'] }],
    ['kubernetes.io.namespace', { 'kubernetes.io': { namespace: 'ops' } }],
    ['groups', { groups: [...Array.from({ length: 199 }, () => randomUUID()), 'ops'] }],
  ])('has its groups in %s', async (claim, claims) => {
    expect((await open(FILE, claim).identify(token(claims))).grants).toEqual([ADMIN]);
  });

  it('is the author by its user name, and the owner by its subject', async () => {
    const caller = await open().identify(token({ preferred_username: 'ada' }));
    expect([authorOf(undefined, caller), caller.name]).toEqual(['ada', '7f3c']);
  });

  it('has the grants of its own provider only', async () => {
    const { identify } = open();
    expect(await identify(token({ sub: ACCOUNT, groups: ['ops'] }, CLUSTER))).toMatchObject({
      name: `${CLUSTER}#${ACCOUNT}`,
      grants: [WRITER],
    });
    expect((await identify(token({ sub: ACCOUNT }))).grants).toEqual([]);
  });

  it('keeps its streams when the file changes for another caller', async () => {
    const { identify, file, store } = open();
    const callers = [await identify(token({ sub: ACCOUNT }, CLUSTER)), await identify(token({ groups: ['ops'] }))];
    writeFileSync(join(directory, 'tokens.yaml'), JSON.stringify({ ...FILE, groups: [] }));
    file.refresh();
    expect(callers.map((caller) => store.isCurrent(caller))).toEqual([true, false]);
  });

  it('is rejected once its key is withdrawn from the file, although it was verified before', async () => {
    const keysFile = join(directory, 'rotated.json');
    writeFileSync(keysFile, await keySetOf(cluster));
    const { file, identify, store } = open({ issuers: [{ ...FILE.issuers[0], keysFile }] });
    const used = token({ sub: ACCOUNT }, CLUSTER);
    const caller = await identify(used);
    writeFileSync(keysFile, `${loginKeys}\n`);
    file.refresh();
    await new Promise<void>((resolve) => store.onChange(resolve));
    expect(store.isCurrent(caller)).toBe(false);
    await expect(identify(used)).rejects.toMatchObject({ status: 401 });
  });

  it("is rejected with another provider's key, an unknown issuer or another audience", async () => {
    const { identify } = open();
    for (const wrong of [token({}, LOGIN, cluster), token({}, 'https://other.example'), token({ aud: 'other' })]) {
      await expect(identify(wrong)).rejects.toMatchObject({ status: 401 });
    }
  });

  it('gets 503 while the provider is down, and is accepted when it is back', async () => {
    const { identify } = open();
    isDown = true;
    await expect(identify(token({}))).rejects.toMatchObject({ status: 503, kind: 'provider-unavailable' });
    isDown = false;
    expect((await identify(token({}))).name).toBe('7f3c');
  });

  it.each([
    [{ issuer: 'http://login.example', audience: 'a' }, 'https, or http on loopback'],
    [{ issuer: CLUSTER }, 'audience of'],
    [{ issuer: CLUSTER, audience: 'a', group: [] }, 'group does not exist'],
  ])('needs a valid entry, unlike %j', (entry, message) => {
    expect(() => open({ issuers: [entry] })).toThrow(message);
  });
});

it('a token of the file ends at its expiry, and so do its streams', async () => {
  const expires = new Date(Date.now() + 60_000);
  const { identify, file, store } = open({
    tokens: [{ name: 'ci', sha256: hashToken('secret').toString('hex'), expires, grants: [WRITER] }],
  });
  const caller = await identify('secret');
  const onChange = jest.fn();
  store.onChange(onChange);
  jest.spyOn(Date, 'now').mockReturnValue(expires.getTime());
  await expect(identify('secret')).rejects.toMatchObject({ status: 401 });
  file.refresh();
  expect([store.isCurrent(caller), onChange.mock.calls.length]).toEqual([false, 1]);
});

it("warns of a token without the claim of the groups, such as Keycloak's ID token", async () => {
  const logger = jest.fn();
  const { identify } = open(FILE, 'realm_access.roles', logger);
  await identify(token({ realm_access: { roles: ['others'] } }));
  expect(logger).not.toHaveBeenCalled();
  await identify(token({}));
  expect(logger).toHaveBeenCalledWith(
    'warn',
    expect.any(String),
    expect.objectContaining({ claim: 'realm_access.roles' }),
  );
});
