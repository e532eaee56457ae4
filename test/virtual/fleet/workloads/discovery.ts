/** Instances come, go and fall ill while servers fail, and every view must keep up. A calm follows, in which the last dead one must leave. */
import { LockContenders } from '../corral/lock-contenders.js';
import { cutOff, sicken } from '../faults/process-faults.js';
import { PLATFORM_FAULTS } from '../faults/server-faults.js';
import { type Fault, OneAtATime } from '../faults/storm.js';
import { VIEWS } from '../judges/views.js';
import { drainInstance } from '../operator/drains.js';
import type { Dice } from '../world/dice.js';
import { LEAKED, QUICK_CHECK, TEAM } from '../world/plan.js';
import { isDirect, isSupervised } from '../world/process.js';
import type { LiveProcess } from '../world/scheduler.js';
import type { Fleet } from './fleet.js';

const EPISODE_COUNT = 4;
const CALM_MS = 15_000;
const HOUR_MS = 3_600_000;

export async function playDiscovery(fleet: Fleet): Promise<void> {
  const { servers, world } = fleet;
  const { applications, replicas } = world.plan;
  const dice = world.dice.fork();
  await servers.start();
  fleet.deploy();
  new LockContenders(servers);
  for (const application of applications) for (const view of VIEWS) fleet.watch(application, view);

  const episodes = new Episodes(fleet);
  const running: Promise<unknown>[] = [];
  for (let count = 0; count < EPISODE_COUNT; count += 1) {
    await world.sleep(dice.between(5000, 20_000));
    running.push(episodes.any());
    world.spawn(running.at(-1)!);
  }
  await Promise.all(running);
  world.log('the faults have stopped');
  const calmMs = 2 * Math.max(...replicas.map(({ ttlMs }) => ttlMs)) + CALM_MS;
  await world.sleep(calmMs);
  if (world.plan.faultIntervalMs !== Infinity && dice.chance(0.2)) {
    await episodes.crashWithPlatform();
    await world.sleep(calmMs);
  }
  await fleet.close();
}

/** Faults and changes, each of which resolves when it is over. One of the platforms always works. */
class Episodes {
  readonly #dice: Dice;
  readonly #turns = new OneAtATime();
  #hasLeaked = false;

  constructor(private readonly fleet: Fleet) {
    this.#dice = fleet.world.dice.fork();
  }

