import { type Api, ProblemError } from '@corral/api';
import type { ReleaseResult } from '@corral/live-config';
import { runCommand } from '../corral/command.js';
import { commentOf, scopeOf } from '../corral/release-observer.js';
import { NAMESPACE, type Servers } from '../corral/servers.js';
import { type Answer, checkReport, type Report } from '../judges/releases/reports.js';
import { checkWait } from '../judges/releases/wait.js';
import type { Dice } from '../world/dice.js';
import { type Content, DEFAULTS, type Flaw, isBad, PROFILE, type Release } from '../world/release.js';
import type { World } from '../world/world.js';

/** A flaw shows at least this long before the end of the shortest soak time, which leaves a monitor the time to notice. */
const FLAW_MARGIN_MS = 5000;
const WAIT = { share: 1, timeoutMs: 10_000 };

export const QUESTIONS = ['acknowledgement', 'history', 'status', 'subscribers'] as const;

export interface Publication {
  readonly flaw?: Flaw | undefined;
  readonly isForProfile?: boolean;
  readonly isForced?: boolean;
  readonly wait?: typeof WAIT | undefined;
}

/** A person or a pipeline that publishes and reads reports. Each answer goes to the judges. */
export class Publisher {
  /** Once this is set, the publisher asks for no further report. */
  hasGoneHome = false;
  readonly #servers: Servers;
  readonly #world: World;
  readonly #name: string;
  readonly #api: Api;
  readonly #dice: Dice;

  constructor(servers: Servers, name: string, api: Api) {
    this.#servers = servers;
    this.#world = servers.world;
    this.#name = name;
    this.#api = api;
    this.#dice = servers.world.dice.fork();
  }

