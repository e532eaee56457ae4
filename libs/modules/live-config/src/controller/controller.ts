import type { Logger } from '@corral/primitives';
import { type HostClock, withDeadline } from '@corral/timing';
import { controllerElectionPath } from '../records/paths.js';
import {
  type ProcessFinder,
  type SetAsideFinder,
  type SetAsideReport,
  withSetAside,
} from '../records/registered-process.js';
import type { StageSpec } from '../records/rollout-spec.js';
import { type RolloutState, stageOf } from '../records/rollout-state.js';
import type { GateAnswer } from '../rollout/gate-watch.js';
import { type Audience, groupsOf } from '../rollout/groups.js';
import { StageSurvey } from '../rollout/requests/survey.js';
import { StageJudge } from '../rollout/stage-judge.js';
import { levelOf } from '../rollout/trials.js';
import type { ConfigStore } from '../store/config-store.js';
import { ReleaseWriter } from '../store/publishing/release-writer.js';
import { Rollouts } from '../store/publishing/rollouts.js';
import { Subscribers } from '../store/subscribers/subscribers.js';
import type { KeyRing } from '../values/encryption/key-ring.js';
import { describeScope, type Scope } from '../values/names.js';
import { clockOf, type ConfigClient } from '../znodes/client-port.js';
import { type AudienceSources, readAudience } from '../znodes/read-audience.js';
import { type CurrentZnode, ScopeReader } from '../znodes/scope-reader.js';
import { DamageScan, ScopePasses } from './damage-scan.js';
import { deleteIfEnded } from './ended-scopes.js';
import { JobRounds } from './job-rounds.js';
import { ReleaseWatcher } from './release-watcher.js';

const INTERVAL_MS = 1000;
/** A gate that does not answer within this time is undecided. */
const GATE_MS_MAX = 10_000;
const CALLERS_EVERY_MS = 5000;
/** How often the controller collects what unfinished releases left. */
const COLLECT_EVERY_MS = 600_000;
/** How often the controller looks for changes by hand. It takes one slice of the scopes each time, so that more applications cost no more at rest. */
const REPAIR_EVERY_MS = 10_000;

/** What a gate is asked about. */
export interface GateQuestion {
  readonly scope: Scope;
  readonly state: RolloutState;
  readonly stage: StageSpec;
}

/** Decides whether a stage is healthy, for example from the registry or from a metric. A gate that throws is undecided. */
export type Gate = (question: GateQuestion, signal: AbortSignal) => Promise<GateAnswer>;

export interface RolloutControllerOptions {
  /** The gates, by the names that stages use. If a stage names an unknown gate, its rollout is rolled back. */
  readonly gates?: Readonly<Record<string, Gate>>;
  /** Tells which subscribers are serving. Without it, all count as serving. */
  readonly findProcesses?: ProcessFinder | undefined;
  /** Tells which instances their callers have set aside. Without it, the gates hear only the canaries and their peers. */
  readonly findSetAside?: SetAsideFinder | undefined;
  /** The znode below which configuration is stored. Default: `/corral/config`. */
  readonly root?: string;
  /** With these keys, secrets in a rejection are masked before it becomes the reason of a rollback, and the watch can tell the keys of an encrypted document apart. */
  readonly keys?: KeyRing | undefined;
  /** The interval between two rounds of the controller. Default: 1 s. */
  readonly intervalMs?: number;
  /** The name of this controller in the election among platforms. */
  readonly id?: string;
  readonly logger?: Logger;
  readonly clock?: HostClock;
  /** Tells whether the wall clock can be trusted. While it cannot, the controller deletes nothing that has expired. Default: it can. */
  readonly isClockConfirmed?: () => Promise<boolean>;
}

/**
 * Advances rollouts automatically. Every platform runs a controller, and the elected one acts. The state of every rollout is in the
 * ensemble, so a successor continues with the same stage. A controller that has been replaced can do no harm, because its steps are fenced.
 */
