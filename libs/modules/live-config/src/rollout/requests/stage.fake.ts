import type { HostClock } from '@corral/timing';
import type { Ack } from '../../records/ack.js';
import type { CountAnswer, RequestComparison } from '../../records/counts.js';
import { type RolloutState, startRollout } from '../../records/rollout-state.js';
import type { Group } from '../groups.js';
import { sumsOf } from '../routes/histogram.js';
import { countQuestionsOf } from '../trials.js';
import { RequestCounter } from './request-counter.js';
import { autoResultOf } from './requests-gate.js';
import { StageSurvey } from './survey.js';

const SOAK_S = 60;

/** The stage of `--canary` with the real counters, survey and rule, but without znodes. Replica 0 is the canary. */
export class SimulatedStage {
  second = -600;
  readonly counters: RequestCounter[];
  survey = new StageSurvey();
  state: RolloutState = {
    ...startRollout(2, 1, [{ select: { percent: 10 }, soakMs: SOAK_S * 1000, gate: 'auto' }], 0),
    seats: [],
    canaries: ['web-0'],
  };

  /** The replicas answer with their `totals`, by `periods` as those of 0.6.0 do, or only with the `sums` of a period, as over gRPC. */
  constructor(
    replicaCount: number,
    private readonly way: 'periods' | 'sums' | 'totals' = 'totals',
  ) {
    this.counters = Array.from({ length: replicaCount }, () => this.start(1));
  }

  get comparison(): RequestComparison {
    return this.state.requests!.groups[0]!;
  }

  /** Returns the counter of a process that starts now. */
  start(
    release: number,
    counter = new RequestCounter({ nowMs: () => this.second * 1000 } as HostClock),
  ): RequestCounter {
    counter.releaseChosen({ release, defaultsRelease: 0 });
    counter.releaseChanged();
    return counter;
  }

  /** Releases now, calls `serve` for each second, and returns whether the gate has rolled back. */
  run(serve: (second: number) => void): boolean {
    this.second = 0;
    this.start(2, this.counters[0]);
    for (; this.second < 660; serve(this.second), this.second += 1) {
      if (this.second % 5 !== 1) continue;
      this.#takeRound();
      const result = autoResultOf(this.comparison);
      if (result === 'fail' || (result === 'pass' && this.second >= SOAK_S)) return result === 'fail';
    }
    return true;
  }

  #takeRound(): void {
    const acks = this.counters.map(({ answers = [] }, i): Ack => {
      const counts = answers.map((each) => (this.way === 'sums' ? inSums(each) : each));
      const release = i === 0 ? 2 : 1;
      return { instanceId: `web-${i}`, profiles: [], labels: {}, release, defaultsRelease: 0, details: { counts } };
    });
    const members = new Map(acks.map((one) => [one, { duty: 'serving' } as const]));
    const group: Group = { key: 'web', application: 'web', profiles: [], isAffected: true, members };
    const requests = this.survey.next({ level: 'own', state: this.state }, [group], this.second * 1000);
    this.state = { ...this.state, requests };
    const own = { rollout: { state: this.state } } as never;
    acks.forEach((one, i) =>
      this.counters[i]!.ask(
        countQuestionsOf({ own }, one).map((each) => ({ ...each, isCumulative: this.way === 'totals' })),
      ),
    );
  }
}

const inSums = ({ past = [], routes: _routes, ...sums }: CountAnswer): CountAnswer => ({
  ...sums,
  before: sumsOf(new Map(past.map(({ counts, route }) => [route, counts]))),
});

export function poisson(mean: number, random: () => number): number {
  let count = 0;
  for (let product = random(), limit = Math.exp(-mean); product > limit; product *= random()) count += 1;
  return count;
}
