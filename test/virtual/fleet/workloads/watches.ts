/** Changes of several keys follow each other without stages, while ordinary things happen that look like a bad release. */
import { runCommand } from '../corral/command.js';
import { NAMESPACE } from '../corral/servers.js';
import { startReplica, startScript, WATCHED_SCOPE } from '../corral/watched-replicas.js';
import { OUTAGES } from '../faults/server-faults.js';
import { checkBadChange, checkExitCode, checkHarmlessKeys } from '../judges/watch.js';
import type { Dice } from '../world/dice.js';
import { isOpen } from '../world/interval.js';
import { BAD_KEY, NEW, OLD, SECRET_KEY, WatchedService } from '../world/watched-service.js';
import type { World } from '../world/world.js';
import type { Fleet } from './fleet.js';

const HARMLESS_KEYS = ['banner', 'colour', 'currency'];
/** The replicas count for this long before the first change. */
const HISTORY_MS = 20_000;
/** After an outage, the processes reconnect and a controller is elected within this time. */
const RECOVERY_MS = 30_000;
/** A run goes on for this long after the last thing has happened, so that a wrong rollback would show. */
const AFTERMATH_MS = 100_000;
const RUN_MS_MAX = 900_000;

/** The platforms of a world have no key ring, so the secret is one only by its name. */
const assignmentOf = (key: string, value: string): string =>
  `${key}=${key === SECRET_KEY ? '{unencrypted}' : ''}${value}`;

export const playWatches = (fleet: Fleet): Promise<void> => new WatchedReleases(fleet).play();

class WatchedReleases {
  readonly #world: World;
  readonly #dice: Dice;
  readonly #service: WatchedService;
  /** The scope of each key. Most seeds keep all keys at one level. */
  readonly #scopes = new Map<string, string>();
  #powerSwitches: (() => void)[] = [];

  constructor(private readonly fleet: Fleet) {
    this.#world = fleet.world;
    this.#dice = fleet.world.dice.fork();
    this.#service = new WatchedService(fleet.world);
  }

