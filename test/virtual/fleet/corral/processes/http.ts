import { type ClientRequest, request } from 'node:http';
import { TEAM } from '../../world/plan.js';
import { isMute } from '../../world/process.js';
import { PROFILE } from '../../world/release.js';
import { NAMESPACE } from '../servers.js';
import type { RawProtocol, Received, Verdict } from './raw.js';
import type { ConnectedStart } from './start.js';

const ANSWER_MS_MAX = 5000;
/** A client gives an acknowledgement up sooner than a frozen platform loses its connection to the ensemble. */
const VERDICT_MS_MAX = 1000;
const POLL_WAIT_MS = 20_000;
/** A platform sends a heartbeat every 25 s. */
const STREAM_SILENCE_MS_MAX = 30_000;

interface Exchange {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object;
  readonly silenceMsMax?: number;
  readonly onText?: (text: string) => void;
}

class UnknownSubscriberError extends Error {}

/** Server-sent events or long polls, with acknowledgements in requests of their own. */
export class HttpProtocol implements RawProtocol {
  readonly #start: ConnectedStart;
  readonly #open = new Set<ClientRequest>();

  constructor(start: ConnectedStart) {
    this.#start = start;
  }

  follow(url: string, lastSeen: string | undefined, receive: (config: Received) => void): Promise<void> {
    return this.#start.process.transport === 'poll'
      ? this.#poll(url, lastSeen, receive)
      : this.#watch(url, lastSeen, receive);
  }

  acknowledge(url: string, verdict: Verdict): Promise<void> {
    const { hasProfile, incarnation, name } = this.#start.process;
    return this.#send(url, `subscribers/${name}/acknowledgement`, {
      method: 'POST',
      silenceMsMax: VERDICT_MS_MAX,
      body: { ...verdict, incarnation, ...(hasProfile && { profiles: [PROFILE] }) },
    });
  }

  /** A poll is a sign of life itself, and a client that was written before incarnations existed sends none. */
  async heartbeat(url: string): Promise<void> {
    const { hasProfile, incarnation, name } = this.#start.process;
    if (!this.#sendsHeartbeats) return;
    const query = `incarnation=${incarnation}${hasProfile ? `&profiles=${PROFILE}` : ''}`;
    await this.#send(url, `subscribers/${name}/heartbeat?${query}`, { method: 'POST' }).catch((error: unknown) => {
      if (error instanceof UnknownSubscriberError) for (const sent of this.#open) sent.destroy();
    });
  }

  get #sendsHeartbeats(): boolean {
    return !isMute(this.#start.process) && this.#start.process.transport === 'stream';
  }

  leave(url: string): Promise<void> {
    const { hasProfile, incarnation, name } = this.#start.process;
    for (const sent of this.#open) sent.destroy();
    return this.#send(
      url,
      `subscribers/${name}?incarnation=${incarnation}${hasProfile ? `&profiles=${PROFILE}` : ''}`,
      { method: 'DELETE' },
    );
  }

  #watch(url: string, lastSeen: string | undefined, receive: (config: Received) => void): Promise<void> {
    let rest = '';
    return this.#send(url, `watch?${this.#query(this.#sendsHeartbeats ? { heartbeats: 'true' } : {})}`, {
      headers: lastSeen === undefined ? {} : { 'last-event-id': lastSeen },
      silenceMsMax: STREAM_SILENCE_MS_MAX,
      onText: (text) => {
        const events = (rest + text).split('\n\n');
        rest = events.pop()!;
        for (const event of events) {
          const data = /^event: ?config$/m.test(event) ? /^data: ?(.*)$/m.exec(event)?.[1] : undefined;
          if (data !== undefined) receive(JSON.parse(data) as Received);
        }
      },
    });
  }

  async #poll(url: string, lastSeen: string | undefined, receive: (config: Received) => void): Promise<void> {
    const { host, process } = this.#start;
    for (let index = lastSeen; !host.hasCrashed && process.leavingAtMs === Infinity;) {
      let body = '';
      const query = this.#query(index === undefined ? {} : { index, wait: String(POLL_WAIT_MS) });
      const onText = (text: string): void => void (body += text);
      await this.#send(url, `effective?${query}`, { silenceMsMax: POLL_WAIT_MS + ANSWER_MS_MAX, onText });
      const config = JSON.parse(body) as Received;
      index = config.revision;
      receive(config);
    }
  }

  #query(more: Readonly<Record<string, string>>): string {
    const { hasProfile, incarnation, labels, name } = this.#start.process;
    const pairs = Object.entries(labels).map(([key, value]) => `${key}:${value}`);
    return new URLSearchParams({
      acknowledge: 'true',
      instance: name,
      ...more,
      ...(hasProfile && { profiles: PROFILE }),
      ...(incarnation !== undefined && { incarnation }),
      ...(pairs.length > 0 && { labels: pairs.join() }),
    }).toString();
  }

  /** Resolves at the end of a successful answer. */
  #send(url: string, path: string, exchange: Exchange): Promise<void> {
    const { body, headers, method = 'GET', onText, silenceMsMax = ANSWER_MS_MAX } = exchange;
    const { host, process, world } = this.#start;
    return new Promise((resolve, reject) => {
      const sent = request(`${url}/v1/config/namespaces/${NAMESPACE}/applications/${process.application}/${path}`, {
        method,
        headers: { authorization: `Bearer ${TEAM}`, ...(body && { 'content-type': 'application/json' }), ...headers },
        createConnection: () => world.cluster.connect(url, host),
      });
      let timer: unknown;
      const heard = (): void => {
        host.clock.clearTimeout(timer);
        timer = host.clock.setTimeout(() => sent.destroy(), silenceMsMax);
      };
      heard();
      this.#open.add(sent);
      sent.on('error', reject).on('close', () => {
        host.clock.clearTimeout(timer);
        this.#open.delete(sent);
      });
      sent.on('response', (answer) => {
        const status = answer.statusCode!;
        // No fault explains these: the simulation or the platform has the protocol wrong.
        if ([400, 401, 403, 405, 500].includes(status))
          world.fail(new Error(`${method} ${path} was answered with ${status}`));
        answer.setEncoding('utf8').on('error', reject);
        answer.on('data', (text: string) => {
          heard();
          if (status < 300) onText?.(text);
        });
        answer.on('end', () =>
          status < 300
            ? resolve()
            : reject(status === 404 ? new UnknownSubscriberError() : new Error(`status ${status}`)),
        );
      });
      sent.end(body && JSON.stringify(body));
    });
  }
}
