import { type Api, ProblemError } from '@corral/api';
import type { ReleaseResult } from '@corral/live-config';
import { type Answer, type Content, DEFAULTS, type Flaw, type Release, type Report } from '../truth/truth.js';
import type { Dice } from '../../platform/dice.js';
import { documentOf } from './release-observer.js';
import { scopeOf, type World } from './world.js';

/** A flaw shows at least this long before the end of the shortest soak time, which leaves a monitor the time to notice. */
const FLAW_MARGIN_MS = 5000;
const WAIT = { share: 1, timeoutMs: 10_000 };

export const QUESTIONS = ['acknowledgement', 'history', 'status', 'subscribers'] as const;

/** A person or a pipeline that publishes and reads reports. Each answer goes into the truth as a report. */
export class Operator {
  readonly #world: World;
  readonly #name: string;
  readonly #api: Api;
  readonly #dice: Dice;

  constructor(world: World, name: string, api: Api) {
    this.#world = world;
    this.#name = name;
    this.#api = api;
    this.#dice = world.dice.fork();
  }

  async keepPublishing(untilMs: number): Promise<void> {
    const world = this.#world;
    for (;;) {
      await world.sleep(this.#dice.between(1000, 10_000));
      if (world.nowMs >= untilMs) return;
      await this.#act(this.#dice.pick(world.truth.scopes));
    }
  }

  async keepAsking(): Promise<never> {
    const dice = this.#dice;
    const { truth } = this.#world;
    for (;;) {
      await this.#world.sleep(dice.between(500, 6000));
      const scope = dice.pick(truth.scopes);
      const release = dice.pick(this.#releasesOf(scope).slice(-3)).number;
      await this.ask(dice.pick([...QUESTIONS, 'acknowledgement', 'subscribers', 'subscribers']), scope, release);
    }
  }

  /** `undefined` if the call has failed. */
  ask(kind: (typeof QUESTIONS)[number], scope: string, release: number): Promise<Report | undefined> {
    const { config } = this.#api;
    const input = scopeOf(scope);
    return this.#call(scope, async () => {
      if (kind === 'history') return { kind, releases: (await config.history(input)).releases };
      if (kind === 'status') return { kind, status: await config.status(input) };
      if (kind === 'subscribers') return { kind, list: await config.subscribers(input) };
      return { kind, report: await config.acknowledgement({ ...input, release }) };
    });
  }

  async publish(scope: string, flaw?: Flaw, wait?: typeof WAIT): Promise<Content> {
    const { contents } = this.#world;
    const content = { id: `${flaw === undefined ? 'good' : 'bad'}${contents.size + 1}`, flaw };
    contents.set(content.id, content);
    const harm =
      flaw &&
      `: ${flaw.kind}${flaw.kind === 'rejected' ? '' : ` after ${flaw.afterMs} ms`} in ${flaw.application ?? 'all'}`;
    const changes = [{ name: 'main', format: 'json', content: documentOf(scope, content) } as const];
    await this.#release(scope, `publishes ${content.id} to ${scope}${harm ?? ''}`, (comment) =>
      this.#api.config.publish({ ...scopeOf(scope), changes, comment, ...(wait && { wait }) }),
    );
    return content;
  }

  /** A bad release becomes stable if no process was present to try it. Returns to the newest good one. */
  async repair(scope: string): Promise<void> {
    if (this.#world.truth.stableOf(scope).content.flaw === undefined) return;
    const good = this.#releasesOf(scope).findLast(
      ({ content, isStaged, outcome, withdrawnAtMs }) =>
        content.flaw === undefined && withdrawnAtMs === Infinity && (!isStaged || outcome !== undefined),
    )!;
    await this.#rollBackInEmergency(scope, good.number);
  }

  async #act(scope: string): Promise<void> {
    const dice = this.#dice;
    const { truth } = this.#world;
    const { config } = this.#api;
    const { number: release } = dice.pick(this.#releasesOf(scope).slice(-4));
    const wait = dice.chance(0.4) ? WAIT : undefined;
    if (truth.stableOf(scope).content.flaw !== undefined) return this.repair(scope);
    if (dice.chance(0.06)) return this.#rollBackInEmergency(scope, release);
    if (truth.stateOf(scope).rollout !== undefined && dice.chance(0.9)) {
      if (!dice.chance(0.15)) return;
      this.#world.log(`${this.#name} aborts the rollout in ${scope}`);
      await this.#call(scope, async () => ({
        kind: 'status',
        status: await config.abort({ ...scopeOf(scope), reason: 'second thoughts' }),
      }));
    } else if (dice.chance(0.15)) {
      await this.#release(scope, `rolls ${scope} back to release ${release}`, (comment) =>
        config.rollback({ ...scopeOf(scope), release, comment, ...(wait && { wait }) }),
      );
    } else {
      await this.publish(scope, dice.chance(0.6) ? this.#drawFlaw(scope) : undefined, wait);
    }
  }

  #drawFlaw(scope: string): Flaw {
    const dice = this.#dice;
    const { applications, stages } = this.#world.plan;
    return {
      kind: dice.pick(['crashes', 'crashes', 'fails-checks', 'rejected']),
      afterMs: dice.between(100, Math.min(...stages.map(({ soakMs }) => soakMs)) - FLAW_MARGIN_MS),
      application: scope === DEFAULTS && dice.chance(0.7) ? dice.pick(applications) : undefined,
    };
  }

  #rollBackInEmergency(scope: string, release: number): Promise<void> {
    return this.#release(scope, `rolls ${scope} back to release ${release} in an emergency`, (reason) =>
      this.#api.config.emergencyRollback({ ...scopeOf(scope), release, reason }),
    );
  }

  /** The comment tells the observer when the call began, also if its answer is lost. */
  async #release(scope: string, what: string, send: (comment: string) => Promise<ReleaseResult>): Promise<void> {
    const world = this.#world;
    world.log(`${this.#name} ${what}`);
    await this.#call(scope, async () => ({ kind: 'publication', result: await send(`requested at ${world.nowMs}`) }));
  }

  async #call(scope: string, call: () => Promise<Answer>): Promise<Report | undefined> {
    const world = this.#world;
    const fromMs = world.nowMs;
    try {
      const report = { ...(await call()), scope, fromMs, toMs: world.nowMs };
      world.truth.facts.push({ kind: 'reported', report });
      return report;
    } catch (error) {
      if (!(error instanceof ProblemError) || error.kind === 'internal-error') throw error;
      world.log(`${this.#name} got ${error.kind} for ${scope}: ${error.message}`);
      return undefined;
    }
  }

  #releasesOf(scope: string): Release[] {
    return this.#world.truth.releases.filter((release) => release.scope === scope);
  }
}
