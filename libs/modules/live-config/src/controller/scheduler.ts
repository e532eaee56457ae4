import { describeError, type Logger } from '@corral/primitives';
import { inBatches } from '@corral/timing';
import type { Rights } from '../plan/rights.js';
import { schedulerElectionPath } from '../records/paths.js';
import { LATE_MS_MAX, type StoredCaller, type Timing, utcText } from '../records/scheduled-change.js';
import type { ConfigStore } from '../store/config-store.js';
import { Publisher, UNANSWERED } from '../store/publishing/publisher.js';
import { recordRolloutOutcome } from '../store/schedule/rollout-outcome.js';
import { dismissed } from '../store/schedule/schedule.js';
import { findConflict, findUnreadableSecret } from '../store/schedule/timed-keys.js';
import { ended, type IndexEntry, type TimedProposal } from '../store/schedule/timed-proposals.js';
import { TimedPublisher } from '../store/schedule/timed-publisher.js';
import type { StoreParts } from '../store/store-parts.js';
import { ConflictError, InvalidInputError, LiveConfigError } from '../values/errors.js';
import { describeScope, type Scope } from '../values/names.js';
import { JobRounds } from './job-rounds.js';

const INTERVAL_MS = 1000;
/** How often a change that is not due is compared with the new releases of its scope, so that a conflict is reported ahead of its time. */
const REVIEW_EVERY_MS = 30_000;
const RETRY_MS = 5000;
const FAILURE_REPORTED_MS = 86_400_000;
const REASON_LENGTH_MAX = 1000;

export interface SchedulerOptions {
  /** Returns what the author of a change may do now. @throws ForbiddenError if that caller may no longer change the scope */
  readonly rightsOf: (caller: StoredCaller | undefined, scope: Scope) => Promise<Rights>;
  /** Tells whether the wall clock can be trusted. While it cannot, nothing is due. */
  readonly isClockConfirmed: () => Promise<boolean>;
  readonly logger: Logger;
}

/**
 * Releases the changes that are due. Every platform runs a scheduler, and the elected one acts. It has an election of its own, because a
 * release waits for its preflight, which must not hold up the rollouts.
 */
export class Scheduler {
  readonly #in: StoreParts;
  readonly #options: SchedulerOptions;
  readonly #rounds: JobRounds;
  /** When each entry was last looked at, and what has kept it from being released. */
  #visits = new Map<string, { readonly atMs: number; readonly wasDue: boolean; readonly obstacle?: string }>();
  #failedCount = 0;

