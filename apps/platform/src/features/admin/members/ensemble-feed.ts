import type { HostClock } from '@corral/client/internal';
import { Injectable, type OnApplicationShutdown } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RefreshedFeed } from '../../../core/feeds/refreshed-feed.js';
import { RefreshedFeeds } from '../../../core/feeds/refreshed-feeds.js';
import type { EnsembleView } from '../responses.js';
import { EnsembleSurvey, viewsOf } from './ensemble-survey.js';

const INTERVAL_MS = 2_000;
const ONLY = 'ensemble';

type State = Omit<EnsembleView, 'revision'>;

/** The members, asked again and again while a caller watches them. */
class EnsembleFeed extends RefreshedFeed<State> {
  readonly #survey: EnsembleSurvey;
  readonly #clock: HostClock;

  constructor(survey: EnsembleSurvey, clock: HostClock) {
    super();
    this.#clock = clock.background;
    this.#survey = survey;
  }

  protected changes(signal: AbortSignal): readonly AsyncIterable<unknown>[] {
    return [this.#ticks(signal)];
  }

  async *#ticks(signal: AbortSignal): AsyncGenerator<void> {
    for (;;) yield await this.#clock.sleep(INTERVAL_MS, signal);
  }

  protected async read(): Promise<State> {
    return { members: viewsOf(await this.#survey.ask()) };
  }
}

/** The one feed about the ensemble; it rests while no caller reads it. */
@Injectable()
export class EnsembleFeeds implements OnApplicationShutdown {
  readonly #feeds: RefreshedFeeds<EnsembleFeed>;

  constructor(ensemble: Ensemble, survey: EnsembleSurvey) {
    this.#feeds = new RefreshedFeeds(ensemble, () => new EnsembleFeed(survey, ensemble.clock));
  }

  during<T>(use: (feed: EnsembleFeed) => Promise<T>): Promise<T> {
    return this.#feeds.during(ONLY, use);
  }

  onApplicationShutdown(): void {
    this.#feeds.close();
  }
}
