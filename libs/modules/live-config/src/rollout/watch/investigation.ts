/** Runs the experiments about one suspicion, one after the other, as `search.ts` asks for them. */
import type { Ack } from '../../records/ack.js';
import { releasesInWords } from '../../records/release-watch.js';
import type { RouteHistograms } from '../routes/histogram.js';
import { type Change, changesOf, releasesOf, releaseWithout } from './changes.js';
import { CrashExperiment, type CrashTesters } from './crash-experiment.js';
import { keyOf } from './crashes.js';
import { type Experiment, type Result, type Testers, UNTRIED } from './experiment.js';
import type { Observer, Round, TestSide } from './observer.js';
import { RouteExperiment } from './route-experiment.js';
import { findRoutine, findTestable, findUncrashed, findWithheld } from './routine.js';
import { type Search, searchFor, type Test } from './search.js';
import type { CrashSuspicion, Suspicion } from './suspicion.js';

/** Every subscriber reads the names of those that stay on the release. */
const STAYING_MAX = 500;
/** The earlier values may be what ends the replica of a test, so only this many others take its place. */
const REPLACEMENTS_MAX = 2;
/** A survival tells changes apart only if it is this many times as long as the life of a replica that has crashed. */
const OUTLIVED_FACTOR = 1.5;

/** Some releases whose keys are to go back. */
export interface Undo {
  readonly without: readonly number[];
  /** The earlier release that has exactly the resulting values, if there is one. */
  readonly restores: number | undefined;
}

/** What some replicas are to run for the present experiment. */
export interface WantedTest extends Undo {
  readonly testers: Testers;
}

export interface Conclusion {
  /** What the experiments have shown. It is absent if a later release has made them pointless. */
  readonly result?: string | undefined;
  readonly guilty?: readonly Change[] | undefined;
  readonly hasEndedByItself?: boolean;
}

/** Returns what undoing some changes means now, when later releases may have joined them. */
export function undoOf(changes: readonly Change[], { releases = [] }: Round): Undo {
  const without = releasesOf(changes, changesOf(releases));
  return { without, restores: releaseWithout(without, releases) };
}

export const undoInWords = ({ restores, without }: Undo): string =>
  restores === undefined
    ? `going without the keys of ${releasesInWords(without)}`
    : `going back to release ${restores}`;

export class Investigation {
  readonly #search: Search;
  /** The replicas of the group, worst first. */
  #ranked: readonly string[];
  /** What the worst replica has counted with the changes. */
  readonly #seen: RouteHistograms;
  /** The processes that were present at the start, and had not crashed. */
  readonly #uncrashed: readonly string[];
  #test!: Test;
  #undo!: Undo;
  /** What the replicas of the test lack, which may be more than the tested changes. */
  #lacking!: Undo;
  readonly #changeCount: number;
  #experiment!: Experiment;
  #side!: TestSide & { readonly releases: Set<number> };
  #testCount = 0;
  #replacementCount = 0;
  /** The first test has the most changes, so its result says most if no guilty one is found. */
  #first: { readonly text: string; readonly hasHelped: boolean } | undefined;
  #lastRelease: number;

