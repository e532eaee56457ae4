import { type Api, directApi, remoteApi } from '@corral/api';
import type { TestHost } from '@corral/client/testing';
import { PlatformClient } from '@corral/platform-client';
import { TestCluster } from '@corral/platform/testing';
import { silentLogger } from '@corral/primitives';
import type { Interval } from '../rollouts/truth/truth.js';
import type { Dice } from './dice.js';

/** What all actors of a run share: the cluster, its time and the history. */
export class SimulatedWorld {
  readonly cluster: TestCluster;
  readonly history: string[] = [];
  /** Rejects with the first error that ends the run. */
  readonly failed: Promise<never>;
  fail!: (error: unknown) => void;
  readonly #startMs: number;

  constructor(seed: number) {
    this.cluster = new TestCluster({ seed });
    this.#startMs = this.cluster.clock.nowMs();
    this.failed = new Promise((_resolve, reject) => (this.fail = reject));
  }

  get nowMs(): number {
    return this.cluster.clock.nowMs() - this.#startMs;
  }

  /** An interval that begins now and has no end yet. */
  fromNow(): Interval {
    return { fromMs: this.nowMs, toMs: Infinity };
  }

  log(line: string): void {
    this.history.push(`${(this.nowMs / 1000).toFixed(3).padStart(8)}  ${line}`);
  }

  sleep(durationMs: number): Promise<void> {
    return this.cluster.clock.sleep(durationMs);
  }

  /** Runs an actor in the background. Its error ends the run. */
  spawn(actor: Promise<unknown>): void {
    actor.catch(this.fail);
  }

  /** The URLs of the platforms, in an order of the caller's own. */
  drawUrls(dice: Dice): string[] {
    const urls = this.cluster.platforms.map(({ url }) => url);
    return dice.chance(0.5) ? urls : urls.reverse();
  }

  remoteApi(host: TestHost, urls: readonly string[], token = 'team'): Api {
    const { clock, random } = host;
    const platform = new PlatformClient({
      ...{ random, timers: clock, token, urls: [...urls] },
      createConnection: ({ host: address, port }) => this.cluster.network.connect(host, { address, port }),
    });
    return remoteApi(platform, { author: token, clock, random });
  }

  directApi(host: TestHost, sessionTimeoutMs?: number): Api {
    const client = this.cluster.client(sessionTimeoutMs === undefined ? {} : { sessionTimeoutMs }, host);
    return directApi(client, { author: 'team', logger: silentLogger });
  }
}
