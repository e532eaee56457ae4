/** The mesh of the demo as the tests use it: processes, and what a customer and an operator see of them. */
import { Client } from '@corral/client';
import { type AcknowledgementReport, ConfigStore, type PublishOptions, type ReleaseResult } from '@corral/live-config';
import type { OrderList, OrderReceipt, VisitList } from '@corral/demo';
import { Registry } from '@corral/registry';
import { RunningProgram } from '../../../harness/index.js';
import { until } from '../../../harness/until.js';

/** The demo, as `npm run build` makes it. */
export const DEMO = 'apps/demo/dist/main.js';

/** What `GET /products` answers. */
export interface ProductsPage {
  readonly products: readonly { readonly sku: string; readonly priceCents: number }[];
  readonly catalog: { readonly servedBy: string };
  readonly pricing: {
    readonly servedBy: string;
    readonly discountPercent: number;
    readonly release: number;
    readonly isStale: boolean;
  };
}

/** Five processes on one ensemble. */
export class DemoMesh {
  readonly #connect: string;
  readonly #processes = new Map<string, RunningProgram>();
  readonly #client: Client;
  readonly registry: Registry;
  readonly #store: ConfigStore;
  #storefrontUrl: string | undefined;

  constructor(clientPort: number) {
    this.#connect = `127.0.0.1:${clientPort}`;
    this.#client = new Client(this.#connect);
    this.registry = new Registry(this.#client);
    this.#store = new ConfigStore(this.#client, { author: 'operator' });
  }

  /** Starts a service; `name` is what the test calls the process: `pricing` or `pricing 2`. */
  start(name: string, environment: Readonly<Record<string, string>> = {}): RunningProgram {
    const [service = name, instance = '1'] = name.split(' ');
    const own = { CORRAL_SERVER: this.#connect, DEMO_PORT: '0', DEMO_INSTANCE: instance };
    const started = new RunningProgram(DEMO, [service], { ...own, ...environment });
    this.#processes.set(name, started);
    return started;
  }

  /** Shows which instance of visits has which shards. */
  showShards(): RunningProgram {
    const started = new RunningProgram(DEMO, ['shards'], { CORRAL_SERVER: this.#connect });
    this.#processes.set('shards', started);
    return started;
  }

  process(name: string): RunningProgram {
    const found = this.#processes.get(name);
    if (found === undefined) throw new Error(`${name} was not started`);
    return found;
  }

  /** The ports of a service's instances, as the registry knows them. */
  async ports(service: string): Promise<number[]> {
    const instances = await this.registry.instances(service);
    return instances.map(({ port }) => port ?? 0).sort((a, b) => a - b);
  }

  /** Resolves when the registry has `count` instances of a service. */
  async untilRegistered(service: string, count: number): Promise<number[]> {
    return until(
      `${count} instances of ${service}`,
      () => this.ports(service),
      (ports) => ports.length === count,
      // Five Nest applications that start at once take 30 s on a busy machine.
      100_000,
    );
  }

  /** Fetches a page as a customer would. The storefront is found like any other service, and is not expected to move. */
  async page(path: 'products'): Promise<ProductsPage>;
  async page(path: 'health'): Promise<{ readonly corral: Readonly<Record<string, unknown>> }>;
  async page(path: 'orders'): Promise<OrderList>;
  async page(path: `visits/${string}`): Promise<VisitList>;
  async page(path: string): Promise<unknown> {
    return this.#ask(path);
  }

  /** Places an order. */
  async buy(sku: string): Promise<OrderReceipt> {
    const headers = { 'content-type': 'application/json' };
    return (await this.#ask('orders', { method: 'POST', headers, body: JSON.stringify({ sku }) })) as OrderReceipt;
  }

  async #ask(path: string, request?: RequestInit): Promise<unknown> {
    this.#storefrontUrl ??= await this.#findStorefront();
    const signal = AbortSignal.timeout(20_000);
    const response = await fetch(`${this.#storefrontUrl}/${path}`, { ...request, signal });
    if (!response.ok) throw new Error(`/${path}: ${response.status} ${await response.text()}`);
    return response.json();
  }

  /** Releases a discount, also one that pricing will reject. */
  async publish(discount: Readonly<Record<string, unknown>>, options: PublishOptions = {}): Promise<ReleaseResult> {
    const changes = [{ name: 'discount', format: 'json', content: JSON.stringify({ discount }) }] as const;
    return this.#store.publish({ scope: { namespace: 'shop', application: 'pricing' }, changes, force: true }, options);
  }

  /** Releases a discount, and waits until every instance of pricing has applied or rejected it. */
  async release(discount: Readonly<Record<string, unknown>>): Promise<AcknowledgementReport> {
    const { acknowledgement } = await this.publish(discount, { wait: { share: 1, timeoutMs: 20_000 } });
    if (acknowledgement === undefined) throw new Error('there is no acknowledgement');
    return acknowledgement;
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((one) => one.stop('SIGKILL')));
    await this.registry.close();
    await this.#client.close();
  }

  async #findStorefront(): Promise<string> {
    await this.untilRegistered('storefront', 1);
    const [storefront] = await this.registry.instances('storefront');
    return `http://${storefront?.address}:${storefront?.port}`;
  }
}
