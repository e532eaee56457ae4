import { type Actor, RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import { VanishedInstanceProber } from './vanished-instance-prober.js';

/** Three instances, a consumer, and platforms that reach some of the instances. */
async function fleetOf(reachable: readonly (readonly string[])[], answerMs = 0) {
  const stage = new RegistryStage();
  const services: Actor[] = [];
  for (const id of ['a', 'b', 'c']) {
    const actor = await stage.actor();
    await stage.result(actor.registry.register({ service: 'web', id, address: '10.0.0.1', port: 80 }));
    services.push(actor);
  }
  const platforms: (Actor & { readonly prober: VanishedInstanceProber })[] = [];
  for (const reached of reachable) {
    const platform = await stage.actor();
    const prober = new VanishedInstanceProber(platform.client, platform.registry, {
      timers: stage.ensemble.timers,
      timeoutMs: answerMs + 1000,
      probes: {
        tcp: ({ instance }) =>
          reached.includes(instance.id)
            ? new Promise<void>((resolve) => stage.ensemble.timers.setTimeout(resolve, answerMs))
            : Promise.reject(new Error('connection refused')),
      },
    });
    await stage.result(prober.start());
    platforms.push({ ...platform, prober });
  }
  const consumer = await stage.actor();
  const view = consumer.registry.view('web');
  await stage.ensemble.settle();
  const lose = async (lost: readonly Actor[]) => {
    for (const { client } of lost) {
      stage.ensemble.cut(client);
      stage.ensemble.expire(client);
    }
    await stage.ensemble.settle();
  };
  const ids = (): string[] => view.instances.map(({ id }) => id).sort();
  return { stage, services, platforms, consumer, view, ids, lose };
}

/** The same, after the instances have lost their sessions at once. */
async function vanishedTogether(...args: Parameters<typeof fleetOf>) {
  const fleet = await fleetOf(...args);
  await fleet.lose(fleet.services);
  return fleet;
}

describe('the platforms, when many instances vanish at once', () => {
  it('let the dead go, and keep those that are alive', async () => {
    const { stage, ids, view } = await vanishedTogether([['b'], ['b']]);
    expect(ids()).toEqual(['a', 'b', 'c']);
    await stage.ensemble.pass(10_000);
    expect([ids(), view.preserved]).toEqual([['b'], true]);
  });

  it('believe the one that reaches an instance, not those that do not', async () => {
    const { stage, ids } = await vanishedTogether([[], ['a', 'b', 'c']]);
    await stage.ensemble.pass(20_000);
    expect(ids()).toEqual(['a', 'b', 'c']);
  });

  it('do not list a dead instance again because of a late answer', async () => {
    const { stage, ids } = await vanishedTogether([[], [], ['a']], 20_000);
    await stage.ensemble.pass(30_000);
    expect(ids()).toEqual([]);
  });

  it('give an instance time between the probes, however fast the service changes', async () => {
    const { stage, ids } = await vanishedTogether([[], []]);
    const { registry } = await stage.actor();
    const others = ['d', 'e', 'f', 'g'];
    for (const id of others)
      await stage.result(registry.register({ service: 'web', id, address: '127.0.0.1', port: 80 }));
    expect(ids()).toEqual(['a', 'b', 'c', ...others]);
    await stage.ensemble.pass(10_000);
    expect(ids()).toEqual(others);
  });

  it.each([
    ['stay unlisted if they are dead', [], []],
    ['are listed again if another platform reaches them', ['b'], ['b']],
  ])('instances that only a returning platform has seen vanish together %s', async (_, reachable, expected) => {
    const { stage, services, platforms, view, ids, lose } = await fleetOf([reachable, []]);
    stage.ensemble.cut(platforms[1]!.client);
    for (const service of services) {
      await lose([service]);
      await stage.ensemble.pass(11_000);
    }
    expect(ids()).toEqual([]);
    const listed = new Set<string>();
    view.onChange(() => ids().forEach((id) => listed.add(id)));
    const returning = platforms[1]!.registry.view('web');
    stage.ensemble.heal(platforms[1]!.client);
    await stage.ensemble.pass(2000);
    expect(returning.instances).toHaveLength(3);
    await stage.ensemble.pass(20_000);
    expect([[...listed], returning.instances.map(({ id }) => id)]).toEqual([expected, expected]);
  });

  it('need no second opinion when there is one platform only', async () => {
    const { stage, ids, view } = await vanishedTogether([['a']]);
    await stage.ensemble.pass(10_000);
    expect([ids(), view.preserved]).toEqual([['a'], true]);
  });

  it('tell consumers that come later, too', async () => {
    const { stage } = await vanishedTogether([['a'], ['a']]);
    await stage.ensemble.pass(10_000);
    const late = await stage.actor();
    const instances = await stage.result(late.registry.instances('web'));
    expect(instances).toMatchObject([{ id: 'a', preserved: true }]);
  });

  it('clear everything away when the instances have registered again', async () => {
    const { stage, services, platforms, ids, view } = await vanishedTogether([
      ['a', 'b'],
      ['a', 'b'],
    ]);
    await stage.ensemble.pass(10_000);
    for (const { client } of services) stage.ensemble.heal(client);
    await stage.ensemble.pass(330_000);
    expect([ids(), view.preserved]).toEqual([['a', 'b', 'c'], false]);
    expect(
      await stage.result(platforms[0]!.client.children('/corral/registry/records/web/vanished').catch(() => [])),
    ).toEqual([]);
  });

  it('never let a living instance go while it registers again, not even for a consumer that was away', async () => {
    const { stage, services, consumer, view } = await vanishedTogether([['a', 'b', 'c']]);
    await stage.ensemble.pass(10_000);
    let fewest = Infinity;
    view.onChange(() => (fewest = Math.min(fewest, view.instances.length)));
    stage.ensemble.cut(consumer.client);
    for (const { client } of services) stage.ensemble.heal(client);
    await stage.ensemble.pass(100_000);
    stage.ensemble.heal(consumer.client);
    await stage.ensemble.pass(10_000);
    expect([view.preserved, fewest]).toEqual([false, 3]);
  });

  it('let go of the living too when they never register again', async () => {
    const { stage, platforms, ids, view } = await vanishedTogether([['a'], ['a']]);
    await stage.ensemble.pass(320_000);
    expect([ids(), view.preserved]).toEqual([[], false]);
    // Whichever of the two has cleared the notes away, neither remembers any of them.
    expect(platforms.map(({ prober }) => prober.size)).toEqual([0, 0]);
  });
});
