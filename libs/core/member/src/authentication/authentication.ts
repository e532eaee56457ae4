import type { AuthRequest, Identity } from '@corral/model';
import {
  digestMd5Response,
  type HashFunctions,
  parseDirectives,
  parseScram,
  Scram,
  SCRAM_HEADER,
  type ScramKeys,
  unescapeScramName,
} from '@corral/wire';
import { SUPER_SCHEME } from '@corral/znode';
import { createHash, createHmac, pbkdf2Sync, randomBytes, timingSafeEqual } from 'node:crypto';
import type { ClientChannel } from '../ports.js';
import { GssapiExchange } from './gssapi-exchange.js';
import type { AuthenticationOptions, TokenHolder } from './options.js';
import { PASSWORD_TOKEN_BYTES_MAX, type SaslExchange, type SaslStep, type SaslUsers } from './sasl-exchange.js';

/** The hash functions of Node, for SASL. */
export const hashFunctions: HashFunctions = {
  hash: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  hmac: (key, text) => createHmac('sha256', key).update(text).digest(),
  pbkdf2: (password, salt, iterations) => pbkdf2Sync(password, salt, iterations, 32, 'sha256'),
};

type Peer = Pick<ClientChannel, 'remoteAddress' | 'certificateSubject'>;

/** Where it is noted which entries of the token file a client stands for. */
interface RoleBearer {
  readonly channel: Peer;
  tokenHolders: readonly TokenHolder[] | undefined;
}

const SUPER: Identity = { scheme: SUPER_SCHEME, id: '' };

/** Finds out who a client is. The ACLs decide what an identity may do. */
export class Authentication {
  readonly #options: AuthenticationOptions;
  readonly #superDigest: string | undefined;
  readonly #scram: ScramCredentials | undefined;

  constructor(options: AuthenticationOptions, superDigest: string | undefined) {
    this.#options = options;
    this.#superDigest = superDigest;
    this.#scram = options.saslUsers === undefined ? undefined : new ScramCredentials(options.saslUsers);
  }

