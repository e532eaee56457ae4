/** What really happened in a run. The world writes it, and the judges compare it with what Corral says. */
import type { Interval } from './interval.js';
import type { Stage } from './plan.js';
import type { Process } from './process.js';
import { DEFAULTS, type Release, type ScopeState } from './release.js';
import { overlaps } from './interval.js';

/** A time in which servers could not serve properly. A crash that the other platform covers has no length. */
export interface Outage extends Interval {
  readonly of: 'leader' | 'members' | 'platforms';
  /** Set if some clients were kept from the ensemble while it worked for others, so that their sessions could expire. */
  readonly mayEndSessions?: boolean;
}

export class Truth {
  readonly processes: Process[] = [];
  readonly releases: Release[] = [];
  /** The committed states of each scope, oldest first. */
  readonly states = new Map<string, ScopeState[]>();
  readonly outages: Outage[] = [];
  /** For each platform, when it was down, frozen or cut off. */
  readonly platformFaults: Interval[][] = [[], []];
  /** For each platform, when it started again with empty memory. */
  readonly platformStartsAtMs: number[][] = [[], []];
  /** When a platform crashed, which left its session open. */
  readonly platformCrashesAtMs: number[] = [];
  /** From when `may-stop` approved a stop, until the process that it was about had been replaced. */
  readonly approvedStops: Interval[] = [];
  /** What the outside gate has answered. */
  readonly gateAnswers: { readonly atMs: number; readonly isOk: boolean }[] = [];
  /** When the outside gate could not be reached. */
  readonly gateOutages: Interval[] = [];

  constructor(
    readonly applications: readonly string[],
    /** The text of the required strategy. It is empty if releases are not staged. */
    readonly stages: readonly Stage[],
  ) {
    for (const scope of this.scopes) this.states.set(scope, []);
  }

  get scopes(): string[] {
    return [DEFAULTS, ...this.applications];
  }

  release(scope: string, number: number): Release | undefined {
    return this.releases.find((each) => each.scope === scope && each.number === number);
  }

  stateOf(scope: string): ScopeState {
    return this.states.get(scope)!.at(-1)!;
  }

  stableOf(scope: string): Release {
    return this.release(scope, this.stateOf(scope).stable)!;
  }

  statesDuring(scope: string, interval: Interval): ScopeState[] {
    return this.states.get(scope)!.filter((state) => overlaps(state, interval));
  }

  /** The processes that the releases of a scope reach. */
  subscribersOf(scope: string): Process[] {
    return this.processes.filter(
      ({ application, subscribes }) => subscribes && (scope === DEFAULTS || application === scope),
    );
  }

  /** The processes that register as instances of an application's service. */
  instancesOf(application: string): Process[] {
    return this.processes.filter((each) => each.registers && each.application === application);
  }
}
