import type { Fence } from '@corral/client';
import {
  haveReached,
  isAttached,
  isSameMembership,
  type Primary,
  standbysOf,
  wantedMembership,
  widened,
} from './membership.js';
import { reported, type ReportedPosition } from './position.js';
import type { ReplicaContext } from './replica-context.js';
import { knowing, type Member, type Membership } from './replica-state.js';

/**
 * Admits and drops the standbys of a primary. A standby is recorded before the database may count it. It leaves the record only after the database has
 * stopped counting it, and the others have every write that it may have acknowledged.
 */
export class MemberKeeper {
  readonly #context: ReplicaContext;
  readonly #primary: Primary;
  readonly #absentSinceMs = new Map<string, number>();
  #applied: { readonly membership: Membership; barrier?: ReportedPosition } | undefined;
  #possible: Membership;
  /** Below the configured count only on an adopted primary, whose commits must not wait for standbys that have not joined yet. It never falls. */
  #synchronousCount: number;

  constructor(context: ReplicaContext, primary: Primary, recorded: Membership, isAdopted: boolean) {
    this.#synchronousCount = isAdopted ? 0 : primary.synchronousCount;
    this.#context = context;
    this.#primary = primary;
    this.#possible = recorded;
  }

  /** Everyone who may be in the record, even if the outcome of a write is unknown. */
  get possibleMembers(): readonly Member[] {
    return this.#possible.members;
  }

  /** Takes the next step, if there is one. */
  async step(fence: Fence, signal: AbortSignal): Promise<void> {
    const context = this.#context;
    const { view } = context;
    const { candidates, record } = view.state;
    if (view.isStale || record === 'damaged' || record.lastActive?.token !== fence.token) return;
    const recorded = record.replication;
    if (recorded === undefined) return;
    const write = async (membership: Membership): Promise<void> => {
      this.#possible = widened(this.#possible, membership);
      const replication = knowing(
        { ...recorded, ...membership },
        membership.members.map(({ id }) => id),
      );
      const isWritten = await view.writeRecord({ ...record, replication }, { fence, signal });
      if (isWritten) this.#possible = membership;
      await view.refresh({ signal });
    };
    const { timeline } = this.#primary;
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
