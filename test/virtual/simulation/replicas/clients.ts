import type { LinearizabilityChecker } from '../checkers/linearizability.js';
import type { AppendingMember } from '../environment/simulated-member.js';
import type { Prng } from '../../../harness/prng.js';
import type { Timeline } from '../environment/timeline.js';

export interface ClientPorts {
  readonly timeline: Timeline;
  readonly prng: Prng;
  readonly members: readonly AppendingMember[];
  readonly linearizability: LinearizabilityChecker;
}

/** Clients that append to the leader, each with one pending request. */
export class Clients {
  readonly #ports: ClientPorts;
  readonly #pauseMs: number;
  /** Requests that are neither acknowledged nor failed. */
  readonly #waiting = new Map<string, number>();
  #requests = 0;

  constructor(ports: ClientPorts, count: number) {
    this.#ports = ports;
    this.#pauseMs = ports.prng.between(20, 200);
    for (let client = 1; client <= count; client += 1) this.#next(`c${String(client)}`);
  }

  #next(client: string): void {
    const { timeline, prng } = this.#ports;
    timeline.after(this.#pauseMs * 2 * prng.next(), () => {
      this.#append(client);
    });
  }

  #append(client: string): void {
    const { timeline, prng, members, linearizability } = this.#ports;
    const leaders = members.filter(({ serves }) => serves === 'leading');
    const leader = leaders.length === 0 ? undefined : prng.pick(leaders);
    if (leader === undefined) {
      this.#next(client);
      return;
    }
    this.#requests += 1;
    const id = `${client}.${String(this.#requests)}`;
    const startedAtMs = timeline.nowMs;
    this.#waiting.set(id, startedAtMs);
    leader.append({
      id,
      done: (place) => {
        this.#waiting.delete(id);
        linearizability.acknowledged({ id, place, startedAtMs, endedAtMs: timeline.nowMs });
        this.#next(client);
      },
      failed: () => {
        this.#waiting.delete(id);
        this.#next(client);
      },
    });
  }

  /** A request sent before this time that is neither acknowledged nor failed. */
  unansweredSince(timeMs: number): string | undefined {
    for (const [id, startedAtMs] of this.#waiting) if (startedAtMs <= timeMs) return id;
    return undefined;
  }
}
