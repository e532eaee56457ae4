/**
 * Tests a route that has got worse. Going back has helped if the replica then does clearly better than the rest. If all recover, or there
 * are no others, the incident may just have ended, so the replica returns to the release, and going back has helped if the fault returns too.
 */
import type { Reading } from '../requests/readings.js';
import { chanceOf, pooled, type Sample, shareOf } from '../routes/chance.js';
import { mergeRoutes, type RouteHistograms } from '../routes/histogram.js';
import { RouteHistory } from '../routes/route-history.js';
import { type Finding, LAST_CHANCE, PROVEN_CHANCE } from '../routes/route-rule.js';
import {
  ENDED,
  type Experiment,
  findHarms,
  harmed,
  HELPED,
  NO_HELP,
  PHASE_MS_MAX,
  RECOVERED_MS,
  type Result,
  type Sides,
  type Testers,
  unclear,
} from './experiment.js';

/** A comparison needs this time, in which harm can show too. */
const COMPARED_MS = 20_000;
/** This time is enough to tell changes apart that have helped together. */
const BRIEF_MS = 6000;
/** A fault that strikes this share of the requests does not come in waves, so a brief recovery from it means something. */
const STEADY_SHARE = 0.9;
/** A fault goes on if it has struck this often, and has ended if it should have struck twice as often. */
const BAD_MIN = 10;

export interface RouteSetup {
  readonly finding: Finding;
  readonly replicas: readonly string[];
  /** What the worst replica has counted with the changes. */
  readonly seen: RouteHistograms;
  readonly isBrief: boolean;
}

/** The suspected fault, as each side has counted it. */
interface Evidence {
  /** The worst replica, before it went back. */
  readonly before: Sample;
  readonly back: Sample;
  readonly rest: Sample;
  /** Whether the rest has shown the fault on the values that it has now. */
  readonly isCurrent: boolean;
  /** Another fault that has begun on the replicas that have gone back. */
  readonly harm: Finding | undefined;
  /** For how long both sides have been counted, and for how long they must be. */
  readonly ms: number;
  readonly comparedMs: number;
  readonly recoveredMs: number;
  readonly isOverdue: boolean;
}

type Decision = Result | 'return' | 'wait';

/** Twice the share is *clearly* worse, unless it may be chance. The last look is more lenient, because it is taken only once. */
function isClearlyWorse(one: Sample, other: Sample, isOverdue: boolean): boolean {
  const chanceMax = isOverdue ? LAST_CHANCE : PROVEN_CHANCE;
  return other.all > 0 && shareOf(one) >= 2 * shareOf(other) && chanceOf(one, other) <= chanceMax;
}

/** An earlier value may have stopped working, and then the replica must return at once. */
function stopOnHarm({ harm }: Evidence): Decision | undefined {
  return harm !== undefined && harm.level !== 'suspected' ? harmed(harm) : undefined;
}

/** A doubt about the earlier values is decided before all replicas get them. */
function waitForEvidence({ comparedMs, harm, isOverdue, ms }: Evidence): Decision | undefined {
  return ms < comparedMs || (harm !== undefined && !isOverdue) ? 'wait' : undefined;
}

/** An incident would strike both sides alike. */
function helpIfBetterThanRest({ back, before, isCurrent, isOverdue, rest }: Evidence): Decision | undefined {
  const hasRecovered = shareOf(back) <= shareOf(before) / 2;
  return hasRecovered && isCurrent && isClearlyWorse(rest, back, isOverdue) ? HELPED : undefined;
}

/** If nobody has the fault any more, only its return can show what has ended it. */
function returnIfAllRecover({ back, before, isOverdue, ms, recoveredMs, rest }: Evidence): Decision | undefined {
  const haveAllRecovered =
    shareOf(rest) <= shareOf(before) / 2 && isClearlyWorse(before, pooled([back, rest]), isOverdue);
  return haveAllRecovered && ms >= recoveredMs ? 'return' : undefined;
}

