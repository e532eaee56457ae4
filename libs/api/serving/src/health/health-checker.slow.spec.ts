import { isServing } from '@corral/probes';
import { RegistryClosedError } from '@corral/registry';
import type { ProbeTarget } from '@corral/registry/internal';
import { RegistryStage } from '@corral/registry/testing';
import { describe, expect, it } from '@jest/globals';
import { listPlatforms } from '../platform-list.js';
import { HealthChecker, type HealthCheckerOptions } from './health-checker.js';

/** A network in which instances answer or not, as the test says. */
class World {
  readonly stage = new RegistryStage();
  readonly broken = new Set<string>();
  readonly silent = new Set<string>();
  /** Platforms that reach the ensemble, and no instance. */
  readonly blind = new Set<string>();
  /** A log of which platform has checked which instance. */
  readonly checks: string[] = [];

  async platform(name: string, options: HealthCheckerOptions = {}) {
    const actor = await this.stage.actor();
    actor.registry.membership.description = { name, version: '1' };
    const tcp = ({ instance, signal }: ProbeTarget): Promise<void> => {
      this.checks.push(`${name}:${instance.id}`);
      if (this.silent.has(instance.id)) {
        return new Promise((_, reject) => {
          signal.addEventListener('abort', () => {
            reject(new Error('aborted'));
          });
        });
      }
      return this.broken.has(instance.id) || this.blind.has(name)
        ? Promise.reject(new Error('connection refused'))
        : Promise.resolve();
    };
    const checker = new HealthChecker(actor.client, actor.registry, {
      probes: { tcp },
      timers: this.stage.ensemble.timers,
      random: () => 0.5,
      ...options,
    });
    await this.stage.result(checker.start());
    return { ...actor, checker };
  }
}

const spec = (id: string) => ({
  service: 'web',
  id,
  address: '10.0.0.1',
  port: 80,
  check: { kind: 'tcp' as const, intervalMs: 1000, timeoutMs: 500, rise: 2, fall: 3 },
});

