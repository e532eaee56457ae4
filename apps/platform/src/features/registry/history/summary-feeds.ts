import type { ServiceSummaries } from '@corral/api';
import { type Caller, mayDo } from '@corral/serving';
import type { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RefreshedFeed, RefreshedFeeds } from '../../../core/feeds/refreshed-feeds.js';
import { ServiceHistories } from './service-histories.js';

/** A deployment changes thousands of instances: their services are counted together. */
const TOGETHER_MS = 250;

type State = Omit<ServiceSummaries, 'revision'>;

class SummaryFeed extends RefreshedFeed<State> {
  readonly #histories: ServiceHistories;
  readonly #clock: HostClock;
  readonly #mayRead: (service: string) => boolean;

  constructor(histories: ServiceHistories, clock: HostClock, mayRead: (service: string) => boolean) {
    super();
    this.#clock = clock;
    this.#histories = histories;
    this.#mayRead = mayRead;
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [changesOf(this.#histories, this.#clock, signal)];
  }

  protected async read(): Promise<State> {
    return { services: this.#histories.summaries().filter(({ service }) => this.#mayRead(service)) };
  }
}

async function* changesOf(histories: ServiceHistories, clock: HostClock, signal: AbortSignal): AsyncGenerator<void> {
  let wake = (): void => undefined;
  let isDue = false;
  const stop = histories.onChange(() => {
    isDue = true;
    wake();
  });
  signal.addEventListener('abort', () => wake(), { once: true });
  try {
    while (!signal.aborted) {
      if (!isDue) await new Promise<void>((resolve) => (wake = resolve));
      await clock.background.sleep(TOGETHER_MS, signal);
      isDue = false;
      yield;
    }
  } finally {
    stop();
  }
}

/** All services in figures, as callers with the same grants see them. */
@Injectable()
export class SummaryFeeds extends RefreshedFeeds<SummaryFeed> {
  constructor(ensemble: Ensemble, histories: ServiceHistories) {
    super(ensemble, (key) => {
      const caller: Caller = { name: '', grants: (JSON.parse(key) as string[]).map(grantOf) };
      return new SummaryFeed(histories, ensemble.clock, (service) =>
        mayDo(caller, 'reader', { kind: 'service', service }),
      );
    });
  }

  duringSummary<T>({ grants }: Caller, use: (feed: SummaryFeed) => Promise<T>): Promise<T> {
    const prefixes = new Set(grants.flatMap(({ services }) => services ?? []));
    return this.during(JSON.stringify([...prefixes].sort()), use);
  }
}

const grantOf = (services: string) => ({ role: 'reader', services }) as const;
