/** The part of the Kubernetes API that a kubelet and a proxy of Services use. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { ApiAccess } from '../../discovery/kubernetes/control-plane.js';
import type { Metadata } from './objects.js';

const RETRY_MS = 500;

export class ApiClient {
  readonly #access: ApiAccess;
  readonly #agent: Agent;
  #isClosed = false;

  constructor(access: ApiAccess) {
    this.#access = access;
    this.#agent = new Agent({ ca: access.ca, keepAlive: true });
  }

  /** Waits while the API server restarts. Resolves with `undefined` if the object is gone or was replaced. */
  async send<T>(method: string, path: string, body?: object): Promise<T | undefined> {
    while (!this.#isClosed) {
      const response = await this.#open(method, path, body).catch(() => undefined);
      const answer = response && (await text(response).catch(() => undefined));
      const status = answer === undefined ? 503 : response!.statusCode!;
      if (status < 300) return JSON.parse(answer!) as T;
      if (status === 404 || status === 409) return undefined;
      if (status === 400 || status === 422) throw new Error(`${method} ${path} failed: ${answer}`);
      await delay(RETRY_MS);
    }
    return undefined;
  }

  /** Calls the listener with every object of a kind, and again with each change, until the client is closed. */
  async watch<T extends { readonly metadata: Metadata }>(
    kind: string,
    listener: (object: T, isDeleted: boolean) => void,
  ): Promise<void> {
    while (!this.#isClosed) {
      // A watch from the newest version fails on an etcd that is too old to report its progress, so it begins with the cached state.
      const response = await this.#open('GET', `/api/v1/${kind}?watch=true&resourceVersion=0`).catch(() => undefined);
      if (response?.statusCode === 200) {
        const lines = createInterface(response).on('error', () => undefined);
        lines.on('line', (line) => {
          const { object, type } = JSON.parse(line) as { object: T; type: string };
          if (type !== 'ERROR') listener(object, type === 'DELETED');
        });
        await new Promise((resolve) => response.once('close', resolve));
      } else response?.destroy();
      await delay(RETRY_MS);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
  }

  async #open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const { token, url } = this.#access;
    const content = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      authorization: `Bearer ${token}`,
      'content-type': method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(content),
    };
    const sent = request(url + path, { method, headers, agent: this.#agent }).on('error', () => undefined);
    const [response] = (await once(sent.end(content), 'response')) as [IncomingMessage];
    return response.on('error', () => undefined);
  }
}
