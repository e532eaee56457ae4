import type { Client } from '@corral/client';
import { describeError } from '@corral/primitives';
import { pause, withDeadline } from '@corral/timing';
import type { CandidateZnode } from '../candidate/candidate-znode.js';
import type { Condition, Inspection, Lifecycle, Peer } from '../database/lifecycle.js';
import type { ReportedPosition } from '../database/position.js';
import {
  NO_REPLICATION,
  type ReplicaReport,
  type ReplicationRecord,
  type ReplicaTraits,
} from '../database/replica-state.js';
import { decideStop, type PrimaryTrouble, type StopDecision } from '../decision/decide-stop.js';
import { activeIn } from '../decision/group-state.js';
import type { GroupView } from '../group/group-view.js';
import type { CandidateSettings, ReplicationSettings } from '../options.js';

export type ReplicaProgress = Omit<ReplicaReport, keyof ReplicaTraits>;

/** A step that takes this part of the inspection timeout is reported as slow, well before a primary that hangs too would step down. */
const SLOW_SHARE = 0.3;

/** Shared by the primary's and the standby's side of a candidate with a life cycle. */
export class ReplicaContext {
  readonly lifecycle: Lifecycle;

  constructor(
    readonly client: Client,
    readonly view: GroupView,
    readonly znode: CandidateZnode,
    readonly settings: CandidateSettings & { readonly group: string },
    readonly replication: ReplicationSettings,
  ) {
    this.lifecycle = replication.lifecycle;
  }

  #sessionTimeoutMs = 0;
  #progress: ReplicaProgress = { role: 'starting' };
  #lastWrite: ReportedPosition | undefined;

  /** The session timeout that was granted last. It is remembered, because the client reports 0 between sessions. */
  get sessionTimeoutMs(): number {
    return (this.#sessionTimeoutMs = this.client.sessionTimeoutMs || this.#sessionTimeoutMs);
  }

  get inspectTimeoutMs(): number {
    return this.replication.inspectTimeoutMs ?? this.sessionTimeoutMs;
  }

  get nowMs(): number {
    return this.client.lifetime.timers.nowMs();
  }

  pause(delayMs: number, signal: AbortSignal): Promise<void> {
    return pause(this.client.lifetime.timers, delayMs, signal);
  }

  /** Runs `step` every `intervalMs()` until the signal aborts. A failed step is left to the next round. */
  async repeat(intervalMs: () => number, signal: AbortSignal, step: () => Promise<void>): Promise<void> {
    while (!signal.aborted) {
      await step().catch(() => undefined);
      await this.pause(intervalMs(), signal).catch(() => undefined);
    }
  }

  inspect(role: 'primary' | 'standby', signal: AbortSignal): Promise<Inspection> {
    const timeoutMs = this.inspectTimeoutMs;
    const late = (): Error => new UnresponsiveError(`the database did not answer within ${timeoutMs} ms`);
    const { timers } = this.client.lifetime;
    return withDeadline({ signal, timeoutMs, timers, late }, (limit) => this.lifecycle.inspect?.(role, limit) ?? {});
  }

  /** The group's record of its replication, if it has one. */
  get recorded(): ReplicationRecord | undefined {
    const { record } = this.view.state;
    return record === 'damaged' ? undefined : record.replication;
  }

  /** Whether this candidate is to leave its database to an operator. */
  get isInMaintenance(): boolean {
    return this.view.state.maintenance !== undefined && this.replication.traits.abilities?.canWatch === true;
  }

  /** Makes the life cycle examine and repair the database. A database that cannot be examined is not ready. */
  async maintain(role: 'primary' | 'standby', signal: AbortSignal): Promise<Condition> {
    const { state } = this.view;
    const active = state.candidates.find(({ id }) => id === activeIn(state)?.id);
    const activeNotes = role === 'standby' ? active?.replication?.condition?.notes : undefined;
    const duty = { role, peers: this.#peers, activeNotes };
    try {
      return await this.bounded(
        this.inspectTimeoutMs,
        signal,
        async (limit) => (await this.lifecycle.maintain?.(duty, limit)) ?? {},
      );
    } catch (error) {
      signal.throwIfAborted();
      return { unready: `failed to examine its database: ${describeError(error)}` };
    }
  }

  get #peers(): Peer[] {
    const { candidates } = this.view.state;
    const ids = new Set([...candidates, ...(this.recorded ?? NO_REPLICATION).members].map(({ id }) => id));
    ids.delete(this.settings.id);
    return [...ids].map((id) => {
      const { address, replication } = candidates.find((candidate) => candidate.id === id) ?? {};
      const isServing = replication?.role === 'primary' || replication?.role === 'standby';
      const isReady = replication?.condition !== undefined && replication.condition.unready === undefined;
      return { id, address, isServing, isReady };
    });
  }

  /** Runs a step with a time limit. Unlike `withDeadline`, it waits for the step to end, so that no two overlap. */
  async bounded<T>(timeoutMs: number, signal: AbortSignal, step: (signal: AbortSignal) => Promise<T>): Promise<T> {
    let running: Promise<T> | undefined;
    const { timers } = this.client.lifetime;
    try {
      return await withDeadline({ signal, timeoutMs, timers }, (limit) => (running = step(limit)));
    } finally {
      await running?.catch(() => undefined);
    }
  }

  decideStop(trouble: PrimaryTrouble, slowIds?: readonly string[]): StopDecision {
    const { isStale, state: group } = this.view;
    const { policy, wallClockMs } = this.settings;
    return decideStop(trouble, { group, isStale, policy, slowIds, nowMs: wallClockMs() });
  }

  /** Runs a step of a standby, and tells the group if it hangs. A primary that hangs at the same time then knows that the cause is shared. */
  reportingSlowness<T>(step: Promise<T>): Promise<T> {
    const { timers } = this.client.lifetime;
    const report = (): void => this.report({ ...this.#progress, isSlow: true });
    const timer = timers.setTimeout(report, SLOW_SHARE * this.inspectTimeoutMs);
    return step.finally(() => timers.clearTimeout(timer));
  }

  report(progress: ReplicaProgress): void {
    this.#progress = progress;
    this.znode.update({ replication: { ...progress, lastWrite: this.#lastWrite, ...this.replication.traits } });
  }

  /** Adds the last write of a failed primary to every report, or removes it. */
  reportLastWrite(position: ReportedPosition | undefined): void {
    this.#lastWrite = position;
    this.report(this.#progress);
  }

  log(level: 'info' | 'warn' | 'error', message: string, fields: Record<string, string | number | undefined>): void {
    this.settings.logger(level, message, { group: this.settings.group, id: this.settings.id, ...fields });
  }
}

export class UnresponsiveError extends Error {
  override readonly name = 'UnresponsiveError';
}

/** A position that changes all the time is written to the ensemble only this often. */
export const REPORT_INTERVAL_MS = 1000;
