/**
 * Some faults show only when all replicas have a release, or after minutes: a leak, a pool that is too large, a job that no canary has run.
 * So every release is watched for crashes, and for routes, jobs and calls that do worse than before it. That makes it a suspect, and
 * `experiment.ts` then tests whether it is the cause. The judge does no I/O; `release-watcher.ts` does.
 */
import type { ReleaseNumbers } from '../../records/acknowledgement.js';
import { type Ending, isAbrupt } from '../../records/ending.js';
import type { ReleaseRef } from '../../records/record.js';
import { basesOf, type ReleaseWatch, WATCH_MS_DEFAULT } from '../../records/release-watch.js';
import type { Group } from '../groups.js';
import type { Reading } from '../requests/readings.js';
import { periodMsOf, sampleOf } from '../requests/survey.js';
import { FAILURE_MS, SLOW_MS, symptomsOf } from '../requests/verdict.js';
import { mergeRoutes, type RouteHistograms } from '../routes/histogram.js';
import { RouteHistory } from '../routes/route-history.js';
import { findWorseRoutes } from '../routes/route-rule.js';
import { type Level, releaseAt, watchKey } from '../trials.js';
import { ReplicaRoll } from './crashes.js';
import { ENDED, Experiment, HELPED, NO_HELP, type Suspicion } from './experiment.js';

/** By this time after the end, a dead replica is known to be lost. */
const ROLL_CALL_MS_MAX = 60_000;
/** Most faults show early, so this many rounds are as frequent as in a stage. So are those while there is a doubt. */
const EARLY_ROUNDS = 18;
/** Every subscriber reads the names of those that stay on the release. */
const STAYING_MAX = 500;
/** A replica that goes back may fail its users, so a watch tests only this many suspicions. */
const SUSPICIONS_MAX = 3;

export interface WatchFacts {
  readonly groups: readonly Group[];
  readonly endings: readonly Ending[];
  /** The retained releases among the bases of the watch, newest first. */
  readonly bases: readonly ReleaseRef[];
  readonly nowMs: number;
  readonly wallClockMs: number;
}

interface Round extends WatchFacts {
  readonly watch: ReleaseWatch;
  readonly ms: number;
  /** The readings of each group, on the release and on the one of the experiment. */
  readonly looks: ReadonlyMap<Group, readonly Reading[][]>;
}

export class WatchJudge {
  readonly #histories = new Map<string, RouteHistory>();
  /** What each replica has counted in the time of the histories. */
  readonly #counts = new Map<string, RouteHistograms>();
  readonly #replicas = new ReplicaRoll();
  /** The release of the other level that each application ran when the watch first saw it. */
  readonly #otherReleases = new Map<string, number>();
  /** The faults that each experiment was about, so that one incident causes only one. */
  #tested: string[][] = [];
  #experiment: Experiment | undefined;
  /** When an experiment showed that the crashes had ended by themselves. If they resume, that speaks against the release. */
  #calmAtMs: number | undefined;
  #lastRelease = 0;
  #askedAtMs = -Infinity;
  #periodMs = 0;

  constructor(private readonly level: Level) {}