  constructor(store: ConfigStore, options: SchedulerOptions) {
    this.#in = store.parts;
    this.#options = options;
    const { client, clock, reader } = this.#in;
    this.#rounds = new JobRounds(client, {
      election: schedulerElectionPath(reader.root),
      id: client.lifetime.host.newId(),
      intervalMs: INTERVAL_MS,
      clock,
      round: (signal) => this.#round(signal),
      onFailed: (error) => options.logger('warn', 'failed to read the schedule, will retry', { error: String(error) }),
    });
  }

  /** The failures that are not dismissed. Only the scheduler that acts counts them. */
  get failedCount(): number {
    return this.#rounds.isActive ? this.#failedCount : 0;
  }

  start(): void {
    this.#rounds.start();
  }

  stop(): Promise<void> {
    return this.#rounds.stop();
  }

  async #round(signal: AbortSignal): Promise<void> {
    const entries = await this.#in.timed.entries(signal);
    this.#failedCount = entries.filter(({ status }) => status === 'failed').length;
    const names = new Set(entries.map(({ name }) => name));
    this.#visits = new Map([...this.#visits].filter(([name]) => names.has(name)));
    const byScope = new Map<string, IndexEntry[]>();
    for (const entry of entries) {
      const scope = describeScope(entry.scope);
      byScope.set(scope, [...(byScope.get(scope) ?? []), entry]);
    }
    await inBatches([...byScope.values()], (own) => this.#visitInOrder(own, signal));
    // Most clusters have nothing scheduled most of the time, and must not pay for a read each second.
    if (entries.length === 0) await this.#in.timed.awaitEntry(signal);
  }

  /** A change does not overtake an earlier one of its scope, because that would then overwrite it. */
  async #visitInOrder(entries: readonly IndexEntry[], signal: AbortSignal): Promise<void> {
    const { clock } = this.#in;
    for (const entry of entries) {
      const isDue = entry.status === 'scheduled' && entry.atMs <= clock.wallClockMs();
      const last = this.#visits.get(entry.name);
      const pauseMs = isDue || entry.status === 'released' ? RETRY_MS : REVIEW_EVERY_MS;
      const isResting = last?.wasDue === isDue && clock.nowMs() < last.atMs + pauseMs;
      if (isResting && isDue) return;
      if (isResting) continue;
      const obstacle = await this.#visit(entry, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        this.#options.logger('warn', 'failed to handle scheduled change', {
          id: entry.id,
          cause: describeError(error),
        });
        return 'the ensemble did not answer';
      });
      this.#visits.set(entry.name, { atMs: clock.nowMs(), wasDue: isDue, obstacle });
      if (isDue && obstacle !== undefined) return;
    }
  }

  /** Takes the next step of one change. Returns what keeps it from being released, if it is due and must be tried again. */
  async #visit(entry: IndexEntry, signal: AbortSignal): Promise<string | undefined> {
    const { clock, timed } = this.#in;
    const proposal = await timed.behind(entry, signal);
    if (proposal === undefined) return void (await timed.dropIfOrphaned(entry, signal));
    const { timing } = proposal;
    if (timing.status === 'released') return void (await recordRolloutOutcome(proposal, this.#in, signal));
    const nowMs = clock.wallClockMs();
    if (timing.status === 'failed') {
      if (nowMs > entry.atMs + FAILURE_REPORTED_MS) await timed.update(proposal, dismissed(proposal), signal);
      return undefined;
    }
    const hasTimeCome = timing.atMs !== undefined && timing.atMs <= nowMs;
    if (hasTimeCome && !(await this.#options.isClockConfirmed())) return "the platform's clock was not confirmed";
    if (isTooLate(timing, nowMs)) {
      const obstacle = timing.status === 'pending' ? 'nobody has approved it' : this.#visits.get(entry.name)?.obstacle;
      const reason = `it was not released in time after ${utcText(timing.atMs!)}: ${obstacle ?? 'no platform was running'}`;
      return this.#end(proposal, 'failed', reason, signal);
    }
    return this.#review(proposal, hasTimeCome && timing.status === 'scheduled', signal);
  }

  /** Compares a waiting change with the releases of its scope, and releases it if it is due. Returns what `#visit` returns. */
  async #review(proposal: TimedProposal, isDue: boolean, signal: AbortSignal): Promise<string | undefined> {
    const { keys, reader, timed } = this.#in;
    const { approval, timing } = proposal;
    const { scope } = approval;
    const { removal, rollout, stable } = (await reader.current(scope, signal)).current;
    const current = stable?.release ?? 0;
    if (removal !== undefined && timing.checkedRelease > 0)
      return this.#end(proposal, timing.reverts ? 'replaced' : 'failed', 'the configuration was removed', signal);
    const context = { scope, keys, reader, signal };
    const conflict = await findConflict(timing, current, context);
    const unreadable = conflict !== undefined || isDue ? await findUnreadableSecret(timing, context) : undefined;
    if (unreadable !== undefined) return this.#end(proposal, 'failed', unreadable, signal);
    if (conflict !== undefined) {
      const isTakenOver = timing.reverts !== undefined && conflict.isComplete;
      return this.#end(proposal, isTakenOver ? 'replaced' : 'failed', conflict.reason, signal);
    }
    if (isDue && rollout !== undefined) return `release ${rollout.candidate.release} was being rolled out`;
    if (isDue) return this.#release(proposal, current, signal);
    if (current > timing.checkedRelease)
      await timed.update(proposal, { ...proposal, timing: { ...timing, checkedRelease: current } }, signal);
    await timed.reseal(proposal, signal);
    return undefined;
  }

  async #release(proposal: TimedProposal, current: number, signal: AbortSignal): Promise<string | undefined> {
    const { approval, timing } = proposal;
    const { id, scope } = approval;
    for (const earlier of await this.#in.timed.rollingOutIn(scope, signal))
      if (await recordRolloutOutcome(earlier, this.#in, signal)) return 'an earlier change had failed its rollout';
    try {
      // A temporary change ends although its author has lost the right to make it.
      const rights = timing.reverts === undefined ? await this.#options.rightsOf(timing.caller, scope) : undefined;
      const parts = { ...this.#in, rights };
      const { release } = await new TimedPublisher(parts, new Publisher(parts)).releaseDue(proposal, current, signal);
      this.#options.logger('info', 'released scheduled change', {
        id,
        scope: describeScope(scope),
        release: release.release,
      });
      return undefined;
    } catch (error) {
      if (!(error instanceof LiveConfigError)) throw error;
      // A rollout ends, another release has only come first, and replicas that are silent answer again or are lost.
      const passesByItself =
        error instanceof ConflictError || (error instanceof InvalidInputError && error.field === UNANSWERED);
      return passesByItself ? error.message : this.#end(proposal, 'failed', error.message, signal);
    }
  }

  async #end(
    proposal: TimedProposal,
    status: 'failed' | 'replaced',
    reason: string,
    signal: AbortSignal,
  ): Promise<undefined> {
    const { clock, timed } = this.#in;
    const outcome = { atMs: clock.wallClockMs(), reason: reason.slice(0, REASON_LENGTH_MAX) };
    if (!(await timed.update(proposal, ended(proposal, status, outcome), signal))) return undefined;
    const { id, scope } = proposal.approval;
    // The reason may quote a value, so the log has only the id.
    const level = status === 'failed' ? 'warn' : 'info';
    this.#options.logger(level, 'dropped scheduled change', { id, scope: describeScope(scope), status });
    return undefined;
  }
}

/** A temporary change is also too late when its end has come. */
function isTooLate({ atMs, forMs = Infinity, reverts }: Timing, nowMs: number): boolean {
  return reverts === undefined && atMs !== undefined && nowMs > atMs + Math.min(LATE_MS_MAX, forMs);
}
