import type { Logger } from '@corral/primitives';
import type { HostClock } from '@corral/timing';
import { changesBetween } from '../plan/draft.js';
import { CONTROLLER } from '../plan/supplies.js';
import type { ReleaseRecord } from '../records/record.js';
import { basesOf, isAlerting } from '../records/release-watch.js';
import { type Fleet, groupsOf } from '../rollout/groups.js';
import { levelOf } from '../rollout/trials.js';
import { WatchJudge } from '../rollout/watch/watch-judge.js';
import type { ConfigStore } from '../store/config-store.js';
import type { Rollouts } from '../store/publishing/rollouts.js';
import { answerOf, releaseOf } from '../store/subscribers/acknowledgement.js';
import type { Subscribers } from '../store/subscribers/subscribers.js';
import { LiveConfigError } from '../values/errors.js';
import { describeScope, type Scope } from '../values/names.js';
import { type AudienceSources, readAudience } from '../znodes/read-audience.js';
import type { CurrentZnode } from '../znodes/scope-reader.js';

export interface WatcherParts extends AudienceSources {
  readonly store: Pick<ConfigStore, 'emergencyRollback'>;
  readonly rollouts: Rollouts;
  readonly subscribers: Subscribers;
  readonly clock: HostClock;
  readonly logger: Logger;
}

/** The part of the controller that watches releases, and rolls back those that all replicas reject, or that an experiment has shown to be bad. */
export class ReleaseWatcher {
  /** The scopes whose release in force has recently become a suspect, as of the last round. */
  suspects: readonly Scope[] = [];
  readonly #parts: WatcherParts;
  #judges = new Map<string, WatchJudge>();
  /** The trial of each judge's release, until it is over. */
  readonly #trials = new WeakMap<WatchJudge, RejectionTrial>();

  constructor(parts: WatcherParts) {
    this.#parts = parts;
  }

  /** `marked` are the scopes in the index of rollouts. The watch of one that has a rollout waits for its end. */
  async round(marked: readonly (readonly [Scope, CurrentZnode])[], signal: AbortSignal): Promise<void> {
    const { clock, rollouts } = this.#parts;
    const [known, suspects] = [this.#judges, [] as Scope[]];
    // A release that inherits a watch keeps its judge, which knows the past.
    const keyOf = (scope: Scope, { current: { watch } }: CurrentZnode): string =>
      `${describeScope(scope)}:${watch && basesOf(watch).at(-1)}`;
    this.#judges = new Map(
      marked.map(([scope, from]) => [
        keyOf(scope, from),
        known.get(keyOf(scope, from)) ?? new WatchJudge(levelOf(scope)),
      ]),
    );
    for (const [scope, from] of marked.filter(([, { current }]) => current.rollout === undefined)) {
      const { lastRelease, watch } = from.current;
      const judge = this.#judges.get(keyOf(scope, from))!;
      if (judge.noteRelease(lastRelease)) this.#trials.set(judge, new RejectionTrial());
      const isOnTrial = await this.#try(scope, from, judge, signal);
      const isSuspect = watch !== undefined && isAlerting(watch, clock.wallClockMs());
      if (watch?.restores !== undefined && watch.rollbackError === undefined) {
        const reason = [`after release ${watch.release}, ${watch.reason!}`, watch.result].filter(Boolean).join('; ');
        const rollbackError = await this.#rollBack(scope, watch.release, watch.restores, reason, signal);
        const failed = { ...watch, goingBack: undefined, rollbackError };
        if (rollbackError) await rollouts.storeWatch(scope, from, failed, { endsMark: false, signal });
      } else if (isSuspect) suspects.push(scope);
      if (watch?.status === 'watching') await this.#observe(scope, from, judge, signal);
      else if (lastRelease > 0 && !isOnTrial && !isSuspect) await rollouts.unmark(scope, from, signal);
    }
    this.suspects = suspects;
  }

  /** A controller that is elected again has missed some time. */
  forget(): void {
    this.#judges.clear();
  }

  /** Withdraws the release in force if all replicas of an application reject it. Returns whether that may still happen. */
  async #try(scope: Scope, { current }: CurrentZnode, judge: WatchJudge, signal: AbortSignal): Promise<boolean> {
    const { clock, reader, subscribers } = this.#parts;
    const trial = this.#trials.get(judge);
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
    const fleet = isExempt ? undefined : await subscribers.fleet(scope, signal);
    const verdict = fleet ? trial.step(scope, { record: record!, offer: offer! }, fleet, clock.wallClockMs()) : 'over';
    if (verdict === 'over') this.#trials.delete(judge);
    if (typeof verdict === 'string') return verdict === 'open';
    const reason = `release ${record!.release} was rejected by all replicas, such as ${verdict.rejectedBy}`;
    if (await this.#rollBack(scope, expectedRelease, record!.parent, reason, signal)) this.#trials.delete(judge);
    return true;
  }

