/** The rows of a release across three regions: its time in round trips, and its bytes on the links. */
import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@corral/client';
import { type ConfigSubscription, publish, subscribe } from '@corral/live-config';
import { PlatformClient } from '@corral/platform-client';
import {
  type Region,
  REGIONS,
  ROUND_TRIP_MS,
  ThreeRegions,
  type VoterLayout,
} from '../system/chaos/regions/three-regions.js';
import { eventually } from '../system/chaos/support/eventually.js';
import type { BenchOptions } from './options.js';
import { REGIONS_GOALS } from './rows.js';
import { median } from './statistics.js';
import type { Figure } from './table.js';

/** The number of subscribers in each region that use the library. As many again subscribe through the region's platform. */
const SUBSCRIBERS = 50;
const RELEASES_PER_ROUND = 3;
/** Random bytes, which no compression makes smaller. */
const LARGE_BYTES = 100_000;
const SMALL_BYTES = 2_000;
/** This pause is longer than the debounce of subscribers, and than the time over which they spread their acknowledgements. */
const QUIET_MS = 1_200;
const WAIT_MS = 30_000;
const WATCH = '/v1/config/namespaces/{namespace}/applications/{application}/watch';

/** Subscribers in all regions, through the library and through platforms. */
class Audience {
  readonly #clients: Client[] = [];
  readonly #subscriptions: ConfigSubscription[] = [];
  readonly #platforms: PlatformClient[] = [];
  readonly #closed = new AbortController();
  /** The time at which each subscriber received the last release. */
  #arrivalsMs: number[] = [];

  constructor(readonly application: string) {}

  async join(world: ThreeRegions, count: number, acknowledge: boolean): Promise<void> {
    setMaxListeners(0, this.#closed.signal);
    const arrived = (): void => void this.#arrivalsMs.push(performance.now());
    const one = async (region: Region): Promise<void> => {
      const [client, platform] = [world.client(region), new PlatformClient({ urls: [world.platform(region).url] })];
      this.#clients.push(client);
      this.#platforms.push(platform);
      const subscription = await subscribe(client, `shop/${this.application}`, { acknowledge });
      subscription.onChange(arrived);
      this.#subscriptions.push(subscription);
      const path = { namespace: 'shop', application: this.application };
      const events = platform.events(WATCH, { path, signal: this.#closed.signal });
      await events.next();
      void (async () => {
        for await (const _event of events) arrived();
      })();
    };
    await Promise.all(REGIONS.flatMap((region) => Array.from({ length: count }, () => one(region))));
    await delay(QUIET_MS);
  }

  /** The time from the start of the call until the last subscriber has the release. */
  async release(publisher: Client, sizeBytes: number): Promise<number> {
    const blob = randomBytes(sizeBytes).toString('base64');
    this.#arrivalsMs = [];
    const startedAtMs = performance.now();
    await publish(publisher, `shop/${this.application}`, { blob });
    await eventually('all have the release', () => this.#arrivalsMs.length === 2 * this.#subscriptions.length, WAIT_MS);
    await delay(QUIET_MS);
    return Math.max(...this.#arrivalsMs) - startedAtMs;
  }

  async leave(): Promise<void> {
    this.#closed.abort();
    for (const platform of this.#platforms) platform.close();
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}

const figure = (title: string, unit: string, corral: number, goal?: Figure['goal']): Figure => ({
  title: `regions: ${title}`,
  unit,
  corral,
  apache: undefined,
  goal,
});

async function withAudience<T>(
  world: ThreeRegions,
  { acknowledge = false, count = SUBSCRIBERS },
  measure: (audience: Audience) => Promise<T>,
): Promise<T> {
  const audience = new Audience('cart');
  try {
    await audience.join(world, count, acknowledge);
    return await measure(audience);
  } finally {
    await audience.leave();
  }
}

/** Bytes on the link between the leader and one observer, without those of an idle period of the same length. */
async function measureTraffic(world: ThreeRegions, publisher: Client, remote: Region): Promise<Figure[]> {
  const at = world.observerOf(remote) - 1;
  const bytes = async (audience: Audience, sizeBytes: number): Promise<{ received: number; sent: number }> => {
    const startedAtMs = performance.now();
    const busy = (await world.trafficOf(() => audience.release(publisher, sizeBytes)))[at]!;
    const idle = (await world.trafficOf(() => delay(performance.now() - startedAtMs)))[at]!;
    return { received: busy.received - idle.received, sent: busy.sent - idle.sent };
  };
  const figures: Figure[] = [];
  for (const count of [1, SUBSCRIBERS]) {
    const { received } = await withAudience(world, { count }, (audience) => bytes(audience, LARGE_BYTES));
    const title = `100 kB to a member with ${2 * count} subscribers, copies on its link`;
    figures.push(figure(title, '', received / LARGE_BYTES, REGIONS_GOALS.copies));
  }
  const plain = await withAudience(world, {}, (audience) => bytes(audience, SMALL_BYTES));
  const acked = await withAudience(world, { acknowledge: true }, (audience) => bytes(audience, SMALL_BYTES));
  return [
    ...figures,
    figure('2 kB to a member, bytes on its link', 'B', plain.received),
    figure('an acknowledgement, to the leader', 'B', (acked.sent - plain.sent) / SUBSCRIBERS),
    figure(
      'an acknowledgement, to each member',
      'B',
      (acked.received - plain.received) / (SUBSCRIBERS * REGIONS.length),
    ),
  ];
}

async function measureLayout(layout: VoterLayout, releases: number): Promise<Figure[]> {
  const world = new ThreeRegions(layout);
  try {
    await world.start();
    const home = world.regionOf(await world.ensemble.leader());
    const remote = REGIONS.find((region) => region !== home)!;
    const publishers = { "the leader's region": world.client(home), 'another region': world.client(remote) };
    await publish(publishers["the leader's region"], 'shop/cart', { blob: '' });
    const figures = await withAudience(world, { acknowledge: true }, async (audience) => {
      const rows: Figure[] = [];
      for (const [place, publisher] of Object.entries(publishers)) {
        await audience.release(publisher, SMALL_BYTES);
        const timesMs: number[] = [];
        while (timesMs.length < releases) timesMs.push(await audience.release(publisher, SMALL_BYTES));
        const title = `voters ${layout === 'home' ? 'in one region' : 'spread'}, release from ${place} to the last subscriber`;
        const medianMs = median(timesMs);
        rows.push(figure(title, 'round trips', medianMs / ROUND_TRIP_MS, REGIONS_GOALS.roundTrips));
      }
      return rows;
    });
    if (layout === 'home') return figures;
    return [...(await measureTraffic(world, publishers["the leader's region"], remote)), ...figures];
  } finally {
    await world.stop();
  }
}

/** Measures the rows on Corral; there is nothing in Apache ZooKeeper to compare with. */
export async function measureRegions(options: BenchOptions, progress: (line: string) => void): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const layout of ['spread', 'home'] as const) {
    progress(`three regions, ${ROUND_TRIP_MS} ms of round trip apart; voters: ${layout}`);
    figures.push(...(await measureLayout(layout, options.rounds * RELEASES_PER_ROUND)));
  }
  return figures;
}
