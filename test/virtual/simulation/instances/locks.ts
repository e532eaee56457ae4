import { InvariantViolationError } from '../checkers/invariant-violation.js';
import type { Dice } from '../platform/dice.js';
import { LEAKED, TEAM, type World } from './world.js';

const LEASES = '/v1/locks/shop-report/leases';
const TTL_MS = 24_000;
const RETRY_MS = 3000;

interface Grant {
  readonly leaseId: string;
  readonly ttlMs: number;
}

/** Programs that compete for one lock over HTTP. As the manual says, each counts its time to live from when it sent the request. */
export class LockContenders {
  acquisitionCount = 0;
  readonly #world: World;
  /** Until when each takes itself for the holder, by its token. */
  readonly #holdsUntilMs = new Map<string, number>();

  constructor(world: World) {
    this.#world = world;
    for (const token of [TEAM, LEAKED]) world.spawn(this.#contend(token, world.dice.fork()));
  }

  async #contend(token: string, dice: Dice): Promise<never> {
    const world = this.#world;
    const send = async (method: string, path: string, body?: object): Promise<Grant | undefined> => {
      const sentAtMs = world.nowMs;
      const grant = await world.request<Grant>(dice.between(0, 1), method, path, body, token);
      if (grant !== undefined) this.#hold(token, sentAtMs + grant.ttlMs);
      return grant;
    };
    for (;;) {
      await world.sleep(dice.between(RETRY_MS, 2 * RETRY_MS));
      const grant = await send('POST', LEASES, { ttlMs: TTL_MS, waitMs: 0 });
      if (grant === undefined) continue;
      this.acquisitionCount += 1;
      world.log(`  ${token} has acquired the lock`);
      for (let beats = dice.between(0, 4); beats > 0; beats -= 1) {
        await world.sleep(TTL_MS / 3);
        await send('PUT', `${LEASES}/${grant.leaseId}/heartbeat`);
      }
      // It never releases the lock: only an expiry can give it away too early.
      await world.sleep(Math.max(0, this.#holdsUntilMs.get(token)! - world.nowMs));
    }
  }

  #hold(token: string, untilMs: number): void {
    const { nowMs } = this.#world;
    this.#holdsUntilMs.set(token, untilMs);
    for (const [other, otherUntilMs] of this.#holdsUntilMs) {
      if (other === token || Math.min(untilMs, otherUntilMs) <= nowMs) continue;
      const what = `at ${nowMs} ms, ${token} is granted the lock, which ${other} holds until ${otherUntilMs} ms`;
      this.#world.violate(new InvariantViolationError('OneHolder', what));
    }
  }
}
