import { ErrorCode, OpCode } from '@corral/model';
import {
  DIGEST_URI,
  digestMd5Response,
  escapeScramName,
  type HashFunctions,
  parseDirectives,
  parseScram,
  quoteDirective,
  readSaslResponse,
  type RecordReader,
  Scram,
  SCRAM_HEADER,
  writeSaslRequest,
  Xid,
} from '@corral/wire';
import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import { errorOfCode } from '../../errors/error-of-code.js';
import { type AuthInfo, credentialBytes } from '../credentials.js';
import type { ServerConnection } from '../server-connection.js';

/** Whether these credentials take more than one request. */
export function needsSasl({ scheme }: AuthInfo): boolean {
  return Object.hasOwn(mechanisms, scheme);
}

interface Login<Entry> {
  readonly entry: Entry;
  readonly dialogue: SaslDialogue;
}

/** Logs in by SASL on the current connection, with one login after the other. */
export class SaslLogins<Entry extends { readonly credential: AuthInfo }> {
  readonly #ended: (entry: Entry, error: Error | undefined) => void;
  #logins: Login<Entry>[] = [];
  #connection: ServerConnection | undefined;

  /** `ended` is called when the server has accepted or rejected the credentials. */
  constructor(ended: (entry: Entry, error: Error | undefined) => void) {
    this.#ended = ended;
  }

  get isUnderWay(): boolean {
    return this.#logins.length > 0;
  }

  begin(connection: ServerConnection, entry: Entry): void {
    const { credential } = entry;
    const [user = '', ...password] = Buffer.from(credentialBytes(credential)).toString('utf8').split(':');
    this.#connection = connection;
    this.#logins.push({ entry, dialogue: mechanisms[credential.scheme]!(user, password.join(':')) });
    if (this.#logins.length === 1) this.#say('');
  }

  /** Handles the server's answer to the latest token. */
  answered(err: number, reader: RecordReader): void {
    const token = err === ErrorCode.ok ? readSaslResponse(reader) : null;
    // A server without users for SASL answers without a token.
    if (token === null) this.#end(err === ErrorCode.ok ? ErrorCode.authFailed : err);
    else this.#say(token.toString('utf8'));
  }

  #say(heard: string): void {
    const step = this.#logins[0]!.dialogue.next(heard);
    if (step.done === true) {
      this.#end(step.value ? ErrorCode.ok : ErrorCode.authFailed);
      return;
    }
    const connection = this.#connection!;
    const { frames } = connection;
    const at = frames.beginFrame();
    frames.writeInt(Xid.sasl);
    frames.writeInt(OpCode.sasl);
    writeSaslRequest(frames, Buffer.from(step.value));
    frames.endFrame(at);
    connection.scheduleFlush();
  }

  #end(code: number): void {
    const { entry } = this.#logins.shift()!;
    if (this.isUnderWay && code === ErrorCode.ok) this.#say('');
    this.#ended(entry, code === ErrorCode.ok ? undefined : errorOfCode(code, 'auth', undefined));
  }

  connectionLost(): void {
    this.#logins = [];
    this.#connection = undefined;
  }
}

/** The client's side of a login: yields its tokens, takes the server's, and returns whether the server has proved itself. */
type SaslDialogue = Generator<string, boolean, string>;

/** A server cannot make the client work for longer than a second or so. */
const ITERATIONS_MAX = 1_000_000;

/** The login of each scheme. `sasl` is DIGEST-MD5, which Apache ZooKeeper knows, too. */
const mechanisms: Readonly<Record<string, (user: string, password: string) => SaslDialogue>> = {
  *sasl(user, password) {
    const challenge = parseDirectives(yield '');
    const nonce = challenge.get('nonce') ?? '';
    const realm = challenge.get('realm') ?? '';
    const cnonce = randomBytes(18).toString('base64');
    const inputs = { user, realm, password, nonce, cnonce, nonceCount: '00000001', uri: DIGEST_URI };
    const answer = yield [
      `username=${quoteDirective(user)}`,
      `realm=${quoteDirective(realm)}`,
      `nonce=${quoteDirective(nonce)}`,
      `cnonce=${quoteDirective(cnonce)}`,
      'nc=00000001',
      'qop=auth',
      `digest-uri=${quoteDirective(DIGEST_URI)}`,
      `response=${digestMd5Response(inputs, hashFunctions)}`,
      'charset=utf-8',
    ].join(',');
    return parseDirectives(answer).get('rspauth') === digestMd5Response(inputs, hashFunctions, true);
  },
  *'scram-sha-256'(user, password) {
    const nonce = randomBytes(18).toString('base64');
    const first = `n=${escapeScramName(user)},r=${nonce}`;
    const challenge = yield `${SCRAM_HEADER}${first}`;
    const attributes = parseScram(challenge);
    const iterations = Number(attributes.get('i'));
    const jointNonce = attributes.get('r') ?? '';
    if (!jointNonce.startsWith(nonce) || !(iterations >= 1 && iterations <= ITERATIONS_MAX)) return false;
    const scram = new Scram(hashFunctions);
    const keys = scram.keysOf(password, Buffer.from(attributes.get('s') ?? '', 'base64'), iterations);
    const last = `c=${Buffer.from(SCRAM_HEADER).toString('base64')},r=${jointNonce}`;
    const authMessage = `${first},${challenge},${last}`;
    const answer = yield `${last},p=${scram.proof(keys, authMessage).toString('base64')}`;
    return parseScram(answer).get('v') === scram.serverSignature(keys, authMessage);
  },
};

/** The hash functions of Node, for SASL. */
const hashFunctions: HashFunctions = {
  hash: (algorithm, bytes) => createHash(algorithm).update(bytes).digest(),
  hmac: (key, text) => createHmac('sha256', key).update(text).digest(),
  pbkdf2: (password, salt, iterations) => pbkdf2Sync(password, salt, iterations, 32, 'sha256'),
};
