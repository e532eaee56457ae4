import { beforeEach, describe, expect, it } from '@jest/globals';
import { servingOf } from '@corral/registry';
import { type CliStage, VIAS } from '../cli/cli-stage.js';
import { Scene } from './scene.js';

/** What a process says of itself and what an operator has set never erase each other. */
export function readinessSuite(stage: CliStage): void {
  let scene: Scene;

  beforeEach(() => void (scene = new Scene(stage)));

  /** Reads an instance as Curator and the clients of earlier releases do. */
  async function released(id: string): Promise<unknown[]> {
    await stage.pass(0);
    const { data } = await stage.result(stage.client.get(`/services/${scene.name}/${id}`));
    const { corral, enabled } = JSON.parse(data.toString()) as { corral: { status: string }; enabled: boolean };
    return [corral.status, enabled];
  }

  describe.each(VIAS)('through the %s', (via) => {
    const service = (verb: string): Promise<[number, string]> => stage.run(via, `service ${verb} ${scene.name} a`);

    /** Runs a program, and returns the function that makes its check pass or fail. */
    async function runChecked(): Promise<(isHealthy: boolean) => Promise<void>> {
      const setHealthy = (isHealthy: boolean): Promise<void> => {
        stage.listeners.set(1, () => {
          if (!isHealthy) throw new Error('the database does not answer');
        });
        return stage.pass(8000);
      };
      stage.listeners.delete(1);
      stage.start(via, `run --service ${scene.name} --id a --address 127.0.0.1 --port 1 -- app`, 'team');
      await stage.pass(1000);
      await setHealthy(true);
      await stage.becomes(scene.statuses, 'a UP');
      return setHealthy;
    }

    it('an instance that is enabled while its check fails gets calls only when the check passes', async () => {
      const setHealthy = await runChecked();
      await service('drain');
      await setHealthy(false);
      expect(await released('a')).toEqual(['DRAINING', false]);
      for (const _attempt of [1, 2]) {
        expect((await service('enable'))[1]).toContain('its process reports that it is not ready');
        expect(await released('a')).toEqual(['DOWN', false]);
      }
      await setHealthy(true);
      expect(await released('a')).toEqual(['UP', true]);
    });

    it('a drained instance stays drained when its check fails and recovers', async () => {
      const setHealthy = await runChecked();
      await service('drain');
      await setHealthy(false);
      await setHealthy(true);
      expect(await released('a')).toEqual(['DRAINING', false]);
      await service('enable');
      expect(await released('a')).toEqual(['UP', true]);
    });

    it('an instance that is stopping cannot be enabled', async () => {
      const a = await scene.run(via, 'a');
      a.signal('SIGTERM');
      await stage.pass(1000);
      expect((await service('enable'))[1]).toContain('its process is stopping');
      expect(await released('a')).toEqual(['DRAINING', false]);
    });

    it('a process learns that it gets no calls, and why', async () => {
      const registration = await scene.register('a');
      const seen: unknown[] = [];
      registration.onChange(() => seen.push(servingOf(registration.instance)));
      for (const verb of ['drain', 'enable']) await service(verb);
      await stage.pass(0);
      expect(seen).toMatchObject([{ isServing: false, cause: 'drained' }, { isServing: true }]);
    });
  });

  describe('an instance that a script registers over HTTP', () => {
    /** Registers the instance as DOWN. Returns its lease's id, and a function that sends a request about it. */
    async function registerDown(more = {}) {
      const path = `/v1/registry/services/${scene.name}/instances`;
      const body = { id: 'a', address: '127.0.0.1', port: 1, status: 'DOWN', ttlMs: 60_000, ...more };
      const { lease } = (await (await scene.request(0, 'POST', path, { body })).json()) as {
        lease: { leaseId: string };
      };
      const send = async (method: string, rest: string, fields: object): Promise<void> =>
        expect((await scene.request(1, method, `${path}/a${rest}`, { body: fields })).status).toBe(200);
      return { leaseId: lease.leaseId, send };
    }

    it.each(VIAS)('is put in service by an enable through the %s, and stays so when it changes', async (via) => {
      const { send } = await registerDown();
      await stage.run(via, `service enable ${scene.name} a`);
      expect(await released('a')).toEqual(['UP', true]);
      await send('PATCH', '', { version: '2' });
      expect(await released('a')).toEqual(['UP', true]);
    });

    it('keeps its lease if it is enabled during its own drain', async () => {
      const { send } = await registerDown();
      await send('POST', '/drain', { graceMs: 5000 });
      await stage.run('platform', `service enable ${scene.name} a`);
      await stage.pass(10_000);
      expect(await released('a')).toEqual(['UP', true]);
    });

    it("returns from an operator's drain with the script's UP, but not with that of the lease's holder", async () => {
      const { leaseId, send } = await registerDown();
      await stage.run('platform', `service drain ${scene.name} a`);
      await send('PATCH', `?leaseId=${leaseId}`, { status: 'UP' });
      expect(await released('a')).toEqual(['DRAINING', false]);
      await send('PATCH', '', { status: 'UP' });
      expect(await released('a')).toEqual(['UP', true]);
    });

    it('stays down after an enable if the holder of its lease has said so', async () => {
      const { leaseId, send } = await registerDown();
      await send('PATCH', `?leaseId=${leaseId}`, { status: 'DOWN' });
      await stage.run('platform', `service enable ${scene.name} a`);
      expect(await released('a')).toEqual(['DOWN', false]);
    });

    it("keeps its readiness and an operator's drain apart if it has an incarnation", async () => {
      const { send } = await registerDown({ incarnation: 'run-1' });
      await stage.run('platform', `service enable ${scene.name} a`);
      expect(await released('a')).toEqual(['DOWN', false]);
      await stage.run('platform', `service drain ${scene.name} a`);
      await send('PATCH', '', { status: 'UP' });
      expect(await released('a')).toEqual(['DRAINING', false]);
    });
  });

  it('the drain of an earlier release, which names no own status, ends with an enable', async () => {
    await scene.register('a');
    const path = `/services/${scene.name}/a`;
    await stage.pass(0);
    const root = JSON.parse((await stage.result(stage.client.get(path))).data.toString()) as { corral: object };
    const drained = { ...root, enabled: false, corral: { ...root.corral, status: 'DRAINING' } };
    await stage.result(stage.client.set(path, JSON.stringify(drained)));
    await stage.run('platform', `service enable ${scene.name} a`);
    expect(await released('a')).toEqual(['UP', true]);
  });

  it("a process that writes while an operator drains it does not erase the operator's drain", async () => {
    const registration = await scene.register('a');
    for (let round = 0; round < 12; round += 1) {
      const path = `/v1/registry/services/${scene.name}/instances/a/availability`;
      const draining = scene.request(0, 'PATCH', path, { body: { status: 'DRAINING' } });
      const updates = (async () => {
        for (let count = 0; count <= round; count += 1) await registration.update({ version: `${round}.${count}` });
      })();
      await stage.result(Promise.all([draining, updates]));
      expect(await released('a')).toEqual(['DRAINING', false]);
      await scene.request(0, 'PATCH', path, { body: { status: 'UP' } });
    }
  });
}
