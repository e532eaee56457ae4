import type { HostClock } from '@corral/timing';
import type { Ack } from '../../records/ack.js';
import type { Ending } from '../../records/ending.js';
import type { ReleaseRef } from '../../records/record.js';
import { baselineOf, earlierReleaseFor, PROGRAM, type ReleaseWatch, startWatch } from '../../records/release-watch.js';
import type { Duty } from '../groups.js';
import { RequestCounter } from '../requests/request-counter.js';
import { countQuestionsOf } from '../trials.js';
import type { WatchedRelease } from './changes.js';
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
  isControllerDown = false;
  wallClockOffsetMs = 0;
  judge = new WatchJudge('own');
  /** For how many seconds replicas have run an earlier release than the one in force. */
  secondsBack = 0;
  /** The most replicas that have lacked the keys of each release at the same time. */
  readonly mostWithout = new Map<number, number>();
  #stable = 1;
  #lastRelease = 1;
  readonly #releases: WatchedRelease[] = [];
  /** For each release, those whose keys it has. */
  readonly #keysOf = new Map<number, readonly number[]>([[1, []]]);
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

  /** Releases a new value of a key, which by default no other release changes. */
  release({ isUnread = false, name = `key${this.#lastRelease}`, wasSecret = false } = {}): void {
    const release = (this.#lastRelease += 1);
    const parent = this.#stable;
    const key = { document: 'main', name, before: `before ${release}`, after: `after ${release}`, wasSecret };
    this.#releases.push({ release, parent, keys: [key], isUnread });
    this.#keysOf.set(release, [...this.#keysOf.get(parent)!, release]);
    this.watch = startWatch(release, parent, {}, this.watch);
    this.#stable = release;
  }

  /** Whether a replica runs with the value that a release has set. */
  has({ release }: SimulatedReplica, change: number): boolean {
    return this.#keysOf.get(release)!.includes(change);
  }

  #findTestRelease(without: readonly number[]): number {
    const wanted = this.#keysOf.get(this.#stable)!.filter((each) => !without.includes(each));
    const [known] = [...this.#keysOf].find(([, keys]) => keys.join() === wanted.join()) ?? [];
    if (known === undefined) this.#keysOf.set((this.#lastRelease += 1), wanted);
    return known ?? this.#lastRelease;
  }

  /** Calls `serve` for each living replica in each second, releases at second 0, and returns when the watch has ended. */
  run(
    serve: (replica: SimulatedReplica) => void,
    eachSecond = (): void => undefined,
    goesOn = (): boolean => false,
  ): ReleaseWatch {
    for (; this.watch === undefined || this.watch.status === 'watching' || goesOn(); this.second += 1) {
      if (this.second === 0 && this.watch === undefined) this.release();
      for (const replica of this.alive) if (this.second >= 0) this.follow(replica);
      eachSecond();
      for (const replica of this.alive) serve(replica);
      for (const old of this.replicas) if (this.second >= (old.diedAtS ?? Infinity) + LISTED_S) this.#end(old, 'lost');
      this.secondsBack += this.alive.filter(({ release }) => release !== this.#stable).length;
      for (const { release } of this.watch?.goingBack === undefined ? [] : this.#releases) {
        const lacking = this.alive.filter((each) => !this.has(each, release));
        this.mostWithout.set(release, Math.max(lacking.length, this.mostWithout.get(release) ?? 0));
      }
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
    if (this.isControllerDown || !this.judge.isDue(nowMs, known.release)) return;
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
    const releases = this.#releases.filter(({ release }) => release > baselineOf(known));
    const other = { otherReleaseOf: () => 0, otherTurns: [] };
    const times = { nowMs, wallClockMs: nowMs + this.wallClockOffsetMs };
    const { test, watch } = this.judge.step(known, { groups, endings: this.endings, releases, ...other, ...times });
    const ref = test && ({ release: this.#findTestRelease(test.without) } as ReleaseRef);
    if (ref !== undefined) this.judge.noteTestRelease(ref.release);
    this.watch = { ...watch, goingBack: ref && { ...ref, ...test.testers } };
    const own = { watch: this.watch } as never;
    for (const { counter, name } of this.alive)
      counter.ask(countQuestionsOf({ own }, { instanceId: name, labels: {} }));
  }
}
