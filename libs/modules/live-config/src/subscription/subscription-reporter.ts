/**
 * A rollout judges a release by what its subscribers report. This half of a subscription collects that evidence: the program's health,
 * its requests, its declared keys and the releases that have failed. `subscription-machine.ts` builds the taking of releases on it.
 */
import { keepTrying } from '@corral/timing';
import { cutError } from '../records/ack.js';
import type { ReleaseNumbers } from '../records/acknowledgement.js';
import type { Reservations } from '../records/needs-restart.js';
import type { RequestOutcome } from '../records/request-outcome.js';
import type { SubscriptionFailure } from '../records/types.js';
import { RequestCounter } from '../rollout/requests/request-counter.js';
import { isSignal, JOB_PREFIX } from '../rollout/routes/histogram.js';
import type { FlagMeter } from '../values/flags/types.js';
import type { Declaration } from '../values/keys/declaration.js';
import type { ReleaseSource, SubscriberStatus } from './release-source.js';
import { renewDeclaration } from './reporting/declaration-renewal.js';
import { FlagReporter } from './reporting/flag-reporter.js';
import {
  currentSnapshot,
  deriveStatus,
  type InForce,
  initialState,
  isSameIfGiven,
  type ProgramFacts,
  type SubscriptionEvent,
  type SubscriptionState,
  transition,
} from './state.js';
import type { SubscriptionSettings } from './subscription-settings.js';
import type { ConfigSnapshot } from './types.js';

export const RETRY_LIMITS = { minMs: 500, maxMs: 30_000 };

/** Holds the state of a subscription and what its program has said about itself, and has the source report each change of those. */
export abstract class SubscriptionReporter<Releases> {
  abstract readonly source: ReleaseSource<Releases>;
  readonly requests: RequestCounter;
  protected readonly settings: SubscriptionSettings;
  protected readonly closing = new AbortController();
  protected flags: FlagReporter | undefined;
  /** Only `dispatch` replaces the state. Code that continues after an `await` must read it again. */
  #state: SubscriptionState<Releases>;
  #program: ProgramFacts;
  #declaration: Declaration | undefined;
  #reservationsOf: ((snapshot: ConfigSnapshot) => Reservations) | undefined;

  constructor(settings: SubscriptionSettings) {
    this.settings = settings;
    this.#state = initialState(settings.isHealthy !== false);
    const validates = settings.validates !== false;
    this.#program = { isBlocked: false, isAlwaysUnconfirmed: false, countsRequests: false, validates };
    this.requests = new RequestCounter(settings.clock);
  }

