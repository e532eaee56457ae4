/** Fewer connections than this load no platform, and are left where they are. */
export const CONNECTIONS_MIN = 100;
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
