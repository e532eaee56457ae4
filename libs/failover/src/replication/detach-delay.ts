import { answerOf } from '../decision/eligibility.js';
import type { GroupRecord, GroupState } from '../decision/group-state.js';
import { reservationIn } from './replica-state.js';

/**
 * Decides how long a standby keeps replicating although the group has no active. Detaching would block the commits of a primary that is still running
 * and about to claim a new grant. Waiting is always safe, because a standby takes part in a failover only after it has detached.
 */
export class DetachDelay {
  /** When this standby last regained its view of the group. The value is absent while the standby has no view. */
  #sightedAtMs: number | undefined;
  #reserved: { readonly token: number; readonly sinceMs: number } | undefined;

  /** Call this method after each change of the group. `isSighted` means that the view is current and lists this candidate. */
  note(isSighted: boolean, nowMs: number): void {
    this.#sightedAtMs = isSighted ? (this.#sightedAtMs ?? nowMs) : undefined;
  }

  /** Returns the time until which the standby waits before it detaches. That time may be in the past, or infinite. */
  untilMs(group: GroupState, record: GroupRecord, own: DelayedStandby, nowMs: number): number {
    const { lastActive, replication } = record;
    if (lastActive === undefined || lastActive.id === own.id || replication === undefined) return -Infinity;
    const former = group.candidates.find(({ id }) => id === lastActive.id);
    // A candidate reports its final position only after it has demoted its database.
    if (replication.demoted !== undefined || (former && answerOf(former, record)) !== undefined) return -Infinity;
    const reservation = reservationIn(replication);
    if (reservation !== undefined) {
      if (reservation.durationMs === undefined) return group.request?.isForced === true ? -Infinity : Infinity;
      if (this.#reserved?.token !== lastActive.token) this.#reserved = { token: lastActive.token, sinceMs: nowMs };
      return this.#reserved.sinceMs + reservation.durationMs;
    }
    // In failsafe mode, no delay is needed, because the standby's promises already give the primary time to claim a new grant.
    if (replication.mayOutlastGrant !== true || replication.isFailsafe === true || !own.isReplicating) return -Infinity;
    if (former?.replication?.isHeldOver === true) return Infinity;
    // After an outage, the primary may reach the ensemble later than this standby.
    return (this.#sightedAtMs ?? nowMs) + own.sessionTimeoutMs;
  }
}

interface DelayedStandby {
  readonly id: string;
  readonly isReplicating: boolean;
  readonly sessionTimeoutMs: number;
}
