/** `corral failover` as operators use it. */
import { expect, it } from '@jest/globals';
import { FailoverGroup } from '@corral/failover';
import { once } from 'node:events';
import { type CliStage, VIAS } from '../cli/cli-stage.js';

export function failoverCommandSuite(stage: CliStage): void {
  it.each(VIAS)('shows a group, replaces its active, and explains rejections, through the %s', async (via) => {
    const name = stage.newName();
    const corral = (verb: string, flags = '') => stage.run(via, `failover ${verb} ${name} ${flags}`);
    const takePart = async (id: string): Promise<void> => {
      const group = new FailoverGroup(stage.newClient(), name, { id, address: `${id}:5432` });
      void group.run(async ({ signal }) => void (await once(signal, 'abort')));
      await stage.pass(500);
    };

    expect(await corral('status')).toEqual([
      1,
      `corral: no failover group ${name}; "corral failover list" shows them\n`,
    ]);
    await takePart('db-1');
    expect(await corral('status')).toEqual([0, expect.stringMatching(/^db-1 +active +0 +db-1:5432$/m)]);
    expect(await corral('switch', '--to db-3')).toEqual([
      1,
      expect.stringContaining('db-3 is not a candidate; there are db-1'),
    ]);
    await takePart('db-2');
    expect(await corral('switch')).toEqual([0, expect.stringMatching(/^db-1 -> db-2, switchover by .*\S+@/)]);
    expect(await corral('status')).toEqual([0, expect.stringMatching(/^db-2 +active/m)]);
    expect((await corral('end'))[0]).toBe(2);
  });
}
