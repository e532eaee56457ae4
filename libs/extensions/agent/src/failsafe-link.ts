/** Failsafe requests over HTTP. Both directions carry an HMAC over a fresh nonce, so that a promise cannot be forged or replayed without the secret. */
import { lastKnownLookup } from '@corral/client/internal';
import type { Failsafe, FailsafeRequest } from '@corral/failover';
import { addressOf } from '@corral/run';
import { createHmac, randomUUID, timingSafeEqual } from 'node:crypto';
import { request as post } from 'node:http';

export const FAILSAFE_PATH = '/failsafe';
export const SIGNATURE_HEADER = 'corral-signature';
export const MESSAGE_HEADER = 'corral-failsafe';

/** An outdated address is harmless, because only the addressee of a request signs a promise. */
const lookup = lastKnownLookup();

interface Message extends FailsafeRequest {
  readonly group: string;
  readonly to: string;
  readonly nonce: string;
}

export class FailsafeLink implements Failsafe {
  readonly #group: string;
  readonly #id: string;
  readonly #secret: string;

  constructor(
    readonly address: string,
    { group, id, secret }: { readonly group: string; readonly id: string; readonly secret: string },
  ) {
    this.#group = group;
    this.#id = id;
    this.#secret = secret;
  }

  ask(
    peer: { readonly id: string; readonly address: string },
    request: FailsafeRequest,
    signal: AbortSignal,
  ): Promise<boolean> {
    const message: Message = { ...request, group: this.#group, to: peer.id, nonce: randomUUID() };
    const text = Buffer.from(JSON.stringify(message)).toString('base64url');
    const headers = { [MESSAGE_HEADER]: text, [SIGNATURE_HEADER]: this.#sign('request', text) };
    return new Promise((resolve, reject) => {
      post({ ...addressOf(peer), method: 'POST', path: FAILSAFE_PATH, headers, lookup, signal }, (response) => {
        response.on('error', reject).resume();
        resolve(this.#verify('promise', text, response.headers[SIGNATURE_HEADER]));
      })
        .on('error', reject)
        .end();
    });
  }

  /** The signature of a promise, or the HTTP status that refuses it. */
  answer(text: unknown, signature: unknown, confirm: (request: FailsafeRequest) => boolean): string | 401 | 409 {
    if (typeof text !== 'string' || !this.#verify('request', text, signature)) return 401;
    const message = JSON.parse(Buffer.from(text, 'base64url').toString()) as Message;
    const isConfirmed = message.group === this.#group && message.to === this.#id && confirm(message);
    return isConfirmed ? this.#sign('promise', text) : 409;
  }

  #sign(kind: 'request' | 'promise', text: string): string {
    return createHmac('sha256', this.#secret).update(`${kind} ${text}`).digest('hex');
  }

  #verify(kind: 'request' | 'promise', text: string, signature: unknown): boolean {
    const expected = Buffer.from(this.#sign(kind, text));
    const given = Buffer.from(typeof signature === 'string' ? signature : '');
    return given.length === expected.length && timingSafeEqual(given, expected);
  }
}
