/** `corral failover check` without a database. test/ecosystem/databases runs it on real ones. */
import { expect, it } from '@jest/globals';
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { InterfaceStage } from '../interfaces/interface-stage.js';

export function failoverCheckSuite(stage: InterfaceStage): void {
  /** Each step would leave a file behind. */
  const step = [process.execPath, '-e', 'require("fs").writeFileSync("ran", "")'];

  async function check(command: object, ...flags: string[]) {
    const directory = mkdtempSync(join(stage.home, 'check-'));
    const file = join(directory, 'agent.yaml');
    writeFileSync(file, JSON.stringify({ id: 'db-1', address: '127.0.0.1:5432', command }));
    const ran = await stage.corral(['failover', 'check', '--driver', 'command', '--config', file, ...flags], {});
    expect(readdirSync(directory)).toEqual(['agent.yaml']);
    return ran;
  }

  it('says that it has not examined a database that scripts control', async () => {
    const command = { promote: step, demote: step };
    expect(await check(command)).toMatchObject({ code: 0, stdout: expect.stringContaining('cannot examine') });
    expect(JSON.parse((await check(command, '-o', 'json')).stdout)).toEqual({ isExamined: false, findings: [] });
  });

  it('fails for a missing script', async () => {
    const { code, stdout } = await check({ promote: ['./missing.sh'], demote: step }, '-o', 'json');
    const findings = [{ kind: 'error', text: expect.stringMatching(/missing\.sh.*command\.promote/) }];
    expect([code, JSON.parse(stdout)]).toEqual([1, { isExamined: false, findings }]);
  });

  it('fails for an invalid file', async () => {
    expect(await check({ promote: step })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('command.demote'),
    });
  });
}
