/**
 * A bad release and an unrelated incident look alike, so the watch tests its suspicion: one replica goes back to an earlier release. That has
 * *helped* if the replica then does clearly better than the rest. If all recover, or there are no others, the incident may just have ended,
 * so the replica returns to the release, and going back has helped if the fault returns too. It never has if something else gets worse.
 * Crashes leave no rest to compare with, because every process that starts goes back. So one survivor returns, and must crash again.
 */
import type { ReleaseRef } from '../../records/record.js';
import type { GoingBack } from '../../records/release-watch.js';
import type { Reading } from '../requests/readings.js';
import { chanceOf, pooled, type Sample, shareOf } from '../routes/chance.js';
import { mergeRoutes, type RouteHistograms } from '../routes/histogram.js';
import { MARGIN } from '../routes/lines.js';
import { RouteHistory } from '../routes/route-history.js';
import { type Finding, findWorseRoutes, LAST_CHANCE, PROVEN_CHANCE } from '../routes/route-rule.js';

/** A comparison needs this time, in which harm can show too. A recovery of all must last longer, because many incidents come in waves. */
const [COMPARED_MS, RECOVERED_MS] = [20_000, 50_000];
/** Each step ends after this time, even if there have been too few requests. */
const STEP_MS_MAX = 300_000;
/** A fault goes on if it has struck this often, and has ended if it should have struck twice as often. */
const BAD_MIN = 10;
const HARM = { symptoms: ['failed', 'refused', 'hung'], failureMs: 0, slowMs: 0, isLast: false } as const;
export const [HELPED, NO_HELP] = ['helped', 'did not help'];
export const ENDED = `${NO_HELP}, because the fault ended by itself`;

/** What the watch has found in a group, or for crashes in an application. */
export interface Suspicion {
  readonly group: string;
  readonly text: string;
  readonly finding?: Finding;
  /** How long a replica must survive on the earlier release. It is absent if the crashes prove nothing. */
  readonly survivalMs?: number | undefined;
  readonly crashed?: readonly string[];
  readonly programs?: readonly string[] | undefined;
  /** If only new processes have crashed, these are the older ones, which show nothing by surviving. */
  readonly bystanders?: ReadonlySet<string> | undefined;
  /** Whether a running process would soon crash again on the release, if that is the cause. A leak or a bad start would not show. */
  readonly isRepeatable?: boolean;
  /** Whether the release has ended every replica as it arrived, so that none is left to go back. */
  readonly isTotal?: boolean;
}

export interface Setup {
  readonly suspicion: Suspicion;
  readonly base: ReleaseRef;
  readonly staying: GoingBack['staying'];
  /** The replicas of the group, worst first, of which the first `count` go back. */
  readonly ranked: readonly string[];
  readonly count: number;
  /** What the worst has counted on the release. */
  readonly seen: RouteHistograms;
  readonly beganAtMs: number;
}

export class Experiment {
  /** The replicas that have recovered on the earlier release, and run the suspect again. */
  returned: readonly string[] = [];
  /** For how long the present step has lasted. */
  stepMs = 0;
  /** In this history, the replicas that have gone back are the canaries. */
  readonly #history = new RouteHistory();
  readonly #survivedMs = new Map<string, number>();
  #again: RouteHistograms = new Map();

  constructor(readonly setup: Setup) {}

  get goingBack(): GoingBack | undefined {
    const { base, count, ranked, staying, suspicion } = this.setup;
    if (suspicion.finding && this.returned.length > 0) return undefined;
    const replicas = ranked.slice(0, count).filter((name) => !this.returned.includes(name));
    return {
      ...base,
      replicas,
      programs: suspicion.programs,
      staying: staying && [...new Set([...staying, ...this.returned])],
    };
  }