  /** The identities that an auth request proves; none when it proves nothing, and then the connection is closed. */
  identitiesProvedBy({ auth, scheme }: AuthRequest, peer: Peer): readonly Identity[] {
    switch (scheme) {
      case 'ip':
        return [{ scheme: 'ip', id: peer.remoteAddress }];
      case 'digest':
        return auth === null || !this.#options.digestEnabled ? [] : this.#digestIdentities(textOf(auth));
      case 'x509':
        return this.identitiesOfCertificate(peer);
      case 'token':
        return auth === null ? [] : identitiesOfHolder(this.#options.tokenHolders?.ofToken(textOf(auth)));
      default:
        return [];
    }
  }

  /** Notes whom an accepted request, or without one the client's certificate, stands for, so that `hasValidRoles` can look at it again. */
  noteHolder(connection: RoleBearer, request?: AuthRequest): void {
    const { tokenHolders } = this.#options;
    const { certificateSubject: subject } = connection.channel;
    const token = request?.scheme === 'token' && request.auth !== null ? textOf(request.auth) : undefined;
    const ofCertificate = subject === undefined ? undefined : tokenHolders?.ofCertificate(subject);
    const holder = token === undefined ? ofCertificate : tokenHolders?.ofToken(token);
    const known = connection.tokenHolders ?? [];
    if (holder !== undefined && !known.includes(holder)) connection.tokenHolders = [...known, holder];
  }

  /** Whether no token or certificate of the client has been taken out of the token file, or has got other roles. */
  hasValidRoles({ tokenHolders = [] }: RoleBearer): boolean {
    return tokenHolders.every((holder) => this.#options.tokenHolders?.isCurrent(holder) === true);
  }

  /** Any user and password make an identity: an ACL names the digest of both. */
  #digestIdentities(userAndPassword: string): readonly Identity[] {
    const id = digestOf(userAndPassword, this.#options.digestAlgorithm);
    const identity = { scheme: 'digest', id };
    return id === this.#superDigest ? [SUPER, identity] : [identity];
  }

  /** The identities of a client with a certificate; it need not ask for them. */
  identitiesOfCertificate({ certificateSubject: id }: Peer): readonly Identity[] {
    if (id === undefined) return [];
    const holder = this.#options.tokenHolders?.ofCertificate(id);
    const identities = [{ scheme: 'x509', id }, ...identitiesOfHolder(holder)];
    return id === this.#options.x509SuperUser ? [SUPER, ...identities] : identities;
  }

  /** Begins an attempt to log in by SASL. The first token shows the mechanism. Undefined if it is not served. */
  beginSasl(firstToken: Buffer): SaslExchange | undefined {
    const { beginKerberos, saslUsers } = this.#options;
    if (beginKerberos !== undefined && GssapiExchange.recognizes(firstToken))
      return new GssapiExchange(beginKerberos());
    if (saslUsers === undefined || this.#scram === undefined) return undefined;
    return ScramExchange.recognizes(firstToken) ? new ScramExchange(this.#scram) : new DigestMd5Exchange(saslUsers);
  }

  identitiesOfSaslUser(user: string): readonly Identity[] {
    const identity = { scheme: 'sasl', id: user };
    return this.#options.saslSuperUsers.includes(user) ? [identity, SUPER] : [identity];
  }
}

/** A token, or a certificate that stands for it, proves the name of its holder, and each of the holder's roles: `writer:namespace:shop`. */
function identitiesOfHolder(holder: TokenHolder | undefined): readonly Identity[] {
  if (holder === undefined) return [];
  const roles = holder.grants.flatMap(({ role, ...parts }) =>
    Object.entries(parts).map(([part, name]) => ({ scheme: 'role', id: `${role}:${part}:${String(name)}` })),
  );
  return [{ scheme: 'token', id: holder.name }, ...roles];
}

/** Who the client claims to be, without the password. */
export function loginOf({ auth, scheme }: AuthRequest): string {
  return `${scheme ?? ''}:${scheme === 'digest' && auth !== null ? textOf(auth).replace(/:.*/su, '') : ''}`;
}

/** Returns ZooKeeper's form of a digest id, which is `user:base64(hash(user:password))`. */
export function digestOf(userAndPassword: string, algorithm = 'sha1'): string {
  const colon = userAndPassword.indexOf(':');
  const user = colon === -1 ? userAndPassword : userAndPassword.slice(0, colon);
  return `${user}:${createHash(algorithm).update(userAndPassword, 'utf8').digest('base64')}`;
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('utf8');
}

/** The realm of ZooKeeper's servers. */
const REALM = 'zk-sasl-md5';
const SERVICE = 'zookeeper/';

/** The server's side of DIGEST-MD5. */
class DigestMd5Exchange implements SaslExchange {
  readonly tokenBytesMax = PASSWORD_TOKEN_BYTES_MAX;
  readonly #users: SaslUsers;
  readonly #nonce = randomBytes(24).toString('base64');
  #isChallenged = false;
  claimedUser: string | undefined;

  constructor(users: SaslUsers) {
    this.#users = users;
  }

  take(token: Buffer): SaslStep | undefined {
    if (this.#isChallenged) return this.#verify(parseDirectives(token.toString('utf8')));
    this.#isChallenged = true;
    const challenge = `realm="${REALM}",nonce="${this.#nonce}",charset=utf-8,algorithm=md5-sess`;
    return { reply: Buffer.from(challenge) };
  }

  #verify(directives: ReadonlyMap<string, string>): SaslStep | undefined {
    const user = directives.get('username') ?? '';
    this.claimedUser = user;
    const uri = directives.get('digest-uri') ?? '';
    const password = this.#users.passwordOf(user);
    const isForUs = directives.get('nonce') === this.#nonce && uri.startsWith(SERVICE);
    const isPlain = (directives.get('qop') ?? 'auth') === 'auth' && directives.get('nc') === '00000001';
    if (password === undefined || !isForUs || !isPlain) return undefined;
    const inputs = {
      user,
      realm: directives.get('realm') ?? '',
      password,
      nonce: this.#nonce,
      cnonce: directives.get('cnonce') ?? '',
      nonceCount: '00000001',
      uri,
      authorizationId: directives.get('authzid'),
    };
    if (!isSame(digestMd5Response(inputs, hashFunctions), directives.get('response') ?? '')) return undefined;
    return { reply: Buffer.from(`rspauth=${digestMd5Response(inputs, hashFunctions, true)}`), user };
  }
}

function isSame(expected: string, actual: string): boolean {
  const [expectedBytes, actualBytes] = [Buffer.from(expected), Buffer.from(actual)];
  return expectedBytes.length === actualBytes.length && timingSafeEqual(expectedBytes, actualBytes);
}

const ITERATIONS = 4096;
const SALT_BYTES = 16;
const scram = new Scram(hashFunctions);

/** The keys of each user, computed at the first login. The same user always has the same salt, and so has an unknown one. */
class ScramCredentials {
  readonly #users: SaslUsers;
  readonly #saltKey = randomBytes(32);
  readonly #keys = new Map<string, { readonly password: string; readonly keys: ScramKeys }>();

  constructor(users: SaslUsers) {
    this.#users = users;
  }

  saltOf(user: string): Buffer {
    return createHmac('sha256', this.#saltKey).update(user).digest().subarray(0, SALT_BYTES);
  }

  keysOf(user: string): ScramKeys | undefined {
    const password = this.#users.passwordOf(user);
    if (password === undefined) return undefined;
    const known = this.#keys.get(user);
    if (known?.password === password) return known.keys;
    const keys = scram.keysOf(password, this.saltOf(user), ITERATIONS);
    this.#keys.set(user, { password, keys });
    return keys;
  }
}

/** The server's side of SCRAM-SHA-256. */
class ScramExchange implements SaslExchange {
  readonly tokenBytesMax = PASSWORD_TOKEN_BYTES_MAX;
  readonly #credentials: ScramCredentials;
  #firstMessages = '';
  #nonce = '';
  claimedUser: string | undefined;

  constructor(credentials: ScramCredentials) {
    this.#credentials = credentials;
  }

  /** Whether the first token of a client begins SCRAM. */
  static recognizes(token: Buffer): boolean {
    return /^[ny],/u.test(token.toString('latin1', 0, 2));
  }

  take(token: Buffer): SaslStep | undefined {
    const message = token.toString('utf8');
    return this.claimedUser === undefined ? this.#challenge(message) : this.#verify(message, this.claimedUser);
  }

  #challenge(message: string): SaslStep | undefined {
    const bare = /^[ny],,(.*)$/su.exec(message)?.[1];
    const attributes = parseScram(bare ?? '');
    const [name, clientNonce] = [attributes.get('n'), attributes.get('r')];
    if (bare === undefined || !name || !clientNonce || attributes.has('m')) return undefined;
    this.claimedUser = unescapeScramName(name);
    this.#nonce = clientNonce + randomBytes(18).toString('base64');
    const salt = this.#credentials.saltOf(this.claimedUser).toString('base64');
    const challenge = `r=${this.#nonce},s=${salt},i=${String(ITERATIONS)}`;
    this.#firstMessages = `${bare},${challenge}`;
    return { reply: Buffer.from(challenge) };
  }

  #verify(message: string, user: string): SaslStep | undefined {
    const attributes = parseScram(message);
    const header = Buffer.from(attributes.get('c') ?? '', 'base64').toString('latin1');
    const keys = this.#credentials.keysOf(user);
    if (keys === undefined || attributes.get('r') !== this.#nonce) return undefined;
    if (header !== SCRAM_HEADER && header !== 'y,,') return undefined;
    const authMessage = `${this.#firstMessages},${message.replace(/,p=[^,]*$/u, '')}`;
    if (!scram.isProof(keys, authMessage, Buffer.from(attributes.get('p') ?? '', 'base64'))) return undefined;
    return { reply: Buffer.from(`v=${scram.serverSignature(keys, authMessage)}`), user };
  }
}
