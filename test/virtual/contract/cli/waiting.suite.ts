/** Commands that wait for something, or keep something alive. */
import { beforeEach, describe, expect, it } from '@jest/globals';
import { publish, subscribe } from '@corral/live-config';
import { silentLogger } from '@corral/primitives';
import { Registry } from '@corral/registry';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type CliStage, type Via, VIAS } from './cli-stage.js';
import type { TestCommand } from './test-command.js';

export function waitingSuite(stage: CliStage): void {
  let name: string;
  beforeEach(() => void (name = stage.newName()));

  const register = (id: string) =>
    stage.result(new Registry(stage.newClient()).register({ service: name, id, address: '127.0.0.1', port: 1 }));

  describe('corral may-stop --wait', () => {
    it('says no after the wait, and yes as soon as another instance is healthy', async () => {
      await register(`${name}-a`);
      const startedMs = stage.nowMs;
      expect(await stage.run('ensemble', `may-stop ${name}-a --wait 5500`)).toEqual([
        1,
        expect.stringMatching(/^no: /),
      ]);
      expect(stage.nowMs - startedMs).toBeCloseTo(5000);
      const asking = stage.start('ensemble', `may-stop ${name}-a --wait 60000`);
      await stage.pass(7500);
      await register(`${name}-b`);
      await stage.pass(1000);
      expect([asking.exitCode, asking.stdout]).toEqual([0, 'yes\n']);
    });
  });

  describe.each(VIAS)('corral config apply --wait through the %s', (via: Via) => {
    /** Applies a change that the only subscriber takes this long to apply. */
    async function applyWith(applyMs: number, flags: string): Promise<TestCommand> {
      const [scope, host] = [`${name}/web`, stage.newHost()];
      await stage.result(publish(stage.client, scope, { size: 1 }));
      const apply = async ({ release }: { readonly release: number }) => host.clock.sleep(release === 1 ? 0 : applyMs);
      await stage.result(subscribe(stage.newClient(host), scope, { instanceId: 'slow', apply, logger: silentLogger }));
      await stage.pass(2000);
      mkdirSync(stage.file(`${name}/web`), { recursive: true });
      writeFileSync(stage.file(`${name}/web/application.yaml`), 'size: 2\n');
      return stage.start(via, `config apply ${stage.file(name)} --namespace ${name} --prune ${flags}`);
    }

    it('succeeds when the subscribers have applied the release', async () => {
      const applying = await applyWith(6000, '--wait 20000');
      await stage.pass(5900);
      expect(applying.exitCode).toBeUndefined();
      await stage.pass(4000);
      expect([applying.exitCode, applying.stderr]).toEqual([0, `[2 s] ${name}/web 2: applied by 0 of 1 subscribers\n`]);
    });

    it('fails when the time is over, and names who lags', async () => {
      const applying = await applyWith(20_000, '--wait 5000');
      await stage.pass(4900);
      expect(applying.exitCode).toBeUndefined();
      await stage.pass(1000);
      expect([applying.exitCode, applying.stdout]).toEqual([1, expect.stringContaining('slow')]);
    });
  });

  it('corral service register --url renews its lease, and registers again after the lease has ended', async () => {
    const registry = new Registry(stage.newClient());
    const ids = async () => (await registry.instances(name)).map(({ id }) => id);
    const command = stage.start('platform', `service register ${name} 127.0.0.1:8080 --id a`);
    await stage.becomes(ids, ['a']);
    const first = await stage.result(registry.instances(name));
    await stage.pass(20_000);
    expect(await stage.result(registry.instances(name))).toEqual(first);
    command.host.freeze();
    await stage.becomes(ids, []);
    command.host.resume();
    await stage.becomes(ids, ['a'], 1000);
    expect([await stage.stop(command), await stage.result(ids())]).toEqual([0, []]);
  });
}