  /** Takes the readings of one round. Once there is a result, it returns that in words. */
  step(ms: number, back: readonly Reading[], rest: readonly Reading[]): string | undefined {
    const { seen, suspicion } = this.setup;
    const { finding, survivalMs = Infinity } = suspicion;
    this.stepMs += ms;
    if (this.returned.length > 0)
      return finding ? this.#confirm(finding, rest) : this.#outliveSuspect(ms, rest, survivalMs);
    this.#history.add(ms, back, rest);
    // A replica may fail in the suspected way because the others take what it gives up, as they do with connections to a database.
    const isKnown = ({ sampleOf }: Finding): boolean =>
      shareOf(sampleOf(seen)) >= MARGIN ||
      (finding !== undefined && rest.length > 0 && this.#isKnownFault(finding, sampleOf));
    const worse = findWorseRoutes(this.#history.windows([]), { own: seen, others: new Map() }, HARM);
    const harm = worse.find((each) => !isKnown(each));
    if (harm !== undefined && harm.level !== 'suspected') return `made it worse (${harm.text})`;
    const witnesses = back.filter(({ name }) => suspicion.bystanders?.has(name) !== true);
    const survivor = finding ? undefined : this.#survivorAmong(witnesses, ms, survivalMs);
    if (survivor !== undefined && harm === undefined && suspicion.isRepeatable === true)
      return this.#return([survivor]);
    const result = finding ? this.#compare(finding) : survivor && HELPED;
    // A doubt about the earlier release is decided first, because it may have a key that is no longer valid.
    if (this.stepMs < STEP_MS_MAX) return harm === undefined ? result : undefined;
    return result ?? (this.#history.whole.ms === 0 ? 'could not be tried' : 'has shown no clear difference');
  }

  #return(names: readonly string[]): undefined {
    [this.returned, this.stepMs] = [names, 0];
    this.#survivedMs.clear();
  }

  /** Whether the suspected fault makes up a harm, while the rest has recovered from it. */
  #isKnownFault({ sampleOf, seen }: Finding, harmOf: Finding['sampleOf']): boolean {
    const { canaries, others } = this.#history.whole;
    const hasRecovered = shareOf(sampleOf(others)) <= shareOf(sampleOf(seen)) / 2;
    return hasRecovered && sampleOf(canaries).bad === harmOf(canaries).bad;
  }

  /** A crash may be recorded only after half a minute, so a replica must be heard to count as alive. */
  #survivorAmong(some: readonly Reading[], ms: number, survivalMs: number): string | undefined {
    for (const { name } of some) this.#survivedMs.set(name, (this.#survivedMs.get(name) ?? 0) + ms);
    if (some.some(({ state }) => state === 'silent')) return undefined;
    return some.find(({ name, state }) => state === 'counted' && this.#survivedMs.get(name)! >= survivalMs)?.name;
  }

  /** If the replica is not heard on the release, as when it restarts under another name, nothing speaks for the release. */
  #outliveSuspect(ms: number, rest: readonly Reading[], wantedMs: number): string | undefined {
    const [own, survivalMs] = [
      rest.filter(({ name }) => this.returned.includes(name)),
      Math.max(RECOVERED_MS, wantedMs),
    ];
    if (this.#survivorAmong(own, ms, survivalMs) !== undefined) return ENDED;
    return this.stepMs >= survivalMs + RECOVERED_MS ? HELPED : undefined;
  }

  #compare({ sampleOf, seen }: Finding): string | undefined {
    const { canaries, ms, others } = this.#history.whole;
    const [before, back, rest] = [seen, canaries, others].map(sampleOf) as [Sample, Sample, Sample];
    if (ms < COMPARED_MS) return undefined;
    if (this.#isWorse(rest, back) && shareOf(back) <= shareOf(before) / 2) return HELPED;
    if (ms >= RECOVERED_MS && shareOf(rest) <= shareOf(before) / 2 && this.#isWorse(before, pooled([back, rest])))
      return this.#return(this.setup.ranked);
    const goesOn = back.bad >= BAD_MIN && shareOf(back) > Math.max(shareOf(before), shareOf(rest)) / 2;
    return goesOn ? NO_HELP : undefined;
  }

  #confirm({ sampleOf, seen }: Finding, all: readonly Reading[]): string | undefined {
    this.#again = mergeRoutes([this.#again, ...all.flatMap(({ routes }) => routes ?? [])]);
    const [again, { canaries, others }] = [sampleOf(this.#again), this.#history.whole];
    if (this.#isWorse(again, pooled([canaries, others].map(sampleOf)))) return HELPED;
    const isOver = this.stepMs >= 2 * RECOVERED_MS && again.all * shareOf(sampleOf(seen)) >= 2 * BAD_MIN;
    return isOver || this.stepMs >= STEP_MS_MAX ? ENDED : undefined;
  }

  #isWorse(one: Sample, other: Sample): boolean {
    const chanceMax = this.stepMs >= STEP_MS_MAX ? LAST_CHANCE : PROVEN_CHANCE;
    return other.all > 0 && shareOf(one) >= 2 * shareOf(other) && chanceOf(one, other) <= chanceMax;
  }
}