  async play(): Promise<void> {
    const world = this.#world;
    const dice = this.#dice;
    const service = this.#service;
    await this.#setUp();
    const applications = dice.chance(0.4) ? [dice.pick(['web', 'reports']), 'reports', 'reports'] : [];
    const exits = [];
    for (const [i, each] of applications.entries())
      exits.push(await startScript(this.fleet.servers, dice, each, `script-${i}`));
    await world.sleep(HISTORY_MS);
    world.spawn(this.#keepJudging());

    const keys = HARMLESS_KEYS.slice(0, dice.between(1, HARMLESS_KEYS.length));
    const isBad = dice.chance(0.6);
    if (isBad) keys.splice(dice.between(0, keys.length), 0, BAD_KEY);
    const { waiting } = await this.#releaseBurst(keys, isBad && dice.chance(0.7) ? BAD_KEY : dice.pick(keys));
    await Promise.all([
      waiting,
      ...exits.map((exit) => world.sleep(dice.between(1000, 8000)).then(exit)),
      dice.chance(0.5) && world.sleep(dice.between(5000, 90_000)).then(() => this.#set(SECRET_KEY, NEW)),
      dice.chance(0.25) && this.#runBot(dice.between(5000, 30_000)),
      dice.chance(0.4) && world.sleep(dice.between(1000, 100_000)).then(() => this.fleet.serverFaults.stepClocks()),
      this.#causeTrouble(isBad),
    ]);
    await world.sleep(AFTERMATH_MS);
    await this.#settle();
    world.judge(() => checkHarmlessKeys(service, true));
    world.count(isBad ? 'bad changes' : 'harmless bursts');
  }

  async #setUp(): Promise<void> {
    const dice = this.#dice;
    const { servers } = this.fleet;
    await servers.start();
    const own = `${NAMESPACE}/web`;
    const levels = dice.pick([[own], [own], [NAMESPACE], [own, NAMESPACE]]);
    for (const key of [BAD_KEY, SECRET_KEY, 'counter', ...HARMLESS_KEYS]) this.#scopes.set(key, dice.pick(levels));
    for (const scope of [NAMESPACE, own, `${NAMESPACE}/reports`]) {
      const keys = [...this.#scopes].flatMap(([key, home]) => (home === scope ? assignmentOf(key, OLD) : []));
      const words = ['config', 'set', scope, `name=${scope}`, ...keys, '--force'];
      if ((await runCommand(servers, dice, { words, isDirect: false })) !== 0)
        throw new Error(`failed to set up ${scope}`);
    }
    const names = Array.from({ length: dice.between(2, 4) }, (_, i) => `web-${i}`);
    this.#powerSwitches = names.map((name) => startReplica(servers, this.#service, dice, name));
  }

  /** One of the commands waits for its watch, and `waiting` resolves when it has exited. */
  async #releaseBurst(keys: readonly string[], awaited: string): Promise<{ readonly waiting: Promise<void> }> {
    let waiting!: Promise<void>;
    for (const key of keys) {
      if (key === awaited) waiting = this.#setAndWatch(key);
      else await this.#set(key, NEW);
      await this.#world.sleep(this.#dice.pick([1000, 3000, 12_000]));
    }
    return { waiting };
  }

  async #setAndWatch(key: string): Promise<void> {
    const words = ['config', 'set', this.#scopes.get(key)!, `${key}=${NEW}`, '--watch', '2m', '--wait'];
    const exiting = runCommand(this.fleet.servers, this.#dice, { words, isDirect: false });
    if (await this.#world.until(() => this.#service.having(key, NEW).length > 0, 10_000))
      this.#service.changedAtMs.set(key, this.#world.nowMs);
    const exitCode = await exiting;
    this.#world.count(`waits with exit code ${exitCode}`);
    this.#world.judge(() => checkExitCode(this.#service, exitCode));
  }

  /** The command may fail during an outage, and then the key does not count as changed. */
  async #set(key: string, value: string): Promise<void> {
    const words = ['config', 'set', this.#scopes.get(key)!, assignmentOf(key, value)];
    const exitCode = await runCommand(this.fleet.servers, this.#dice, { words, isDirect: false });
    if (exitCode === 0 && value === NEW) this.#service.changedAtMs.set(key, this.#world.nowMs);
  }

  async #runBot(periodMs: number): Promise<void> {
    for (let count = 1; count * periodMs < 200_000; count += 1) {
      await this.#world.sleep(periodMs);
      await this.#set('counter', `run-${count}`);
    }
  }

  async #causeTrouble(isBad: boolean): Promise<void> {
    const world = this.#world;
    const dice = this.#dice;
    const trouble = dice.pick(['none', 'power cut', 'outage', 'both', isBad ? 'none' : 'incident']);
    if (trouble === 'none') return;
    await world.sleep(dice.between(1000, 90_000));
    const time = world.fromNow();
    const durationMs = dice.between(20_000, 120_000);
    if (trouble === 'incident') {
      world.log('fault: every checkout fails, whatever the configuration says');
      this.#service.incidents.push(time);
      await world.sleep(2 * durationMs);
      time.toMs = world.nowMs;
      return;
    }
    this.#service.blindTimes.push(time);
    if (trouble !== 'outage') world.log('fault: all replicas lose their power');
    for (const cut of trouble === 'outage' ? [] : this.#powerSwitches) cut();
    if (trouble === 'power cut') await world.sleep(durationMs);
    else await this.fleet.serverFaults.stopAll(dice.pick(OUTAGES), durationMs).then(() => world.sleep(RECOVERY_MS));
    const suffix = dice.pick(['', '-new']);
    for (const i of trouble === 'outage' ? [] : this.#powerSwitches.keys())
      startReplica(this.fleet.servers, this.#service, dice, `web-${i}${suffix}`);
    time.toMs = world.nowMs;
  }

  async #keepJudging(): Promise<never> {
    for (const world = this.#world; ; await world.sleep(1000 - (world.nowMs % 1000))) {
      if (this.#service.blindTimes.some(isOpen)) continue;
      world.judge(() => checkHarmlessKeys(this.#service, false));
      world.judge(() => checkBadChange(this.#service));
    }
  }

  /** Waits until the bad change is gone, and no replica is in an experiment. */
  async #settle(): Promise<void> {
    const world = this.#world;
    const { config } = this.fleet.servers.newRemoteApi(this.#dice);
    await world.until(() => this.#service.having(BAD_KEY, NEW).length === 0, RUN_MS_MAX, 5000);
    for (let isTesting = true; isTesting; await world.sleep(5000)) {
      const statuses = await Promise.all([WATCHED_SCOPE, { namespace: NAMESPACE }].map((each) => config.status(each)));
      isTesting = statuses.some(({ watch }) => watch?.goingBack !== undefined);
    }
  }
}
