import { fetchOver, type TestPlatform } from '@corral/platform/testing';
import type { TwoPlatforms } from '../support/two-platforms.js';

export const CONSUL_ON = { CORRAL_PLATFORM_CONSUL_ENABLED: 'true' };

export interface ConsulReply {
  readonly status: number;
  readonly headers: Headers;
  readonly index: bigint;
  readonly text: string;
}

export interface HealthEntry {
  readonly Service: { readonly ID: string; readonly Address: string; readonly Tags: readonly string[] };
  readonly Checks: readonly { readonly Status: string; readonly Type: string }[];
}

export interface CallerOptions {
  readonly platform?: 0 | 1 | TestPlatform;
  readonly token?: string;
  /** The caller's source address. */
  readonly from?: string;
  /** The caller sends these headers with every request. */
  readonly headers?: Readonly<Record<string, string>>;
}

/** A client of the Consul port. Paths are those below `/v1/`. */
export class ConsulCaller {
  constructor(
    private readonly two: TwoPlatforms,
    private readonly options: CallerOptions = {},
  ) {}

  /** Sends a request without letting time pass, as for a blocking query. */
  async start(path: string, method = 'GET', body?: unknown, headers = {}): Promise<ConsulReply> {
    const { from, platform = 0, token = 'team' } = this.options;
    const { address } = typeof platform === 'number' ? this.two.platforms[platform] : platform;
    const { caller, network } = this.two.stage.cluster;
    const fetch = fetchOver(() => network.connect(caller, { address, port: 8500 }, from));
    const response = await fetch(`http://${address}:8500/v1/${path}`, {
      method,
      headers: { 'X-Consul-Token': token, ...this.options.headers, ...headers },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
    const index = BigInt(response.headers.get('x-consul-index') ?? 0);
    return { status: response.status, headers: response.headers, index, text: await response.text() };
  }

  get(path: string): Promise<ConsulReply> {
    return this.two.stage.wait(this.start(path));
  }

  put(path: string, body?: unknown, headers = {}): Promise<ConsulReply> {
    return this.two.stage.wait(this.start(path, 'PUT', body, headers));
  }

  async json<T = unknown>(path: string): Promise<T> {
    return JSON.parse((await this.get(path)).text) as T;
  }

  /** Registers an instance of the service `shop-web`, by default with the id `web`. Resolves with the status. */
  async register(fields: object = {}): Promise<number> {
    return (await this.put('agent/service/register', { Name: 'shop-web', ID: 'web', Port: 80, ...fields })).status;
  }

  /** Returns the address of each instance that passes all its checks and that of its node. */
  async passing(): Promise<string[]> {
    return (await this.health('shop-web?passing')).map((summary) => summary.split(' ')[0]!).sort();
  }

  /** The address of each instance, followed by the status of each of its own checks. */
  async health(query = 'shop-web'): Promise<string[]> {
    await this.two.stage.sleep(0);
    return summaryOf(await this.get(`health/service/${query}`));
  }
}

export const summaryOf = ({ text }: ConsulReply): string[] =>
  (JSON.parse(text) as HealthEntry[]).map(({ Checks, Service }) =>
    [Service.Address, ...Checks.filter(({ Type }) => Type !== '').map(({ Status }) => Status)].join(' '),
  );