export class RolloutController {
  readonly #client: ConfigClient;
  readonly #store: ConfigStore;
  readonly #reader: ScopeReader;
  readonly #audience: AudienceSources;
  readonly #rollouts: Rollouts;
  readonly #subscribers: Subscribers;
  readonly #gates: Readonly<Record<string, Gate & { readonly needsCounts?: boolean }>>;
  readonly #logger: Logger;
  readonly #clock: HostClock;
  readonly #isClockConfirmed: RolloutControllerOptions['isClockConfirmed'];
  readonly #rounds: JobRounds;
  readonly #damages: DamageScan;
  readonly #repairs: ScopePasses;
  readonly #collections: ScopePasses;
  /** The judge of each running stage, by scope, release and stage. */
  #judges = new Map<string, StageJudge>();
  readonly #surveys = new WeakMap<StageJudge, StageSurvey>();
  readonly #setAside = new WeakMap<StageJudge, { askedAtMs: number; reports: readonly SetAsideReport[] }>();
  readonly #findSetAside: SetAsideFinder | undefined;
  readonly #watcher: ReleaseWatcher;
  #repairedCount = 0;

  /** @throws InvalidInputError */
  constructor(client: ConfigClient, store: ConfigStore, options: RolloutControllerOptions = {}) {
    this.#client = client;
    this.#store = store;
    this.#reader = new ScopeReader(client, options.root);
    this.#audience = { reader: this.#reader, findProcesses: options.findProcesses };
    this.#gates = options.gates ?? {};
    this.#logger = options.logger ?? (() => undefined);
    this.#clock = clockOf(client, options.clock);
    this.#isClockConfirmed = options.isClockConfirmed;
    this.#rollouts = new Rollouts(client, this.#reader, this.#clock, () => this.#rounds.fence);
    this.#subscribers = new Subscribers(client, this.#reader, this.#clock, options.keys);
    this.#findSetAside = options.findSetAside;
    this.#watcher = new ReleaseWatcher({
      ...this.#audience,
      store,
      keys: options.keys,
      writer: new ReleaseWriter(client, this.#reader, this.#clock),
      rollouts: this.#rollouts,
      subscribers: this.#subscribers,
      clock: this.#clock,
      logger: this.#logger,
    });
    this.#damages = new DamageScan(client, this.#reader, store);
    const list = (signal: AbortSignal): Promise<Scope[]> => store.listScopes({ signal });
    this.#repairs = new ScopePasses(list, { sliceMs: REPAIR_EVERY_MS });
    this.#collections = new ScopePasses(list, { passMs: COLLECT_EVERY_MS });
    const { root } = this.#reader;
    this.#rounds = new JobRounds(client, {
      election: controllerElectionPath(root),
      id: options.id ?? client.lifetime.host.newId(),
      intervalMs: options.intervalMs ?? INTERVAL_MS,
      clock: this.#clock,
      round: (signal) => this.#round(signal),
      // The time between two terms was not observed, so the timeouts and the soak times that the controller measures begin again.
      onElected: () => {
        this.#judges.clear();
        this.#watcher.forget();
      },
      onFailed: (error) => this.#logger('warn', 'failed to advance rollouts, will retry', { error: String(error) }),
    });
  }

  /** Whether this controller is the one that acts, as far as it knows. */
  get isActive(): boolean {
    return this.#rounds.isActive;
  }

  /** How many damaged znodes it has rebuilt. */
  get repairedCount(): number {
    return this.#repairedCount;
  }

  /** The scopes whose release in force has become a suspect within the last hour. Only the controller that acts knows them. */
  get suspects(): readonly Scope[] {
    return this.isActive ? this.#watcher.suspects : [];
  }

  start(): void {
    this.#rounds.start();
  }

  /** Stops this controller, and lets another take over. */
  stop(): Promise<void> {
    return this.#rounds.stop();
  }

  async #round(signal: AbortSignal): Promise<void> {
    const judges = new Map<string, StageJudge>();
    const watched: [Scope, CurrentZnode][] = [];
    const active: Scope[] = [];
    for (const scope of await this.#rollouts.active(signal)) {
      const from = await this.#reader.current(scope, signal);
      if (from.current.rollout !== undefined) active.push(scope);
      if (from.damage === undefined) watched.push([scope, from]);
    }
    for (const scope of active) await this.#advance(scope, active, judges, signal);
    this.#judges = judges;
    await this.#watcher.round(watched, signal);
    await this.#repair(signal);
    await this.#collect(signal);
  }

  /** Takes the next step of one rollout, and adds the judge of its stage to `judges`. */
  async #advance(
    scope: Scope,
    active: readonly Scope[],
    judges: Map<string, StageJudge>,
    signal: AbortSignal,
  ): Promise<void> {
    const from = await this.#reader.current(scope, signal);
    const { rollout } = from.current;
    if (rollout === undefined) return;
    const { state } = rollout;
    const verdict = await this.#ask({ scope, state, stage: stageOf(state) }, signal);
    const { endings, fleet } = await this.#subscribers.census(scope, signal);
    const { changes } = await this.#reader.record(scope, rollout.candidate, from.current.inline, signal);
    const found = await readAudience(this.#audience, { scope, fleet, changes }, signal);
    const nowMs = this.#clock.nowMs();
    const key = `${describeScope(scope)}:${state.release}:${state.stage}`;
    const judge = this.#judges.get(key) ?? new StageJudge();
    // The judge is stored in both maps, because a round that fails halfway must not restart the stage.
    for (const each of [judges, this.#judges]) each.set(key, judge);
    const setAside = this.#askCallers(judge, found, signal);
    const audience = { ...found, processes: withSetAside(found.processes, setAside) };
    const neighbours = active.filter(({ namespace }) => namespace === scope.namespace);
    const rollingApplications = new Set(neighbours.map(({ application }) => application));
    const facts = {
      rollingApplications,
      fleet,
      audience,
      endings,
      verdict,
      nowMs,
      wallClockMs: this.#clock.wallClockMs(),
    };
    const trial = { level: levelOf(scope), state };
    const step = judge.step(trial, facts);
    if (step.kind === 'stay') {
      if (this.#gates[stageOf(state).gate ?? '']?.needsCounts !== true) return;
      const groups = groupsOf(fleet, audience);
      const survey = this.#surveys.get(judge) ?? this.#surveys.set(judge, new StageSurvey()).get(judge)!;
      const requests = survey.next(trial, groups, nowMs, setAside);
      if (requests === undefined) return;
      return void (await this.#rollouts.carryOut(
        scope,
        from,
        { kind: 'change', state: { ...state, requests } },
        signal,
      ));
    }
    const done = await this.#rollouts.carryOut(scope, from, step, signal);
    if (done === undefined || (done.rollout?.state.stage === state.stage && done.rollout.state.status === state.status))
      return;
    const fields = { scope: describeScope(scope), release: state.release, stage: done.rollout?.state.stage };
    const outcome = step.kind === 'end' ? `${step.outcome.outcome}: ${step.outcome.reason}` : step.state.status;
    this.#logger('info', 'advanced rollout', { ...fields, outcome });
  }

  /** Returns the last reports. The round does not wait for new ones, because a frozen caller delays the answer by a second. */
  #askCallers(judge: StageJudge, { processes }: Audience, signal: AbortSignal): readonly SetAsideReport[] {
    const known = this.#setAside.get(judge) ?? { askedAtMs: -Infinity, reports: [] };
    this.#setAside.set(judge, known);
    if (processes.length > 0 && this.#clock.nowMs() >= known.askedAtMs + CALLERS_EVERY_MS) {
      known.askedAtMs = this.#clock.nowMs();
      const asking = this.#findSetAside?.(new Set(processes.map(({ id }) => id)), signal);
      asking?.then((reports) => (known.reports = reports)).catch(() => undefined);
    }
    return known.reports;
  }

  async #ask(question: GateQuestion, signal: AbortSignal): Promise<GateAnswer> {
    const { gate: name } = question.stage;
    if (name === undefined) return 'pass';
    const gate = Object.hasOwn(this.#gates, name) ? this.#gates[name] : undefined;
    if (gate === undefined) return { failure: `gate ${name} is not defined on the platform` };
    try {
      const deadline = { timeoutMs: GATE_MS_MAX, signal, timers: this.#clock };
      return await withDeadline(deadline, (limited) => gate(question, limited));
    } catch (error) {
      signal.throwIfAborted();
      this.#logger('warn', 'failed to evaluate gate', { gate: name, error: String(error) });
      return { result: 'unknown', seen: 'it gives no answer' };
    }
  }

  async #repair(signal: AbortSignal): Promise<void> {
    const slice = await this.#repairs.next(this.#clock.nowMs(), signal);
    if (slice !== undefined) this.#repairedCount += await this.#damages.run(slice, signal);
  }

  async #collect(signal: AbortSignal): Promise<void> {
    const slice = await this.#collections.next(this.#clock.nowMs(), signal);
    for (const scope of slice?.scopes ?? []) {
      if ((await this.#isClockConfirmed?.()) === false) return;
      await this.#store.collect(scope, { signal });
      await deleteIfEnded(this.#client, this.#reader, scope, { nowMs: this.#clock.wallClockMs(), signal });
    }
  }
}