  /** The round must have at least one testable change. */
  constructor(
    readonly suspicion: Suspicion,
    private readonly observer: Observer,
    round: Round,
  ) {
    // The worst replica goes back, so that a fault of its host goes with it.
    const badOf = (name: string): number =>
      suspicion.kind === 'route' ? suspicion.finding.sampleOf(observer.countsOf(name)).bad : 0;
    this.#ranked = this.#findAnswering(round, undefined).sort((a, b) => badOf(b) - badOf(a));
    this.#seen = observer.countsOf(this.#ranked[0] ?? '');
    const crashed = suspicion.kind === 'crash' ? suspicion.crashed : [];
    this.#uncrashed = namesIn(round).filter((name) => !crashed.includes(name));
    this.#lastRelease = round.watch.release;
    const changes = findTestable(suspicion, round.releases!);
    this.#changeCount = changes.length;
    this.#search = searchFor(changes, {
      isRepeatable: suspicion.kind === 'route' || suspicion.isRepeatable,
      mayNeedFleet: suspicion.kind === 'route' && this.#ranked.length > 2,
    });
    this.#begin(this.#search.next().value as Test, round);
  }

  get side(): TestSide {
    return this.#side;
  }

  get hasFirstTestFailed(): boolean {
    return this.#first?.hasHelped === false;
  }

  get isBrief(): boolean {
    return this.#test.isBrief;
  }

  get wanted(): WantedTest | undefined {
    const { testers } = this.#experiment;
    return testers && { ...this.#lacking, testers };
  }

  /** Notes the release that the replicas of the present experiment are given. */
  noteTestRelease(release: number): void {
    this.#side.releases.add(release);
  }

  step(round: Round): Conclusion | undefined {
    if (!this.#followLaterReleases(round)) return {};
    if (this.#hasOutdatedValues(round)) return this.#goOn(UNTRIED, round);
    if (this.#hasLostItsReplicas(round)) {
      this.#replacementCount += 1;
      this.#rankAgain(round);
      this.#begin(this.#test, round);
      return undefined;
    }
    const result = this.#experiment.step(this.observer.sidesOf(this.suspicion, round, this.#side));
    return result && this.#goOn(result, round);
  }

  /** A survival says nothing against a change that has got other values since the last crash. */
  #hasOutdatedValues({ releases = [] }: Round): boolean {
    return findWithheld(this.suspicion, releases).some((release) => this.#undo.without.includes(release));
  }

  /** A deployment or a power cut may replace the replicas of a test with others, which have new names. */
  #hasLostItsReplicas(round: Round): boolean {
    if (this.suspicion.kind !== 'route' || this.#replacementCount >= REPLACEMENTS_MAX) return false;
    const present = namesIn(round);
    const areGone = this.#experiment.testers?.replicas.every((name) => !present.includes(name)) === true;
    return areGone && this.#findAnswering(round, this.#side).length > 0;
  }

  #rankAgain(round: Round): void {
    const answering = this.#findAnswering(round, this.#side);
    this.#ranked = [...new Set([...this.#ranked.filter((name) => answering.includes(name)), ...answering])];
  }

  /** A later release reaches both sides, so the experiment stays fair. Returns false if it cannot go on. */
  #followLaterReleases(round: Round): boolean {
    const read = (round.releases ?? []).filter(({ isUnread, release }) => !isUnread && release > this.#lastRelease);
    this.#lastRelease = round.watch.release;
    this.#findUndo(round);
    // Crashes have no rest that would show whether a later release has repaired them. Only a replica that crashes again shows that.
    const followsCrashes = this.suspicion.kind === 'crash' && read.length > 0;
    const changesTestedKeys = read.some(({ release }) => this.#undo.without.includes(release));
    if (followsCrashes || changesTestedKeys) this.#experiment.noteNewValues();
    const routine = findRoutine(round.releases ?? []);
    const mayBeRepaired =
      followsCrashes && !this.suspicion.isRepeatable && read.some(({ release }) => !routine.has(release));
    const hasGainedSecret = this.#replacesSecret(round) && !this.#test.without.some((each) => each.replacesSecret);
    return this.#undo.without.length > 0 && !mayBeRepaired && !hasGainedSecret;
  }

  #findUndo(round: Round): void {
    const { releases = [] } = round;
    this.#undo = undoOf(this.#test.without, round);
    const without = [...new Set([...this.#undo.without, ...findWithheld(this.suspicion, releases)])].sort(
      (a, b) => a - b,
    );
    this.#lacking = { without, restores: releaseWithout(without, releases) };
  }

  #replacesSecret({ releases = [] }: Round): boolean {
    return changesOf(releases).some((each) => each.replacesSecret && this.#undo.without.includes(each.releases[0]!));
  }

  #goOn(result: Result, round: Round): Conclusion | undefined {
    this.#first ??= { text: `${undoInWords(this.#undo)} ${result.text}`, hasHelped: result.outcome === 'helped' };
    const next = this.#search.next(result.outcome);
    if (next.done !== true) {
      this.#rankAgain(round);
      this.#begin(next.value, round);
      return this.#undo.without.length === 0 ? {} : undefined;
    }
    const guilty = next.value;
    if (guilty !== undefined) return { guilty, result: `${undoInWords(undoOf(guilty, round))} helped` };
    const doubt = this.#first.hasHelped ? ', but no test has shown which of the changes is the cause' : '';
    return { result: this.#first.text + doubt, hasEndedByItself: result.outcome === 'ended' };
  }

  #begin(test: Test, round: Round): void {
    const { suspicion } = this;
    const seen = this.#seen;
    this.#test = test;
    this.#findUndo(round);
    this.#side = { name: `test ${(this.#testCount += 1)}`, releases: new Set() };
    const replicas = this.#ranked.slice(0, test.replicas === 'one' ? 1 : Math.ceil(this.#ranked.length / 2));
    if (suspicion.kind === 'route') {
      this.#experiment = new RouteExperiment({ finding: suspicion.finding, replicas, seen, isBrief: test.isBrief });
      return;
    }
    const survivalMs = this.#findSurvivalMs(suspicion);
    const doomed = new Set(suspicion.bystanders === undefined ? [] : membersIn(round).map(keyOf));
    this.#experiment = new CrashExperiment({
      suspicion,
      survivalMs,
      seen,
      doomed,
      replacesSecret: this.#replacesSecret(round),
      ...this.#chooseTesters(suspicion, replicas, round),
    });
    if (findUncrashed(suspicion, round.releases ?? []).length > 0) this.#experiment.noteNewValues();
  }

  /** A leak lets a replica survive for a while without any change, which would blame the first one that is tried. */
  #findSurvivalMs({ isRepeatable, longestLifeMs, survivalMs }: CrashSuspicion): number {
    const mustOutlive = !isRepeatable && this.#changeCount > 1;
    return Math.max(survivalMs!, mustOutlive ? OUTLIVED_FACTOR * longestLifeMs : 0);
  }

  #chooseTesters({ bystanders, crashed }: CrashSuspicion, replicas: readonly string[], round: Round): CrashTesters {
    // A process that cannot start has no name to choose.
    const hasFailedStarts = bystanders !== undefined;
    if (hasFailedStarts || !this.#replacesSecret(round)) {
      const staying = this.#uncrashed.length <= STAYING_MAX ? this.#uncrashed : undefined;
      return { replicas, staying, isForOneReplica: false };
    }
    // Any number of processes may start at the same moment, so an old secret goes only to a name.
    return { replicas: [...this.#ranked, ...crashed].slice(0, 1), staying: undefined, isForOneReplica: true };
  }

  #findAnswering(round: Round, side: TestSide | undefined): string[] {
    const { back, rest } = this.observer.sidesOf(this.suspicion, round, side);
    return [...back, ...rest].filter(({ state }) => state !== 'silent').map(({ name }) => name);
  }
}

const membersIn = ({ groups }: Round): Ack[] => groups.flatMap(({ members }) => [...members.keys()]);
const namesIn = (round: Round): string[] => membersIn(round).map(({ instanceId }) => instanceId);
