import type { Fence } from '@corral/client';
import type { Standbys } from '../database/lifecycle.js';
import { comparePositions, reported, type ReportedPosition } from '../database/position.js';
import {
  type Membership,
  type ReplicationRecord,
  type Rival,
  standbysOf,
  withKnownMembers,
} from '../database/replica-state.js';
import type { GroupRecord } from '../decision/group-state.js';
import { COMMITS_HELD, rivalWithout, whyCommitsAreHeld } from '../decision/rival.js';
import { LossFloor } from './loss-floor.js';
import {
  haveReached,
  isAttached,
  isSameMembership,
  memberOf,
  type Primary,
  wantedMembership,
  widened,
} from './membership.js';
import type { ReplicaContext } from './replica-context.js';

/**
 * Admits and drops the standbys of a primary. A standby is recorded before the database may count it. It leaves the record only after the database has
 * stopped counting it, and the others have every write that it may have acknowledged.
 */
export class MemberKeeper {
  readonly #context: ReplicaContext;
  readonly #primary: Primary;
  readonly #lossFloor: LossFloor | undefined;
  readonly #absentSinceMs = new Map<string, number>();
  #applied: { readonly membership: Membership; barrier?: ReportedPosition } | undefined;
  #possible: Membership;
  #alone: LonePrimary | undefined;
  /** Whether the database was told to hold its commits. A rival is recorded before the promotion, so this happens at most once. */
  #isHolding = false;
  /**
   * The number of standbys that a commit requires. It is below the configured count only on an adopted primary, whose commits must not wait
   * for standbys that have not joined yet. It never decreases.
   */
  #synchronousCount: number;
  /** Called when `possible` has grown, before the record does. */
  onWidened: (() => void) | undefined;

  constructor(context: ReplicaContext, primary: Primary, recorded: Membership, isAdopted: boolean) {
    this.#synchronousCount = Math.min(primary.synchronousCount, isAdopted ? recorded.synchronousCount : Infinity);
    this.#context = context;
    this.#primary = primary;
    this.#possible = recorded;
    const { lossMsMax } = context.lifecycle;
    this.#lossFloor = lossMsMax === undefined ? undefined : new LossFloor(lossMsMax);
  }

  /** All members that the record may list, and the lowest count that it may have. Both hold even if the outcome of a write is unknown. */
  get possible(): Membership {
    return this.#possible;
  }

  /** Takes the end of the primary's last write, after each inspection. */
  noteWritten(written: ReportedPosition | undefined): void {
    this.#lossFloor?.note(written, this.#context.nowMs);
  }

