import { describe, expect, it } from '@jest/globals';
import { publish, subscribe } from '@corral/live-config';
import { writeFileSync } from 'node:fs';
import { type CliStage, type Via, VIAS } from '../cli/cli-stage.js';
import type { TestCommand } from '../cli/test-command.js';

export function historySuite(stage: CliStage): void {
  async function config(via: Via, words: string): Promise<TestCommand> {
    const command = stage.start(via, `config ${words}`);
    await stage.cluster.wait(command.exited, 600_000);
    return command;
  }

  /** A scope with release 1, whose only subscriber rejects `state=bad`. */
  async function newScope(): Promise<string> {
    const scope = `shop/${stage.newName()}`;
    await stage.result(publish(stage.client, scope, { state: 'one' }));
    await stage.result(
      subscribe(stage.newClient(), scope, {
        instanceId: 'web-1',
        validators: [({ get }) => (get('state') === 'bad' ? [{ path: 'state', message: 'is bad' }] : [])],
      }),
    );
    return scope;
  }

  function rolloutFlag(soak: string, select = 'percent: 100'): string {
    const file = stage.file(`${stage.newName()}.yaml`);
    writeFileSync(file, `stages: [{ select: { ${select} }, soakMs: ${soak}, gateTimeoutMs: 1m, gate: applied }]`);
    return `--rollout ${file}`;
  }

  describe.each(VIAS)('through the %s', (via) => {
    const stateOf = async (scope: string): Promise<string | undefined> =>
      new RegExp(`^${scope} +(.*?) *$`, 'm').exec((await config(via, 'list')).stdout)?.[1]?.replace(/ +/, ' ');

    it('marks a release while subscribers reject it', async () => {
      const scope = await newScope();
      await config(via, `set ${scope} state=bad --force --wait`);
      expect((await config(via, `history ${scope}`)).stdout).toMatch(/\n2 .*\[rejected by 1 subscriber].*\n1 [^[]*$/);
      expect(JSON.parse((await config(via, `history ${scope} -o json`)).stdout)).toMatchObject([
        { rejectedBy: [{ instanceId: 'web-1', error: expect.stringContaining('is bad') }] },
        { release: 1 },
      ]);
      expect(await stateOf(scope)).toBe('2 rejected by 1 subscriber');
      await config(via, `rollback ${scope} 1 --wait`);
      expect(await stateOf(scope)).toBe('3');
    });

    it('says what a stage that selects no subscriber waits for', async () => {
      const scope = await newScope();
      const { exitCode, stderr } = await config(
        via,
        `set ${scope} state=two --wait ${rolloutFlag('0s', 'labels: { a: b }')}`,
      );
      expect([exitCode, stderr]).toEqual([1, expect.stringContaining('needs a subscriber that it selects')]);
    });

    it('lists a withdrawn release, and reads durations with units', async () => {
      const scope = await newScope();
      const startedAtMs = stage.nowMs;
      expect((await config(via, `set ${scope} state=two --wait ${rolloutFlag('30s')}`)).exitCode).toBe(0);
      expect(stage.nowMs - startedAtMs).toBeGreaterThanOrEqual(30_000);
      await config(via, `set ${scope} state=bad --force --wait ${rolloutFlag('30s')}`);
      expect(await stateOf(scope)).toBe('2 release 3 was withdrawn');
      await config(via, `set ${scope} state=three --wait ${rolloutFlag('0s')}`);
      expect((await config(via, `history ${scope}`)).stdout).toMatch(/\n3 .*withdrawn, rolled back: web-1 rejected it/);
      expect((await config(via, `set ${scope} state=two ${rolloutFlag('soon')}`)).stderr).toContain(
        'soakMs is "soon". It must be a duration',
      );
    });
  });
}
