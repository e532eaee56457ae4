import { reservationIn } from '../database/replica-state.js';
import { answerOf } from '../decision/eligibility.js';
import type { GroupRecord } from '../decision/group-state.js';
import type { ReplicaContext } from './replica-context.js';

/**
 * Keeps a standby replicating although the group has no active, because detaching would end the commits of a primary that still runs.
 * Waiting is always safe, because a standby takes part in a failover only after it has detached.
 */
export class DetachDelay {
  readonly #context: ReplicaContext;
  /** Why the standby stays with the primary, as of the last call of `isDelayed`, once the wait for the primary's candidate is over. */
  keepsPrimary: string | undefined;
  keptToken: number | undefined;
  /** When this standby last regained its view of the group. The value is absent while the standby has no view. */
  #sightedAtMs: number | undefined;
  #reserved: { readonly token: number; readonly sinceMs: number } | undefined;

  constructor(context: ReplicaContext) {
    this.#context = context;
  }

  /** Call this method after each change of the group. */
  note(): void {
    const { nowMs, view, znode } = this.#context;
    this.#sightedAtMs = !view.isStale && znode.isOwn ? (this.#sightedAtMs ?? nowMs) : undefined;
    this.keepsPrimary = undefined;
  }

  isDelayed(record: GroupRecord, { isPromising, isReplicating }: LinkToPrimary): boolean {
    const { nowMs, sessionTimeoutMs, settings, view } = this.#context;
    const { candidates, request } = view.state;
    const { lastActive, replication } = record;
    this.keepsPrimary = undefined;
    if (lastActive === undefined || lastActive.id === settings.id || replication === undefined) return false;
    const former = candidates.find(({ id }) => id === lastActive.id);
    // A candidate reports its final position only after it has demoted its database.
    if (replication.demoted !== undefined || (former && answerOf(former, record)) !== undefined) return false;
    const reservation = reservationIn(replication);
    if (reservation !== undefined) {
      if (reservation.durationMs === undefined) return request?.isForced !== true;
      if (this.#reserved?.token !== lastActive.token) this.#reserved = { token: lastActive.token, sinceMs: nowMs };
      if (nowMs < this.#reserved.sinceMs + reservation.durationMs) return true;
    }
    const isAttached = replication.mayOutlastGrant === true && isReplicating;
    // After an outage, the primary may reach the ensemble later than this standby. In failsafe mode, the promises give it that time.
    const mayClaim =
      former?.replication?.isHeldOver === true || nowMs < (this.#sightedAtMs ?? nowMs) + sessionTimeoutMs;
    if (isAttached && replication.isFailsafe !== true && mayClaim) return true;
    const isRunning = isAttached || (replication.isFailsafe === true && isPromising);
    if (!isRunning || request?.isForced === true || lastActive.end !== undefined) return false;
    const decision = this.#context.decideStop('no-grant');
    if (decision.kind === 'keep') [this.keepsPrimary, this.keptToken] = [decision.reason, lastActive.token];
    return decision.kind === 'keep';
  }
}

/** The signs by which a standby knows that its primary still runs. */
interface LinkToPrimary {
  readonly isReplicating: boolean;
  /** Whether the primary holds a failsafe promise of this standby. */
  readonly isPromising: boolean;
}
