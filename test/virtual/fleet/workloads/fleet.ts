import { launch } from '../corral/processes/launch.js';
import { ReleaseObserver } from '../corral/release-observer.js';
import { openRoute } from '../corral/routes.js';
import { Servers } from '../corral/servers.js';
import { readTimeline } from '../corral/timeline.js';
import { openView } from '../corral/views.js';
import { ServerFaults } from '../faults/server-faults.js';
import { judgeFlicker } from '../judges/flicker.js';
import { judgeLock } from '../judges/locks.js';
import {
  candidatesIn,
  checkRelease,
  checkRun,
  checkStageSize,
  checkSuccessor,
  VictimJudge,
} from '../judges/releases/containment.js';
import { checkPassedStage } from '../judges/releases/stages.js';
import { checkTimeline } from '../judges/timeline.js';
import { checkSighting, type View } from '../judges/views.js';
import { keepCalling } from '../world/caller.js';
import type { DatabaseGroup } from '../world/database.js';
import { serviceOf } from '../world/process.js';
import { Scheduler } from '../world/scheduler.js';
import { Violation } from '../world/violation.js';
import type { World } from '../world/world.js';

/** Streams and the library are read from memory, which costs little. */
const LOOK_EVERY_MS: Readonly<Record<View, number>> = {
  library: 1000,
  SSE: 1000,
  gRPC: 1000,
  xDS: 1000,
  DNS: 3000,
  HTTP: 5000,
  Prometheus: 5000,
  Consul: 5000,
};
/** At the end of a run, each view has answered within this time. */
const SILENCE_MS_MAX = 15_000;

/** A world around Corral, with its judges. Each workload does its work on one. */
export class Fleet {
  readonly world: World;
  readonly servers: Servers;
  readonly scheduler: Scheduler;
  readonly serverFaults: ServerFaults;
  /** When each watched view answered last. */
  readonly #answeredAtMs = new Map<string, number>();

  constructor(world: World) {
    const { cluster, events, truth } = world;
    this.world = world;
    this.servers = new Servers(world);
    this.scheduler = new Scheduler(world, (start) => launch(this.servers, start));
    this.serverFaults = new ServerFaults(world);
    const isConfigured = world.plan.replicas.some(({ subscribes }) => subscribes);
    const observers = isConfigured ? truth.scopes.map((scope) => new ReleaseObserver(world, scope)) : [];
    const observe = (): void => world.judge(() => observers.forEach((observer) => observer.observe()));
    cluster.afterEachStep(observe);
    const victims = new VictimJudge(truth);
    events.on('began to run', (process, run) => {
      // A process can get a release in the step that commits it.
      observe();
      world.judge(() => checkRun(truth, process, run));
      for (const release of candidatesIn(truth, process, run)) {
        world.judge(() => checkStageSize(truth, release, process.application, run.fromMs));
        world.judge(() => checkSuccessor(truth, release, process, run));
      }
    });
    events.on('harmed', (process, content) => world.judge(() => victims.check(process, content, world.nowMs)));
    events.on('released', (release) => world.judge(() => checkRelease(truth, release)));
    events.on('stage passed', (release, stage) => world.judge(() => checkPassedStage(truth, release, stage)));
    judgeLock(world);
    judgeFlicker(world);
  }

  deploy(): void {
    for (const replica of this.world.plan.replicas) this.scheduler.add(replica);
  }

  /** Starts the callers, and their calls once they have had the time to find the instances. */
  async startCallers(): Promise<void> {
    const { world } = this;
    const routes = world.plan.callers.map((caller) => openRoute(this.servers, caller, world.dice.fork()));
    await world.sleep(4000);
    routes.forEach((route, index) => world.spawn(keepCalling(world, world.plan.callers[index]!, route)));
  }

  /** Has one view of an application's service judged for the rest of the run. */
  watch(application: string, view: View): void {
    const { world } = this;
    const index = world.dice.between(0, 1);
    const platform = view === 'library' ? undefined : index;
    const look = openView(this.servers, view, index, serviceOf(application));
    const name = `${view} of ${application}${platform === undefined ? '' : ` on platform ${platform + 1}`}`;
    const everyMs = LOOK_EVERY_MS[view];
    const keepLooking = async (): Promise<never> => {
      // A new stream needs a moment for its first answer. Looks are on a grid of seconds, so that they share the steps of the simulation.
      for (await world.sleep(1000); ;) {
        await world.sleep(everyMs - (world.nowMs % 1000));
        const fromMs = world.nowMs;
        const entries = await look();
        if (entries === undefined) continue;
        this.#answeredAtMs.set(name, world.nowMs);
        world.count('sightings');
        const sighting = { application, entries, fromMs, platform, toMs: world.nowMs, view };
        world.judge(() => checkSighting(world.truth, sighting));
      }
    };
    this.#answeredAtMs.set(name, -Infinity);
    world.spawn(keepLooking());
  }

  /** The last judgements of a run, when all faults are over. */
  async close(database?: DatabaseGroup): Promise<void> {
    const { world } = this;
    // A view that cannot be read would break no other rule.
    for (const [name, atMs] of this.#answeredAtMs) {
      if (atMs < world.nowMs - SILENCE_MS_MAX)
        world.onViolation(new Violation('Availability', `${name} gives no answer`));
    }
    const atMs = world.nowMs;
    const views = await Promise.all([0, 1].map((platform) => readTimeline(this.servers, platform)));
    world.judge(() => checkTimeline(world.truth, { atMs, database, views }));
  }
}
