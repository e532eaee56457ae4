import { type Acl, CreateFlag, OpCode, Perms } from '@corral/model';
import { MemoryTransactionLog, MemoryTreeStore } from '@corral/storage-memory';
import { digestMd5Response, parseDirectives, parseScram, Scram } from '@corral/wire';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { FakeClient } from '../connections/client.fake.js';
import { createOf, readOf } from '../requests/requests.fake.js';
import { StandaloneStage } from '../standalone/standalone-stage.fake.js';
import { hashFunctions } from './authentication.js';
import { type AuthenticationOptions, DEFAULT_AUTHENTICATION, type TokenHolder, type TokenHolders } from './options.js';

const passwords = new Map([
  ['bob', 'secret'],
  ['root', 'more secret'],
]);

const scram = new Scram(hashFunctions);

let stage: StandaloneStage;

function open(options: Partial<AuthenticationOptions> = {}): FakeClient {
  const saslUsers = { passwordOf: (user: string) => passwords.get(user) };
  stage = new StandaloneStage(new MemoryTransactionLog(), new MemoryTreeStore(), {
    authentication: { ...DEFAULT_AUTHENTICATION, saslUsers, saslSuperUsers: ['root'], ...options },
    aclSchemes: new Set(['sasl', 'token', 'role']),
  });
  return stage.newSession();
}

/** The answer to a token; nothing if the login has failed. */
function say(client: FakeClient, token: string): string | undefined {
  client.turn(client.frame('sasl', Buffer.from(token)));
  const [reply] = client.take();
  return reply?.err === 0 && reply.body !== null ? Buffer.from(reply.body as Uint8Array).toString('utf8') : undefined;
}

function loginByDigest(client: FakeClient, user: string, password: string): string | undefined {
  const challenge = parseDirectives(say(client, '') ?? '');
  const nonce = challenge.get('nonce') ?? '';
  const realm = challenge.get('realm') ?? '';
  const uri = 'zookeeper/zk-sasl-md5';
  const response = digestMd5Response(
    { user, realm, password, nonce, cnonce: 'c', nonceCount: '00000001', uri },
    hashFunctions,
  );
  const directives = `username="${user}",realm="${realm}",nonce="${nonce}",cnonce="c",nc=00000001,qop=auth`;
  return say(client, `${directives},digest-uri="${uri}",response=${response}`);
}

function loginByScram(client: FakeClient, user: string, password: string): string | undefined {
  const first = `n=${user},r=mine`;
  const challenge = say(client, `n,,${first}`) ?? '';
  const attributes = parseScram(challenge);
  const keys = scram.keysOf(password, Buffer.from(attributes.get('s') ?? '', 'base64'), Number(attributes.get('i')));
  const last = `c=biws,r=${attributes.get('r') ?? ''}`;
  return say(client, `${last},p=${scram.proof(keys, `${first},${challenge},${last}`).toString('base64')}`);
}

function ask(client: FakeClient, ...request: Parameters<FakeClient['ask']>): string | undefined {
  client.ask(...request);
  stage.settle();
  return client.heard()[0]?.replace(/^\S+ /u, '');
}

const only = (scheme: string, id: string): Acl[] => [{ perms: Perms.all, scheme, id }];

describe.each([
  ['DIGEST-MD5', loginByDigest, /^rspauth=/],
  ['SCRAM-SHA-256', loginByScram, /^v=/],
])('a login by %s', (_mechanism, login, proofOfServer) => {
  let client: FakeClient;
  beforeEach(() => {
    client = open();
  });

  it('opens what is the user’s, and proves that the server knows the password, too', () => {
    expect(login(client, 'bob', 'secret')).toMatch(proofOfServer);
    expect(ask(client, 'create', createOf('/bob', CreateFlag.persistent, only('sasl', 'bob')))).toBe('ok');
    expect(ask(client, 'getData', readOf('/bob'))).toBe('ok');
    expect(ask(stage.newSession(), 'getData', readOf('/bob'))).toBe('noAuth');
    const superuser = stage.newSession();
    login(superuser, 'root', 'more secret');
    expect(ask(superuser, 'getData', readOf('/bob'))).toBe('ok');
  });

  it.each([
    ['bob', 'wrong'],
    ['ann', 'secret'],
  ])('ends the connection of %s with the password %s', (user, password) => {
    expect(login(client, user, password)).toBeUndefined();
    expect(client.closed).toBe(true);
    expect(stage.audited.at(-1)).toMatchObject({ login: `sasl:${user}`, result: 'failure', error: 'authFailed' });
  });

  it('is the only one of its connection, as with ZooKeeper', () => {
    login(client, 'bob', 'secret');
    expect(say(client, 'n,,n=root,r=mine')).toBeUndefined();
    expect(client.closed).toBe(true);
    expect(stage.audited.at(-1)).toMatchObject({ result: 'failure', error: 'authFailed' });
  });

  it('may fail without an end of the connection, if the operator allows it', () => {
    client = open({ failedSaslAllowed: true });
    expect(login(client, 'bob', 'wrong')).toBeUndefined();
    expect(ask(client, 'getData', readOf('/'))).toBe('ok');
  });
});