/** A fault that strikes without the changes has another cause. */
function clearIfFaultGoesOn({ back, before, rest }: Evidence): Decision | undefined {
  const goesOn = back.bad >= BAD_MIN && shareOf(back) > Math.max(shareOf(before), shareOf(rest)) / 2;
  return goesOn ? NO_HELP : undefined;
}

/** The first rule that applies decides. */
const RULES = [stopOnHarm, waitForEvidence, helpIfBetterThanRest, returnIfAllRecover, clearIfFaultGoesOn];

const routesOf = (readings: readonly Reading[]): RouteHistograms[] => readings.flatMap(({ routes }) => routes ?? []);

export class RouteExperiment implements Experiment {
  /** In this history, the replicas that have gone back are the canaries. */
  readonly #history = new RouteHistory();
  #phaseMs = 0;
  #hasReturned = false;
  /** What the replicas with the changes have counted since the return, or since the tested keys last got other values. */
  #latest: RouteHistograms = new Map();
  #hasNewValues = false;

  constructor(private readonly setup: RouteSetup) {}

  get testers(): Testers | undefined {
    return this.#hasReturned ? undefined : { replicas: this.setup.replicas };
  }

  noteNewValues(): void {
    this.#hasNewValues = true;
  }

  step({ back, ms, rest }: Sides): Result | undefined {
    this.#phaseMs += ms;
    // The counts of this round may still be those of the old values.
    this.#latest = this.#hasNewValues ? new Map() : mergeRoutes([this.#latest, ...routesOf(rest)]);
    this.#hasNewValues = false;
    if (this.#hasReturned) return this.#judgeReturn();
    this.#history.add(ms, back, rest);
    const evidence = this.#gather(rest.length > 0);
    const decision = RULES.map((rule) => rule(evidence)).find((each) => each !== undefined) ?? 'wait';
    if (decision === 'wait') return evidence.isOverdue ? unclear(this.#history) : undefined;
    if (decision !== 'return') return decision;
    this.#hasReturned = true;
    this.#phaseMs = 0;
    this.#latest = new Map();
    return undefined;
  }

  #gather(hasRest: boolean): Evidence {
    const { finding, isBrief } = this.setup;
    const { sampleOf } = finding;
    const { canaries, ms, others } = this.#history.whole;
    const before = sampleOf(finding.seen);
    // A replica may fail in the suspected way because the others take what it gives up, as they do with connections to a database.
    const hasRestRecovered = hasRest && shareOf(sampleOf(others)) <= shareOf(before) / 2;
    const isSameFault = (harm: Finding): boolean =>
      hasRestRecovered && harm.sampleOf(canaries).bad === sampleOf(canaries).bad;
    return {
      before,
      back: sampleOf(canaries),
      rest: sampleOf(others),
      isCurrent: shareOf(sampleOf(this.#latest)) >= shareOf(sampleOf(others)) / 2,
      harm: findHarms(this.#history, this.setup.seen).find((harm) => !isSameFault(harm)),
      ms,
      comparedMs: isBrief ? BRIEF_MS : COMPARED_MS,
      recoveredMs: isBrief && shareOf(before) >= STEADY_SHARE ? BRIEF_MS : RECOVERED_MS,
      isOverdue: this.#phaseMs >= PHASE_MS_MAX,
    };
  }

  /** Going back has helped if the fault returns with the changes. Otherwise it has ended by itself. */
  #judgeReturn(): Result | undefined {
    const { sampleOf, seen } = this.setup.finding;
    const { canaries, others } = this.#history.whole;
    const again = sampleOf(this.#latest);
    const isOverdue = this.#phaseMs >= PHASE_MS_MAX;
    if (isClearlyWorse(again, pooled([sampleOf(canaries), sampleOf(others)]), isOverdue)) return HELPED;
    const shouldHaveStruck = this.#phaseMs >= 2 * RECOVERED_MS && again.all * shareOf(sampleOf(seen)) >= 2 * BAD_MIN;
    return shouldHaveStruck || isOverdue ? ENDED : undefined;
  }
}
