import { describe, expect, it } from '@jest/globals';
import { ConfigStore, subscribe } from '@corral/live-config';
import { writeFileSync } from 'node:fs';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import type { TestCommand } from '../cli/test-command.js';
import { Replicas } from './replicas.js';

const PATIENCE_MS = 180_000;
const HOUR_MS = 3_600_000;

export function waitSuite(stage: CliStage): void {
  const set = (via: Via, { scope }: Replicas, words: string): TestCommand =>
    stage.start(via, `config set ${scope} ${words}`);
  const exitOf = (command: TestCommand): Promise<number> => stage.cluster.wait(command.exited, HOUR_MS);

  /** The flag for a rollout whose only stage selects `track=canary`. */
  function rolloutFlag(soakMs: number): string {
    const file = stage.file(`${stage.newName()}.json`);
    writeFileSync(file, JSON.stringify({ stages: [{ select: { labels: { track: 'canary' } }, soakMs }] }));
    return `--rollout ${file}`;
  }

  /** It stays present, and never answers another release than the first. */
  async function addStuckSubscriber({ scope }: Replicas): Promise<void> {
    const apply = ({ release }: { release: number }): Promise<void> =>
      new Promise((resolve) => void (release === 1 && resolve()));
    await stage.result(subscribe(stage.newClient(), scope, { instanceId: 'stuck', apply }));
  }

  describe.each(VIAS)('through the %s', (via) => {
    it('continues while replicas restart one by one, and shows that apart from its JSON', async () => {
      const replicas = await new Replicas(stage).start(via, 5, { flags: '--drain 50s --check-interval 60s' });
      const command = set(via, replicas, 'state=two --wait -o json');
      expect([await exitOf(command), new Set(replicas.states)]).toEqual([0, new Set(['two'])]);
      expect(JSON.parse(command.stdout)).toMatchObject({
        release: { release: 2 },
        acknowledgement: { acknowledged: 5, reached: true },
      });
      const counts = [...command.stderr.matchAll(/^\[\d+ s\] shop\/\w+ 2: applied by (\d) of 5 subscribers$/gm)];
      // Each count is printed when it changes, and again after 30 s.
      expect(counts.map(([, count]) => count).join('')).toBe('0011223344');
    });

    it('gives up after three minutes without progress, and names who does not answer', async () => {
      const replicas = await new Replicas(stage).start(via, 1);
      await addStuckSubscriber(replicas);
      const command = set(via, replicas, 'state=two --wait');
      await stage.pass(PATIENCE_MS + 5000);
      expect(command.exitCode).toBeUndefined();
      await stage.pass(5000);
      expect(command.exitCode).toBe(1);
      expect(command.stdout).toMatch(/applied by 1 of 2 subscribers; no answer from stuck; no progress for 180 s/);
    });

    it('ends at an explicit timeout, despite progress', async () => {
      const replicas = await new Replicas(stage).start(via, 3);
      const command = set(via, replicas, 'state=two --wait 12s');
      await stage.pass(11_900);
      expect(command.exitCode).toBeUndefined();
      await stage.pass(700);
      expect([command.exitCode, command.stdout]).toEqual([1, expect.stringContaining('applied by 1 of 3')]);
    });

    it('waits beyond three minutes if the timeout says so', async () => {
      const replicas = await new Replicas(stage).start(via, 1, { flags: '--drain 400s' });
      expect(await exitOf(set(via, replicas, 'state=two --wait 500s'))).toBe(0);
    });

    it('outlasts a subscriber that has silently gone', async () => {
      const replicas = await new Replicas(stage).start(via, 2);
      stage.kill(replicas.commands[1]!);
      expect([await exitOf(set(via, replicas, 'state=two --wait')), replicas.states]).toEqual([0, ['two', 'one']]);
    });

    it('fails if all subscribers are lost before they apply the release', async () => {
      const replicas = await new Replicas(stage).start(via, 1);
      const command = set(via, replicas, 'state=two --wait');
      await stage.pass(3000);
      stage.kill(replicas.commands[0]!);
      expect([await exitOf(command), command.stdout]).toEqual([1, expect.stringContaining('all ended')]);
    });

    it('fails soon after rejections have put the share out of reach', async () => {
      const replicas = await new Replicas(stage).start(via, 6);
      const command = set(via, replicas, 'exit=3 --wait');
      await stage.pass(15_000);
      expect([command.exitCode, command.stdout]).toEqual([1, expect.stringMatching(/rejected by r\d .*code 3/)]);
    });

    it('follows a soak time of any length, and then the other replicas', async () => {
      const replicas = await new Replicas(stage).start(via, 2);
      replicas.add(via, { flags: '--label track=canary' });
      await replicas.allRun(1);
      const command = set(via, replicas, `state=two ${rolloutFlag(PATIENCE_MS + 20_000)} --wait`);
      expect([await exitOf(command), replicas.states]).toEqual([0, ['two', 'two', 'two']]);
      expect(command.stderr).toContain('stage 1 of 1, applied by 1 of 1 selected');
      expect(command.stdout).toMatch(/^rolling out .*\n.* is applied by 3 of 3 subscribers\n$/);
    });

    it('says that a strategy was skipped, and succeeds without subscribers', async () => {
      const [namespace, stages] = [`empty-${via}`, [{ select: { percent: 10 }, soakMs: HOUR_MS }]];
      const policy = { strategies: { canary: { stages } }, requiredStrategy: 'canary' };
      await stage.result(new ConfigStore(stage.client).setPolicy(namespace, policy));
      const command = stage.start(via, `config set ${namespace}/web state=two --wait`);
      expect(await exitOf(command)).toBe(0);
      expect(command.stdout).toMatch(/^released .*\nthe strategy was skipped: .+\n.*has reached no subscriber\n$/);
    });

    it('fails when the release is withdrawn', async () => {
      const replicas = await new Replicas(stage).start(via, 1, { flags: '--label track=canary' });
      const command = set(via, replicas, `state=two ${rolloutFlag(HOUR_MS)} --wait`);
      await replicas.allRun(2);
      await stage.result(replicas.store.abort(replicas.scope, 'too slow'));
      expect([await exitOf(command), command.stdout]).toEqual([1, expect.stringMatching(/aborted: .*too slow/)]);
    });

    it.each([
      ['a release', () => ''],
      ['a rollout', () => rolloutFlag(20_000)],
    ])('outlasts an outage of all servers during %s', async (_what, flag) => {
      const replicas = await new Replicas(stage).start('ensemble', 3, { flags: '--label track=canary' });
      const command = set(via, replicas, `state=two ${flag()} --wait`);
      await stage.pass(3000);
      await stage.withoutServers(via, () => stage.pass(via === 'platform' ? 60_000 : 5000));
      expect([await exitOf(command), replicas.states]).toEqual([0, ['two', 'two', 'two']]);
    });

    it('says that the outcome is unknown if the servers stay unreachable', async () => {
      const replicas = await new Replicas(stage).start(via, 2);
      const command = set(via, replicas, 'state=two --wait');
      await stage.pass(3000);
      await stage.withoutServers(via, async () => {
        await stage.pass(PATIENCE_MS - 10_000);
        expect([command.exitCode, command.stderr]).toEqual([undefined, expect.stringContaining('retrying: ')]);
        expect([await exitOf(command), command.stdout]).toEqual([1, expect.stringContaining('outcome is unknown')]);
      });
    });
  });

  it.each(['crash', 'freeze'] as const)('continues at the other platform after a %s', async (fault) => {
    const replicas = await new Replicas(stage).start('ensemble', 3);
    const command = set('platform', replicas, 'state=two --wait');
    await stage.pass(3000);
    stage.platforms[0]![fault]();
    expect([await exitOf(command), replicas.states]).toEqual([0, ['two', 'two', 'two']]);
  });
}
