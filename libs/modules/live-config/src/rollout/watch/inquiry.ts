/** Decides what a watch does about the things that have got worse: name a suspect, test it, and undo the changes that are proven guilty. */
import type { ReleaseWatch } from '../../records/release-watch.js';
import { type Change, placeOf } from './changes.js';
import { type Conclusion, Investigation, type Undo, undoOf } from './investigation.js';
import type { Observer, Round } from './observer.js';
import { findTestable } from './routine.js';
import { deservesTest, faultOf, isEstablished, type Suspicion } from './suspicion.js';
import { Symptoms } from './symptoms.js';

/** A replica that goes back may fail its users, so the same changes are tested for only this many suspicions. */
const SUSPICIONS_MAX = 3;
/** An experiment begins only if the fault has shown in this last time. */
const PRESENT_MS = 15_000;

/** What the watch tells people about a suspect. */
export type Report = Pick<ReleaseWatch, 'reason' | 'result' | 'suspectedAtMs' | 'suspectedRelease'>;

const NO_REPORT: Report = {
  reason: undefined,
  result: undefined,
  suspectedAtMs: undefined,
  suspectedRelease: undefined,
};

/** The faults that one investigation was about, so that one incident causes only one. */
interface Tested {
  faults: readonly string[];
  readonly release: number;
  /** The keys of the unproven changes at that time. */
  readonly places: ReadonlySet<string>;
}

const placesIn = ({ releases = [] }: Round): string[] => releases.flatMap(({ keys }) => keys.map(placeOf));

export class Inquiry {
  report: Report;
  /** What has got worse, as of the last round without an experiment. */
  doubts: readonly Suspicion[] = [];
  investigation: Investigation | undefined;
  /** Whether an experiment is due, and has to wait. */
  isWaiting = false;
  /** Whether the last experiments have found no guilty change. */
  isCleared = false;
  readonly symptoms: Symptoms;
  #verdict: { readonly guilty: readonly Change[]; readonly without: readonly number[] } | undefined;
  #tested: Tested[] = [];
  /** When an experiment showed that the crashes had ended by themselves. If they resume, that speaks against the changes. */
  #calmAtMs: number | undefined;
  /** When the last test was forgotten. Its crashes must not start another, in which any replica would survive. */
  #forgottenAtMs = -Infinity;
  #otherTestedAtMs = -Infinity;
  #hasGivenWay = false;

  constructor(
    private readonly observer: Observer,
    { reason, result, suspectedAtMs, suspectedRelease }: Report,
  ) {
    this.report = { reason, result, suspectedAtMs, suspectedRelease };
    this.symptoms = new Symptoms(observer);
  }

  get hasVerdict(): boolean {
    return this.#verdict !== undefined;
  }

  /** Whether the next round needs the keys of the releases. */
  get needsReleases(): boolean {
    return this.hasVerdict || this.investigation !== undefined || this.doubts.length + this.#tested.length > 0;
  }

  /** Returns what is to be undone. The result is `undefined` without a verdict, and once a later release has changed the guilty keys. */
  findUndo(round: Round): Undo | undefined {
    const undo = this.#verdict && undoOf(this.#verdict.guilty, round);
    return undo?.without.join() === this.#verdict?.without.join() ? undo : undefined;
  }

  /** Ends the experiment without a result, so that its fault may be tested again. */
  interrupt(): void {
    if (this.investigation === undefined) return;
    this.#tested.pop();
    this.investigation = undefined;
    this.observer.restart();
  }

  /** `mayMissSymptom` says that the controller has taken over, and may not yet have seen what its predecessor saw. */
  step(round: Round, mayMissSymptom: boolean): void {
    if (round.otherTurns.includes('testing')) this.#otherTestedAtMs = round.nowMs;
    else if (round.otherTurns.includes('cleared')) this.#otherTestedAtMs = -Infinity;
    this.doubts = this.investigation === undefined && !this.hasVerdict ? this.#findDoubts(round) : [];
    this.symptoms.follow(this.doubts, round);
    this.isWaiting = false;
    if (round.watch.status !== 'watching' || this.hasVerdict) return;
    if (this.investigation !== undefined) return this.#investigate(this.investigation, round);
    this.#forgetOutdatedTests(round);
    if (!mayMissSymptom) this.#forgetEndedSuspicion(round);
    this.#suspect(round);
  }