describe('an invalid SASL token', () => {
  it.each([
    ['a response that is longer in bytes than in characters', 'é'.repeat(32)],
    ['a response that no mechanism needs', 'a'.repeat(5000)],
  ])('with %s ends the connection, and only that', (_, response) => {
    const client = open();
    const nonce = parseDirectives(say(client, '') ?? '').get('nonce') ?? '';
    const directives = `username="bob",nonce="${nonce}",nc=00000001,digest-uri="zookeeper/zk-sasl-md5"`;
    expect(say(client, `${directives},response="${response}"`)).toBeUndefined();
    expect(client.closed).toBe(true);
  });
});

describe('required schemes', () => {
  it('refuse clients before their first request is read', () => {
    const client = open({ requiredSchemes: ['sasl'] });
    expect(ask(client, 'getData', readOf('/'))).toBe('sessionClosedRequireSaslAuth');
    expect(client.closed).toBe(true);
    const known = stage.newSession();
    loginByScram(known, 'bob', 'secret');
    expect(ask(known, 'getData', readOf('/'))).toBe('ok');
  });
});

describe('a token of the platform', () => {
  const deploy: TokenHolder = { name: 'deploy', grants: [{ role: 'writer', namespace: 'shop' }] };
  const valid = new Set<TokenHolder>();
  const tokenHolders: TokenHolders = {
    ofToken: (token) => (token === 't1' ? deploy : undefined),
    ofCertificate: (subject) => (subject === 'CN=deploy,O=Shop' ? deploy : undefined),
    isCurrent: (holder) => valid.has(holder),
  };
  beforeEach(() => {
    valid.add(deploy);
  });
  const login = (client: FakeClient, token: string): void => {
    client.turn(
      client.rawFrame(-4, OpCode.auth, (writer) => {
        writer.writeInt(0);
        writer.writeString('token');
        writer.writeBuffer(Buffer.from(token));
      }),
    );
  };

  it('proves its holder and the holder’s roles', () => {
    const client = open({ tokenHolders });
    login(client, 't1');
    expect(client.heard()).toEqual(['-4 ok']);
    for (const [path, scheme, id] of [
      ['/holder', 'token', 'deploy'],
      ['/role', 'role', 'reader:namespace:shop'],
    ] as const) {
      expect(ask(client, 'create', createOf(path, CreateFlag.persistent, only(scheme, id)))).toBe('ok');
      expect(ask(client, 'getData', readOf(path))).toBe('ok');
      expect(ask(stage.newSession(), 'getData', readOf(path))).toBe('noAuth');
    }
    const admins = only('role', 'admin:namespace:shop');
    expect(ask(client, 'create', createOf('/admins', CreateFlag.persistent, admins))).toBe('ok');
    expect(ask(client, 'getData', readOf('/admins'))).toBe('noAuth');
  });

  it('that is revoked ends the connection within a second', () => {
    const client = open({ tokenHolders });
    login(client, 't1');
    client.heard();
    stage.pass(1000);
    expect(ask(client, 'getData', readOf('/'))).toBe('ok');
    valid.clear();
    stage.pass(1000);
    expect(ask(client, 'getData', readOf('/'))).toBe('authFailed');
    expect(client.closed).toBe(true);
  });

  it('that is unknown ends the connection', () => {
    const client = open({ tokenHolders });
    login(client, 't2');
    expect(client.heard()).toEqual(['-4 authFailed']);
    expect(client.closed).toBe(true);
  });
});
