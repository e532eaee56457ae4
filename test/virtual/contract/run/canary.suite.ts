import { describe, expect, it } from '@jest/globals';
import { Registry } from '@corral/registry';
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import type { TestCommand } from '../cli/test-command.js';
import { Replicas } from './replicas.js';

const SOAK_MS = 20_000;
const CANARY = { flags: '--label track=canary --check-interval 1s' };
const rollout = { stages: [{ select: { labels: { track: 'canary' } }, soakMs: SOAK_MS, gate: 'applied' }] };

export function canarySuite(stage: CliStage): void {
  /** `r0` is the canary, and `r1` is not. */
  async function startTwo(via: Via): Promise<[Replicas, TestCommand]> {
    const replicas = await new Replicas(stage).start(via, 1, CANARY);
    replicas.add(via);
    await replicas.allRun(1);
    return [replicas, replicas.commands[0]!];
  }

  /** Resolves when the canary has acknowledged release 2. */
  async function startSoaking(via: Via): Promise<[Replicas, TestCommand]> {
    const [replicas, canary] = await startTwo(via);
    await replicas.release({ state: 'two' }, { rollout });
    const { scope, store } = replicas;
    await stage.until('it is applied', async () => (await store.acknowledgement(scope, 2)).acknowledged === 1);
    return [replicas, canary];
  }

  const outcomeOf = async ({ scope, store }: Replicas): Promise<string> =>
    (await stage.until('the rollout ends', async () => (await store.status(scope)).lastRollout, 120_000)).outcome;

  async function endingsOf({ scope, store }: Replicas): Promise<string[]> {
    // The test's member may lag behind the one that took the write.
    await stage.pass(0);
    return (await stage.result(store.endedSubscribers(scope))).map(
      ({ ending, instanceId }) => `${instanceId} ${ending}`,
    );
  }

  describe.each(VIAS)('through the %s', (via) => {
    it('does not run a job again that fails on a staged release', async () => {
      const replicas = new Replicas(stage);
      stage.programs.set('job', () => undefined);
      await replicas.release({ state: 'one' });
      await replicas.release({ state: 'two' }, { rollout });
      const job = stage.start(via, `run --id job --label track=canary --config ${replicas.scope} --env -- job`);
      await stage.pass(5000);
      job.process.exitWith(7);
      expect([await stage.result(job.exited), job.processes.length]).toEqual([7, 1]);
    });

    it.each([
      ['drains', 2000, ['one']],
      ['stops', 7000, ['one', 'one']],
      ['starts', 10_000, ['one', 'two', 'one']],
    ])('gives no calls to a release that is aborted while the canary %s', async (_step, afterMs, started) => {
      const [replicas, canary] = await startTwo(via);
      const first = canary.process;
      first.handlers.SIGTERM = () => void first.clock.setTimeout(() => first.exitWith(0), 4000);
      await replicas.release({ state: 'two' }, { rollout });
      await stage.until('it drains', () => canary.stderr.includes('restarting the process'));
      await stage.pass(afterMs);
      await stage.result(replicas.store.abort(replicas.scope, 'second thoughts'));
      const registry = new Registry(stage.client);
      const served: unknown[] = [];
      for (let i = 0; i < 60; i += 1) {
        await stage.pass(250);
        const instances = await stage.result(registry.instances(replicas.name));
        if (instances.some(({ id, status }) => id === 'r0' && status === 'UP')) served.push(replicas.states[0]);
      }
      expect([new Set(served), canary.processes.map(({ env }) => env['STATE'])]).toEqual([new Set(['one']), started]);
    });

    it.each([
      ['drains', 2000],
      ['stops', 7000],
      ['starts', 10_000],
    ])('ends the wait of a rollback only when a canary that %s serves again', async (_step, afterMs) => {
      const [replicas, canary] = await startTwo(via);
      const first = canary.process;
      first.handlers.SIGTERM = () => void first.clock.setTimeout(() => first.exitWith(0), 4000);
      await replicas.release({ state: 'two' }, { rollout });
      await stage.until('it drains', () => canary.stderr.includes('restarting the process'));
      await stage.pass(afterMs);
      expect(await stage.exitOf(stage.start(via, `config rollback ${replicas.scope} --wait`))).toBe(0);
      const instances = await stage.result(new Registry(stage.client).instances(replicas.name));
      expect([instances.find(({ id }) => id === 'r0')?.status, replicas.states[0]]).toEqual(['UP', 'one']);
    });

    it('soaks from zero after one failed check', async () => {
      const [replicas, canary] = await startSoaking(via);
      await stage.pass(SOAK_MS - 5000);
      replicas.sick.add(canary.process);
      await stage.pass(1000);
      replicas.sick.clear();
      const recoveredAtMs = stage.nowMs;
      expect(await outcomeOf(replicas)).toBe('completed');
      expect(stage.nowMs - recoveredAtMs).toBeGreaterThanOrEqual(SOAK_MS);
    });

    it('soaks from zero after a restart for a change of instances', async () => {
      const template = stage.file(`${stage.newName()}.tpl`);
      const replicas = new Replicas(stage);
      writeFileSync(template, `{{ services.${replicas.name}x.size }}`);
      await replicas.start(via, 1, { flags: `${CANARY.flags} --template ${template}:${template}.out` });
      await replicas.release({ state: 'two' }, { rollout });
      await replicas.allRun(2);
      await stage.pass(SOAK_MS - 2000);
      const instance = { service: `${replicas.name}x`, address: '127.0.0.1', port: 1 };
      await stage.result(new Registry(stage.newClient()).register(instance));
      expect(await outcomeOf(replicas)).toBe('completed');
      const { process, processes } = replicas.commands[0]!;
      expect([processes.length, stage.nowMs - process.startedAtMs >= SOAK_MS]).toEqual([3, true]);
    });

    it('rejects the release if a server exits with 0, and runs the one before', async () => {
      const [replicas, canary] = await startSoaking(via);
      canary.process.exitWith(0);
      expect(await outcomeOf(replicas)).toBe('rolled-back');
      await stage.until('it is healthy again', () => canary.stderr.split('revision=1.0').length === 3);
      expect([replicas.states, await stage.stop(canary)]).toEqual([['one', 'one'], 143]);
      expect(await endingsOf(replicas)).toEqual(['r0 left']);
    });

    it('falls back if a server exits with 0 at its first start', async () => {
      const [replicas, canary] = await startSoaking(via);
      stage.programs.set('once', (once) => void (once.env['STATE'] === 'two' && once.exitWith(0)));
      stage.programs.set('check', (check) => check.exitWith(0));
      const line = `run --id late --config ${replicas.scope} --env ${CANARY.flags} --check-command check -- once`;
      const late = stage.start(via, line);
      expect(await outcomeOf(replicas)).toBe('rolled-back');
      await stage.pass(15_000);
      expect([late, canary].map(({ process }) => [process.env['STATE'], process.exit])).toEqual([
        ['one', undefined],
        ['one', undefined],
      ]);
    });

    it.each(['--reload SIGUSR2', '--service late --address 127.0.0.1 --port 1 --check none'])(
      'falls back if a server without a check crashes at its first start, with %s',
      async (flags) => {
        const [replicas] = await startSoaking(via);
        stage.programs.set('proxy', (proxy) => void (proxy.env['STATE'] === 'two' && proxy.exitWith(1)));
        const late = stage.start(
          via,
          `run --id late --config ${replicas.scope} --env --label track=canary ${flags} -- proxy`,
        );
        expect(await outcomeOf(replicas)).toBe('rolled-back');
        await stage.pass(15_000);
        expect([late.process.env['STATE'], late.process.exit]).toEqual(['one', undefined]);
      },
    );

    it('is lost if a program without a check crashes at its first start', async () => {
      const [replicas] = await startSoaking(via);
      stage.programs.set('worker', (worker) => worker.exitWith(3));
      const [code] = await stage.run(
        via,
        `run --id late --config ${replicas.scope} --env --label track=canary -- worker`,
      );
      expect([code, await outcomeOf(replicas), await endingsOf(replicas)]).toEqual([3, 'rolled-back', ['late lost']]);
    });

    it('leaves if a command has finished its work', async () => {
      const [replicas] = await startSoaking(via);
      stage.programs.set('job', (job) => void stage.clock.setTimeout(() => job.exitWith(0), 3000));
      const [code] = await stage.run(via, `run --id job --config ${replicas.scope} --env --label track=canary -- job`);
      expect([code, await outcomeOf(replicas), await endingsOf(replicas)]).toEqual([0, 'completed', ['job left']]);
    });

    it('is lost if the release before does not start again either', async () => {
      const [replicas, canary] = await startTwo(via);
      stage.programs.set('server', (server) => server.exitWith(3));
      await replicas.release({ state: 'two' }, { rollout });
      expect([await stage.exitOf(canary), await outcomeOf(replicas)]).toEqual([3, 'rolled-back']);
      expect([await endingsOf(replicas), replicas.states[1]]).toEqual([['r0 lost'], 'one']);
    });

    it('is lost if it is stopped while it undoes a crash', async () => {
      const [replicas, canary] = await startTwo(via);
      await replicas.release({ exit: 3 }, { rollout });
      await stage.until('it restores release 1', () => canary.processes.length === 3);
      await stage.stop(canary);
      expect([await outcomeOf(replicas), await endingsOf(replicas)]).toEqual(['rolled-back', ['r0 lost']]);
    });

    it('leaves if it is stopped during a restart that has not failed', async () => {
      const [replicas, canary] = await startTwo(via);
      await replicas.release({ state: 'two' }, { rollout });
      await stage.until('it starts release 2', () => canary.processes.length === 2);
      await stage.stop(canary);
      expect(await endingsOf(replicas)).toEqual(['r0 left']);
    });

    it('fails the stage if the program crashes while the rejection cannot be reported', async () => {
      const [replicas, canary] = await startSoaking(via);
      await stage.withoutServers(via, async () => {
        await stage.pass(1000);
        canary.process.exitWith(3);
        await stage.pass(500);
      });
      expect([await stage.exitOf(canary), await outcomeOf(replicas)]).toEqual([3, 'rolled-back']);
      expect([await endingsOf(replicas), replicas.commands[1]!.processes.length]).toEqual([['r0 lost'], 1]);
    });

    it('is listed with its host and one incarnation across restarts, and as ended afterwards', async () => {
      const replicas = await new Replicas(stage).start(via, 1);
      const list = async (flag = ''): Promise<string[][]> => {
        const [, table] = await stage.run(via, `config subscribers ${replicas.scope} ${flag}`);
        return table
          .trim()
          .split('\n')
          .slice(1)
          .map((row) => row.split(/ +/));
      };
      const incarnation = (await stage.result(replicas.store.subscribers(replicas.scope)))[0]!.incarnation!;
      await replicas.allRun(await replicas.release({ state: 'two' }));
      expect([await list(), await list('--ended')]).toEqual([[['r0', '2', hostname(), incarnation]], []]);
      await stage.stop(replicas.commands[0]!);
      expect(await list('--ended')).toEqual([
        ['r0', replicas.name, hostname(), incarnation, 'left', expect.stringMatching(/^\d{4}-/)],
      ]);
    });
  });
}
