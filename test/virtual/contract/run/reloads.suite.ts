import { beforeEach, describe, expect, it } from '@jest/globals';
import { Registry } from '@corral/registry';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import type { FakeProcess } from '../cli/fake-process.js';
import type { TestCommand } from '../cli/test-command.js';
import { Replicas } from './replicas.js';

const PAGE = 'http://127.0.0.1:9000/loaded';

export function reloadsSuite(stage: CliStage): void {
  let app: Replicas;
  /** What the program has read at its start and at each reload. */
  let loaded: string[];
  let lostSignals: number;

  const onDisk = (): string => readFileSync(stage.file(`${app.name}.out`), 'utf8');
  const set = (via: Via, flags: string): Promise<[number, string]> =>
    stage.run(via, `config set ${app.scope} ${flags}`);
  const states = async (): Promise<string[]> =>
    (await stage.result(app.store.subscribers(app.scope))).map(
      ({ release, unconfirmed }) => `${release} ${unconfirmed ? 'delivered' : 'applied'}`,
    );
  const register = (id: string): Promise<unknown> =>
    stage.result(new Registry(stage.client).register({ service: app.name, id, address: '127.0.0.1', port: 1 }));

  /** Like the real one, it reads its file at once, discards signals for a while, and forks a worker if the file is good. */
  function haproxy(master: FakeProcess): void {
    const load = (reloadMs: number): void => {
      const text = onDisk();
      master.state = { ...master.state, isReceptive: false };
      master.clock.setTimeout(() => {
        const isGood = !text.includes('bad');
        if (isGood) loaded.push(text);
        else if (!text.includes('quiet')) master.output.add('[WARNING]  (7) : Loading failure!\n');
        master.state = { children: isGood ? [loaded.length] : master.state.children, isReceptive: true };
      }, reloadMs);
    };
    load(0);
    master.handlers.SIGUSR2 = () => void (master.state.isReceptive && load(3500));
  }

  beforeEach(() => {
    [app, loaded, lostSignals] = [new Replicas(stage), [], 0];
    stage.pages.set(PAGE, () => loaded.at(-1)!);
    stage.programs.set('haproxy', haproxy);
    stage.programs.set('app', (program) => {
      loaded.push(onDisk());
      program.handlers.SIGHUP = () => void ((lostSignals -= 1) < 0 && loaded.push(onDisk()));
    });
  });

  async function start(via: Via, flags: string, suffix = ''): Promise<TestCommand> {
    const template = stage.file(`${app.name}.tpl`);
    writeFileSync(template, `{{ config.state }} {{ services.${app.name}.size }}${suffix}`);
    await app.release({ state: 'one' });
    const files = `--template ${template}:${stage.file(`${app.name}.out`)}`;
    app.commands.push(stage.start(via, `run --id a --config ${app.scope} ${files} ${flags}`));
    await app.allRun(1);
    return app.commands[0]!;
  }

  describe.each(VIAS)('through the %s', (via) => {
    it('shows a reload without evidence as delivered, which only --confirmed does not accept', async () => {
      await start(via, '--reload SIGHUP -- app');
      expect(await states()).toEqual(['1 applied']);
      const summary = 'is applied by 0 of 1 subscribers; delivered to a without evidence of a reload';
      expect(await set(via, 'state=two --wait')).toEqual([0, expect.stringContaining(summary)]);
      expect((await stage.run(via, `config subscribers ${app.scope}`))[1]).toContain('2 (delivered)');
      // It changes no file, so it is no better known than the release before.
      expect(await set(via, 'unused=1 --confirmed')).toEqual([1, expect.stringContaining(summary)]);
      for (const platform of stage.platforms) {
        platform.crash();
        await platform.start();
      }
      await stage.pass(20_000);
      expect(await states()).toEqual(['3 delivered']);
    });

    it.each([
      ['applied', '', 'completed: all stages passed; delivered to a without evidence of a reload'],
      ['confirmed', '', 'rolled-back: 1 of 1 subscribers gave no evidence of a reload in stage 1 of 1'],
      ['confirmed', `--confirm ${PAGE}`, 'completed: all stages passed'],
    ])('ends a rollout with the gate %s and "%s" as %s', async (gate, flags, expected) => {
      await start(via, `--reload SIGHUP ${flags} -- app`, ' {{ checksum }}');
      await app.release({ state: 'two' }, { rollout: { stages: [{ select: { percent: 100 }, soakMs: 5000, gate }] } });
      const { outcome, reason } = await stage.until(
        'it ends',
        async () => (await app.store.status(app.scope)).lastRollout,
      );
      expect(`${outcome}: ${reason}`).toBe(expected);
    });

    it('repeats a reload until the program shows the checksum of the files', async () => {
      const run = await start(via, `--reload SIGHUP --confirm ${PAGE} -- app`, ' {{ checksum }}');
      lostSignals = 2;
      expect(await set(via, 'state=two --confirmed')).toEqual([0, expect.stringContaining('applied by 1 of 1')]);
      const checksum = createHash('sha256').update('two 0 ').digest('hex');
      expect([loaded.at(-1), run.process.signals.length]).toEqual([`two 0 ${checksum}`, 3]);
    });
  });

  it('rejects a release that its command never confirms, and restores the file', async () => {
    stage.programs.set('confirm', (confirm) => {
      const isLoaded = confirm.env['CORRAL_CHECKSUM'] === createHash('sha256').update(loaded[0]!).digest('hex');
      confirm.exitWith(isLoaded ? 0 : 1, 'still on one');
    });
    await start('platform', '--reload SIGHUP --confirm confirm --health-timeout 5s -- app');
    const rejection = 'the reload was not confirmed within 5000 ms (confirm exited with code 1: still on one)';
    expect(await set('platform', 'state=two --wait')).toEqual([1, expect.stringContaining(rejection)]);
    expect([onDisk(), await states()]).toEqual(['one 0', ['1 applied']]);
  });

  it('reloads for the first change at once, and once for all that follow within the interval', async () => {
    const run = await start('ensemble', '--reload SIGHUP --reload-interval 10s -- app');
    for (const id of ['a', 'b', 'c', 'd']) await register(id).then(() => stage.pass(100));
    expect(loaded).toEqual(['one 0', 'one 1']);
    await stage.pass(30_000);
    const [first, second] = run.process.signals;
    expect([loaded, second!.atMs - first!.atMs]).toEqual([['one 0', 'one 1', 'one 4'], 10_000]);
  });

  it('never delays a file for a program that is not reloaded', async () => {
    await start('ensemble', '');
    for (const [i, id] of ['a', 'b', 'c'].entries()) {
      await register(id).then(() => stage.pass(20));
      expect(onDisk()).toBe(`one ${i + 1}`);
    }
    expect(await states()).toEqual(['1 delivered']);
  });

  it('sends HAProxy no signal while it reloads', async () => {
    const run = await start('ensemble', '--reload SIGUSR2 -- haproxy');
    for (const id of ['a', 'b', 'c']) await register(id).then(() => stage.pass(1100));
    await stage.pass(20_000);
    expect([loaded, run.process.signals.length]).toEqual([['one 0', 'one 1', 'one 3'], 2]);
  });

  it.each([
    ['bad', 'Loading failure!'],
    ['bad-and-quiet', 'not confirmed within 60000 ms'],
  ])('rejects the release %s, for which HAProxy starts no worker', async (state, error) => {
    await start('ensemble', '--reload SIGUSR2 -- haproxy');
    expect(await set('ensemble', `state=${state} --wait`)).toEqual([1, expect.stringContaining(error)]);
    expect([onDisk(), await states()]).toEqual(['one 0', ['1 applied']]);
  });

  it('gives the cause of a failed reload, which Prometheus prints only after it has set its gauge', async () => {
    let [isSuccessful, loadedAt] = [1, 1];
    stage.pages.set(
      'http://127.0.0.1:9090/metrics',
      () =>
        `prometheus_config_last_reload_successful ${isSuccessful}\n` +
        `prometheus_config_last_reload_success_timestamp_seconds ${loadedAt}\n`,
    );
    stage.programs.set('prometheus', (server) => {
      server.handlers.SIGHUP = () => {
        isSuccessful = Number(!onDisk().includes('bad'));
        loadedAt += isSuccessful;
        if (isSuccessful === 0) server.clock.setTimeout(() => server.output.add('not a valid duration\n'), 100);
      };
    });
    await start('ensemble', '--reload SIGHUP --confirm prometheus:http://127.0.0.1:9090 -- prometheus');
    expect(await set('ensemble', 'state=bad --wait')).toEqual([1, expect.stringContaining('not a valid duration')]);
  });

  it('delivers to a program that it cannot observe, and warns', async () => {
    const run = await start('ensemble', '--confirm nginx -- app');
    await app.allRun(await app.release({ state: 'two' }));
    expect([loaded.at(-1), await states()]).toEqual(['two 0', ['2 delivered']]);
    expect(run.stderr).toContain('the process has no workers');
  });

  it('reloads, as a new sidecar, a program that has missed the files on disk', async () => {
    stage.programs.set('reload', (reload) => reload.exitWith(loaded.push(onDisk()) && 0));
    await stage.stop(await start('ensemble', '', ' {{ checksum }}'));
    loaded.push('earlier');
    const files = `--template ${stage.file(`${app.name}.tpl`)}:${stage.file(`${app.name}.out`)}`;
    stage.start('ensemble', `run --config ${app.scope} ${files} --reload reload --confirm ${PAGE}`);
    await app.allRun(1);
    expect([loaded, await states()]).toEqual([['earlier', onDisk()], ['1 applied']]);
  });

  it.each([
    ['SIGQUIT', '--stop-signal SIGQUIT -- app', 8000],
    ['SIGWINCH', '--stop-signal SIGWINCH -- app', 8000],
    ['SIGQUIT', '-- docker-entrypoint.sh nginx', 8000],
    ['SIGWINCH', '-- docker-entrypoint.sh httpd-foreground', 8000],
    ['SIGUSR1', '-- docker-entrypoint.sh haproxy', 8000],
    ['SIGQUIT', '-- docker-entrypoint.sh java', 0],
  ] as const)('passes %s with "%s" on after a drain of %d ms', async (signal, flags, drainMs) => {
    for (const name of ['app', 'docker-entrypoint.sh']) stage.programs.set(name, () => undefined);
    const run = stage.start(
      'ensemble',
      `run --service ${app.name} --address 127.0.0.1 --port 1 --check none --drain 8s ${flags}`,
    );
    await stage.pass(1000);
    const sentAtMs = stage.nowMs;
    run.signal(signal);
    await stage.exitOf(run);
    const received = run.process.signals.map((each) => [each.signal, Math.round((each.atMs - sentAtMs) / 1000) * 1000]);
    expect(received).toEqual([[signal, drainMs]]);
  });
}