  async any(): Promise<void> {
    const dice = this.#dice;
    const { scheduler, serverFaults, world } = this.fleet;
    const application = dice.pick(world.plan.applications);
    const all = scheduler.live.filter(
      ({ process }) =>
        process.application === application && process.token === TEAM && process.registeredAtMs < Infinity,
    );
    const most = all.slice(dice.between(0, 1));
    const one = dice.pick(all) as LiveProcess | undefined;
    const durationMs = dice.chance(0.3) ? dice.between(1000, 10_000) : dice.between(20_000, 50_000);
    const from = dice.pick(['ensemble', 'everything'] as const);
    const fault = world.plan.faultIntervalMs === Infinity ? 0 : 1;
    await dice.weighted<Fault>([
      [1, () => one && scheduler.remove(one.replica).then(() => scheduler.addLike(one.replica))],
      [1, () => one && this.#drain(one, fault * durationMs)],
      [1, () => this.#leak(application)],
      [fault, () => one && this.#replace([one])],
      [2 * fault, () => this.#replace(most)],
      [fault, () => one && this.#restartBroken(one)],
      [2 * fault, () => one && sicken(world, one, durationMs + 15_000)],
      [fault, () => Promise.all(most.map((each) => sicken(world, each, durationMs + 15_000)))],
      [fault, () => Promise.all(most.map((each) => cutOff(world, each, from, durationMs)))],
      [3 * fault, () => this.#turns.run('platforms', () => this.#failPlatform(durationMs))],
      [fault, () => this.#turns.run('leader', () => this.#changeLeaders(one))],
      [fault, () => serverFaults.stopMembers(durationMs)],
      [fault, () => this.#stepClocks()],
      [2 * fault, () => this.#sickenDuringOutage(most, durationMs)],
      [fault, () => Promise.all(most.map((each) => this.#flap(each)))],
    ])();
  }

  /** Instances die together with a platform, so the other platform must end leases whose heartbeats it has never received. */
  async crashWithPlatform(): Promise<void> {
    const { scheduler, serverFaults, world } = this.fleet;
    const leased = scheduler.live.filter(({ process }) => !isDirect(process) && process.token === TEAM);
    world.log('a rack with a platform and some instances loses its power');
    // Two victims are too few for self-preservation to keep them.
    for (const { replica } of leased.slice(0, 2)) void scheduler.remove(replica, 'kill');
    await serverFaults.failPlatform(this.#dice.between(0, 1), 'crashes', this.#dice.between(1000, 20_000));
  }

  /** As pods do, instances of the other service may get the addresses of the dead. */
  async #replace(victims: readonly LiveProcess[]): Promise<void> {
    const dice = this.#dice;
    const { scheduler, world } = this.fleet;
    const [first] = victims;
    if (first === undefined) return;
    for (const { replica } of victims) void scheduler.remove(replica, 'kill');
    await world.sleep(dice.between(500, 8000));
    const other = world.plan.replicas.find(({ application }) => application !== first.process.application)!;
    if (dice.chance(0.6)) for (const { process } of victims) scheduler.addLike(other, { address: process.address });
    scheduler.addLike(first.replica);
  }

  /** Programs fall ill, or recover, while they cannot tell Corral. */
  async #sickenDuringOutage(victims: readonly LiveProcess[], outageMs: number): Promise<void> {
    const { serverFaults, world } = this.fleet;
    const illnesses = victims.map(async (each) => {
      await world.sleep(this.#dice.pick([0, 12_000]));
      await sicken(world, each, this.#dice.pick([14_000, outageMs + 35_000]));
    });
    await Promise.all([...illnesses, world.sleep(10_000).then(() => serverFaults.stopMembers(outageMs))]);
  }

  /** A link that was down for longer than the time to live comes back for moments, before it stays. */
  async #flap(live: LiveProcess): Promise<void> {
    const { world } = this.fleet;
    for (const downMs of [live.process.ttlMs + 5000, 12_000]) {
      await cutOff(world, live, 'everything', downMs);
      await world.sleep(this.#dice.between(1, 1 + 5 * world.plan.latencyMsMax));
    }
  }

  /** The process comes back with its name and its address, and never answers a check. */
  async #restartBroken({ process, replica }: LiveProcess): Promise<void> {
    const { scheduler, world } = this.fleet;
    if (isSupervised(process)) return;
    await scheduler.remove(replica, 'kill');
    await world.sleep(this.#dice.between(200, 1000));
    const habits = { ...replica.habits, warmUpMs: Infinity };
    scheduler.addLike(replica, { processName: process.name, address: process.address, check: QUICK_CHECK, habits });
  }

  /** After the drain, the instance loses its connection, perhaps for longer than its time to live. */
  async #drain(live: LiveProcess, cutMs: number): Promise<void> {
    const { servers, world } = this.fleet;
    if (live.process.drains.length > 0) return;
    const enable = await drainInstance(servers, this.#dice, live.process);
    await world.sleep(3000);
    if (cutMs > 0) await cutOff(world, live, 'everything', cutMs);
    await world.sleep(15_000);
    if (this.#dice.chance(0.4)) await enable();
  }

  async #leak(application: string): Promise<void> {
    const { scheduler, servers, world } = this.fleet;
    if (this.#hasLeaked) return;
    this.#hasLeaked = true;
    const model = world.plan.replicas.find((each) => each.application === application)!;
    const habits = { ...model.habits, warmUpMs: 0 };
    const replica = scheduler.addLike(model, { transport: 'remote', token: LEAKED, ttlMs: HOUR_MS, habits });
    await world.sleep(this.#dice.between(2000, 15_000));
    scheduler.liveOf(replica)!.process.revokedAtMs = world.nowMs;
    world.log(`operator: revokes the token ${LEAKED}`);
    servers.tokens.revoke(LEAKED);
  }

  async #failPlatform(durationMs: number): Promise<void> {
    await this.fleet.serverFaults.failPlatform(this.#dice.between(0, 1), this.#dice.pick(PLATFORM_FAULTS), durationMs);
    // The other platform must not fail before this one works again.
    await this.fleet.world.sleep(10_000);
  }

  async #changeLeaders(victim: LiveProcess | undefined): Promise<void> {
    const { scheduler, serverFaults, world } = this.fleet;
    if (victim !== undefined) await scheduler.remove(victim.replica, 'kill');
    for (let count = this.#dice.between(3, 6); count > 0; count -= 1) {
      await world.sleep(this.#dice.between(8000, 13_000));
      await serverFaults.changeLeader();
    }
  }

  async #stepClocks(): Promise<void> {
    for (let count = 0; count < 4; count += 1) {
      this.fleet.serverFaults.stepClocks();
      await this.fleet.world.sleep(this.#dice.between(5000, 15_000));
    }
  }
}
