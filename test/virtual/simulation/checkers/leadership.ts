import type { ServerId } from '@corral/primitives';
import { InvariantViolationError } from './invariant-violation.js';

/** Leadership: an epoch has at most one leader, from the moment a quorum has accepted it. */
export class LeadershipChecker {
  readonly #leaders = new Map<number, ServerId>();

  leads(serverId: ServerId, epoch: number): void {
    const other = this.#leaders.get(epoch);
    if (other !== undefined && other !== serverId) {
      throw new InvariantViolationError('Leadership', `epoch ${epoch} is led by ${other} and by ${serverId}`);
    }
    this.#leaders.set(epoch, serverId);
  }
}
