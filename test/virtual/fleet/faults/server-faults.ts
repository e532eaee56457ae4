import type { Dice } from '../world/dice.js';
import { type Interval, isOpen } from '../world/interval.js';
import type { Outage } from '../world/truth.js';
import type { World } from '../world/world.js';
import { OneAtATime } from './storm.js';

export const PLATFORM_FAULTS = ['crashes', 'shuts down', 'is frozen', 'loses the ensemble', 'is cut off'] as const;
export const OUTAGES = ['members', 'platforms', 'servers'] as const;
export type PlatformFault = (typeof PLATFORM_FAULTS)[number];

/** What goes wrong with platforms and members. Each platform suffers one fault at a time, and so does the ensemble. */
export class ServerFaults {
  readonly #world: World;
  readonly #dice: Dice;
  readonly #turns = new OneAtATime();
  #downCount = 0;
  #allDown: Interval | undefined;

  constructor(world: World) {
    this.#world = world;
    this.#dice = world.dice.fork();
  }

  failPlatform(index: number, how: PlatformFault, durationMs: number): Promise<void> {
    const world = this.#world;
    const platform = world.cluster.platforms[index]!;
    return this.#turns.run(platform, async () => {
      const fault = world.fromNow();
      world.truth.platformFaults[index]!.push(fault);
      if (how === 'crashes') world.truth.platformCrashesAtMs.push(fault.fromMs);
      const outage = this.#begin('platforms', `platform ${index + 1} ${how} for ${durationMs} ms`);
      if (how === 'crashes' || how === 'shuts down') {
        await this.#restart(index, how, outage, durationMs);
      } else {
        if (how === 'is frozen') platform.freeze();
        else platform.cutOff(how === 'is cut off' ? 'everything' : 'ensemble');
        await world.sleep(durationMs);
        if (how === 'is frozen') platform.resume();
        else platform.heal();
        outage.toMs = world.nowMs;
      }
      fault.toMs = world.nowMs;
      world.log(`healed: platform ${index + 1}`);
    });
  }

  changeLeader(): Promise<void> {
    const world = this.#world;
    return this.#turns.run(world.cluster.ensemble, () => {
      this.#begin('leader', 'the leader restarts').toMs = world.nowMs;
      world.cluster.ensemble.restart();
    });
  }

  stopMembers(durationMs: number): Promise<void> {
    const { ensemble } = this.#world.cluster;
    return this.#turns.run(ensemble, async () => {
      const outage = this.#begin('members', `all members are down for ${durationMs} ms`);
      ensemble.stop();
      await this.#world.sleep(durationMs);
      ensemble.restart();
      outage.toMs = this.#world.nowMs;
      this.#world.log('healed: the members');
    });
  }

  /** All servers of one kind are down. `servers` are the members and the platforms, as when hosts that run both lose their power. */
  async stopAll(which: (typeof OUTAGES)[number], durationMs: number): Promise<void> {
    const stopPlatform = (index: number): Promise<void> =>
      this.failPlatform(index, 'crashes', durationMs + this.#dice.between(0, 3000));
    await Promise.all([
      which !== 'platforms' && this.stopMembers(durationMs),
      ...(which === 'members' ? [] : [0, 1].map(stopPlatform)),
    ]);
  }

  isolateFollower(index: number, durationMs: number): Promise<void> {
    const { ensemble, platforms } = this.#world.cluster;
    return this.#turns.run(ensemble, async () => {
      const what = `the follower of platform ${index + 1} is isolated for ${durationMs} ms`;
      const outage = Object.assign(this.#begin('members', what), { mayEndSessions: true });
      ensemble.isolateFollowerOf(platforms[index]!.host);
      await this.#world.sleep(durationMs);
      ensemble.rejoin();
      outage.toMs = this.#world.nowMs;
      this.#world.log('healed: the follower');
    });
  }

  /** Steps the wall clocks of the members and of one platform. That is no outage, because no promise depends on a wall clock. */
  stepClocks(): void {
    const world = this.#world;
    const { ensemble, platforms } = world.cluster;
    if (world.plan.skewMsMax === 0) return;
    ensemble.timers.wallClockStepMs = world.drawSkewMs(this.#dice);
    this.#dice.pick(platforms).host.wallClockOffsetMs = world.drawSkewMs(this.#dice);
    world.log(`fault: wall clocks step; those of the members are off by ${ensemble.timers.wallClockStepMs} ms`);
  }

  /** While the other platform runs, the outage is over as soon as this one has ended. */
  async #restart(index: number, how: 'crashes' | 'shuts down', outage: Outage, downMs: number): Promise<void> {
    const world = this.#world;
    const platform = world.cluster.platforms[index]!;
    if (++this.#downCount === world.cluster.platforms.length)
      this.#allDown = this.#begin('platforms', 'no platform runs');
    if (how === 'shuts down') await platform.stop();
    else platform.crash();
    outage.toMs = world.nowMs;
    await world.sleep(downMs);
    await platform.start();
    world.truth.platformStartsAtMs[index]!.push(world.nowMs);
    platform.host.wallClockOffsetMs = world.drawSkewMs(this.#dice);
    this.#downCount -= 1;
    if (isOpen(this.#allDown)) this.#allDown!.toMs = world.nowMs;
  }

  #begin(of: Outage['of'], what: string): Outage {
    const outage = { ...this.#world.fromNow(), of };
    this.#world.truth.outages.push(outage);
    this.#world.log(`fault: ${what}`);
    this.#world.count('faults');
    return outage;
  }
}
