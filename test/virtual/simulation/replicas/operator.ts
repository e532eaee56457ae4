import type { ServerId } from '@corral/primitives';
import { majorityQuorums } from '@corral/zab';
import type { Prng } from '../../../harness/prng.js';
import type { Timeline } from '../environment/timeline.js';
import type { ReplicaMember } from './replica-member.js';
import { reconfigText, type SimulatedMembers } from './simulated-configurations.js';

export interface OperatorPorts {
  readonly timeline: Timeline;
  readonly prng: Prng;
  readonly members: readonly ReplicaMember[];
}

/** With two members both must have a transaction, so the disk of one may still be lost. */
const PARTICIPANTS_MIN = 2;

/** An operator who changes the members of the ensemble and its leader, while faults happen and after them. */
export class Operator {
  readonly #ports: OperatorPorts;
  readonly #intervalMs: number;
  readonly #transfersOnly: boolean;
  #requests = 0;

  constructor(ports: OperatorPorts, transfersOnly: boolean) {
    this.#ports = ports;
    this.#intervalMs = ports.prng.between(100, 2000);
    this.#transfersOnly = transfersOnly;
  }

  start(untilMs: number): void {
    const { prng, timeline } = this.#ports;
    timeline.after(this.#intervalMs * 2 * prng.next(), () => {
      if (timeline.nowMs > untilMs) return;
      this.#act();
      this.start(untilMs);
    });
  }

  #act(): void {
    const { members, prng } = this.#ports;
    const leaders = members.filter(({ serves }) => serves === 'leading');
    if (leaders.length === 0) return;
    const leader = prng.pick(leaders);
    if (this.#transfersOnly || prng.chance(0.2)) {
      const { serverId } = prng.pick(members);
      leader.operate((machine) => machine.transferLeadership(serverId));
      return;
    }
    this.#reconfigure(leader, this.#drawMembers());
  }

  /** Proposes other members, if a quorum of them is synchronized. */
  #reconfigure(leader: ReplicaMember, members: SimulatedMembers): void {
    leader.operate((machine) => {
      const { configuration, nextZxid } = machine;
      if (nextZxid === undefined || configuration.proposed !== undefined) return;
      if (!machine.isSynchronized(majorityQuorums(members.participants))) return;
      this.#requests += 1;
      const id = reconfigText(`o${String(this.#requests)}`, members, nextZxid);
      leader.append({ id, done: () => undefined, failed: () => undefined });
    });
  }

  #drawMembers(): SimulatedMembers {
    const { members, prng } = this.#ports;
    const mixed = prng.shuffled(members).map(({ serverId }) => serverId);
    const voters = prng.between(PARTICIPANTS_MIN, mixed.length);
    const observers = prng.chance(0.3) ? prng.between(0, mixed.length - voters) : 0;
    const ascending = (ids: ServerId[]): ServerId[] => ids.sort((a, b) => a - b);
    return {
      participants: ascending(mixed.slice(0, voters)),
      observers: ascending(mixed.slice(voters, voters + observers)),
    };
  }
}
