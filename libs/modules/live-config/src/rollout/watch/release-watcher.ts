import type { HostClock } from '@corral/client/internal';
import type { Logger } from '@corral/primitives';
import type { CurrentZnode } from '../../ensemble/scope-reader.js';
import { LiveConfigError } from '../../errors.js';
import type { ReleaseRecord } from '../../layout/record.js';
import { describeScope, type Scope } from '../../names.js';
import type { ConfigStore } from '../../store/config-store.js';
import type { Rollouts } from '../../store/publishing/rollouts.js';
import type { Subscribers } from '../../store/subscribers/subscribers.js';
import { groupsOf } from '../groups.js';
import { type AudienceSources, readAudience } from '../read-audience.js';
import { levelOf } from '../trials.js';
import { isAlerting, type ReleaseWatch } from './release-watch.js';
import { WatchJudge } from './watch-judge.js';
import { CONTROLLER } from '../../plan/supplies.js';
import { RejectionTrial } from './rejection-trial.js';

export interface WatcherParts extends AudienceSources {
  readonly store: Pick<ConfigStore, 'emergencyRollback'>;
  readonly rollouts: Rollouts;
  readonly subscribers: Subscribers;
  readonly clock: HostClock;
  readonly logger: Logger;
}

/** The part of the controller that watches completed releases, and rolls back those that all replicas reject, and the suspects that have asked for it. */
export class ReleaseWatcher {
  /** The scopes whose release in force has recently become a suspect, as of the last round. */
  suspects: readonly Scope[] = [];
  readonly #parts: WatcherParts;
  #judges = new Map<string, WatchJudge>();
  /** A trial lives as long as the judge of its release. It is `undefined` once it is over. */
  readonly #trials = new WeakMap<WatchJudge, RejectionTrial | undefined>();

  constructor(parts: WatcherParts) {
    this.#parts = parts;
  }

  /** `marked` are the scopes in the index of rollouts that have no rollout. */
  async round(marked: readonly (readonly [Scope, CurrentZnode])[], signal: AbortSignal): Promise<void> {
    const { clock, rollouts } = this.#parts;
    const [known, suspects] = [this.#judges, [] as Scope[]];
    const keyOf = (scope: Scope, { current }: CurrentZnode): string => `${describeScope(scope)}:${current.lastRelease}`;
    this.#judges = new Map(
      marked.map(([scope, from]) => [
        keyOf(scope, from),
        known.get(keyOf(scope, from)) ?? new WatchJudge(levelOf(scope)),
      ]),
    );
    for (const [scope, from] of marked) {
      const { lastRelease, watch } = from.current;
      const judge = this.#judges.get(keyOf(scope, from))!;
      const isOnTrial = await this.#try(scope, from, judge, signal);
      if (watch?.status === 'watching') await this.#observe(scope, from, judge, signal);
      else if (watch?.status === 'suspected' && watch.watchMs !== undefined && watch.rollbackError === undefined)
        await this.#rollBack(scope, from, watch, signal);
      else if (watch !== undefined && isAlerting(watch, clock.wallClockMs())) suspects.push(scope);
      else if (lastRelease > 0 && !isOnTrial) await rollouts.unmark(scope, from, signal);
    }
    this.suspects = suspects;
  }

  /** Withdraws the release in force if all replicas of an application reject it. Returns whether that may still happen. */
  async #try(scope: Scope, { current }: CurrentZnode, judge: WatchJudge, signal: AbortSignal): Promise<boolean> {
    const { clock, logger, reader, store, subscribers } = this.#parts;
    const trial = this.#trials.has(judge) ? this.#trials.get(judge) : new RejectionTrial();
    if (trial === undefined || current.stable === undefined) return false;
    const expectedRelease = current.stable.release;
    let offer = await reader.intactRecord(scope, expectedRelease, signal);
    // A command that is run again makes a release without changes, which must not end the trial.
    while (offer?.changes.length === 0 && offer.rollbackOf === undefined && offer.parent > 0)
      offer = await reader.intactRecord(scope, offer.parent, signal);
    // The replicas may have rejected the release that a withdrawal restores too, so the trial goes on with that one.
    let record = offer;
    while (record !== undefined && repeatedBy(record) > 0)
      record = await reader.intactRecord(scope, repeatedBy(record), signal);
    const isExempt =
      record === undefined ||
      record.parent === 0 ||
      (record.isForced ?? record.isGradual ?? record.rollbackOf) !== undefined;
    const verdict = isExempt
      ? 'over'
      : trial.step(
          scope,
          { record: record!, offer: offer! },
          await subscribers.fleet(scope, signal),
          clock.wallClockMs(),
        );
    this.#trials.set(judge, verdict === 'over' ? undefined : trial);
    if (typeof verdict === 'string') return verdict === 'open';
    const reason = `release ${record!.release} was rejected by all replicas, such as ${verdict.rejectedBy}`;
    try {
      await store.emergencyRollback(scope, record!.parent, reason, {
        author: CONTROLLER,
        expectedRelease,
        force: true,
        signal,
      });
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      logger('warn', 'failed to withdraw a rejected release', { scope: describeScope(scope), error: error.name });
      this.#trials.set(judge, undefined);
    }
    return true;
  }

  async #observe(scope: Scope, from: CurrentZnode, judge: WatchJudge, signal: AbortSignal): Promise<void> {
    const { clock, logger, reader, rollouts, subscribers } = this.#parts;
    const { inline, stable, watch } = from.current;
    const times = { nowMs: clock.nowMs(), wallClockMs: clock.wallClockMs() };
    if (!judge.isDue(watch!, times)) return;
    const { endings, fleet } = await subscribers.census(scope, signal);
    const { changes } = await reader.record(scope, stable, inline, signal);
    const groups = groupsOf(fleet, await readAudience(this.#parts, { scope, fleet, changes }, signal));
    const next = judge.step(watch!, { groups, endings, ...times });
    if (JSON.stringify(next) === JSON.stringify(watch)) return;
    const isStored = await rollouts.storeWatch(scope, from, next, { endsMark: next.status === 'passed', signal });
    if (isStored && next.status === 'suspected')
      logger('warn', 'suspected a release', {
        scope: describeScope(scope),
        release: next.release,
        reason: next.reason,
      });
  }

  /** The rollback skips approvals and strategies, as one in an emergency does, because its release has consented to it. */
  async #rollBack(scope: Scope, from: CurrentZnode, watch: ReleaseWatch, signal: AbortSignal): Promise<void> {
    const { rollouts, store } = this.#parts;
    const { base, reason, release } = watch;
    try {
      const options = { author: CONTROLLER, expectedRelease: release, force: true, signal };
      await store.emergencyRollback(scope, base, `after release ${release}, ${reason!}`, options);
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      // The error's text may quote a value, and every subscriber can read the watch.
      await rollouts.storeWatch(scope, from, { ...watch, rollbackError: error.name }, { endsMark: false, signal });
    }
  }
}

/** Returns the earlier release whose documents a withdrawal or a release without changes repeats, or 0. */
function repeatedBy({ author, changes, parent, rollbackOf }: ReleaseRecord): number {
  if (rollbackOf !== undefined) return author === CONTROLLER ? rollbackOf : 0;
  return changes.length === 0 ? parent : 0;
}
