import { Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { Ensemble } from '../../../core/ensemble/ensemble.js';
import { EnsembleSurvey } from './ensemble-survey.js';
import { Series } from './series.js';

const INTERVAL_MS = 10_000;
const SPAN_MS = 900_000;

/** Keeps the figures of the last 15 minutes, from the start of this platform on. */
@Injectable()
export class EnsembleSampler implements OnApplicationBootstrap, OnModuleDestroy {
  readonly series = new Series(INTERVAL_MS, SPAN_MS);
  #stopSampling: (() => void) | undefined;
  #isSampling = false;

  constructor(
    private readonly ensemble: Ensemble,
    private readonly survey: EnsembleSurvey,
  ) {}

  onApplicationBootstrap(): void {
    this.#stopSampling = this.ensemble.clock.background.every(INTERVAL_MS, () => void this.#sample());
  }

  onModuleDestroy(): void {
    this.#stopSampling?.();
  }

  async #sample(): Promise<void> {
    // A member that does not answer may take longer than the interval.
    if (this.#isSampling) return;
    this.#isSampling = true;
    try {
      const [answers, latencyMs] = await Promise.all([this.survey.ask(), this.#latencyMs()]);
      const counts = new Map(
        answers.flatMap(({ host, port, report }) =>
          report === undefined ? [] : [[`${host}:${port}`, report.requestCount] as const],
        ),
      );
      this.series.add(this.ensemble.clock.wallClockMs(), counts, latencyMs);
    } catch {
      // A certificate may be missing while it is renewed. The next sample tries again.
    } finally {
      this.#isSampling = false;
    }
  }

  async #latencyMs(): Promise<number | undefined> {
    if (!this.ensemble.isConnected) return undefined;
    const beganAtMs = this.ensemble.clock.nowMs();
    try {
      await this.ensemble.client.sync('/', { signal: this.ensemble.deadline() });
      return this.ensemble.clock.nowMs() - beganAtMs;
    } catch {
      return undefined;
    }
  }
}
