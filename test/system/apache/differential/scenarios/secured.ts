/** Clients that prove who they are by a certificate or by SASL, over TLS. */
import { createHash } from 'node:crypto';
import type { ConnectionOptions } from 'node:tls';
import { digestMd5Response, parseDirectives } from '@corral/wire';
import { FieldWriter } from '../raw/bytes.js';
import { CLOSED } from '../raw/connection.js';
import { Op, Perm } from '../raw/op-codes.js';
import type { AclEntry } from '../raw/requests.js';
import type { Scenario } from '../stage/scenario.js';
import type { Session } from '../stage/session.js';
import type { Stage } from '../stage/stage.js';

/** The users of the server's JAAS file. */
export const SASL_USERS: Readonly<Record<string, string>> = { bob: 'of bob', carol: 'of carol' };

/** How clients connect: as the subject `CN=alice,O=Example`, as `CN=admin,O=Example` (the superuser), and without a certificate. */
export interface SecuredClients {
  readonly alice: ConnectionOptions;
  readonly admin: ConnectionOptions;
  readonly stranger: ConnectionOptions;
}

const ALICE = 'CN=alice,O=Example';
const URI = 'zookeeper/zk-sasl-md5';
const hashFunctions = {
  hash: (algorithm: string, bytes: Uint8Array): Buffer => createHash(algorithm).update(bytes).digest(),
  hmac: (): never => notNeeded(),
  pbkdf2: (): never => notNeeded(),
};

const entry = (scheme: string, id: string, perms: number = Perm.all): AclEntry => ({ perms, scheme, id });

function notNeeded(): never {
  throw new Error('DIGEST-MD5 needs no other functions');
}

/** Logs in by DIGEST-MD5. Challenges are random, so that only the kinds of the answers are recorded. */
async function login(stage: Stage, session: Session, user: string, password: string): Promise<void> {
  const answers: unknown[] = [];
  const say = async (token: string): Promise<string> => {
    const { reply } = await session.actor.exchange({ type: Op.sasl, body: new FieldWriter().buffer(token).toBuffer() });
    const text = reply === CLOSED ? '' : ((reply.body['token'] as string | null | undefined) ?? '');
    answers.push(reply === CLOSED ? 'closed' : [reply.error, text.replace(/=.*/su, '')]);
    return text;
  };
  const log = (): void => stage.record(`${session.actor.name}: logs in as ${user}`, { answers });
  const challenge = parseDirectives(await say(''));
  // A refused client is closed, and has no more answers to wait for.
  if (!challenge.has('nonce')) {
    log();
    return;
  }
  const [nonce = '', realm = ''] = [challenge.get('nonce'), challenge.get('realm')];
  const inputs = { user, realm, password, nonce, cnonce: 'c', nonceCount: '00000001', uri: URI };
  const response = digestMd5Response(inputs, hashFunctions);
  const directives = `charset=utf-8,username="${user}",realm="${realm}",nonce="${nonce}",nc=00000001,cnonce="c"`;
  await say(`${directives},digest-uri="${URI}",maxbuf=65536,response=${response},qop=auth`);
  log();
}

/** The scenarios, for clients that connect so. */
export function securedScenarios({ admin, alice, stranger }: SecuredClients): readonly Scenario[] {
  return [
    {
      name: 'secured: certificates',
      root: '/x509',
      play: async (stage) => {
        const [a, b] = [await stage.session('a', {}, alice), await stage.session('b', {}, stranger)];
        const root = await stage.session('root', {}, admin);
        await a.whoAmI();
        await b.whoAmI();
        await a.create('/x509', { acl: [entry('auth', '')] });
        await a.create('/x509/named', { acl: [entry('x509', ALICE), entry('world', 'anyone', Perm.read)] });
        for (const id of ['', 'alice', 'CN=alice', 'CN=alice, O=Example', 'O=Example,CN=alice', 'CN=', '=x', 'X=1']) {
          await a.create(`/x509/${id === '' ? 'empty' : id}`, { acl: [entry('x509', id)] });
        }
        for (const session of [b, root]) {
          await session.getData('/x509');
          await session.getAcl('/x509/named');
          await session.setData('/x509/named', 'x');
          await session.create('/x509/named/child', { acl: [entry('auth', '')] });
        }
        await a.auth('x509', '');
        await a.whoAmI();
        await b.auth('x509', ALICE);
      },
    },
    {
      name: 'secured: SASL',
      root: '/sasl',
      play: async (stage) => {
        const [a, b] = [await stage.session('a', {}, alice), await stage.session('b', {}, stranger)];
        await a.create('/sasl');
        for (const id of ['bob', 'carol/host@REALM', 'a@b', 'a/b/c@d', 'a@b@c', '', 'no one']) {
          await a.create(`/sasl/${id.replaceAll('/', '-')}-`, { acl: [entry('sasl', id)] });
        }
        await b.getData('/sasl/bob-');
        await login(stage, b, 'bob', 'of bob');
        await b.whoAmI();
        await b.getData('/sasl/bob-');
        await b.getData('/sasl/carol-host@REALM-');
        await b.create('/sasl/own', { acl: [entry('auth', '')] });
        await login(stage, a, 'bob', 'wrong');
        await stage.look('after a wrong password');
        const c = await stage.session('c', {}, alice);
        await login(stage, c, 'unknown', 'x');
        // A connection logs in once.
        const d = await stage.session('d', {}, stranger);
        await login(stage, d, 'bob', 'of bob');
        await login(stage, d, 'carol', 'of carol');
        await stage.look('after a second login');
      },
    },
  ];
}
