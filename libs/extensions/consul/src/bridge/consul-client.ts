import type { HostClock } from '@corral/timing';
import { once } from 'node:events';
import { type IncomingHttpHeaders, type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';

const TIMEOUT_MS = 10_000;

export interface ConsulAccess {
  readonly url: URL;
  readonly token: string | undefined;
  /** The certificates and the key, in PEM format. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string };
}

export interface ConsulList<T> {
  readonly index: string;
  readonly value: T;
  /** Whether Consul's ACLs have removed entries from the list. Consul answers with status 200 in that case too. */
  readonly isFiltered: boolean;
}

/** Sends requests to a Consul agent. Paths are relative to `/v1/`, and any status but 200 is an error. */
export class ConsulClient {
  constructor(
    private readonly access: ConsulAccess,
    private readonly host: {
      readonly clock: HostClock;
      readonly createConnection?: (target: { host: string; port: number }) => Duplex;
    },
  ) {}

  async get<T>(path: string): Promise<ConsulList<T>> {
    const { body, headers } = await this.#send('GET', path);
    // Consul does not tell a caller without a token what it has removed, but it does say that it denies by default.
    const isFiltered = this.access.token
      ? headers['x-consul-results-filtered-by-acls'] === 'true'
      : headers['x-consul-default-acl-policy'] === 'deny';
    return { index: String(headers['x-consul-index']), value: JSON.parse(body) as T, isFiltered };
  }

  async put(path: string, body?: object): Promise<void> {
    await this.#send('PUT', path, body && JSON.stringify(body));
  }

  async #send(method: string, path: string, content?: string): Promise<{ body: string; headers: IncomingHttpHeaders }> {
    const { tls, token, url } = this.access;
    const { clock, createConnection: connect } = this.host;
    const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(
      `${url.href.replace(/\/$/, '')}/v1/${path}`,
      {
        ...tls,
        method,
        headers: token === undefined ? {} : { 'X-Consul-Token': token },
        createConnection: connect && (() => connect({ host: url.hostname, port: Number(url.port) })),
      },
    );
    const timer = clock.setTimeout(() => request.destroy(new Error(`no answer within ${TIMEOUT_MS} ms`)), TIMEOUT_MS);
    try {
      // An error after the response headers can be ignored here, because it also reaches the reader of the body.
      request.on('error', () => undefined).end(content);
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      const body = await text(response);
      if (response.statusCode === 200) return { body, headers: response.headers };
      throw new Error(`Consul answered ${response.statusCode}: ${JSON.stringify(body.trim().slice(0, 200))}`);
    } finally {
      clock.clearTimeout(timer);
    }
  }
}
