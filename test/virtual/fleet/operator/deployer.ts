import type { Servers } from '../corral/servers.js';
import type { Dice } from '../world/dice.js';
import type { Replica } from '../world/plan.js';
import type { LiveProcess, Scheduler } from '../world/scheduler.js';
import type { World } from '../world/world.js';
import { drainInstance } from './drains.js';

/** The kubelet probes a new pod this often, and the controller acts on the result this much later. */
const PROBE_MS = 1000;
/** A Deployment whose new pod is not ready after this time is rolled back. */
const PROGRESS_DEADLINE_MS = 20_000;

/** Changes a deployment as Kubernetes and a careful operator do. No step leaves a caller without a ready instance that it may use. */
export class Deployer {
  readonly #world: World;
  readonly #dice: Dice;

  constructor(
    private readonly servers: Servers,
    private readonly scheduler: Scheduler,
  ) {
    this.#world = servers.world;
    this.#dice = servers.world.dice.fork();
  }

  /** The processes without which every caller still has a ready instance. */
  get spare(): LiveProcess[] {
    const ready = this.scheduler.live.filter(({ replica }) => this.scheduler.isReady(replica));
    const isNeeded = (one: LiveProcess): boolean =>
      this.#world.plan.callers.some(({ version }) =>
        ready.every((other) => other === one || (version ?? other.process.version) !== other.process.version),
      );
    return ready.filter((each) => !isNeeded(each));
  }

  /** With `maxSurge: 1` and `maxUnavailable: 0`. `isBroken`: the new image never gets ready. */
  async rollingUpdate(isBroken: boolean): Promise<void> {
    const { scheduler } = this;
    const world = this.#world;
    world.log(`operator: rolling update${isBroken ? ' to an image that never gets ready' : ''}`);
    world.count('rolling updates');
    const stopping: Promise<void>[] = [];
    for (const old of scheduler.replicas) {
      const added = scheduler.addLike(old, isBroken ? { habits: { ...old.habits, warmUpMs: Infinity } } : {});
      const isReady = await this.#untilReady(added);
      stopping.push(scheduler.remove(isReady ? old : added));
      if (!isReady) break;
    }
    await Promise.all(stopping);
  }

  async scaleOut(): Promise<void> {
    this.#world.log('operator: scales out');
    await this.#untilReady(this.scheduler.addLike(this.#dice.pick(this.scheduler.replicas)));
  }

  async scaleIn(): Promise<void> {
    const { replica } = this.#dice.pick(this.spare) ?? {};
    if (replica === undefined || this.scheduler.replicas.length <= 2) return;
    this.#world.log('operator: scales in');
    await this.scheduler.remove(replica);
  }

  async restartOne(): Promise<void> {
    const one = this.#dice.pick(this.spare) as LiveProcess | undefined;
    if (one === undefined) return;
    this.#world.log(`operator: restarts ${one.process.name}`);
    one.stop(500);
    await one.ended;
    await this.#untilReady(one.replica);
  }

  /** Drains an instance, breaks it for a while, and enables it again, perhaps before it works. */
  async workOnOne(): Promise<void> {
    const dice = this.#dice;
    const world = this.#world;
    const one = dice.pick(this.spare) as LiveProcess | undefined;
    if (one === undefined) return;
    const enable = await drainInstance(this.servers, dice, one.process);
    await world.sleep(12_000);
    const { program } = one.launched;
    program?.setAiling('environment', true);
    const repair = world.sleep(dice.between(10_000, 35_000)).then(() => program?.setAiling('environment', false));
    await Promise.all([repair, world.sleep(dice.between(8000, 30_000)).then(enable)]);
  }

  async #untilReady(replica: Replica): Promise<boolean> {
    const isReady = await this.#world.until(() => this.scheduler.isReady(replica), PROGRESS_DEADLINE_MS, PROBE_MS);
    await this.#world.sleep(PROBE_MS);
    return isReady;
  }
}
