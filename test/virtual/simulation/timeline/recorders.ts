import type { EventPage } from '@corral/api';
import type { Client } from '@corral/client';
import type { TestHost } from '@corral/client/testing';
import { loadRecorder } from '@corral/platform/internal';
import { silentLogger } from '@corral/primitives';
import { EventLog } from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { AllServices } from '@corral/registry/internal';
import type { SimulatedWorld } from '../platform/simulated-world.js';

export const SESSION_TIMEOUT_MS = 6000;
/** Small, so that every run pages. */
const LIMIT = 17;

export const product: Awaited<ReturnType<typeof loadRecorder>> = await loadRecorder();

/** A process that records and serves the timeline. */
export interface Recorder {
  readonly host: TestHost;
  start(): Promise<unknown>;
  stop(): Promise<unknown>;
  crash(): void;
  page(cursor: number): Promise<EventPage>;
}

/** The whole Nest application, read over HTTP. */
export async function startPlatform(world: SimulatedWorld): Promise<Recorder> {
  const platform = await world.cluster.startPlatform({ config: { sessionTimeoutMs: SESSION_TIMEOUT_MS } });
  return Object.assign(platform, {
    page: (cursor: number) =>
      world.remoteApi(world.cluster.caller, [platform.url]).events.list({ cursor, limit: LIMIT }),
  });
}

/** Only those parts of a platform that the timeline needs. It starts in a fraction of the time. */
export class BareRecorder implements Recorder {
  host!: TestHost;
  #client!: Client;
  #recorder!: ReturnType<typeof product.createRecorder>;

  constructor(private readonly world: SimulatedWorld) {}

  async start(): Promise<this> {
    const { cluster } = this.world;
    this.host = cluster.host();
    this.#client = cluster.client({ sessionTimeoutMs: SESSION_TIMEOUT_MS }, this.host);
    const registry = new Registry(this.#client, { logger: silentLogger });
    this.#recorder = product.createRecorder(this.#client, registry, {
      configRoot: '/corral/config',
      retention: { ageMs: 3_600_000, sizeBytes: 2 ** 20 },
      platform: { name: 'bare', host: 'bare' },
      askMembers: () => Promise.resolve([]),
      logger: (_level, message, fields) => this.world.log(`${message} ${JSON.stringify(fields)}`),
    });
    this.world.spawn(this.#recorder.start());
    await new AllServices(registry, silentLogger, () => undefined).loaded;
    return this;
  }

  async stop(): Promise<void> {
    await this.#recorder.stop();
    await this.#client.close();
    this.crash();
  }

  crash(): void {
    this.world.cluster.crash(this.host);
  }

  page(cursor: number): Promise<EventPage> {
    return new EventLog(this.#client).page({ cursor, limit: LIMIT });
  }
}
