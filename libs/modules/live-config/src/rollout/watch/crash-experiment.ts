/**
 * Tests crashes. These leave no rest to compare with, so every process that starts goes without the changes. If one survives, it returns to
 * the release, and going back has helped if it crashes again. After a leak or a bad start, which would not show again, survival is enough.
 * An old secret may have leaked, though, so it comes back only if the starts fail a second time, and a process survives with it again.
 */
import type { Reading } from '../requests/readings.js';
import type { RouteHistograms } from '../routes/histogram.js';
import { RouteHistory } from '../routes/route-history.js';
import { keyOf } from './crashes.js';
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
  STARTED_ONCE,
  type Testers,
  unclear,
} from './experiment.js';
import type { CrashSuspicion } from './suspicion.js';

export interface CrashTesters {
  /** The running replicas that go back. */
  readonly replicas: readonly string[];
  /** The processes that stay on the release. Without this list, the processes that start stay too. */
  readonly staying: readonly string[] | undefined;
  /** Whether the changes replace a secret, whose old value only one replica may get. */
  readonly isForOneReplica: boolean;
}

export interface CrashSetup extends CrashTesters {
  readonly suspicion: CrashSuspicion;
  /** How long a replica must survive without the changes. */
  readonly survivalMs: number;
  /** The processes whose crash shows nothing, because they have started with the changes, and that is when those do harm. */
  readonly doomed: ReadonlySet<string>;
  readonly replacesSecret: boolean;
  /** What the first of `replicas` has counted with the changes. */
  readonly seen: RouteHistograms;
}

export class CrashExperiment implements Experiment {
  readonly #history = new RouteHistory();
  readonly #survivedMs = new Map<string, number>();
  #phaseMs = 0;
  /** The running replicas that go back. */
  #named: readonly string[];
  /** The replicas that were on the release in the last round. */
  #known: ReadonlySet<string> | undefined;
  #hasGoneBack = false;
  /** The replica that has survived without the changes, and runs the release again. */
  #returned: string | undefined;
  /** Whether a later release has come, which may have repaired the crashes that began the suspicion. */
  #hasNewValues = false;
  #hasCrashedSinceReturn = false;

  constructor(private readonly setup: CrashSetup) {
    this.#named = setup.replicas;
  }

  get testers(): Testers {
    const { staying, suspicion } = this.setup;
    const returned = this.#returned === undefined ? [] : [this.#returned];
    return {
      replicas: this.#named.filter((name) => name !== this.#returned),
      programs: suspicion.programs,
      staying: staying && [...new Set([...staying, ...returned])],
    };
  }

  noteNewValues(): void {
    this.#hasNewValues = true;
  }

  step(sides: Sides): Result | undefined {
    this.#phaseMs += sides.ms;
    // A crash without the changes has another cause.
    if (sides.crashedBack.some((one) => !this.setup.doomed.has(keyOf(one)))) return NO_HELP;
    return this.#returned === undefined ? this.#judgeSurvival(sides) : this.#judgeReturn(sides);
  }

  #judgeSurvival({ back, ms, rest }: Sides): Result | undefined {
    const { isForOneReplica, replacesSecret, seen, survivalMs, suspicion } = this.setup;
    const witnesses = back.filter(({ name }) => suspicion.bystanders?.has(name) !== true);
    this.#hasGoneBack ||= back.length > 0;
    if (isForOneReplica && !this.#hasGoneBack) this.#nameSuccessor(rest);
    this.#history.add(ms, back, rest);
    const [harm] = findHarms(this.#history, seen);
    if (harm !== undefined && harm.level !== 'suspected') return harmed(harm);
    const survivor = this.#findSurvivor(witnesses, ms, survivalMs);
    const isOverdue = this.#phaseMs >= PHASE_MS_MAX;
    if (survivor === undefined) return isOverdue ? unclear(this.#history) : undefined;
    // A doubt about the earlier values is decided before all replicas get them.
    if (harm !== undefined && !isOverdue) return undefined;
    if (replacesSecret && suspicion.bystanders !== undefined && suspicion.hasRecurred !== true) return STARTED_ONCE;
    if (!suspicion.isRepeatable) return HELPED;
    this.#returned = survivor;
    this.#phaseMs = 0;
    this.#survivedMs.clear();
    return undefined;
  }

  /** The named replica may have crashed before it got the old secret. The newest process is then the most likely to be alive. */
  #nameSuccessor(rest: readonly Reading[]): void {
    const isAlive = rest.some(({ name, state }) => this.#named.includes(name) && state !== 'silent');
    const newest = rest.find(({ name }) => this.#known?.has(name) === false);
    this.#known = new Set(rest.map(({ name }) => name));
    if (!isAlive && newest !== undefined) this.#named = [newest.name];
  }

  #judgeReturn({ crashedRest, ms, rest }: Sides): Result | undefined {
    if (crashedRest.some(({ instanceId }) => instanceId === this.#returned)) return HELPED;
    this.#hasCrashedSinceReturn ||= crashedRest.length > 0;
    const survivalMs = Math.max(RECOVERED_MS, this.setup.survivalMs);
    const own = rest.filter(({ name }) => name === this.#returned);
    if (this.#findSurvivor(own, ms, survivalMs) !== undefined) return ENDED;
    if (this.#phaseMs < survivalMs + RECOVERED_MS) return undefined;
    // The replica may have restarted under another name. Processes have crashed with these values, and nothing speaks for them.
    return !this.#hasNewValues || this.#hasCrashedSinceReturn ? HELPED : ENDED;
  }

  /** A crash may be recorded only after half a minute, so a replica must be heard to count as alive. */
  #findSurvivor(some: readonly Reading[], ms: number, survivalMs: number): string | undefined {
    for (const { name } of some) this.#survivedMs.set(name, (this.#survivedMs.get(name) ?? 0) + ms);
    if (some.some(({ state }) => state === 'silent')) return undefined;
    return some.find(({ name, state }) => state === 'counted' && this.#survivedMs.get(name)! >= survivalMs)?.name;
  }
}
