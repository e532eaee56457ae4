import { type Fence, ops } from '@corral/client';
import type { HostClock } from '@corral/timing';
import type { CurrentRelease } from '../../records/current-release.js';
import { rolloutsPath } from '../../records/paths.js';
import { type ReleaseWatch, startWatch } from '../../records/release-watch.js';
import { abortRollout, promoteRollout, type RolloutState, type RolloutStep } from '../../records/rollout-state.js';
import type { PromoteOptions } from '../../records/types.js';
import type { Group } from '../../rollout/groups.js';
import { beginStage } from '../../rollout/seats.js';
import { ConflictError, ForbiddenError, NotFoundError } from '../../values/errors.js';
import { describeScope, type Scope } from '../../values/names.js';
import { type ConfigClient, ensureScope, withSignal } from '../../znodes/client-port.js';
import { currentReleaseWrites } from '../../znodes/current-release-recovery.js';
import type { CurrentZnode, ScopeReader } from '../../znodes/scope-reader.js';
import { ScopeIndex } from '../maintenance/scope-index.js';
import { isRace, unlessRace } from './release-writer.js';

/** How often a step is decided again after a concurrent change of the current release. */
const ATTEMPTS_MAX = 8;

interface Writing {
  /** Whether the scope leaves the index that the controller reads. */
  readonly endsMark: boolean;
  readonly signal: AbortSignal | undefined;
}

/**
 * Executes the steps of rollouts. Their state is part of the current release, and each step is a write that expects the version of that
 * znode. A platform that has decided on an older state, for example because it was paused, therefore changes nothing.
 */
export class Rollouts {
  readonly #client: ConfigClient;
  readonly #reader: ScopeReader;
  readonly #clock: HostClock;
  /** A controller passes the fence of its job. The steps that people take have none. */
  readonly #fenceOf: () => Fence | undefined;
  readonly #marks: ScopeIndex;

  constructor(
    client: ConfigClient,
    reader: ScopeReader,
    clock: HostClock,
    fenceOf: () => Fence | undefined = () => undefined,
  ) {
    this.#client = client;
    this.#reader = reader;
    this.#clock = clock;
    this.#fenceOf = fenceOf;
    this.#marks = new ScopeIndex(client, rolloutsPath(reader.root));
  }

  /** The scopes in which a rollout is in progress, or a release is watched. */
  active(signal?: AbortSignal): Promise<Scope[]> {
    return this.#marks.scopes(signal);
  }

  /**
   * Goes to the next stage whatever the gate says. If a strategy is required, only a stage that awaits promotion can be left.
   * @throws NotFoundError | ConflictError when the expected release or stage is not the current one
   */
  promote(
    scope: Scope,
    { signal, ...meant }: PromoteOptions,
    requiredStrategy: string | undefined,
    readGroups: (release: number) => Promise<readonly Group[]>,
  ): Promise<CurrentRelease> {
    const decide = async (state: RolloutState): Promise<RolloutStep> => {
      checkIsOn(state, meant);
      if (requiredStrategy !== undefined && state.status !== 'awaiting-promotion') {
        throw new ForbiddenError(
          `the namespace requires the strategy ${requiredStrategy}, so its stages cannot be skipped`,
        );
      }
      const step = promoteRollout(state, this.#clock.wallClockMs());
      return step.kind === 'change'
        ? { ...step, state: beginStage(step.state, await readGroups(state.release)) }
        : step;
    };
    return this.#change(scope, decide, signal);
  }

  /** Ends a rollout at an operator's request. @throws NotFoundError when there is no rollout */
  abort(scope: Scope, reason: string, signal?: AbortSignal): Promise<CurrentRelease> {
    return this.#change(scope, (state) => abortRollout(state, reason, this.#clock.wallClockMs()), signal);
  }

  /** Decides on a step and carries it out. If the current release has changed meanwhile, it decides again. */
  async #change(
    scope: Scope,
    decide: (state: RolloutState) => RolloutStep | Promise<RolloutStep>,
    signal?: AbortSignal,
  ): Promise<CurrentRelease> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      await this.#reader.sync(scope, signal);
      const from = await this.#reader.current(scope, signal);
      if (from.current.rollout === undefined) throw new NotFoundError(`rollout in ${describeScope(scope)}`);
      const changed = await this.carryOut(scope, from, await decide(from.current.rollout.state), signal);
      if (changed !== undefined) return changed;
    }
    throw new ConflictError(0, [], '; the rollout kept changing');
  }

  /**
   * Carries out one step on the current release that it was decided on. It returns `undefined` if the current release has changed since.
   */
  async carryOut(
    scope: Scope,
    { current, version }: CurrentZnode,
    step: RolloutStep,
    signal?: AbortSignal,
  ): Promise<CurrentRelease | undefined> {
    const { rollout } = current;
    if (rollout === undefined || step.kind === 'stay') return current;
    const next = currentReleaseAfter(current, rollout, step);
    const endsMark = step.kind === 'end' && next.watch === undefined;
    return (await this.#write(scope, next, version, { endsMark, signal })) ? next : undefined;
  }

  /** Stores the state of a watch. It returns false if the current release has changed since it was read. */
  storeWatch(
    scope: Scope,
    { current, version }: CurrentZnode,
    watch: ReleaseWatch | undefined,
    how: Writing,
  ): Promise<boolean> {
    return this.#write(scope, { ...current, watch }, version, how);
  }

  /** Takes a scope out of the controller's index, unless its current release has changed since it was read. */
  async unmark(scope: Scope, { version = -1 }: CurrentZnode, signal: AbortSignal): Promise<void> {
    const operations = [
      ops.check(this.#reader.paths(scope).current, version),
      ...(await this.#marks.removing(scope, signal)),
    ];
    await this.#client.multi(operations, { signal, fence: this.#fenceOf() }).catch(unlessRace);
  }

  async #write(
    scope: Scope,
    next: CurrentRelease,
    version: CurrentZnode['version'],
    { endsMark, signal }: Writing,
  ): Promise<boolean> {
    const paths = this.#reader.paths(scope);
    await ensureScope(this.#client, paths, signal);
    const operations = currentReleaseWrites(paths, next, version);
    if (endsMark) operations.push(...(await this.#marks.removing(scope, signal)));
    try {
      await this.#client.multi(operations, { ...withSignal(signal), fence: this.#fenceOf() });
      return true;
    } catch (error) {
      if (isRace(error)) return false;
      throw error;
    }
  }
}

function checkIsOn({ release, base, stage }: RolloutState, meant: Omit<PromoteOptions, 'signal'>): void {
  if ((meant.release ?? release) === release && (meant.stage ?? stage) === stage) return;
  throw new ConflictError(base, [], `; the gradual release of ${release} is in its stage ${stage}, counted from 0`);
}

function currentReleaseAfter(
  current: CurrentRelease,
  rollout: NonNullable<CurrentRelease['rollout']>,
  step: Exclude<RolloutStep, { kind: 'stay' }>,
): CurrentRelease {
  if (step.kind === 'change') return { ...current, rollout: { ...rollout, state: step.state } };
  const stable = step.release === rollout.candidate.release ? rollout.candidate : current.stable;
  const { base, outcome, release } = step.outcome;
  const { isUnwatched, ...options } = rollout.state;
  const started = isUnwatched === true ? undefined : startWatch(release, base, options, current.watch);
  const watch = outcome === 'completed' ? started : current.watch;
  return { ...current, stable, rollout: undefined, lastRollout: step.outcome, watch };
}