  async #observe(scope: Scope, from: CurrentZnode, judge: WatchJudge, signal: AbortSignal): Promise<void> {
    const { clock, logger, reader, rollouts, subscribers } = this.#parts;
    const watch = from.current.watch!;
    const times = { nowMs: clock.nowMs(), wallClockMs: clock.wallClockMs() };
    if (!judge.isDue(times.nowMs)) return;
    const { endings, fleet } = await subscribers.census(scope, signal);
    const refs = await Promise.all(basesOf(watch).map((base) => reader.refOf(scope, base, signal)));
    const bases = refs.filter((ref) => ref !== undefined);
    const [present, oldest] = await Promise.all(
      [watch.release, basesOf(watch).at(-1)!].map((each) => reader.intactRecord(scope, each, signal)),
    );
    const changes = changesBetween(oldest?.documents ?? [], present?.documents ?? []);
    const groups = groupsOf(fleet, await readAudience(this.#parts, { scope, fleet, changes }, signal));
    const judged = judge.step(watch, { groups, endings, bases, ...times });
    const next = judged.reason === undefined ? judged : { suspectedAtMs: times.wallClockMs, ...judged };
    if (JSON.stringify(next) === JSON.stringify(watch)) return;
    const isStored = await rollouts.storeWatch(scope, from, next, { endsMark: false, signal });
    const { reason, release, result } = next;
    if (isStored && (reason !== watch.reason || result !== watch.result))
      logger('warn', 'suspected a release', { scope: describeScope(scope), release, reason, result });
  }

  /** Skips approvals and strategies, as in an emergency. Returns only the name of a refusal, whose text may quote a value. */
  async #rollBack(
    scope: Scope,
    from: number,
    to: number,
    reason: string,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const options = { author: CONTROLLER, expectedRelease: from, force: true, signal };
    try {
      await this.#parts.store.emergencyRollback(scope, to, reason, options);
      return undefined;
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      this.#parts.logger('warn', 'failed to roll a release back', { scope: describeScope(scope), error: error.name });
      return error.name;
    }
  }
}

/** Returns the earlier release whose documents a withdrawal or a release without changes repeats, or 0. */
function repeatedBy({ author, changes, parent, rollbackOf }: ReleaseRecord): number {
  if (rollbackOf !== undefined) return author === CONTROLLER ? rollbackOf : 0;
  return changes.length === 0 ? parent : 0;
}

// A replica may find out only by running a release that it is bad. If that release stayed current, the next restart would leave no replica
// to show a new process what else to start on. So a release is on trial until each application has a replica that runs it.

/** A replica that has not answered within this time is frozen, and must not keep the controller reading. */
const TRIAL_MS_MAX = 900_000;

type TrialVerdict = 'open' | 'over' | { readonly rejectedBy: string };

export class RejectionTrial {
  /** The first replica of each application that has rejected the release. It counts even if it has left since. */
  readonly #rejecters = new Map<string, string>();
  readonly #accepting = new Set<string>();

  /** `record` is the release that has made the last change, and `offer` is that release, or the withdrawal that has restored it. */
  step(
    scope: Scope,
    { offer, record }: Readonly<Record<'offer' | 'record', ReleaseRecord>>,
    fleet: Fleet,
    wallClockMs: number,
  ): TrialVerdict {
    const undecided = new Set<string>();
    for (const [application, replicas] of fleet) {
      for (const replica of replicas) {
        if (!record.changes.some(({ profile }) => profile === undefined || replica.profiles.includes(profile)))
          continue;
        const answer = answerOf(replica, scope, record.release);
        // A replica that has never started may reject everything, and must not lead Corral back through the whole history.
        if (offer.release !== record.release && releaseOf(scope, replica) === 0) continue;
        // A rejection of the withdrawn release says nothing about the restored one.
        if (answer === 'failed' && releaseOf(scope, replica.failed!) < offer.release) undecided.add(application);
        else if (answer === 'failed' && replica.failed!.needsRestart !== true) {
          if (!this.#rejecters.has(application)) this.#rejecters.set(application, replica.instanceId);
        } else if (answer === 'lagging') undecided.add(application);
        else this.#accepting.add(application);
      }
    }
    for (const [application, rejectedBy] of this.#rejecters)
      if (!this.#accepting.has(application) && !undecided.has(application)) return { rejectedBy };
    const isOpen = [...undecided].some((application) => !this.#accepting.has(application));
    return isOpen && wallClockMs - offer.createdAtMs < TRIAL_MS_MAX ? 'open' : 'over';
  }
}