  #findDoubts(round: Round): Suspicion[] {
    const crashes = this.observer
      .findCrashes(round, Math.max(this.#calmAtMs ?? -Infinity, this.#forgottenAtMs))
      // A replica that returned has been spared once, so another return would prove nothing either.
      .map((each) =>
        this.#calmAtMs === undefined ? each : { ...each, isRepeatable: false, hasRecurred: true as const },
      );
    return [...crashes, ...this.observer.findWorseRoutes(round)];
  }

  /** A later release is judged afresh, unless it only changes the same keys again while the symptom goes on, as a bot does. */
  #forgetOutdatedTests(round: Round): void {
    const { release } = round.watch;
    const isOutdated = ({ faults, places, release: testedOn }: Tested): boolean =>
      testedOn < release &&
      (placesIn(round).some((place) => !places.has(place)) || !faults.some((fault) => this.symptoms.has(fault)));
    if (!this.#tested.some(isOutdated)) return;
    this.#tested = this.#tested.filter((each) => !isOutdated(each));
    if (this.#tested.length === 0) this.#calmAtMs = undefined;
    this.#forgottenAtMs = round.nowMs;
    this.doubts = this.#findDoubts(round);
  }

  /** A later release is no suspect for a symptom that has ended. */
  #forgetEndedSuspicion({ watch: { release } }: Round): void {
    const isAboutEarlier = (this.report.suspectedRelease ?? release) < release;
    if (isAboutEarlier && !this.symptoms.areAny && !this.doubts.some(isEstablished)) this.report = NO_REPORT;
  }

  #suspect(round: Round): void {
    const isTested = (each: Suspicion): boolean => this.#tested.some(({ faults }) => faults.includes(faultOf(each)));
    const untested = this.doubts.filter((each) => !isTested(each));
    const first = untested.find(isEstablished);
    if (first !== undefined && this.report.reason === undefined) this.#name(first, round);
    const isPresent = (each: Suspicion): boolean => each.kind === 'crash' || this.observer.goesOn(each, PRESENT_MS);
    const suspicion = untested.find((each) => deservesTest(each) && isPresent(each));
    if (suspicion === undefined || this.#tested.length >= SUSPICIONS_MAX) return;
    // Two experiments on one replica would both seem to help, and the end of the other one may have cured the fault.
    const isOthersTurn = round.nowMs - this.#otherTestedAtMs <= PRESENT_MS;
    this.isWaiting = isOthersTurn || round.releases === undefined;
    if (this.isWaiting || findTestable(suspicion, round.releases!).length === 0) return;
    const covered = untested.filter((each) => each.kind === 'route' || each === suspicion);
    this.#tested.push({ faults: covered.map(faultOf), release: round.watch.release, places: new Set(placesIn(round)) });
    this.#name(suspicion, round);
    this.isCleared = false;
    this.investigation = new Investigation(suspicion, this.observer, round);
  }

  #name({ text }: Suspicion, { wallClockMs, watch }: Round): void {
    const { suspectedAtMs = wallClockMs, suspectedRelease = watch.release } = this.report;
    this.report = { reason: text, result: undefined, suspectedAtMs, suspectedRelease };
  }

  /** If the changes of this level have not helped together, those of the other level are more likely than any further test. */
  #investigate(investigation: Investigation, round: Round): void {
    const conclusion = investigation.step(round);
    if (conclusion !== undefined) return this.#conclude(conclusion, round);
    const givesWay = investigation.hasFirstTestFailed && round.otherTurns.includes('waiting') && !this.#hasGivenWay;
    if (!givesWay) return;
    this.interrupt();
    this.#hasGivenWay = true;
    this.isCleared = true;
  }

  #conclude(conclusion: Conclusion, round: Round): void {
    const { guilty, hasEndedByItself, result } = conclusion;
    if (result === undefined) return this.interrupt();
    const { suspicion } = this.investigation!;
    this.investigation = undefined;
    this.observer.restart();
    this.report = { ...this.report, result };
    this.isCleared = guilty === undefined;
    this.#verdict = guilty && { guilty, without: undoOf(guilty, round).without };
    if (hasEndedByItself !== true || suspicion.kind !== 'crash') return;
    this.#calmAtMs = round.nowMs;
    for (const each of this.#tested) each.faults = each.faults.filter((fault) => fault !== faultOf(suspicion));
  }
}
