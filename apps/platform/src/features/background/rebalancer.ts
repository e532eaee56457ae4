import type { Registry } from '@corral/registry';
import type { HostClock } from '@corral/timing';
import type { Logger } from 'pino';
import type { OpenConnections } from '../../core/limits/open-connections.js';

/** Long enough for a moved caller to reconnect, and for its new platform to report it. */
const STEP_MS = 2_000;
const STEPS_PER_ROUND = 150;

/** What a platform tells the others, in its membership znode. */
interface LoadReport {
  readonly group: string;
  readonly connections: number;
}

/**
 * Spreads connections over the platforms of a group. After a rolling restart, they would otherwise stay on the platform that restarted
 * first. It acts only for five minutes after a platform has joined, so a stable deployment sees neither moves nor writes.
 */
export class Rebalancer {
  movedCount = 0;
  readonly #membership: Registry['membership'];
  readonly #connections: OpenConnections;
  readonly #group: string;
  readonly #log: Logger;
  readonly #clock: HostClock;
  #known: readonly string[] = [];
  #endRound = (): void => undefined;
  #stopListening = (): void => undefined;

  constructor(
    membership: Registry['membership'],
    connections: OpenConnections,
    group: string,
    log: Logger,
    clock: HostClock,
  ) {
    this.#clock = clock.background;
    this.#membership = membership;
    this.#connections = connections;
    this.#group = group;
    this.#log = log;
  }

  start(): Promise<void> {
    this.#stopListening = this.#membership.onChange(() => {
      const { living } = this.#membership;
      if (living.length > 1 && living.some((id) => !this.#known.includes(id))) this.#beginRound();
      this.#known = living;
    });
    return this.#membership.start();
  }

  stop(): Promise<void> {
    this.#stopListening();
    this.#endRound();
    return this.#membership.stop();
  }

  #beginRound(): void {
    const round = new RebalanceRound();
    let steps = 0;
    this.#endRound();
    this.#endRound = this.#clock.every(STEP_MS, () => {
      steps += 1;
      if (steps > STEPS_PER_ROUND) this.#endRound();
      // At the first step, the reports of the others are still those of an earlier round.
      else if (this.#membership.isCurrent && !this.#connections.isSettling) this.#step(steps > 1 ? round : undefined);
    });
  }

  #step(round: RebalanceRound | undefined): void {
    const own = this.#connections.count;
    const peers = this.#reports();
    const reported = peers.get(this.#membership.id);
    const matters = Math.max(own, ...peers.values()) >= CONNECTIONS_MIN;
    peers.delete(this.#membership.id);
    if (matters && own !== reported) {
      const report: LoadReport = { group: this.#group, connections: own };
      this.#membership.report(report).catch((err: unknown) => this.#log.debug({ err }, 'failed to report connections'));
    }
    // A process that is moved while a fleet returns has to resume twice, which delays all others.
    const count = this.#connections.isCrowded ? 0 : (round?.step(own, peers) ?? 0);
    if (count === 0) return;
    const moved = this.#connections.move(count);
    this.movedCount += moved;
    this.#log.debug({ moved, own, others: [...peers.values()] }, 'asked connections to move to another platform');
  }

  #reports(): Map<string, number> {
    const counts = new Map<string, number>();
    for (const id of this.#membership.living) {
      const { connections, group } = (this.#membership.reportOf(id) ?? {}) as Partial<LoadReport>;
      if (group === this.#group && Number.isSafeInteger(connections)) counts.set(id, connections!);
    }
    return counts;
  }
}

/** Fewer connections than this load no platform, and are left where they are. */
const CONNECTIONS_MIN = 100;
/** A platform this far above the average is balanced. */
const TOLERANCE = 0.1;
const EXCESS_SHARE_PER_STEP = 0.25;
const MOVES_PER_STEP_MAX = 500;
/** While moved connections do not arrive elsewhere, only so many test whether they would. */
const PROBES_PER_STEP = 4;
/** A load balancer returns some connections to where they were, so balance takes more moves than the excess. */
const MOVES_PER_CONNECTION_MAX = 2;

/**
 * Decides, step by step, how many connections a platform asks to move after another platform has joined. Callers that know only one
 * platform come back, so the moves of a round are bounded, and slow down when they have no effect.
 */
export class RebalanceRound {
  #movedCount = 0;
  #ownMax = 0;
  /** What the platforms below the average had at the last step that moved something. */
  #receiversHad = new Map<string, number>();

  /** `peers`: the connections of the other platforms, by id. */
  step(own: number, peers: ReadonlyMap<string, number>): number {
    this.#ownMax = Math.max(this.#ownMax, own);
    const average = [...peers.values()].reduce((sum, count) => sum + count, own) / (peers.size + 1);
    if (own < CONNECTIONS_MIN || own <= average * (1 + TOLERANCE)) return 0;
    const hadEffect = [...this.#receiversHad].some(([id, had]) => (peers.get(id) ?? 0) > had);
    this.#receiversHad = new Map([...peers].filter(([, count]) => count < average));
    const count = Math.min(
      Math.ceil((own - average) * EXCESS_SHARE_PER_STEP),
      hadEffect ? MOVES_PER_STEP_MAX : PROBES_PER_STEP,
      this.#ownMax * MOVES_PER_CONNECTION_MAX - this.#movedCount,
    );
    this.#movedCount += count;
    return count;
  }
}
