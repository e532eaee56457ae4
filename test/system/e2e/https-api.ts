/** Calls a platform over HTTPS. The platform has a private CA, which `fetch` cannot be told to trust. */
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import type { Body } from '../../virtual/contract/support/http-api.js';

/** A client of one platform, with the credentials of one caller. */
export class HttpsApi {
  constructor(
    readonly base: string,
    readonly caller: { readonly ca: string; readonly token?: string | undefined },
  ) {}

  get(path: string): Promise<{ readonly status: number | undefined; readonly body: Body }> {
    return this.send('GET', path);
  }

  /** Sends JSON, and reads the answer. */
  async send(
    method: string,
    path: string,
    body?: unknown,
  ): Promise<{ readonly status: number | undefined; readonly body: Body }> {
    const { ca, token } = this.caller;
    const headers = {
      'Content-Type': 'application/json',
      ...(token !== undefined && { Authorization: `Bearer ${token}` }),
    };
    return new Promise((resolve, reject) => {
      const sent = request(this.base + path, { method, ca, headers, timeout: 30_000 }, (response) => {
        text(response).then((answer) => {
          resolve({ status: response.statusCode, body: JSON.parse(answer) });
        }, reject);
      });
      sent
        .once('timeout', () => sent.destroy(new Error('no answer')))
        .once('error', reject)
        .end(body === undefined ? undefined : JSON.stringify(body));
    });
  }
}
