/** Programs that were written for Consul run through network faults, dead hosts, crashes, a rotation of their token and faults of the servers. */
import type { TestHost } from '@corral/client/testing';
import { CONSUL_SERVICE, ConsulClient, PROXY_NETWORK, runConsulService } from '../corral/consul-clients.js';
import { PLATFORM_FAULTS } from '../faults/server-faults.js';
import { type Fault, OneAtATime } from '../faults/storm.js';
import { checkConsulSighting, checkWatcher } from '../judges/consul.js';
import { type ConsulHabits, type ConsulService, drawHabits } from '../world/consul-service.js';
import type { Dice } from '../world/dice.js';
import { isOpen } from '../world/interval.js';
import { LEAKED, TEAM } from '../world/plan.js';
import { Violation } from '../world/violation.js';
import type { Fleet } from './fleet.js';

const EPISODE_COUNT = 5;
const LOOK_EVERY_MS = 5000;
/** This is long enough for the last crashed program to be deregistered. */
const CALM_MS = 110_000;

interface Running {
  readonly service: ConsulService;
  readonly host: TestHost;
  readonly kill: () => void;
}

export const playConsul = (fleet: Fleet): Promise<void> => new ConsulRun(fleet).play();

class ConsulRun {
  readonly #dice: Dice;
  readonly #started: Running[] = [];
  readonly #turns = new OneAtATime();
  /** The programs start with the token that a rotation revokes. */
  #token = LEAKED;

  constructor(private readonly fleet: Fleet) {
    this.#dice = fleet.world.dice.fork();
  }

  async play(): Promise<void> {
    const { servers, world } = this.fleet;
    const dice = this.#dice;
    await servers.start({ consulTrustedProxies: [PROXY_NETWORK] });
    for (let count = dice.between(4, 6); count > 0; count -= 1) this.#start(drawHabits(dice));
    const newReader = (): ConsulClient => new ConsulClient(world, world.newHost(dice), () => TEAM);
    const [reader, known] = [newReader(), newReader().watchCatalog()];
    world.spawn(this.#keepLooking(reader));
    const episodes: Promise<unknown>[] = [];
    for (let count = 0; count < EPISODE_COUNT; count += 1) {
      await world.sleep(dice.between(12_000, 30_000));
      episodes.push(Promise.resolve(this.#drawEpisode()()));
      world.spawn(episodes.at(-1)!);
    }
    await Promise.all(episodes);
    world.log('the faults have stopped');
    await world.sleep(CALM_MS);
    this.#start(drawHabits(dice));
    await world.sleep(LOOK_EVERY_MS);
    const listed = await reader.list();
    if (listed === undefined) throw new Violation('Availability', "Consul's API gives no answer");
    // The watcher learns of a change within its pause of one second, so it gets that time for one that has just happened.
    await world.until(() => known().length === listed.size, 3000);
    checkWatcher(known(), [...((await reader.list()) ?? listed).keys()]);
  }

  async #keepLooking(reader: ConsulClient): Promise<never> {
    const { world } = this.fleet;
    for (; ; await world.sleep(LOOK_EVERY_MS)) {
      const passes = await reader.list();
      if (passes === undefined) continue;
      world.count('sightings');
      const services = this.#started.map(({ service }) => service);
      world.judge(() => checkConsulSighting(services, { atMs: world.nowMs, passes }));
    }
  }

  #start(habits: ConsulHabits, earlierId?: string): void {
    const { world } = this.fleet;
    const number = this.#started.length + 1;
    const service: ConsulService = {
      check: habits.check,
      route: habits.route,
      hasDefaultId: habits.hasDefaultId,
      id: earlierId ?? (habits.hasDefaultId ? CONSUL_SERVICE : `till-${number}`),
      address: `127.0.6.${number}`,
      registeredAtMs: Infinity,
      endedAtMs: Infinity,
      cuts: [],
    };
    const host = world.newHost(this.#dice);
    this.#started.push({ service, host, kill: runConsulService(world, host, service, () => this.#token) });
  }

  #drawEpisode(): Fault {
    const dice = this.#dice;
    const { serverFaults, world } = this.fleet;
    const well = this.#started.filter(
      ({ service }) =>
        service.endedAtMs === Infinity && service.registeredAtMs < Infinity && !service.cuts.some(isOpen),
    );
    const one = dice.pick(well) as Running | undefined;
    const [cutMs, outageMs] = [dice.between(70_000, 130_000), dice.between(2000, 40_000)];
    const failPlatform = async (): Promise<void> => {
      await serverFaults.failPlatform(dice.between(0, 1), dice.pick(PLATFORM_FAULTS), outageMs);
      // The other platform must not fail before this one works again.
      await world.sleep(10_000);
    };
    return dice.weighted<Fault>([
      [3, () => Promise.all(well.slice(dice.between(0, 2)).map((each) => this.#cutOff(each, cutMs)))],
      [1, () => one && void this.#cutOff(one, Infinity)],
      [1, () => one && this.#crash(one)],
      [2, () => one && this.#move(one)],
      [1, () => this.#start(drawHabits(dice))],
      [2, () => this.#rotateToken()],
      [2, () => this.#turns.run('platforms', failPlatform)],
      [1, () => serverFaults.stopMembers(outageMs)],
    ]);
  }

  async #cutOff({ host, service }: Running, durationMs: number): Promise<void> {
    const { world } = this.fleet;
    const cut = world.fromNow();
    service.cuts.push(cut);
    world.log(`fault: ${service.address} is cut off for ${durationMs} ms`);
    world.count('faults');
    world.cluster.cutOff(host);
    if (durationMs === Infinity) return;
    await world.sleep(durationMs);
    world.cluster.heal(host);
    cut.toMs = world.nowMs;
    world.log(`healed: ${service.address}`);
  }

  #crash({ kill, service }: Running): void {
    this.fleet.world.log(`fault: the program at ${service.address} crashes`);
    kill();
  }

  /** A container vanishes together with its address, and later returns with its id at another one. */
  async #move(old: Running): Promise<void> {
    const { world } = this.fleet;
    const { service } = old;
    service.endedAtMs = world.nowMs;
    void this.#cutOff(old, Infinity);
    // Behind a load balancer that hides its callers, the id is refused until Corral has seen the old container die.
    await world.sleep(service.route === 'balancer' ? 45_000 : this.#dice.pick([1000, 45_000]));
    const isCalm = [...world.truth.outages, ...world.truth.platformFaults.flat()].every(
      ({ toMs }) => toMs < service.endedAtMs,
    );
    this.#start(service, service.route === 'balancer' && !isCalm ? undefined : service.id);
  }

  async #rotateToken(): Promise<void> {
    const { servers, world } = this.fleet;
    if (this.#token === TEAM) return;
    this.#token = TEAM;
    world.log('operator: gives the programs a new token, and revokes the old one');
    await world.sleep(5000);
    servers.tokens.revoke(LEAKED);
  }
}
