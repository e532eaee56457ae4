/** Failsafe requests over HTTP. Both directions carry a signature over a fresh nonce, so that a promise cannot be forged or replayed. */
import { lastKnownLookup } from '@corral/client/internal';
import type { Failsafe, FailsafeRequest } from '@corral/failover';
import { decodeRecord } from '@corral/primitives';
import { addressOf } from '@corral/run';
import { randomUUID } from 'node:crypto';
import { request as post } from 'node:http';
import { type FailsafeSigner, signWithOwnKey, signWithSecret } from './failsafe-signer.js';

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

interface LinkOptions {
  readonly group: string;
  readonly id: string;
  /** Without a secret that all agents share, each has a key of its own. */
  readonly secret?: string | undefined;
  /** Returns the key that the group's record has for a member. */
  readonly keyOf?: (id: string) => string | undefined;
}

export class FailsafeLink implements Failsafe {
  readonly #group: string;
  readonly #id: string;
  readonly #signer: FailsafeSigner;
  readonly #keyOf: LinkOptions['keyOf'];

  constructor(
    readonly address: string,
    { group, id, keyOf, secret }: LinkOptions,
  ) {
    this.#group = group;
    this.#id = id;
    this.#signer = secret === undefined ? signWithOwnKey() : signWithSecret(secret);
    this.#keyOf = keyOf;
  }

  get key(): string | undefined {
    return this.#signer.publicKey;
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
        resolve(this.#verify('promise', text, response.headers[SIGNATURE_HEADER], peer.id));
      })
        .on('error', reject)
        .end();
    });
  }

  /** The signature of a promise, or the HTTP status that refuses it. */
  answer(text: unknown, signature: unknown, confirm: (request: FailsafeRequest) => boolean): string | 401 | 409 {
    if (typeof text !== 'string') return 401;
    const message = decodeRecord<Message>(Buffer.from(text, 'base64url').toString());
    if (message === undefined || !this.#verify('request', text, signature, message.id)) return 401;
    const isConfirmed = message.group === this.#group && message.to === this.#id && confirm(message);
    return isConfirmed ? this.#sign('promise', text) : 409;
  }

  #sign(kind: 'request' | 'promise', text: string): string {
    return this.#signer.sign(`${kind} ${text}`);
  }

  #verify(kind: 'request' | 'promise', text: string, signature: unknown, senderId: string): boolean {
    return typeof signature === 'string' && this.#signer.verify(`${kind} ${text}`, signature, this.#keyOf?.(senderId));
  }
}
