import type { HostClock } from '@corral/timing';
import { Injectable } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { RefreshedFeed, RefreshedFeeds } from '../../../core/feeds/refreshed-feeds.js';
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
export class EnsembleFeeds extends RefreshedFeeds<EnsembleFeed> {
  constructor(ensemble: Ensemble, survey: EnsembleSurvey) {
    super(ensemble, () => new EnsembleFeed(survey, ensemble.clock));
  }

  duringMembers<T>(use: (feed: EnsembleFeed) => Promise<T>): Promise<T> {
    return this.during(ONLY, use);
  }
}
