import type { HostClock } from '@corral/timing';
import type { Ack } from '../../records/ack.js';
import type { CountAnswer, RequestComparison, RouteCounts } from '../../records/counts.js';
import { type RolloutState, startRollout } from '../../records/rollout-state.js';
import { WARM_UP_MS } from '../gate-watch.js';
import type { Group } from '../groups.js';
import { isSignal, type RouteHistograms, subtractRoutes, sumsOf } from '../routes/histogram.js';
import { countQuestionsOf } from '../trials.js';
import { RequestCounter } from './request-counter.js';
import { autoResultOf } from './requests-gate.js';
import { StageSurvey } from './survey.js';

const SOAK_S = 60;

/** The stage of `--canary` with the real counters, survey and rule, but without znodes. Replica 0 is the canary. */
export class SimulatedStage {
  second = -600;
  readonly counters: RequestCounter[];
  /** The answer that each counter gave in the round before, with the last past that it has sent. */
  readonly #earlier = new WeakMap<RequestCounter, CountAnswer | undefined>();
  survey = new StageSurvey();
  state: RolloutState = {
    ...startRollout(2, 1, [{ select: { percent: 10 }, soakMs: SOAK_S * 1000, gate: 'auto' }], 0),
    seats: [],
    canaries: ['web-0'],
  };

  /** The replicas answer with their `totals`, by `periods` as the protocol allows, or only with the `sums` of a period, as over gRPC. */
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
    const acks = this.counters.map((counter, i): Ack => {
      const counts = this.#answersOf(counter);
      const release = i === 0 ? 2 : 1;
      return { instanceId: `web-${i}`, profiles: [], labels: {}, release, defaultsRelease: 0, details: { counts } };
    });
    const members = new Map(acks.map((one) => [one, { duty: 'serving' } as const]));
    const group: Group = { key: 'web', application: 'web', profiles: [], isAffected: true, members };
    const requests = this.survey.next({ level: 'own', state: this.state }, [group], this.second * 1000);
    this.state = { ...this.state, requests };
    const own = { rollout: { state: this.state } } as never;
    this.counters.forEach((counter, i) => {
      const [answer] = counter.answers ?? [];
      this.#earlier.set(counter, answer && { ...answer, past: answer.past ?? this.#earlier.get(counter)?.past });
      counter.ask(countQuestionsOf({ own }, acks[i]!));
    });
  }

  #answersOf(counter: RequestCounter): readonly CountAnswer[] {
    const { answers = [] } = counter;
    if (this.way === 'totals') return answers;
    const earlier = this.#earlier.get(counter);
    if (earlier === undefined || earlier.ageMs! < WARM_UP_MS) return [];
    const periods = answers.map((each) => inPeriod(each, earlier));
    return this.way === 'sums' ? periods.map(inSums) : periods;
  }
}

const histogramsOf = (routes: readonly RouteCounts[] = []): RouteHistograms =>
  new Map(routes.map(({ counts, route }) => [route, counts]));

function inPeriod({ key, past, round, routes }: CountAnswer, earlier: CountAnswer): CountAnswer {
  const added = subtractRoutes(histogramsOf(routes), histogramsOf(earlier.routes));
  const requests = [...added].filter(([route]) => !isSignal(route)).map(([route, counts]) => ({ route, counts }));
  return { key, round, ...sumsOf(added), routes: requests, past: past ?? earlier.past };
}

const inSums = ({ past, routes: _routes, ...sums }: CountAnswer): CountAnswer => ({
  ...sums,
  before: sumsOf(histogramsOf(past)),
});

export function poisson(mean: number, random: () => number): number {
  let count = 0;
  for (let product = random(), limit = Math.exp(-mean); product > limit; product *= random()) count += 1;
  return count;
}
