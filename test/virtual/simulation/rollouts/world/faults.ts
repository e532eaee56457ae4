import type { TestPlatform } from '@corral/platform/testing';
import { describeProcess, type Interval, isOpen, isRaw, type Outage } from '../truth/truth.js';
import type { Dice } from '../../platform/dice.js';
import type { Fleet, LiveProcess } from './fleet.js';
import type { World } from './world.js';

/** Each fault resolves when it is over. A platform, the ensemble and the link of a process each suffer one at a time. */
export class Faults {
  readonly #world: World;
  readonly #fleet: Fleet;
  readonly #dice: Dice;
  readonly #busy = new Set<object>();
  readonly #down = new Set<TestPlatform>();
  #allDown: Interval | undefined;

  constructor(world: World, fleet: Fleet) {
    this.#world = world;
    this.#fleet = fleet;
    this.#dice = world.dice.fork();
  }

  /** Starts faults until the time is over, and waits for their ends. */
  async storm(untilMs: number): Promise<void> {
    const world = this.#world;
    const faults: Promise<void>[] = [];
    for (;;) {
      await world.sleep(Math.min(this.#dice.between(0, 2 * world.plan.faultIntervalMs), untilMs - world.nowMs));
      if (world.nowMs >= untilMs) break;
      faults.push(this.#any());
      world.spawn(faults.at(-1)!);
    }
    await Promise.all(faults);
  }

  /** What happens in any deployment, and must not fail a good release: graceful replacements, and servers that restart in turn. */
  async routine(): Promise<void> {
    const dice = this.#dice;
    const world = this.#world;
    await world.sleep(dice.between(0, 10_000));
    const kind = dice.pick(['nothing', 'process', 'process', 'platforms', 'platforms', 'leader']);
    if (kind === 'process') this.#victim(({ canLeave }) => canLeave)?.stop(dice.between(0, 5000));
    if (kind === 'leader') this.#changeLeader();
    if (kind !== 'platforms') return;
    for (const platform of world.cluster.platforms) {
      await this.#restartPlatform(platform, dice.between(0, 3000));
      await world.sleep(dice.between(1000, 4000));
    }
  }

  async #any(): Promise<void> {
    const dice = this.#dice;
    const { cluster } = this.#world;
    const platform = dice.pick(cluster.platforms);
    const victim = this.#victim(() => true);
    // Some are shorter than every timeout, and some longer than a time to live.
    const durationMs = dice.chance(0.7) ? dice.between(200, 8000) : dice.between(8000, 45_000);
    const all = (act: (each: LiveProcess) => void): void =>
      this.#fleet.live.filter(({ process }) => process.application === victim?.process.application).forEach(act);
    const choices: [weight: number, fault: () => Promise<void> | void][] = [
      [4, () => victim?.kill(durationMs)],
      [3, () => victim?.stop(durationMs)],
      [1, () => all((each) => each.kill(durationMs))],
      [1, () => all((each) => each.stop(durationMs))],
      [3, () => victim && this.#alone(victim, () => this.#cutProcess(victim, durationMs))],
      [2, () => victim && this.#sicken(victim, durationMs)],
      [4, () => this.#alone(platform, () => this.#restartPlatform(platform, durationMs))],
      [2, () => this.#alone(platform, () => this.#cutPlatform(platform, durationMs))],
      [1, () => this.#alone(platform, () => this.#freezePlatform(platform, durationMs))],
      [1, () => this.#alone(cluster.ensemble, async () => this.#changeLeader())],
      [1, () => this.#alone(cluster.ensemble, () => this.#stopMembers(durationMs))],
      [1, () => this.#alone(cluster.ensemble, () => this.#isolateFollower(platform, durationMs))],
      [2, () => this.#stepClock(dice.pick([platform, victim]))],
    ];
    await dice.pick(choices.flatMap(([weight, fault]) => Array.from({ length: weight }, () => fault)))();
  }

  /** Canaries matter most, so they are preferred. */
  #victim(fits: (each: LiveProcess) => boolean): LiveProcess | undefined {
    const { truth } = this.#world;
    const candidates = this.#fleet.live.filter(fits);
    const canaries = candidates.filter(({ process }) =>
      truth.scopes.some(
        (scope) =>
          truth.processesOf(scope).includes(process) &&
          truth.stateOf(scope).releaseFor(process) !== truth.stateOf(scope).stable,
      ),
    );
    return this.#dice.pick(canaries.length > 0 && this.#dice.chance(0.6) ? canaries : candidates);
  }

  async #alone(subject: object, fault: () => Promise<void>): Promise<void> {
    if (this.#busy.has(subject)) return;
    this.#busy.add(subject);
    await fault();
    this.#busy.delete(subject);
  }

  async #cutProcess({ host, process }: LiveProcess, durationMs: number): Promise<void> {
    const world = this.#world;
    const cutOff = world.fromNow();
    process.cutOffs.push(cutOff);
    world.log(`fault: ${describeProcess(process)} is cut off for ${durationMs} ms`);
    world.cluster.cutOff(host);
    await world.sleep(durationMs);
    world.cluster.heal(host);
    cutOff.toMs = world.nowMs;
    if (isOpen(process.life)) world.log(`healed: ${describeProcess(process)}`);
  }

  /** A raw subscriber has no way to report a failed check but to reject its release. */
  async #sicken({ process, subscriber: { program } }: LiveProcess, durationMs: number): Promise<void> {
    if (isRaw(process) || !isOpen(process.runs.at(-1))) return;
    program!.setAiling('environment', true);
    await this.#world.sleep(durationMs);
    program!.setAiling('environment', false);
  }

  async #restartPlatform(platform: TestPlatform, downMs: number): Promise<void> {
    const world = this.#world;
    const isGraceful = this.#dice.chance(0.4);
    const outage = this.#begin('platforms', `${this.#nameOf(platform)} ${isGraceful ? 'shuts down' : 'crashes'}`);
    this.#down.add(platform);
    if (this.#down.size === world.cluster.platforms.length)
      this.#allDown = this.#begin('platforms', 'no platform runs');
    if (isGraceful) await platform.stop();
    else platform.crash();
    outage.toMs = world.nowMs;
    await world.sleep(downMs);
    await platform.start();
    platform.host.wallClockOffsetMs = world.drawSkewMs(this.#dice);
    this.#down.delete(platform);
    if (isOpen(this.#allDown)) this.#allDown!.toMs = world.nowMs;
    world.log(`healed: ${this.#nameOf(platform)} runs, with its clock off by ${platform.host.wallClockOffsetMs} ms`);
  }

  #cutPlatform(platform: TestPlatform, durationMs: number): Promise<void> {
    const from = this.#dice.pick(['ensemble', 'everything'] as const);
    platform.cutOff(from);
    return this.#last('platforms', `${this.#nameOf(platform)} is cut off from ${from}`, durationMs, () =>
      platform.heal(),
    );
  }

  #freezePlatform(platform: TestPlatform, durationMs: number): Promise<void> {
    platform.freeze();
    return this.#last('platforms', `${this.#nameOf(platform)} is frozen`, durationMs, () => platform.resume());
  }

  #changeLeader(): void {
    this.#begin('members', 'the leader restarts').toMs = this.#world.nowMs;
    this.#world.cluster.ensemble.restart();
  }

  #stopMembers(durationMs: number): Promise<void> {
    const { ensemble } = this.#world.cluster;
    ensemble.stop();
    return this.#last('members', 'all members are down', durationMs, () => ensemble.restart());
  }

  #isolateFollower(platform: TestPlatform, durationMs: number): Promise<void> {
    const { ensemble } = this.#world.cluster;
    ensemble.isolateFollowerOf(platform.host);
    return this.#last('members', `the follower of ${this.#nameOf(platform)} is isolated`, durationMs, () =>
      ensemble.rejoin(),
    );
  }

  /** It is no outage: no guarantee depends on a wall clock. */
  #stepClock(subject: LiveProcess | TestPlatform | undefined): void {
    const world = this.#world;
    if (subject === undefined || world.plan.skewMsMax === 0) return;
    const offsetMs = (subject.host.wallClockOffsetMs = world.drawSkewMs(this.#dice));
    const name = 'process' in subject ? describeProcess(subject.process) : this.#nameOf(subject);
    world.log(`fault: the clock of ${name} jumps, and is off by ${offsetMs} ms`);
  }

  async #last(of: Outage['of'], what: string, durationMs: number, heal: () => void): Promise<void> {
    const outage = this.#begin(of, `${what} for ${durationMs} ms`);
    await this.#world.sleep(durationMs);
    heal();
    outage.toMs = this.#world.nowMs;
    this.#world.log(`healed: ${what}`);
  }

  #begin(of: Outage['of'], what: string): Outage {
    const outage = { ...this.#world.fromNow(), of };
    this.#world.truth.outages.push(outage);
    this.#world.log(`fault: ${what}`);
    return outage;
  }

  #nameOf(platform: TestPlatform): string {
    return `platform ${this.#world.cluster.platforms.indexOf(platform) + 1}`;
  }
}