  get current(): ConfigSnapshot | undefined {
    return currentSnapshot(this.#state);
  }

  get lastFailure(): SubscriptionFailure | undefined {
    return this.status.failure;
  }

  get status(): SubscriberStatus {
    return deriveStatus(this.#state, this.#program, this.reservations, this.requests.answers);
  }

  get closed(): AbortSignal {
    return this.closing.signal;
  }

  protected get state(): SubscriptionState<Releases> {
    return this.#state;
  }

  protected get inForce(): InForce | undefined {
    return this.#state.phase.inForce;
  }

  protected get reservations(): Reservations {
    return (this.inForce && this.#reservationsOf?.(this.inForce.snapshot)) ?? {};
  }

  setHealthy(isHealthy: boolean): void {
    const before = this.#state.health;
    if (isHealthy === (before === 'healthy') || this.closed.aborted) return;
    this.dispatch({ kind: 'health-changed', isHealthy });
    this.source.healthChanged();
    void this.reportCanaryRestart();
    if (before === 'starting') this.reportIfJudged();
  }

  setBlocked(isBlocked: boolean): void {
    if (isBlocked === this.#program.isBlocked || this.closed.aborted) return;
    this.#program = { ...this.#program, isBlocked };
    this.source.healthChanged();
  }

  /** Sets the function that tells what a process which applies only a part of a release leaves out. */
  setReservations(reservationsOf: (snapshot: ConfigSnapshot) => Reservations): void {
    this.#reservationsOf = reservationsOf;
  }

  markUnconfirmed(): void {
    this.#program = { ...this.#program, isAlwaysUnconfirmed: true };
    this.reportIfJudged();
  }

  get isAskedForCounts(): boolean {
    return this.requests.questions.length > 0;
  }

  get yieldsJobs(): boolean {
    return this.requests.questions.some(({ yieldsJobs }) => yieldsJobs);
  }

  countRequest(outcome: RequestOutcome | boolean, count = 1, route?: string, durationMs?: number): void {
    this.requests.count(
      outcome === 'refused' || outcome === 'served' ? outcome : outcome ? 'failed' : 'served',
      count,
      route,
      durationMs,
    );
    if (this.#program.countsRequests || (route !== undefined && (route.startsWith(JOB_PREFIX) || isSignal(route))))
      return;
    this.#program = { ...this.#program, countsRequests: true };
    this.#reportAbilities();
  }

  setCountProblem(problem: string | undefined): void {
    const countProblem = problem && cutError(problem);
    if (countProblem === this.#program.countProblem) return;
    this.#program = { ...this.#program, countProblem };
    this.#reportAbilities();
  }

  setPutOff(putOff: ProgramFacts['putOff']): void {
    if (putOff === this.#program.putOff) return;
    this.#program = { ...this.#program, putOff };
    this.#reportAbilities();
  }

  /** @internal Declares the keys that the process reads, in the background. Until that is done, the process counts as reading any key. */
  declare(declaration: Declaration): void {
    const { acknowledge, clock } = this.settings;
    if (!acknowledge) return;
    if (this.#declaration === undefined)
      renewDeclaration(
        clock,
        () => this.source.isStale,
        () => this.declare(this.#declaration!),
        this.closed,
      );
    this.#declaration = declaration;
    const retries = {
      timers: clock.background,
      signal: this.closed,
      pauseMs: RETRY_LIMITS.minMs,
      pauseMsMax: RETRY_LIMITS.maxMs,
    };
    void keepTrying(retries, async () => {
      const id = await this.source.declare(declaration);
      if (this.#declaration !== declaration || id === this.#program.declaration) return;
      this.#program = { ...this.#program, declaration: id };
      this.#reportAbilities();
    });
  }

  /** @internal Reports the evaluations of flags that the meter counts, from now on. */
  meterFlags(meter: FlagMeter): void {
    if (!this.closed.aborted) (this.flags ??= new FlagReporter(this.settings.clock, this.source)).add(meter);
  }

  /** Masks the secrets in a text, including those of the running release, with which a message may compare the new value. */
  conceal(text: string, snapshot: ConfigSnapshot, running = this.current): string | Promise<string> {
    return this.source.conceal(text, snapshot, running);
  }

  protected dispatch(event: SubscriptionEvent<Releases>): void {
    this.#state = transition(this.#state, event);
  }

  protected isRefused(numbers: ReleaseNumbers): boolean {
    return isSameIfGiven(numbers, this.#state.refused);
  }

  protected fail(failure: SubscriptionFailure): void {
    this.dispatch({ kind: 'failed', failure });
    this.logRejected(failure, this.current);
    this.source.report();
  }

  protected logRejected(
    { defaultsRelease, error, release }: SubscriptionFailure,
    running: ConfigSnapshot | undefined,
  ): void {
    const fields = { release, defaultsRelease, error, running: running?.release };
    this.settings.logger('warn', 'rejected configuration release', fields);
  }

  /** An abort makes no new release, so its wait would count a canary that is out of service and still names the stable one. */
  protected async reportCanaryRestart(): Promise<void> {
    const { health, phase } = this.#state;
    if (phase.name !== 'applying' || health === 'healthy' || !(await this.source.isCandidate(phase.next))) return;
    this.dispatch({ kind: 'canary-restarts', snapshot: phase.next });
    if (!this.closed.aborted) this.source.report();
  }

  protected reportIfJudged(): void {
    if (this.#state.verdict.name !== 'open') this.source.report();
  }

  #reportAbilities(): void {
    if (this.inForce !== undefined && !this.closed.aborted) this.reportIfJudged();
  }
}
