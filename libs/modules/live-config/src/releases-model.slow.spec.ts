/**
 * Random publishes, rollouts, rollbacks, failing handlers, restarts and killed platforms on three members. Whenever the system has
 * settled, what Corral reports is what the instances run. `MODEL_SEED` and `MODEL_SEEDS` choose other runs.
 */
import type { Client } from '@corral/client';
import { seeded } from '@corral/client/testing';
import { ConfigStage, SCOPE } from '@corral/live-config/testing';
import { expect, it } from '@jest/globals';
import { RolloutController } from './controller/controller.js';
import { createGates } from './controller/gates.js';
import type { ConfigStore } from './store/config-store.js';
import type { ConfigSubscription } from './subscription/config-subscription.js';

const FIRST_SEED = Number(process.env['MODEL_SEED'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['MODEL_SEEDS'] ?? 6) }, (_, i) => FIRST_SEED + i);
const STEPS = 40;
const INSTANCES = ['a', 'b', 'c', 'd'];
const STAGE = { soakMs: 1500, gate: 'applied', gateTimeoutMs: 4000 };
const ROLLOUT = { stages: [5, 50].map((percent) => ({ ...STAGE, select: { percent } })) };
/** Longer than a session, and than the check of an instance that has skipped a release. */
const SETTLE_MS = 14_000;

/** A release says who fails on it: validators of the instances in `invalidFor`, and handlers of those in `failsIn`. */
type Values = { readonly mark: number; readonly invalidFor: string; readonly failsIn: string };

interface Instance {
  readonly client: Client;
  readonly subscription: ConfigSubscription;
  /** The marks that its two handlers work with. */
  readonly inUse: number[];
}

class World {
  readonly stage = new ConfigStage({ memberCount: 3 });
  readonly instances = new Map<string, Instance>();
  /** The model: the values of each release. */
  readonly released = new Map<number, Values>();
  /** The target of each rollback. */
  readonly rollbacks = new Map<number, number>();
  /** The releases whose rollout has ended without bringing them into force. */
  readonly abandoned = new Set<number>();
  readonly random: () => number;
  store!: ConfigStore;
  #platform: { readonly client: Client; readonly controller: RolloutController } | undefined;

  constructor(seed: number) {
    this.random = seeded(seed);
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)]!;
  }

  async begin(): Promise<void> {
    this.store = this.stage.store(await this.stage.client());
    await this.publish({ invalidFor: '', failsIn: '' }, false);
    await this.replacePlatform();
    for (const id of INSTANCES) await this.start(id);
  }

  async publish(faults: Omit<Values, 'mark'>, isStaged: boolean): Promise<void> {
    const values = { mark: this.released.size + 1, ...faults };
    const { release } = await this.stage.publish(
      this.store,
      JSON.stringify(values),
      isStaged ? { rollout: ROLLOUT } : {},
    );
    this.released.set(release.release, values);
  }

  async rollBack(): Promise<void> {
    const target = this.pick([...this.released.keys()]);
    const { release } = await this.stage.run(this.store.rollback(SCOPE, target));
    this.released.set(release.release, this.released.get(target)!);
    this.rollbacks.set(release.release, target);
  }

  async replacePlatform(): Promise<void> {
    if (this.#platform !== undefined) this.#kill(this.#platform.client, () => this.#platform!.controller.stop());
    const client = await this.stage.client();
    const store = this.stage.store(client);
    const gates = createGates(new Map(), { store, instances: () => Promise.resolve([]) });
    this.#platform = { client, controller: new RolloutController(client, store, { gates, clock: this.stage.clock }) };
    this.#platform.controller.start();
  }

  async restart(id: string, isCrash: boolean): Promise<void> {
    const old = this.instances.get(id);
    this.instances.delete(id);
    if (old !== undefined && isCrash) this.#kill(old.client, () => old.subscription.close());
    else if (old !== undefined)
      await this.stage.runFor(
        2000,
        old.subscription.close().then(() => old.client.close()),
      );
    await this.start(id);
  }

  /** A process that finds no acceptable release exits. */
  async start(instanceId: string): Promise<void> {
    const client = await this.stage.client();
    const subscription = this.stage.subscribe(client, {
      instanceId,
      validators: [
        ({ get }) =>
          get<string>('invalidFor')?.includes(instanceId) === true ? [{ path: '', message: 'invalid' }] : [],
      ],
    });
    const first = await this.stage.run(subscription.started()).catch(() => undefined);
    if (first === undefined) return this.stage.run(subscription.close());
    const inUse = [0, 1].map(() => first.get<number>('mark')!);
    subscription.onChange(({ get }) => void (inUse[0] = get<number>('mark')!));
    subscription.onChange(async ({ get }) => {
      // It fails after its work, which then has to be undone, and takes time, so that other events fall in between.
      inUse[1] = get<number>('mark')!;
      await new Promise<void>((resolve) => this.stage.clock.after(200, resolve));
      if (get<string>('failsIn')!.includes(instanceId)) throw new Error('failed');
    });
    this.instances.set(instanceId, { client, subscription, inUse });
  }

  /** Nothing that it does from now on reaches the ensemble. */
  #kill(client: Client, stop: () => Promise<void>): void {
    this.stage.ensemble.cut(client);
    void stop();
    client.close().catch(() => undefined);
  }

  async step(): Promise<void> {
    const { release, rollout } = await this.stage.run(this.store.status(SCOPE));
    if (rollout === undefined && release < this.released.size) this.abandoned.add(this.released.size);
    const id = this.pick(INSTANCES);
    const who = (): string => this.pick(['', '', '', id, INSTANCES.join('')]);
    const publish = (): Promise<void> => this.publish({ invalidFor: who(), failsIn: who() }, this.random() < 0.5);
    const releasing = rollout === undefined ? [publish, publish, publish, () => this.rollBack()] : [];
    const disturbing = [
      () => this.restart(id, false),
      () => this.restart(id, true),
      () => this.replacePlatform(),
      async () => this.instances.has(id) && this.stage.ensemble.drop(this.instances.get(id)!.client),
    ];
    await this.pick([...releasing, ...disturbing])();
    await this.stage.pass(this.pick([0, 100, 400, 2000]));
  }

  async settle(): Promise<void> {
    for (let rounds = 0; rounds < 10; rounds += 1) {
      const { rollout } = await this.stage.run(this.store.status(SCOPE));
      await this.stage.pass(SETTLE_MS);
      if (rollout === undefined) return;
    }
    throw new Error('the rollout did not end');
  }
}

