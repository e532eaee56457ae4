/** One seed: a series of incidents, while the platforms that record them fail. */
import type { TimelineEvent } from '@corral/api';
import { EventLog } from '@corral/recipes/internal';
import type { Outcome, Simulation } from '../platform/command-line.js';
import { Dice } from '../platform/dice.js';
import { SimulatedWorld } from '../platform/simulated-world.js';
import { checkTimeline } from './check-timeline.js';
import { Incidents } from './incidents.js';
import { mutants } from './mutants.js';
import { BareRecorder, type Recorder, SESSION_TIMEOUT_MS, startPlatform } from './recorders.js';

const ROUND_COUNT = 2;
/** Of so many seeds, the first runs whole platforms. */
const WHOLE_PLATFORMS_EVERY = 50;
/** For connecting again, and for the next batch. */
const RECOVERY_MS = 4000;
const RUN_MS_MAX = 600_000;

export const timeline: Simulation = { script: 'simulate:timeline', mutants, run: runTimeline };

async function runTimeline(seed: number): Promise<Outcome> {
  const world = new SimulatedWorld(seed);
  const { cluster, history } = world;
  let counts = {};
  let failure: Error | undefined;
  try {
    const played = new Run(world, new Dice(seed)).play(seed % WHOLE_PLATFORMS_EVERY === 1);
    counts = await cluster.wait(Promise.race([played, world.failed]), RUN_MS_MAX);
  } catch (error) {
    failure = error as Error;
  }
  const outcome = { counts, failure, history: [...history], logs: cluster.platforms.map(({ output }) => output) };
  await cluster.close();
  return outcome;
}

class Run {
  readonly #incidents: Incidents;
  readonly #recorders: Recorder[] = [];
  readonly #faults = { blackoutCount: 0, stopCount: 0, crashCount: 0, pauseCount: 0 };

  constructor(
    private readonly world: SimulatedWorld,
    private readonly dice: Dice,
  ) {
    this.#incidents = new Incidents(world, dice.fork());
  }

  async play(isWhole: boolean): Promise<Outcome['counts']> {
    const { dice, world } = this;
    const streamed: TimelineEvent[] = [];
    while (this.#recorders.length < 2)
      this.#recorders.push(await (isWhole ? startPlatform(world) : new BareRecorder(world).start()));
    world.spawn(this.#follow(streamed));
    await world.sleep(1500);
    await this.#incidents.register();
    for (let round = 0; round < ROUND_COUNT; round += 1) {
      await Promise.all([this.#failPlatform(dice.fork()), this.#causeIncidents()]);
      if (dice.chance(0.4)) await (dice.chance(0.5) ? this.#changeLeader() : this.#crashAll());
    }
    await world.sleep(RECOVERY_MS);
    const { expected } = this.#incidents;
    const views = await Promise.all(this.#recorders.map(readAll));
    checkTimeline([...views, streamed.slice(0, views[0]!.length)], { expected, ...this.#faults });
    return { incidents: expected.length, events: streamed.length, 'with whole platforms': Number(isWhole) };
  }

  async #follow(streamed: TimelineEvent[]): Promise<void> {
    for await (const { events } of new EventLog(this.world.cluster.client()).follow({ cursor: 0 })) {
      streamed.push(...events);
      for (const { id, kind, text } of events) this.world.log(`event ${id}: ${kind}: ${text}`);
    }
  }

  async #causeIncidents(): Promise<void> {
    const { dice, world } = this;
    for (let count = dice.between(3, 6); count > 0; count -= 1) {
      await world.sleep(dice.chance(0.5) ? 1 : dice.between(100, 2000));
      await this.#incidents.any();
    }
  }

  async #failPlatform(dice: Dice): Promise<void> {
    const { world } = this;
    const index = dice.between(0, 1);
    const recorder = this.#recorders[index]!;
    const how = dice.pick(['crashed', 'stopped', 'frozen', 'cut off'] as const);
    const durationMs = dice.between(how === 'frozen' ? 3100 : 100, 9000);
    await world.sleep(dice.between(0, 3000));
    world.log(`fault: platform ${index + 1} is ${how} for ${durationMs} ms`);
    this.#faults[how === 'crashed' ? 'crashCount' : how === 'stopped' ? 'stopCount' : 'pauseCount'] += 1;
    if (how === 'crashed') recorder.crash();
    else if (how === 'stopped') await recorder.stop();
    else if (how === 'frozen') world.cluster.ensemble.suspend(recorder.host);
    else world.cluster.cutOff(recorder.host);
    await world.sleep(durationMs);
    if (how === 'frozen') world.cluster.ensemble.resume(recorder.host);
    else if (how === 'cut off') world.cluster.heal(recorder.host);
    else await recorder.start();
    // The other one must not fail before its backlog is recorded.
    await world.sleep(RECOVERY_MS + (how === 'crashed' ? Math.max(0, SESSION_TIMEOUT_MS - durationMs) : 0));
  }

  async #changeLeader(): Promise<void> {
    await this.world.sleep(1);
    this.#faults.blackoutCount += 1;
    this.world.cluster.ensemble.restart();
    this.#incidents.expect('leader.changed');
    await this.world.sleep(RECOVERY_MS);
  }

  async #crashAll(): Promise<void> {
    await this.world.sleep(RECOVERY_MS);
    this.world.log('fault: all platforms have crashed');
    this.#faults.blackoutCount += 1;
    this.#faults.crashCount += this.#recorders.length;
    for (const recorder of this.#recorders) recorder.crash();
    await this.#incidents.unobserved();
    for (const recorder of this.#recorders) await recorder.start();
    await this.world.sleep(SESSION_TIMEOUT_MS + RECOVERY_MS);
  }
}

async function readAll(recorder: Recorder): Promise<TimelineEvent[]> {
  const events: TimelineEvent[] = [];
  for (let page = await recorder.page(0); ; page = await recorder.page(page.cursor)) {
    events.push(...page.events);
    if (!page.hasMore) return events;
  }
}
