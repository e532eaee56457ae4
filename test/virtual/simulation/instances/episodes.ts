import type { Dice } from '../platform/dice.js';
import { type Fleet, SKEW_MS_MAX } from './fleet.js';
import { describeInstance, type Instance, type Service, SERVICES } from './truth.js';
import { LEAKED, type World } from './world.js';

const HOUR_MS = 3_600_000;

/** Faults and changes, each of which resolves when it is over. The platforms suffer one at a time, and so does the ensemble. */
export class Episodes {
  readonly #world: World;
  readonly #fleet: Fleet;
  readonly #dice: Dice;
  readonly #revoke: () => void;
  readonly #busy = new Set<string>();

  /** `revoke` removes the token `LEAKED`. */
  constructor(world: World, fleet: Fleet, revoke: () => void) {
    this.#world = world;
    this.#fleet = fleet;
    this.#dice = world.dice.fork();
    this.#revoke = revoke;
  }

  async any(): Promise<void> {
    const dice = this.#dice;
    const fleet = this.#fleet;
    const service = dice.pick(SERVICES);
    const all = fleet.live(service);
    const most = all.slice(dice.between(0, 1));
    const one = dice.pick(all) as Instance | undefined;
    const durationMs = dice.chance(0.3) ? dice.between(1000, 10_000) : dice.between(20_000, 55_000);
    const from = dice.pick(['ensemble', 'everything'] as const);
    await dice.pick<() => Promise<unknown> | undefined>([
      () => one && this.#replace(service, [one]),
      () => this.#replace(service, most),
      () => this.#replace(service, most),
      () => one && fleet.stop(one).then(() => fleet.start(service)),
      () => one && this.#restartBroken(one),
      () => one && this.#drain(one, durationMs),
      () => Promise.all(most.map((each) => fleet.cutOff(each, from, durationMs))),
      () => this.#alone('token', () => this.#leak(service), false),
      () =>
        this.#alone('platforms', () =>
          this.#failPlatform(dice.pick(['cut', 'cut', 'cut from the ensemble']), durationMs),
        ),
      () => this.#alone('platforms', () => this.#failPlatform(dice.pick(['crashed', 'frozen', 'stopped']), durationMs)),
      () => this.#alone('ensemble', () => this.#changeLeaders(one)),
      () => this.#alone('ensemble', () => this.#stopMembers(durationMs)),
      () => this.#stepClocks(),
    ])();
  }

  async #alone(subject: string, episode: () => Promise<void>, isRepeatable = true): Promise<void> {
    if (this.#busy.has(subject)) return;
    this.#busy.add(subject);
    await episode();
    if (isRepeatable) this.#busy.delete(subject);
  }

  /** As pods do, instances of the other service may get the addresses of the dead. */
  async #replace(service: Service, victims: readonly Instance[]): Promise<void> {
    const fleet = this.#fleet;
    for (const victim of victims) fleet.kill(victim);
    await this.#world.sleep(this.#dice.between(500, 8000));
    const other = SERVICES.find((each) => each !== service)!;
    if (this.#dice.chance(0.6)) for (const { address } of victims) fleet.start(other, { address });
    fleet.start(service);
  }

  async #restartBroken(instance: Instance): Promise<void> {
    const { address, id, keptBy, service } = instance;
    this.#fleet.kill(instance);
    await this.#world.sleep(this.#dice.between(200, 2000));
    this.#fleet.start(service, { address, id, keptBy, hasCheck: true, isBroken: true });
  }

  /** Then the instance loses its connection, perhaps for longer than its time to live. */
  async #drain(instance: Instance, durationMs: number): Promise<void> {
    const world = this.#world;
    const path = `/v1/registry/services/${instance.service}/instances/${instance.id}/availability`;
    if (instance.drain.fromMs < Infinity) return;
    instance.drain = world.fromNow();
    const answer = await world.request(this.#dice.between(0, 1), 'PATCH', path, { status: 'DRAINING' });
    if (answer === undefined) return;
    instance.drain.toMs = world.nowMs;
    world.log(`an operator has drained ${describeInstance(instance)}`);
    await world.sleep(3000);
    await this.#fleet.cutOff(instance, 'everything', durationMs);
  }

  async #leak(service: Service): Promise<void> {
    const world = this.#world;
    const instance = this.#fleet.start(service, { keptBy: 'lease', token: LEAKED, ttlMs: HOUR_MS });
    await world.sleep(this.#dice.between(2000, 15_000));
    instance.revokedAtMs = world.nowMs;
    world.log(`an operator revokes the token ${LEAKED}`);
    this.#revoke();
  }

  async #failPlatform(
    how: 'crashed' | 'cut' | 'cut from the ensemble' | 'frozen' | 'stopped',
    durationMs: number,
  ): Promise<void> {
    const world = this.#world;
    const index = this.#dice.between(0, 1);
    const platform = world.cluster.platforms[index]!;
    const fault = world.fromNow();
    world.truth.platformFaults[index]!.push(fault);
    world.log(`fault: platform ${index + 1} is ${how} for ${durationMs} ms`);
    if (how === 'crashed') platform.crash();
    else if (how === 'stopped') await platform.stop();
    else if (how === 'frozen') platform.freeze();
    else platform.cutOff(how === 'cut' ? 'everything' : 'ensemble');
    await world.sleep(durationMs);
    if (how === 'crashed' || how === 'stopped') await platform.start();
    else if (how === 'frozen') platform.resume();
    else platform.heal();
    fault.toMs = world.nowMs;
    // The other one must not fail before this one works again.
    await world.sleep(10_000);
  }

  async #changeLeaders(victim: Instance | undefined): Promise<void> {
    const world = this.#world;
    if (victim !== undefined) this.#fleet.kill(victim);
    for (let count = this.#dice.between(3, 7); count > 0; count -= 1) {
      await world.sleep(this.#dice.between(8000, 13_000));
      world.log('fault: the leader restarts');
      world.truth.leaderChangesAtMs.push(world.nowMs);
      world.cluster.ensemble.restart();
    }
  }

  async #stopMembers(durationMs: number): Promise<void> {
    const world = this.#world;
    const outage = world.fromNow();
    world.truth.outages.push(outage);
    world.log(`fault: all members are down for ${durationMs} ms`);
    world.cluster.ensemble.stop();
    await world.sleep(durationMs);
    world.cluster.ensemble.restart();
    outage.toMs = world.nowMs;
  }

  async #stepClocks(): Promise<void> {
    const world = this.#world;
    const { ensemble, platforms } = world.cluster;
    for (let count = 0; count < 4; count += 1) {
      ensemble.timers.wallClockStepMs = count % 2 === 0 ? -SKEW_MS_MAX : this.#dice.between(0, SKEW_MS_MAX);
      this.#dice.pick(platforms).host.wallClockOffsetMs = this.#dice.between(-SKEW_MS_MAX, SKEW_MS_MAX);
      world.log(`fault: wall clocks step; those of the members are off by ${ensemble.timers.wallClockStepMs} ms`);
      await world.sleep(this.#dice.between(5000, 20_000));
    }
  }
}
