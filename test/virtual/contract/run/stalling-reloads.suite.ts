import { describe, expect, it } from '@jest/globals';
import { FailoverGroup } from '@corral/failover';
import { Registry } from '@corral/registry';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type CliStage, type Token, type Via, VIAS } from '../cli/cli-stage.js';
import type { TestCommand } from '../cli/test-command.js';
import { Replicas } from './replicas.js';

const LOAD_MS = 12_000;

/** As gunicorn does, the program listens while it loads, but accepts no connection. The state `poison` breaks it until it is restarted. */
export function stallingReloadsSuite(stage: CliStage): void {
  async function start(via: Via, name: string, count: number, loadMs = LOAD_MS, flags = '--stop-signal SIGTERM') {
    const app = new Replicas(stage);
    const loadsUntilMs = new Map<string, number>();
    stage.programs.set(name, (program) => {
      const [, port, file] = program.command as [string, string, string];
      let poisonedAtMs = Infinity;
      const load = (): void => {
        if (name === 'gunicorn') loadsUntilMs.set(`r${port.at(-1)}`, stage.nowMs + loadMs);
      };
      load();
      program.handlers.SIGHUP = () => {
        load();
        const [, afterMs] = /poison (\d+)/.exec(readFileSync(file, 'utf8')) ?? [];
        if (afterMs !== undefined) poisonedAtMs = stage.nowMs + Number(afterMs);
      };
      stage.listeners.set(Number(port), (target) => {
        const needsWorker = typeof target === 'object' && ('path' in target || 'untilAccepted' in target);
        const isLoading = stage.nowMs < (loadsUntilMs.get(`r${port.at(-1)}`) ?? 0);
        if (stage.nowMs >= poisonedAtMs || (needsWorker && isLoading)) throw new Error('no answer');
      });
    });
    await app.release({ state: 'one' });
    for (let i = 0; i < count; i += 1) {
      const [port, file] = [10_000 + i, stage.file(`${app.name}-${i}.json`)];
      const options = `--service ${app.name} --id r${i} --address 127.0.0.1 --port ${port} --config ${app.scope} --file ${file}`;
      app.commands.push(stage.start(via, `run ${options} --reload SIGHUP ${flags} -- ${name} ${port} ${file}`));
    }
    await app.allRun(1);
    const registry = new Registry(stage.client);
    const listed = async (): Promise<string[]> =>
      (await stage.result(registry.instances(app.name))).filter(({ status }) => status === 'UP').map(({ id }) => id);
    return { app, listed, loadsUntilMs, isLoading: (id: string) => stage.nowMs < (loadsUntilMs.get(id) ?? 0) };
  }

  /** Replicas of gunicorn without configuration, whose only file comes from a template. */
  async function startCallers(via: Via, service: string, template: string, firstPort = 10_000, token?: Token) {
    const loadsUntilMs = new Map<string, number>();
    const ids = [firstPort, firstPort + 1].map(String);
    const fileOf = (id: string): string => stage.file(`${service}-${id}.txt`);
    stage.programs.set('gunicorn', (program) => {
      const id = program.command[1]!;
      program.handlers.SIGHUP = () => void loadsUntilMs.set(id, stage.nowMs + 6000);
      program.handlers.SIGHUP();
      stage.listeners.set(Number(id), () => {
        if (stage.nowMs < loadsUntilMs.get(id)! || readFileSync(fileOf(id), 'utf8').includes('sick'))
          throw new Error('no answer');
      });
    });
    writeFileSync(fileOf('template'), template);
    const commands = ids.map((id): TestCommand => {
      const options = `--service ${service} --id ${id} --address 127.0.0.1 --port ${id} --check /health --reload SIGHUP`;
      return stage.start(via, `run ${options} --template ${fileOf('template')}:${fileOf(id)} -- gunicorn ${id}`, token);
    });
    const registry = new Registry(stage.client);
    const serving = async (): Promise<string[]> =>
      (await registry.instances(service)).filter(({ status }) => status === 'UP').map(({ id }) => id);
    await stage.becomes(async () => (await serving()).sort(), ids);
    return {
      statuses: async () => (await stage.result(registry.instances(service))).map(({ status }) => status),
      texts: () => ids.map((id) => readFileSync(fileOf(id), 'utf8')),
      reloads: () => commands.map(({ process }) => process.signals.length),
      async expectServedFor(seconds: number): Promise<void> {
        for (let second = 0; second < seconds; second += 1) {
          await stage.pass(1000);
          const listed = await stage.result(serving());
          expect([listed.length > 0, listed.filter((id) => stage.nowMs < loadsUntilMs.get(id)!)]).toEqual([true, []]);
        }
      },
    };
  }

  const idsOf = (service: string): string => `{{ services.${service} | map: 'id' | join }}`;
  const register = (service: string, id: string): Promise<unknown> =>
    stage.result(new Registry(stage.newClient()).register({ service, id, address: '127.0.0.1', port: 1 }));

  /** As Spring does, the program binds the keys of its file to an object, and validates that afterwards. */
  async function startSpring(via: Via) {
    const app = new Replicas(stage);
    const beans: Record<string, unknown>[] = [];
    stage.programs.set('java', ({ command: [, index, file] }) => {
      const bind = (): Record<string, unknown> => JSON.parse(readFileSync(file!, 'utf8')) as Record<string, unknown>;
      const bean = (beans[Number(index)] = bind());
      stage.listeners.set(10_000 + Number(index), (target) => {
        if (typeof target === 'string' && Object.assign(bean, bind())['percent'] === 95) throw new Error('status 500');
      });
    });
    await app.release({ state: 'one' });
    for (const i of [0, 1]) {
      const [port, file] = [10_000 + i, stage.file(`${app.name}-${i}.json`)];
      const options = `--service ${app.name} --id r${i} --address 127.0.0.1 --port ${port} --config ${app.scope} --file ${file}`;
      const reload = `--reload http://127.0.0.1:${port}/actuator/refresh`;
      app.commands.push(stage.start(via, `run ${options} ${reload} -- java ${i} ${file}`));
    }
    await app.allRun(1);
    return { app, beans, starts: () => app.commands.map(({ processes }) => processes.length) };
  }

  /** Something else starts this program, and `restart` stands for that. */
  async function startSpringSidecar(via: Via, page = 'prometheus') {
    const app = new Replicas(stage);
    const file = stage.file(`${app.name}.json`);
    const bind = (): Record<string, unknown> => JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
    const spring = { bean: {} as Record<string, unknown>, startedAt: 1 };
    stage.listeners.set(10_000, (target) => {
      if (typeof target === 'string' && Object.assign(spring.bean, bind())['percent'] === 95)
        throw new Error('status 500');
    });
    stage.pages.clear();
    stage.pages.set(`http://127.0.0.1:10000/actuator/${page}`, () =>
      page === 'prometheus'
        ? `jvm_threads_live_threads ${stage.nowMs}\nprocess_start_time_seconds{application="a b"} ${spring.startedAt}.0E9\n`
        : JSON.stringify({ measurements: [{ statistic: 'VALUE', value: spring.startedAt }] }),
    );
    await app.release({ state: 'one' });
    const reload = '--reload http://127.0.0.1:10000/actuator/refresh';
    app.commands.push(stage.start(via, `run --config ${app.scope} --file ${file} ${reload}`));
    await app.allRun(1);
    const restart = (): void => void Object.assign(spring, { bean: bind(), startedAt: spring.startedAt + 1 });
    const waiting = async (): Promise<unknown> => (await app.store.subscribers(app.scope))[0]!.waitingKeys;
    return { app, restart, spring, waiting };
  }

  it('gives each gunicorn a short time slot for a change of instances, if its token may take no lock', async () => {
    const pricing = stage.newName();
    const callers = await startCallers('platform', stage.newName(), idsOf(pricing), 10_000, 'team-without-locks');
    await register(pricing, 'new');
    await callers.expectServedFor(35);
    expect(callers.texts()).toEqual(['new', 'new']);
  });

  it('comes to rest if two services of gunicorn list each other', async () => {
    const [billing, orders, pricing] = [stage.newName(), stage.newName(), stage.newName()];
    const first = await startCallers('platform', billing, idsOf(orders) + idsOf(pricing));
    const second = await startCallers('platform', orders, idsOf(billing), 10_002);
    await stage.pass(40_000);
    const before = [first.reloads().map((count) => count + 1), second.reloads()];
    await register(pricing, 'new');
    await stage.pass(40_000);
    expect([first.reloads(), second.reloads()]).toEqual(before);
  });

  it('does not hold up the list that repairs a gunicorn', async () => {
    const pricing = stage.newName();
    const template = `{% if services.${pricing}.size == 1 %}sick{% endif %}`;
    const callers = await startCallers('platform', stage.newName(), template);
    await register(pricing, 'a');
    await stage.until('both have the list', async () => callers.texts().every((text) => text === 'sick'));
    await stage.pass(20_000);
    expect(await callers.statuses()).toEqual(['DOWN', 'DOWN']);
    await register(pricing, 'b');
    await stage.pass(20_000);
    expect(await callers.statuses()).toEqual(['UP', 'UP']);
  });

  it('gives gunicorn the new active of a group without a wait for its turn', async () => {
    const [pricing, database] = [stage.newName(), stage.newName()];
    const template = `${idsOf(pricing)} {{ groups.${database}.active.id | default: 'none' }}`;
    const callers = await startCallers('platform', stage.newName(), template);
    await register(pricing, 'new');
    await stage.pass(1000);
    const group = new FailoverGroup(stage.newClient(), database, { id: 'db-1', address: '127.0.0.2:5432' });
    void group.run(async ({ signal }) => void (await once(signal, 'abort')));
    await stage.pass(3000);
    expect(callers.texts()).toContain('new db-1');
  });

  describe.each(VIAS)('through the %s', (via) => {
    it('reloads gunicorn in turn for a change of instances', async () => {
      const pricing = stage.newName();
      const callers = await startCallers(via, stage.newName(), idsOf(pricing));
      await register(pricing, 'new');
      await callers.expectServedFor(30);
      expect([callers.texts(), await callers.statuses()]).toEqual([
        ['new', 'new'],
        ['UP', 'UP'],
      ]);
    });

    it('refreshes Spring for a new or changed key, and restarts it for a removed one', async () => {
      const { app, beans, starts } = await startSpring(via);
      await app.allRun(await app.release({ state: 'two', percent: 5 }));
      expect(starts()).toEqual([1, 1]);
      await app.allRun(await app.release({ state: 'two' }));
      expect([beans, starts()]).toEqual([
        [{ state: 'two' }, { state: 'two' }],
        [2, 2],
      ]);
    });

    it.each(['prometheus', 'metrics/process.start.time'])(
      'reports a key that Spring keeps beside a sidecar, until %s shows a restart',
      async (page) => {
        const { app, restart, spring } = await startSpringSidecar(via, page);
        await app.allRun(await app.release({ state: 'one', percent: 5 }));
        const rollBack = await stage.run(via, `config rollback ${app.scope} --wait`);
        expect(rollBack).toEqual([1, expect.stringContaining('needs a restart to apply percent')]);
        await stage.pass(60_000);
        const [subscriber] = await stage.result(app.store.subscribers(app.scope));
        expect([subscriber!.release, spring.bean]).toEqual([2, { state: 'one', percent: 5 }]);
        restart();
        await app.allRun(3);
      },
    );

    it('reports the new key of a release that Spring has rejected beside a sidecar, but not one that has returned', async () => {
      const { app, waiting } = await startSpringSidecar(via);
      await app.release({ state: 'one', percent: 95 });
      await stage.becomes(waiting, ['percent']);
      await app.allRun(await app.release({ state: 'one', percent: 5 }));
      expect(await stage.result(waiting())).toBeUndefined();
    });

    it('restarts Spring in turn if it has bound a new key of a release that it rejects', async () => {
      const { app, beans, starts } = await startSpring(via);
      const registry = new Registry(stage.client);
      await app.release({ state: 'one', percent: 95 });
      for (let second = 0; second < 40; second += 1) {
        await stage.pass(1000);
        expect((await stage.result(registry.instances(app.name))).map(({ status }) => status)).toContain('UP');
      }
      expect([beans, starts()]).toEqual([
        [{ state: 'one' }, { state: 'one' }],
        [2, 2],
      ]);
    });

    it.each(['tcp', '/health'])(
      'reloads gunicorn in turn, and keeps calls from the replica that loads: %s',
      async (check) => {
        const { app, isLoading, listed } = await start(via, 'gunicorn', 2, LOAD_MS, `--check ${check}`);
        await app.release({ state: 'two' });
        for (let second = 0; second < 45; second += 1) {
          await stage.pass(1000);
          const ids = await listed();
          expect([ids.length > 0, ids.filter(isLoading)]).toEqual([true, []]);
        }
        await app.allRun(2);
        expect(app.commands.map(({ process }) => process.signals.map(({ signal }) => signal))).toEqual([
          ['SIGHUP'],
          ['SIGHUP'],
        ]);
        expect((await listed()).sort()).toEqual(['r0', 'r1']);
      },
    );

    it('reloads all replicas of gunicorn at once if its application loads quickly', async () => {
      const { app, listed } = await start(via, 'gunicorn', 4, 500);
      await app.release({ state: 'two' });
      await stage.pass(3000);
      expect(app.commands.map(({ process }) => process.signals.length)).toEqual([1, 1, 1, 1]);
      expect(await listed()).toHaveLength(4);
    });

    it('reloads all replicas of a slow gunicorn at once if all may be unavailable', async () => {
      const { app } = await start(via, 'gunicorn', 4, LOAD_MS, '--max-unavailable 100%');
      await app.release({ state: 'two' });
      await stage.pass(3000);
      expect(app.commands.map(({ process }) => process.signals.length)).toEqual([1, 1, 1, 1]);
    });

    it('keeps a gunicorn in service whose workers are all busy, if its check is TCP', async () => {
      const { listed, loadsUntilMs } = await start(via, 'gunicorn', 1, 500);
      await stage.pass(3000);
      loadsUntilMs.set('r0', Infinity);
      await stage.pass(30_000);
      expect(await listed()).toEqual(['r0']);
    });

    it('does not drain a lone replica for a reload', async () => {
      const { app, isLoading, listed } = await start(via, 'gunicorn', 1);
      await app.release({ state: 'two' });
      await stage.pass(2000);
      expect([isLoading('r0'), await listed()]).toEqual([true, ['r0']]);
    });

    it.each([
      ['at once', 0],
      ['during its soak time', 5000],
    ])('restarts a program that a release has broken %s, if a reload does not restore it', async (_when, afterMs) => {
      const { app, listed } = await start(via, 'server', 1);
      await app.release(
        { state: `poison ${afterMs}` },
        { rollout: { stages: [{ select: { percent: 100 }, soakMs: 600_000, gate: 'applied' }] } },
      );
      await stage.pass(90_000);
      const release = (await stage.result(app.store.subscribers(app.scope)))[0]?.release;
      expect([app.commands[0]!.processes.length, await listed(), release]).toEqual([2, ['r0'], 1]);
      expect(readFileSync(stage.file(`${app.name}-0.json`), 'utf8')).toContain('one');
    });
  });
}
