import type { Dice } from '../world/dice.js';
import { LEAKED, TEAM } from '../world/plan.js';
import type { World } from '../world/world.js';
import type { Servers } from './servers.js';

const LEASES = '/v1/locks/shop-report/leases';
const TTL_MS = 24_000;
const RETRY_MS = 3000;

interface Grant {
  readonly leaseId: string;
  readonly ttlMs: number;
}

/** Programs that compete for one lock over HTTP. As the manual says, each counts its time to live from when it sent the request. */
export class LockContenders {
  readonly #world: World;
  readonly #servers: Servers;

  constructor(servers: Servers) {
    const world = (this.#world = servers.world);
    this.#servers = servers;
    for (const token of [TEAM, LEAKED]) world.spawn(this.#contend(token, world.dice.fork()));
  }

  async #contend(token: string, dice: Dice): Promise<never> {
    const world = this.#world;
    let holdsUntilMs = 0;
    const send = async (method: string, path: string, body?: object): Promise<Grant | undefined> => {
      const sentAtMs = world.nowMs;
      const grant = await this.#servers.request<Grant>({ platform: dice.between(0, 1), method, path, body, token });
      if (grant !== undefined) world.events.emit('holds the lock', token, (holdsUntilMs = sentAtMs + grant.ttlMs));
      return grant;
    };
    for (;;) {
      await world.sleep(dice.between(RETRY_MS, 2 * RETRY_MS));
      const grant = await send('POST', LEASES, { ttlMs: TTL_MS, waitMs: 0 });
      if (grant === undefined) continue;
      world.count('lock grants');
      world.log(`  ${token} has acquired the lock`);
      for (let beats = dice.between(0, 4); beats > 0; beats -= 1) {
        await world.sleep(TTL_MS / 3);
        await send('PUT', `${LEASES}/${grant.leaseId}/heartbeat`);
      }
      // It never releases the lock: only an expiry can give it away too early.
      await world.sleep(Math.max(0, holdsUntilMs - world.nowMs));
    }
  }
}
