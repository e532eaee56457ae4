/** A series of incidents in a known order, while the platforms that record them fail. Nothing else happens, so the timeline is known exactly. */
import type { TimelineEvent } from '@corral/api';
import { Incidents, SESSION_TIMEOUT_MS } from '../corral/incidents.js';
import { followTimeline, readTimeline } from '../corral/timeline.js';
import { checkTimelineOrder } from '../judges/timeline-order.js';
import type { Dice } from '../world/dice.js';
import type { Fleet } from './fleet.js';

const ROUND_COUNT = 3;
/** The time for connecting again, and for the next batch of events. */
const RECOVERY_MS = 4000;

export const playTimeline = (fleet: Fleet): Promise<void> => new TimelineRun(fleet).play();

class TimelineRun {
  readonly #dice: Dice;
  readonly #incidents: Incidents;
  readonly #faults = { blackoutCount: 0, stopCount: 0, crashCount: 0, pauseCount: 0 };

  constructor(private readonly fleet: Fleet) {
    this.#dice = fleet.world.dice.fork();
    this.#incidents = new Incidents(fleet.world, this.#dice.fork());
  }

  async play(): Promise<void> {
    const { servers, world } = this.fleet;
    const dice = this.#dice;
    const streamed: TimelineEvent[] = [];
    await servers.start({ sessionTimeoutMs: SESSION_TIMEOUT_MS });
    world.spawn(followTimeline(world, streamed));
    await world.sleep(2000);
    await this.#incidents.register();
    for (let round = 0; round < ROUND_COUNT; round += 1) {
      await Promise.all([this.#failPlatform(dice.fork()), this.#causeIncidents()]);
      if (dice.chance(0.4)) await (dice.chance(0.5) ? this.#changeLeader() : this.#crashAll());
    }
    await world.sleep(RECOVERY_MS);
    const { expected } = this.#incidents;
    const views = await Promise.all([0, 1].map((platform) => readTimeline(servers, platform)));
    world.count('incidents', expected.length);
    checkTimelineOrder([...views, streamed.slice(0, views[0]!.length)], {
      expected,
      ...this.#faults,
    });
  }

  /** A state that is overwritten before a platform has read it has no event, so the shortest pause leaves the time for that read. */
  get #shortestPauseMs(): number {
    return 1 + 6 * this.fleet.world.plan.latencyMsMax;
  }

  async #causeIncidents(): Promise<void> {
    const dice = this.#dice;
    for (let count = dice.between(3, 6); count > 0; count -= 1) {
      await this.fleet.world.sleep(this.#shortestPauseMs + (dice.chance(0.5) ? 0 : dice.between(100, 2000)));
      await this.#incidents.any();
    }
  }

  async #failPlatform(dice: Dice): Promise<void> {
    const { serverFaults, world } = this.fleet;
    const index = dice.between(0, 1);
    const how = dice.pick(['crashes', 'shuts down', 'is frozen', 'is cut off'] as const);
    const durationMs = dice.between(how === 'is frozen' ? 3100 : 100, 9000);
    await world.sleep(dice.between(0, 3000));
    this.#faults[how === 'crashes' ? 'crashCount' : how === 'shuts down' ? 'stopCount' : 'pauseCount'] += 1;
    await serverFaults.failPlatform(index, how, durationMs);
    // The other platform must not fail before its backlog is recorded.
    await world.sleep(RECOVERY_MS + (how === 'crashes' ? Math.max(0, SESSION_TIMEOUT_MS - durationMs) : 0));
  }

  async #changeLeader(): Promise<void> {
    const { serverFaults, world } = this.fleet;
    await world.sleep(this.#shortestPauseMs);
    this.#faults.blackoutCount += 1;
    await serverFaults.changeLeader();
    this.#incidents.expect('leader.changed');
    await world.sleep(RECOVERY_MS);
  }

  async #crashAll(): Promise<void> {
    const { world } = this.fleet;
    const { platforms } = world.cluster;
    await world.sleep(RECOVERY_MS);
    world.log('fault: all platforms have crashed');
    this.#faults.blackoutCount += 1;
    this.#faults.crashCount += platforms.length;
    for (const platform of platforms) platform.crash();
    await this.#incidents.unobserved();
    for (const platform of platforms) await platform.start();
    await world.sleep(SESSION_TIMEOUT_MS + RECOVERY_MS);
  }
}