describe('active checks', () => {
  it('of instances that do not say how often and how long are done as the platform is told', async () => {
    const world = new World();
    const { registry } = await world.platform('p1', { intervalMs: 700, timeoutMs: 100 });
    world.silent.add('a');
    await world.stage.result(registry.register({ ...spec('a'), check: { kind: 'tcp', fall: 1 } }));
    await world.stage.ensemble.pass(3000);
    // A check runs every 700 ms, and each waits 100 ms for an answer that does not come.
    expect(world.checks).toHaveLength(4);
    expect(registry.view('web').instances.map(({ health }) => health)).toEqual(['failing']);
    await expect(world.platform('p2', { intervalMs: 1 })).rejects.toThrow(
      'intervalMs: must be a whole number from 500',
    );
  });

  it('mark an instance that fails so many times in a row, and unmark it when it has recovered', async () => {
    const world = new World();
    const { registry } = await world.platform('p1');
    await world.stage.result(registry.register(spec('a')));
    const view = registry.view('web');
    await world.stage.ensemble.pass(1500);
    expect(view.instances[0]?.health).toBe('passing');
    world.broken.add('a');
    await world.stage.ensemble.pass(2000);
    expect(view.instances[0]?.health).toBe('passing');
    await world.stage.ensemble.pass(1000);
    expect(view.instances[0]?.health).toBe('failing');
    world.broken.clear();
    await world.stage.ensemble.pass(1000);
    expect(view.instances[0]?.health).toBe('failing');
    await world.stage.ensemble.pass(1000);
    expect(view.instances[0]?.health).toBe('passing');
  });

  it('of a new instance are repeated every second until one succeeds, also by another platform', async () => {
    const world = new World();
    const first = await world.platform('p1');
    const { registry } = await world.stage.actor();
    const view = registry.view('web');
    const healthAfter = (ms: number) => world.stage.ensemble.pass(ms).then(() => view.instances[0]?.health);
    world.broken.add('a');
    await world.stage.result(registry.register({ ...spec('a'), check: { kind: 'tcp' } }));
    expect(await healthAfter(2000)).toBe('failing');
    await world.stage.result(first.checker.stop());
    await world.platform('p2');
    world.broken.clear();
    expect(await healthAfter(1100)).toBe('passing');
    world.checks.length = 0;
    await healthAfter(20_000);
    expect(world.checks).toHaveLength(2);
  });

  it('do not fail an instance that has yet to say that it is ready', async () => {
    const world = new World();
    const { registry } = await world.platform('p1');
    world.broken.add('a');
    const registration = await world.stage.result(registry.register({ ...spec('a'), status: 'DOWN' }));
    await world.stage.ensemble.pass(5200);
    world.broken.clear();
    await world.stage.result(registration.update({ status: 'UP' }));
    expect(isServing(registration.instance)).toBe(true);
  });

  it('take no answer for a recovery while a newer process has the address, until the instance has proved alive', async () => {
    const world = new World();
    const { registry } = await world.platform('p1');
    const [web, search] = [registry.view('web'), registry.view('search')];
    const health = () => [web, search].map(({ instances }) => instances[0]?.health);
    world.broken.add('a');
    await world.stage.result(registry.register({ ...spec('a'), incarnation: 'old' }));
    await world.stage.ensemble.pass(5000);
    await world.stage.result(registry.register({ ...spec('b'), service: 'search', incarnation: 'new' }));
    world.broken.clear();
    await world.stage.ensemble.pass(40_000);
    expect(health()).toEqual(['failing', 'passing']);
    await world.stage.ensemble.pass(45_000);
    expect(health()).toEqual(['passing', 'passing']);
  });

  it('take no answer within the time for a failure', async () => {
    const world = new World();
    world.silent.add('a');
    const { registry, client } = await world.platform('p1');
    await world.stage.result(registry.register(spec('a')));
    await world.stage.ensemble.pass(2000);
    const { data } = await world.stage.result(client.get('/corral/registry/records/web/health/a'));
    expect(JSON.parse(data.toString())).toMatchObject({ health: 'failing', reason: 'no answer within 500 ms' });
  });

  it('leave instances alone that do not ask for them', async () => {
    const world = new World();
    const { registry } = await world.platform('p1');
    const { check: _check, ...unchecked } = spec('a');
    await world.stage.result(registry.register(unchecked));
    await world.stage.ensemble.pass(5000);
    expect(world.checks).toEqual([]);
    expect(registry.view('web').instances[0]?.health).toBe('unknown');
  });

  it('are spread over the platforms, each instance checked by one, and go on when a platform dies', async () => {
    const world = new World();
    const [first, second] = [await world.platform('p1'), await world.platform('p2')];
    // Platforms have random ids. With this many instances, a split of 1 to 9 has a chance below 1e-16.
    const ids = Array.from({ length: 100 }, (_, i) => `i-${i}`);
    for (const id of ids) await world.stage.result(first.registry.register(spec(id)));
    await world.stage.ensemble.pass(2000);
    expect(first.checker.size + second.checker.size).toBe(100);
    expect(Math.min(first.checker.size, second.checker.size)).toBeGreaterThan(10);
    world.stage.ensemble.cut(second.client);
    world.stage.ensemble.expire(second.client);
    await world.stage.ensemble.settle();
    expect(first.checker.size).toBe(100);
  });

  it('go on beside a znode whose name no service can have', async () => {
    const world = new World();
    const { registry, client } = await world.platform('p1');
    await world.stage.result(client.ensurePath(`/services/${'long'.repeat(100)}`));
    await world.stage.result(registry.register(spec('a')));
    await world.stage.ensemble.pass(1500);
    expect(registry.view('web').instances[0]?.health).toBe('passing');
  });

  it('do not begin on a registry that is closed', async () => {
    const world = new World();
    const { registry, client } = await world.stage.actor();
    await world.stage.result(registry.close());
    await expect(new HealthChecker(client, registry).start()).rejects.toThrow(RegistryClosedError);
  });

  it('leave no note of an instance that has left', async () => {
    const world = new World();
    const { registry, client } = await world.platform('p1');
    const registration = await world.stage.result(registry.register(spec('a')));
    await world.stage.ensemble.pass(2000);
    await world.stage.result(registration.leave());
    await world.stage.ensemble.settle();
    expect(await world.stage.result(client.exists('/corral/registry/records/web/health/a'))).toBeUndefined();
  });
});