  async keepPublishing(untilMs: number): Promise<void> {
    const world = this.#world;
    for (;;) {
      await world.sleep(this.#dice.between(1000, 10_000));
      if (world.nowMs >= untilMs) return;
      await this.#act(this.#dice.pick(world.truth.scopes));
    }
  }

  async keepAsking(): Promise<void> {
    const dice = this.#dice;
    const { truth } = this.#world;
    for (await this.#world.sleep(500); !this.hasGoneHome; await this.#world.sleep(dice.between(500, 6000))) {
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

  async publish(
    scope: string,
    { flaw, isForced = false, isForProfile = false, wait }: Publication = {},
  ): Promise<Content> {
    const content = this.#write(scope, { flaw, isForced, isForProfile });
    // The key differs between the levels, so that a process sees both ids.
    const document = {
      name: 'main',
      format: 'json',
      content: `{"${scope === DEFAULTS ? 'defaults' : 'own'}":"${content.id}"}`,
    } as const;
    const changes = [
      ...(isForProfile ? [] : [document]),
      ...(this.#hasProfiles ? [{ ...document, profile: PROFILE }] : []),
    ];
    await this.#release(scope, () =>
      this.#api.config.publish({
        ...scopeOf(scope),
        changes,
        // The judges are about what follows a bad release, which a plan would often foresee.
        force: true,
        [isForced ? 'emergency' : 'comment']: commentOf(this.#world, { content }),
        ...(wait && { wait }),
      }),
    );
    return content;
  }

  /** Publishes to an application without profiles as a pipeline does, and has the exit code judged. */
  async publishAndWait(application: string, flaw?: Flaw): Promise<Content> {
    const world = this.#world;
    const content = this.#write(application, { flaw });
    const fromMs = world.nowMs;
    const words = [
      'config',
      'set',
      `${NAMESPACE}/${application}`,
      `own=${content.id}`,
      '-m',
      commentOf(world, { content }),
    ];
    const exitCode = await runCommand(this.#servers, this.#dice, {
      words: [...words, '--force', '--wait', '120s'],
      isDirect: this.#dice.chance(0.3),
    });
    world.count('waits');
    world.judge(() => checkWait(world.truth, { scope: application, content, exitCode, fromMs, toMs: world.nowMs }));
    return content;
  }

  /** A bad release becomes stable if nothing tried it. Returns to the newest good one. */
  async repair(scope: string): Promise<void> {
    if (!isBad(this.#world.truth.stableOf(scope))) return;
    const good = this.#releasesOf(scope).findLast(
      (each) => !isBad(each) && each.withdrawnAtMs === Infinity && (!each.isStaged || each.outcome !== undefined),
    )!;
    await this.#rollBackInEmergency(scope, good.number);
  }

  drawFlaw(scope: string): Flaw {
    const dice = this.#dice;
    const { applications, callers, stages } = this.#world.plan;
    const soakMs = Math.min(15_000, ...stages.map((stage) => stage.soakMs));
    return {
      kind: dice.pick(['crashes', 'crashes', 'fails-checks', 'rejected']),
      afterMs: dice.between(100, soakMs - FLAW_MARGIN_MS),
      application: scope === DEFAULTS && dice.chance(0.7) ? dice.pick(applications) : undefined,
      needsCalls: callers.length > 0 && dice.chance(0.6),
    };
  }

  get #hasProfiles(): boolean {
    return this.#world.plan.replicas.some(({ hasProfile }) => hasProfile);
  }

  #write(scope: string, { flaw, isForced, isForProfile }: Publication): Content {
    const { contents, dependencyMoves } = this.#world;
    const id = `${flaw === undefined ? 'good' : 'bad'}${contents.size + 1}`;
    const content = { id, flaw, isForced, isForProfile, dependencyMoves };
    contents.set(id, content);
    const delay =
      flaw?.kind === 'rejected' ? '' : ` ${flaw?.afterMs} ms after its ${flaw?.needsCalls ? 'first call' : 'start'}`;
    const harm = flaw === undefined ? '' : `: ${flaw.kind}${delay} in ${flaw.replica ?? flaw.application ?? 'all'}`;
    this.#world.log(
      `${this.#name} ${isForced ? 'forces' : 'publishes'} ${id} to ${scope}${isForProfile ? `, profile ${PROFILE}` : ''}${harm}`,
    );
    return content;
  }

  async #act(scope: string): Promise<void> {
    const dice = this.#dice;
    const world = this.#world;
    const { config } = this.#api;
    const { number: release } = dice.pick(this.#releasesOf(scope).slice(-4));
    const wait = dice.chance(0.4) ? WAIT : undefined;
    if (isBad(world.truth.stableOf(scope))) return this.repair(scope);
    if (dice.chance(0.06)) return this.#rollBackInEmergency(scope, release);
    if (world.truth.stateOf(scope).rollout !== undefined && dice.chance(0.9)) {
      if (!dice.chance(0.15)) return;
      world.log(`${this.#name} aborts the rollout in ${scope}`);
      await this.#call(scope, async () => ({
        kind: 'status',
        status: await config.abort({ ...scopeOf(scope), reason: 'second thoughts' }),
      }));
    } else if (dice.chance(0.15)) {
      world.log(`${this.#name} rolls ${scope} back to release ${release}`);
      await this.#release(scope, () =>
        config.rollback({
          ...scopeOf(scope),
          release,
          force: true,
          comment: commentOf(world, { rollbackOf: release, isEmergency: false }),
          ...(wait && { wait }),
        }),
      );
    } else {
      const flaw = dice.chance(0.6) ? this.drawFlaw(scope) : undefined;
      await this.publish(scope, { flaw, wait, isForProfile: this.#hasProfiles && dice.chance(0.6) });
    }
  }

  #rollBackInEmergency(scope: string, release: number): Promise<void> {
    const world = this.#world;
    world.log(`${this.#name} rolls ${scope} back to release ${release} in an emergency`);
    return this.#release(scope, () =>
      this.#api.config.emergencyRollback({
        ...scopeOf(scope),
        release,
        force: true,
        reason: commentOf(world, { rollbackOf: release, isEmergency: true }),
      }),
    );
  }

  async #release(scope: string, send: () => Promise<ReleaseResult>): Promise<void> {
    await this.#call(scope, async () => ({ kind: 'publication', result: await send() }));
  }

  async #call(scope: string, call: () => Promise<Answer>): Promise<Report | undefined> {
    const world = this.#world;
    const fromMs = world.nowMs;
    try {
      const report = { ...(await call()), scope, fromMs, toMs: world.nowMs };
      // The observer copies a new release into the truth at the end of the step.
      await world.sleep(1);
      world.count('reports');
      if (!this.hasGoneHome) world.judge(() => checkReport(world.truth, report));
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