  /** A later release ends an experiment, and its requests are judged apart. The past stays that of the first. Returns whether it is new. */
  noteRelease(lastRelease: number): boolean {
    if (lastRelease === this.#lastRelease) return false;
    [this.#lastRelease, this.#askedAtMs, this.#tested, this.#calmAtMs] = [lastRelease, -Infinity, [], undefined];
    this.#restart(undefined);
    return true;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#askedAtMs + this.#periodMs;
  }

  /** Takes one round, and returns the next state of the watch. */
  step(known: ReleaseWatch, facts: WatchFacts): ReleaseWatch {
    const [{ nowMs, wallClockMs }, { endsAfterMs = 0, survey, watchMs = WATCH_MS_DEFAULT }] = [facts, known];
    const endsAtMs = known.endsAtMs ?? Math.max(wallClockMs + watchMs, endsAfterMs);
    const groups = facts.groups.filter(({ isAffected }) => isAffected);
    this.#noteOtherReleases(facts.groups);
    const endings = facts.endings.filter((one) => isAbrupt(one) && this.#isWitness(one.application, one.given));
    this.#replicas.note(groups, known.endsAtMs === undefined ? endings : []);
    const ms = Math.min(nowMs - this.#askedAtMs, 2 * this.#periodMs);
    const looks = new Map(groups.map((group) => [group, this.#read(group, groups.length, known.release, ms, facts)]));
    const round = { ...facts, groups, endings, looks, ms, watch: { ...known, endsAtMs } };
    const doubts = this.#experiment ? [] : this.#doubtsOf(round);
    const judged = { ...round.watch, ...(this.#experiment ? this.#continue(round) : this.#suspect(doubts, round)) };
    const watch = { ...judged, goingBack: this.#experiment?.goingBack };
    const isEager = doubts.length > 0 || this.#experiment !== undefined || (survey?.round ?? 0) < EARLY_ROUNDS;
    [this.#askedAtMs, this.#periodMs] = [nowMs, periodMsOf(Math.min(watchMs / 3, isEager ? 60_000 : Infinity), groups)];

    const readings = [...looks.values()].flat(2);
    // A dead replica stays listed for over half a minute, so the watch does not end while one is silent, or a fault lacks only time.
    const isOpen =
      readings.some(({ state }) => state === 'silent') || doubts.some(({ finding }) => finding?.level === 'lasting');
    // Replicas that leave during the watch may only be restarting, which is when they read some values.
    const isUnused = known.endsAtMs === undefined && groups.length === 0 && !watch.reason;
    const isOver = isUnused || wallClockMs >= endsAtMs + (isOpen ? ROLL_CALL_MS_MAX : 0);
    if (watch.restores !== undefined || (isOver && this.#experiment === undefined))
      return { ...watch, status: watch.reason ? 'suspected' : 'passed', endsAtMs: wallClockMs, survey: undefined };
    const next = { round: (survey?.round ?? 0) + 1, asked: readings.map(({ name }) => name), isCumulative: true };
    return { ...watch, survey: readings.length === 0 ? undefined : next };
  }

  #read(group: Group, groupCount: number, release: number, ms: number, facts: WatchFacts): Reading[][] {
    const history = this.#histories.get(group.key) ?? new RouteHistory();
    this.#histories.set(group.key, history);
    const sides = [release, this.#experiment?.setup.base.release].map((wanted) => {
      const runs = (one: ReleaseNumbers): boolean => releaseAt(this.level, one) === wanted;
      return sampleOf(group, groupCount, release, (one) => runs(one) && this.#isWitness(group.application, one));
    });
    const [own = [], back = []] = history.readings.take(sides, watchKey(this.level, release), facts.nowMs);
    history.add(ms, own, []);
    own.forEach((reading, i) => this.#replicas.noteReading(sides[0]![i]!, reading, facts.wallClockMs));
    for (const { name, routes = new Map() } of own)
      this.#counts.set(name, mergeRoutes([routes, this.#counts.get(name) ?? new Map()]));
    return [own, back];
  }

  /** Returns the crashes and the worse routes that no experiment has been about. */
  #doubtsOf({ endings, groups, watch }: Round): Suspicion[] {
    const { endsAtMs = 0, watchMs = WATCH_MS_DEFAULT } = watch;
    const [failureMs, slowMs] = [Math.min(FAILURE_MS, 0.4 * watchMs), Math.min(SLOW_MS, 0.6 * watchMs)];
    const rule = { symptoms: symptomsOf(watch).concat('logged'), failureMs, slowMs, isLast: false };
    const worse = groups.flatMap(({ key: group }) => {
      const history = this.#histories.get(group)!;
      const findings = findWorseRoutes(history.windows([failureMs, slowMs]), history.past(), rule);
      return findings.map((finding) => ({ group, finding, text: `in ${group}, ${finding.text}` }));
    });
    const [watched, first] = [[watch.release, ...basesOf(watch).slice(0, -1)], basesOf(watch).slice(-1)];
    const usual = this.#endedOn(first, endings, endsAtMs - watchMs - Math.max(watchMs, WATCH_MS_DEFAULT));
    const open = this.#endedOn([watch.release], endings, this.#calmAtMs);
    const crashes = this.#replicas
      .judge({ all: this.#endedOn(watched, endings), open, usual }, groups)
      .map((each) => (this.#calmAtMs === undefined ? each : { ...each, isRepeatable: false }));
    return [...crashes, ...worse].filter((each) => !this.#tested.flat().includes(faultOf(each)));
  }

  /** Names a new suspicion, and begins its experiment if it deserves one. */
  #suspect(doubts: readonly Suspicion[], round: Round): Partial<ReleaseWatch> {
    const { bases, groups, wallClockMs: beganAtMs, watch } = round;
    const all = doubts.filter(({ finding }) => (finding?.level ?? 'proven') === 'proven');
    if (all[0]?.isTotal === true) return { reason: all[0].text, restores: watch.base };
    // Harmless releases log errors too, as when they turn on debugging.
    const suspicion = all.find(({ finding, survivalMs }) => (finding ? finding.symptom !== 'logged' : survivalMs));
    if (suspicion === undefined || bases.length === 0 || this.#tested.length >= SUSPICIONS_MAX)
      return { reason: watch.reason ?? all[0]?.text };
    this.#tested.push(doubts.filter((each) => each.finding ?? each === suspicion).map(faultOf));
    // The worst replica goes back, so that a fault of its host goes with it.
    const badOf = (name: string): number => suspicion.finding?.sampleOf(this.#counts.get(name)!).bad ?? 0;
    const [own = []] = readingsOf(suspicion, round);
    const ranked = own
      .flatMap(({ name, state }) => (state === 'silent' ? [] : name))
      .sort((a, b) => badOf(b) - badOf(a));
    const seen = this.#counts.get(ranked[0] ?? '') ?? new Map();
    const present = groups.flatMap(({ members }) => [...members.keys()].map(({ instanceId }) => instanceId));
    const crashed = present.length <= STAYING_MAX ? suspicion.crashed : undefined;
    const staying = crashed && present.filter((name) => !crashed.includes(name));
    this.#restart(new Experiment({ suspicion, base: bases[0]!, staying, ranked, count: 1, seen, beganAtMs }));
    return { reason: suspicion.text, result: undefined };
  }

  #continue(round: Round): Partial<ReleaseWatch> {
    const setup = { ...this.#experiment!.setup, beganAtMs: round.wallClockMs };
    const [{ count, ranked, suspicion }, { release }] = [setup, setup.base];
    const [rest = [], back = []] = readingsOf(suspicion, round);
    const outcome = (suspicion.crashed && this.#crashOutcome(round)) ?? this.#experiment!.step(round.ms, back, rest);
    if (outcome === undefined) return {};
    const result = `going back to release ${release} ${outcome}`;
    if (outcome === HELPED) return { result, restores: release };
    if (outcome === ENDED && suspicion.crashed) {
      this.#calmAtMs = round.wallClockMs;
      this.#tested = this.#tested.map((faults) => faults.filter((each) => each !== faultOf(suspicion)));
    }
    // A fault of the whole fleet may need half of it to go back. Or the cause is an earlier release, whose watch this one has inherited.
    const half = outcome === NO_HELP && suspicion.finding ? Math.ceil(ranked.length / 2) : 0;
    const earlier = outcome === ENDED ? undefined : round.bases.find((each) => each.release < release);
    const next = half > count ? { count: half } : earlier && { count: 1, base: earlier };
    this.#restart(next && new Experiment({ ...setup, ...next }));
    return half > count ? {} : { result };
  }

  /** A crash on the earlier release clears the suspect, and one of the replica that has returned to the suspect convicts it. */
  #crashOutcome({ endings, ms, wallClockMs, watch }: Round): string | undefined {
    const { returned, setup, stepMs } = this.#experiment!;
    const own = endings.filter(({ application }) => application === setup.suspicion.group);
    // A platform goes on giving releases to a process that has just died, so one that was last heard on the suspect has not gone back.
    const back = own.filter((one) => releaseAt(this.level, this.#replicas.lastReportOf(one)) !== watch.release);
    if (this.#endedOn([setup.base.release], back, setup.beganAtMs).length > 0) return NO_HELP;
    const again = this.#endedOn([watch.release], own, wallClockMs - stepMs - ms);
    return again.some(({ instanceId }) => returned.includes(instanceId)) ? HELPED : undefined;
  }

  #endedOn(releases: readonly number[], endings: readonly Ending[], sinceMs = -Infinity): Ending[] {
    return endings.filter(
      ({ endedAtMs = 0, given }) => endedAtMs > sinceMs && releases.includes(releaseAt(this.level, given!)),
    );
  }

  #restart(experiment: Experiment | undefined): void {
    this.#experiment = experiment;
    for (const history of this.#histories.values()) history.restart();
    this.#counts.clear();
  }

  #otherOf(numbers: ReleaseNumbers): number {
    return releaseAt(this.level === 'own' ? 'defaults' : 'own', numbers);
  }

  #noteOtherReleases(groups: readonly Group[]): void {
    for (const { application, members } of groups.filter((each) => !this.#otherReleases.has(each.application))) {
      const started = [...members.keys()].filter((one) => releaseAt(this.level, one) > 0);
      if (started.length > 0)
        this.#otherReleases.set(application, Math.min(...started.map((one) => this.#otherOf(one))));
    }
  }

  /** What happens after a newer release of the other level is for that one's rollout or watch to judge. */
  #isWitness(application: string, numbers: ReleaseNumbers | undefined): boolean {
    return numbers !== undefined && this.#otherOf(numbers) <= (this.#otherReleases.get(application) ?? Infinity);
  }
}

const faultOf = ({ finding, group }: Suspicion): string => [group, finding?.route, finding?.symptom].join();

const readingsOf = ({ crashed, group }: Suspicion, { looks }: Round): readonly Reading[][] =>
  [...looks].find(([{ application, key }]) => (crashed ? application : key) === group)?.[1] ?? [];