describe('a platform whose probes get no answer', () => {
  async function fleet() {
    const world = new World();
    const [{ registry }] = [await world.platform('p1'), await world.platform('p2')];
    const ids = Array.from({ length: 20 }, (_, index) => `i${index}`);
    for (const id of ids) await world.stage.result(registry.register(spec(id)));
    const view = registry.view('web');
    await world.stage.ensemble.pass(2000);
    const failing = () => view.instances.filter(({ health }) => health !== 'passing').map(({ id }) => id);
    return { world, ids, failing };
  }

  it('leaves its verdicts to the others, which find the one that is broken', async () => {
    const { world, failing } = await fleet();
    world.blind.add('p1');
    world.broken.add(world.checks.find((check) => check.startsWith('p1:'))!.slice(3));
    for (let second = 0; second < 10; second += 1) {
      await world.stage.ensemble.pass(1000);
      expect(failing().filter((id) => !world.broken.has(id))).toEqual([]);
    }
    expect(failing()).toEqual([...world.broken]);
  });

  it.each([0, 250, 500, 750])(
    'gives new instances a verdict soon, whenever its doubt ends (%d ms)',
    async (offsetMs) => {
      const world = new World();
      const { ensemble } = world.stage;
      const { registry } = await world.platform('p1', { random: () => 0.05 });
      await world.platform('p2', { random: () => 0.95 });
      for (let index = 0; index < 40; index += 1) await world.stage.result(registry.register(spec(`i${index}`)));
      world.blind.add('p1');
      await ensemble.pass(3000 + offsetMs);
      world.blind.delete('p1');
      const ids = Array.from({ length: 8 }, (_, index) => `new-${index}`);
      const check = { kind: 'tcp', intervalMs: 60_000 } as const;
      await world.stage.result(Promise.all(ids.map((id) => registry.register({ ...spec(id), check }))));
      await ensemble.pass(3000);
      expect(ids.filter((id) => registry.view('web').instance(id)?.health !== 'passing')).toEqual([]);
    },
  );

  it.each([1, 3])(
    'alone fails no instance of a small service, and is named until it reaches it (fall: %d)',
    async (fall) => {
      const world = new World();
      const { client, registry } = await world.platform('p1');
      for (const name of ['p2', 'p3']) await world.platform(name);
      await world.stage.result(registry.register({ ...spec('a'), check: { ...spec('a').check, fall } }));
      const view = registry.view('web');
      const after = async (seconds: number) => {
        const seen = new Set<unknown>();
        for (let i = 0; i < 4 * seconds; i += 1)
          seen.add(await world.stage.ensemble.pass(250).then(() => view.instances[0]?.health));
        const platforms = await world.stage.result(listPlatforms(client, registry.layout));
        return [[...seen], platforms.flatMap(({ unreachedInstances = [] }) => unreachedInstances)];
      };
      await after(2);
      world.blind.add(world.checks.at(-1)!.slice(0, 2));
      expect(await after(10)).toEqual([['passing'], ['web/a']]);
      world.broken.add('a');
      await after(fall + 2);
      expect(await after(1)).toEqual([['failing'], []]);
      for (const set of [world.broken, world.blind]) set.clear();
      expect(await after(4)).toEqual([['failing', 'passing'], []]);
      world.checks.length = 0;
      await after(3);
      expect(world.checks).toHaveLength(3);
    },
  );

  it('is checked by a platform on another machine', async () => {
    const world = new World();
    const { registry } = await world.platform('blind:1');
    for (const name of ['blind:2', 'blind:3', 'other:1']) await world.platform(name);
    const ids = Array.from({ length: 12 }, (_, i) => `i${i}`);
    for (const id of ids)
      await world.stage.result(registry.register({ ...spec(id), address: `10.0.1.${id.slice(1)}` }));
    const view = registry.view('web');
    await world.stage.ensemble.pass(3000);
    for (const name of ['blind:1', 'blind:2', 'blind:3']) world.blind.add(name);
    await world.stage.ensemble.pass(10_000);
    expect(view.instances.map(({ health }) => health)).toEqual(ids.map(() => 'passing'));
  });

  it('blames the instances if those of the others fail too', async () => {
    const { world, ids, failing } = await fleet();
    for (const id of ids) world.broken.add(id);
    await world.stage.ensemble.pass(6000);
    expect(failing()).toHaveLength(20);
  });
});
