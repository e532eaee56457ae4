import { ProblemError } from '@corral/api';
import { subjectOf } from '@corral/net';
import { ANONYMOUS, type Caller, RateLimiter } from '@corral/serving';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { tooManyRequests } from '../errors/problem-of.js';
import type { TokenStore } from './token-store.js';

/** A token may be as long as Node allows for headers, because an Entra token with the maximum of 200 groups has about 12 KB. */
const BEARER = /^Bearer +([A-Za-z0-9._~+/=-]{1,16384})$/i;

/** An address may send this many invalid tokens in a burst, and then `FAILURES_PER_SECOND_MAX`. A valid token is always accepted. */
const FAILURES_AT_ONCE_MAX = 20;
const FAILURES_PER_SECOND_MAX = 1;

/** Every answer to a missing or invalid token has this header, also one with the status 429, so that a client knows to sign in again. */
const CHALLENGE = { 'WWW-Authenticate': 'Bearer realm="corral"' };

/** Authenticates callers by their token or certificate, over HTTP and gRPC. */
export class Authenticator {
  readonly #tokens: TokenStore;
  readonly #nowMs: () => number;
  readonly #failures = new RateLimiter(FAILURES_PER_SECOND_MAX, FAILURES_AT_ONCE_MAX);

  /** `nowMs` is monotonic. */
  constructor(tokens: TokenStore, nowMs: () => number) {
    this.#tokens = tokens;
    this.#nowMs = nowMs;
  }

  /** Whether authentication is off. */
  get isOpen(): boolean {
    return this.#tokens.isOpen;
  }

  /**
   * Verifies a token that has not been seen before. If it returns a promise, await that before calling `identify`; usually it returns
   * `undefined`. The promise rejects with a `ProblemError`.
   */
  verify(authorization: string | undefined): Promise<void> | undefined {
    if (this.#tokens.verify === undefined || authorization === undefined) return undefined;
    const token = BEARER.exec(authorization)?.[1];
    return token === undefined ? undefined : this.#tokens.verify(token);
  }

  /**
   * Identifies the caller by its `Authorization` header or, if it sent none, by the client certificate of its connection.
   * @throws ProblemError unauthenticated, or too-many-requests after many failures
   */
  identify(authorization: string | undefined, address: string, socket?: Socket): Caller {
    if (this.#tokens.isOpen) return ANONYMOUS;
    if (authorization === undefined) return this.#identifyByCertificate(socket);
    const token = BEARER.exec(authorization)?.[1];
    const caller = token === undefined ? undefined : this.#tokens.find(token);
    if (caller !== undefined) return caller;
    const waitMs = this.#failures.take(address, this.#nowMs());
    if (waitMs > 0) throw tooManyRequests(`too many invalid tokens from ${address}`, waitMs, CHALLENGE);
    if (token === undefined) throw unauthenticated('the Authorization header must be: Bearer <token>');
    throw unauthenticated('the token is unknown or has expired');
  }

  #identifyByCertificate(socket: Socket | undefined): Caller {
    const subject = socket === undefined ? undefined : certificateSubjectOf(socket);
    const caller = subject === undefined ? undefined : this.#tokens.findByCertificate?.(subject);
    if (caller !== undefined) return caller;
    const needed = 'a token is needed: Authorization: Bearer <token>';
    throw unauthenticated(
      subject === undefined ? needed : `${needed}; no entry of the token file has x509: ${subject}`,
    );
  }
}

/** The problem of a caller without a valid token. */
export function unauthenticated(detail: string): ProblemError {
  return new ProblemError('unauthenticated', detail, { headers: CHALLENGE });
}

/** Of connections that have been asked about: a subject takes longer to read than a token. */
const subjects = new WeakMap<Socket, string | undefined>();

/** The subject of the client's certificate, in the form of RFC 2253; `undefined` if there is none, or none of a trusted CA. */
function certificateSubjectOf(socket: Socket): string | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return undefined;
  if (!subjects.has(socket)) {
    const certificate = socket.getPeerX509Certificate();
    subjects.set(socket, certificate && subjectOf(certificate.raw));
  }
  return subjects.get(socket);
}