async function expectTruth({ instances, released, stage, store }: World): Promise<void> {
  const subscribers = await stage.run(store.subscribers(SCOPE));
  const { release: current } = await stage.run(store.status(SCOPE));
  expect(subscribers.map(({ instanceId }) => instanceId).sort()).toEqual([...instances.keys()].sort());
  for (const { instanceId, release, failed } of subscribers) {
    const { subscription, inUse } = instances.get(instanceId)!;
    const values = released.get(release)!;
    expect([instanceId, subscription.current.values, inUse]).toEqual([instanceId, values, [values.mark, values.mark]]);
    expect([instanceId, failed?.release]).toEqual([instanceId, release === current ? undefined : current]);
  }
  const runningCount = subscribers.filter(({ release }) => release === current).length;
  expect(await stage.run(store.acknowledgement(SCOPE, current))).toMatchObject({
    acknowledged: runningCount,
    laggingCount: 0,
  });
}

/** Without a subscriber that runs the current release, a new instance must not be the first, nor return to a withdrawn release. */
async function expectCarefulStart(world: World): Promise<void> {
  const { stage, store, instances, released } = world;
  const { release } = await stage.run(store.status(SCOPE));
  const running = [...instances.values()].map(({ subscription }) => subscription.current.release);
  if (running.length === 0 || running.some((each) => each >= release)) return;
  const client = await stage.client();
  const newcomer = stage.subscribe(client, { instanceId: 'new' });
  const started = await stage.run(newcomer.started());
  const isWithdrawn = (each: number) =>
    world.abandoned.has(each) || [...world.rollbacks].some(([by, target]) => target < each && each < by);
  const newest = Math.max(0, ...running.filter((each) => !world.abandoned.has(each)));
  // The target of the current rollback is what the operator has asked for, even if an earlier rollback withdrew it.
  const allowed = [...released.keys()].filter(
    (each) => each < release && (!isWithdrawn(each) || each === world.rollbacks.get(release)),
  );
  if (newest === 0 || isWithdrawn(newest)) expect(allowed).toContain(started.release);
  else expect(started.values).toEqual(released.get(newest));
  await stage.runFor(500, newcomer.close());
}

it.each(SEEDS)('reports what the instances run: seed %i', async (seed) => {
  const world = new World(seed);
  await world.begin();
  for (let step = 1; step <= STEPS; step += 1) {
    await world.step();
    if (step % 5 !== 0) continue;
    await world.settle();
    await expectTruth(world);
    await expectCarefulStart(world);
  }
});
