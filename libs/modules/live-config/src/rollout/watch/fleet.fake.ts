import type { HostClock } from '@corral/timing';
import type { Ack } from '../../records/ack.js';
import type { Ending } from '../../records/ending.js';
import type { ReleaseRef } from '../../records/record.js';
import { basesOf, earlierReleaseFor, PROGRAM, type ReleaseWatch, startWatch } from '../../records/release-watch.js';
import type { Duty } from '../groups.js';
import { RequestCounter } from '../requests/request-counter.js';
import { countQuestionsOf } from '../trials.js';
import { WatchJudge } from './watch-judge.js';

/** A dead process stays listed for this long, unless another takes its name. */
const LISTED_S = 40;

export interface SimulatedReplica {
  readonly name: string;
  readonly incarnation: string;
  readonly counter: RequestCounter;
  readonly duty: Duty;
  readonly labels: Readonly<Record<string, string>>;
  release: number;
  /** When the process took its release. */
  sinceS: number;
  diedAtS?: number;
  /** Whether the process keeps its release, because a later one needs a restart. */
  restartPending?: boolean;
}

/** A watched application with the real counters and judge, but without znodes. Release 1 is in force until `release` is called. */
export class SimulatedFleet {
  second = -300;
  replicas: SimulatedReplica[] = [];
  readonly endings: Ending[] = [];
  watch: ReleaseWatch | undefined;
  judge = new WatchJudge('own');
  /** For how many seconds replicas have run an earlier release than the one in force. */
  secondsBack = 0;
  #stable = 1;
  #startCount = 0;

  constructor(replicaCount: number) {
    for (let i = 0; i < replicaCount; i += 1) this.start(`web-${i}`);
  }

  get alive(): SimulatedReplica[] {
    return this.replicas.filter(({ diedAtS }) => diedAtS === undefined);
  }

  start(name: string, duty: Duty = { duty: 'serving' }, program = 'main.js'): SimulatedReplica {
    for (const old of this.replicas.filter((each) => each.name === name)) this.#end(old, 'replaced');
    const counter = new RequestCounter({ nowMs: () => this.second * 1000 } as HostClock);
    const [incarnation, labels] = [String((this.#startCount += 1)), { [PROGRAM]: program }];
    const replica = { name, incarnation, counter, duty, labels, release: 0, sinceS: 0 };
    this.replicas.push(replica);
    this.follow(replica);
    return replica;
  }

  follow(
    replica: SimulatedReplica,
    release = earlierReleaseFor(this.watch, { instanceId: replica.name, labels: replica.labels })?.release ??
      this.#stable,
  ): void {
    if (release === replica.release || replica.restartPending === true) return;
    Object.assign(replica, { release, sinceS: this.second });
    replica.counter.releaseChosen({ release, defaultsRelease: 0 });
    replica.counter.releaseChanged();
  }

  release(): void {
    this.watch = startWatch(this.#stable + 1, this.#stable, {}, this.watch);
    this.#stable += 1;
  }

  /** Calls `serve` for each living replica in each second, releases at second 0, and returns when the watch has ended. */
  run(serve: (replica: SimulatedReplica) => void, eachSecond = (): void => undefined): ReleaseWatch {
    for (; this.watch === undefined || this.watch.status === 'watching'; this.second += 1) {
      if (this.second === 0) this.release();
      for (const replica of this.alive) if (this.second >= 0) this.follow(replica);
      eachSecond();
      for (const replica of this.alive) serve(replica);
      for (const old of this.replicas) if (this.second >= (old.diedAtS ?? Infinity) + LISTED_S) this.#end(old, 'lost');
      this.secondsBack += this.alive.filter(({ release }) => release < this.#stable).length;
      if (this.watch !== undefined) this.#takeRound(this.watch);
    }
    return this.watch;
  }

  #end(old: SimulatedReplica, ending: Ending['ending']): void {
    const [{ incarnation, name: instanceId }, endedAtMs] = [old, this.second * 1000];
    const release = old.restartPending === true ? this.#stable : old.release;
    const who = { application: 'web', instanceId, incarnation, profiles: [], trials: [], program: old.labels[PROGRAM] };
    this.endings.push({ ...who, ending, endedAtMs, given: { release, defaultsRelease: 0 } });
    this.replicas = this.replicas.filter((each) => each !== old);
  }

  #takeRound(known: ReleaseWatch): void {
    const nowMs = this.second * 1000;
    this.judge.noteRelease(this.#stable);
    if (!this.judge.isDue(nowMs)) return;
    const members = new Map(
      this.replicas.map(
        ({ counter, duty, incarnation, labels, name: instanceId, release, restartPending }): [Ack, Duty] => {
          const details = { counts: counter.answers, abilities: { countsRequests: true, validates: true } };
          const who = { instanceId, incarnation, profiles: [], labels };
          return [{ ...who, release, defaultsRelease: 0, restartPending, details }, duty];
        },
      ),
    );
    const groups =
      members.size === 0 ? [] : [{ key: 'web', application: 'web', profiles: [], isAffected: true, members }];
    const bases = basesOf(known).map((release) => ({ release }) as ReleaseRef);
    this.watch = this.judge.step(known, { groups, endings: this.endings, bases, nowMs, wallClockMs: nowMs });
    const own = { watch: this.watch } as never;
    for (const { counter, name } of this.alive)
      counter.ask(countQuestionsOf({ own }, { instanceId: name, labels: {} }));
  }
}