  /** Takes the next step, if there is one. `withoutStandbysMs` is how long commits have waited for standbys without progress. */
  async step(fence: Fence, withoutStandbysMs: number, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { view } = context;
    const { candidates, record } = view.state;
    if (view.isStale || record === 'damaged' || record.lastActive?.token !== fence.token) return;
    const recorded = record.replication;
    if (recorded === undefined) return;
    // The floor comes before a rival, because such a database cannot hold its commits.
    const raised = this.#lossFloor?.raise(recorded, candidates);
    if (raised !== undefined) {
      const isWritten = await view.writeRecord({ ...record, replication: raised }, { fence, signal });
      await view.refresh({ signal });
      // A write that has lost a race is repeated by the next step.
      if (!isWritten) return;
      return this.step(fence, withoutStandbysMs, signal);
    }
    if (recorded.rival !== undefined)
      return this.#awaitEndOf(recorded.rival, { ...record, replication: recorded }, fence, signal);
    const write = async (membership: Membership): Promise<void> => {
      this.#possible = widened(this.#possible, membership);
      this.onWidened?.();
      const replication = withKnownMembers(
        { ...recorded, ...membership },
        membership.members.map(({ id }) => id),
      );
      const isWritten = await view.writeRecord({ ...record, replication }, { fence, signal });
      if (isWritten) this.#possible = membership;
      await view.refresh({ signal });
    };
    const { id: activeId, timeline } = this.#primary;
    const { continueAloneAfterMs, traits } = context.replication;
    if (continueAloneAfterMs !== undefined && recorded.synchronousCount === 0 && recorded.members.length === 1) {
      this.#applied = undefined;
      this.#synchronousCount = this.#primary.synchronousCount;
      const protectedAgain = await (this.#alone ??= new LonePrimary(context, this.#primary)).step(recorded, signal);
      return protectedAgain && write(protectedAgain);
    }
    this.#alone = undefined;
    if (withoutStandbysMs >= (continueAloneAfterMs ?? Infinity)) {
      // The standbys leave the record first, so that none is promoted once the database has acknowledged a write without them.
      context.log('warn', 'continuing without a standby: writes are unprotected', {});
      return write({ synchronousCount: 0, members: [memberOf(activeId, traits)] });
    }
    const streaming = candidates.filter(
      ({ replication }) =>
        replication?.role === 'standby' && replication.joined === timeline && replication.acknowledges,
    );
    this.#synchronousCount = Math.max(
      this.#synchronousCount,
      Math.min(streaming.length, this.#primary.synchronousCount),
    );
    const primary = { ...this.#primary, synchronousCount: this.#synchronousCount };
    const wanted = wantedMembership(recorded, candidates, this.#gone(recorded), primary);
    const wide = widened(recorded, wanted);
    if (!isSameMembership(wide, recorded)) return write(wide);
    const standbys = standbysOf(wanted, this.#primary.id);
    if (this.#applied === undefined || !isSameMembership(this.#applied.membership, wanted)) {
      this.#applied = undefined;
      await context.lifecycle.setStandbys?.(standbys, signal);
      this.#applied = { membership: wanted };
    }
    if (isSameMembership(wanted, recorded)) return;
    if (this.#applied.barrier === undefined) {
      const { position } = await context.inspect('primary', signal);
      this.#applied.barrier = position && reported(position);
    }
    const { barrier } = this.#applied;
    if (standbys.synchronousCount > 0 && (barrier === undefined || !haveReached(standbys, candidates, barrier))) return;
    await write(wanted);
    context.log('info', 'changed the standbys', { standbys: standbys.acknowledging.join(',') });
  }

  /** Holds the commits, and changes no member, until the rival or enough of its standbys replicate from this primary. */
  async #awaitEndOf(
    rival: Rival,
    record: GroupRecord & { readonly replication: ReplicationRecord },
    fence: Fence,
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const { lifecycle, view } = context;
    const followers = view.state.candidates.filter(
      ({ replication }) => replication?.role === 'standby' && replication.joined === this.#primary.timeline,
    );
    if (!this.#isHolding) {
      context.log('warn', 'holding commits', { reason: whyCommitsAreHeld(rival) });
      await lifecycle.setStandbys?.(COMMITS_HELD, signal);
      this.#isHolding = true;
    }
    const remaining = rivalWithout(
      rival,
      followers.map(({ id }) => id),
    );
    if (remaining?.standbys.length === rival.standbys.length) return;
    await view.writeRecord({ ...record, replication: { ...record.replication, rival: remaining } }, { fence, signal });
    await view.refresh({ signal });
  }

  #gone({ members }: Membership): Set<string> {
    const { nowMs, replication, view } = this.#context;
    const attached = view.state.candidates.filter((candidate) => isAttached(candidate, this.#primary.timeline));
    const present = new Set([this.#primary.id, ...attached.map(({ id }) => id)]);
    const since = new Map(this.#absentSinceMs);
    this.#absentSinceMs.clear();
    for (const { id } of members) if (!present.has(id)) this.#absentSinceMs.set(id, since.get(id) ?? nowMs);
    const gone = [...this.#absentSinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= replication.dropAfterMs);
    return new Set(gone.map(([id]) => id));
  }
}

/** A standby is close once it reaches a position that the primary had at most this long ago. Reports are up to a second old. */
const CLOSE_MS = 3000;

/**
 * Leads a primary that continues alone back to synchronous replication. The order is the opposite of an ordinary admission: the record names only the
 * primary, so no standby can be promoted, until the database waits for a standby again and that standby has everything that was written without it.
 */
class LonePrimary {
  readonly #context: ReplicaContext;
  readonly #primary: Primary;
  /** The standbys that were last applied to the database, as JSON. */
  #applied: string | undefined;
  /**
   * The position that a standby must reach to count as close. Commits wait for a standby only once it is close, because they would
   * otherwise stop while it catches up.
   */
  #target: { readonly position: ReportedPosition | undefined; readonly atMs: number } | undefined;
  /** The trial is set while commits wait for these standbys. Every write that was acknowledged without them lies before the barrier. */
  #trial: { readonly membership: Membership; sinceMs: number; barrier?: ReportedPosition } | undefined;

  constructor(context: ReplicaContext, primary: Primary) {
    this.#context = context;
    this.#primary = primary;
  }

  /** Takes the next step. Resolves with the membership to record once the writes are protected again. */
  async step(recorded: Membership, signal: AbortSignal): Promise<Membership | undefined> {
    const { nowMs, replication, view } = this.#context;
    const { candidates } = view.state;
    const trial = this.#trial;
    if (trial !== undefined && nowMs - trial.sinceMs < CLOSE_MS + (replication.continueAloneAfterMs ?? 0)) {
      const standbys = standbysOf(trial.membership, this.#primary.id);
      await this.#apply(standbys, signal);
      // A database may take long to put the change into force, and that time must not count against the standby.
      if (trial.barrier === undefined) trial.sinceMs = this.#context.nowMs;
      trial.barrier ??= await this.#position(signal);
      return trial.barrier && haveReached(standbys, candidates, trial.barrier) ? trial.membership : undefined;
    }
    // A standby that has failed during the trial is given up only while the record is known to be without it.
    if (trial !== undefined) await view.refresh({ signal });
    if (this.#context.recorded?.synchronousCount !== 0) return undefined;
    this.#trial = undefined;
    const attached = candidates.filter((candidate) => isAttached(candidate, this.#primary.timeline));
    const membership = wantedMembership(recorded, attached, new Set(), this.#primary);
    const standbys = standbysOf(membership, this.#primary.id);
    await this.#apply({ ...standbys, synchronousCount: 0, isAlone: true }, signal);
    if (this.#target === undefined || nowMs - this.#target.atMs > CLOSE_MS)
      this.#target = { position: await this.#position(signal), atMs: nowMs };
    const { position } = this.#target;
    const isClose = attached.some(
      ({ id, replication: report }) =>
        standbys.acknowledging.includes(id) &&
        report?.role === 'standby' &&
        comparePositions(report.position, position) >= 0,
    );
    if (isClose) this.#trial = { membership, sinceMs: nowMs };
    return undefined;
  }

  async #position(signal: AbortSignal): Promise<ReportedPosition | undefined> {
    const { position } = await this.#context.inspect('primary', signal);
    return position && reported(position);
  }

  async #apply(standbys: Standbys, signal: AbortSignal): Promise<void> {
    if (this.#applied === JSON.stringify(standbys)) return;
    this.#applied = undefined;
    await this.#context.lifecycle.setStandbys?.(standbys, signal);
    this.#applied = JSON.stringify(standbys);
  }
}
