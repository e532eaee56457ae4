import { expect, it } from '@jest/globals';
import type { CliStage } from './cli-stage.js';

export function platformStatusSuite(stage: CliStage): void {
  const described = {
    platform: expect.stringMatching(/.:8181$/),
    state: 'registered',
    version: expect.stringMatching(/^corral \d+\.\d+\.\d+/),
  };
  const listed = async (): Promise<unknown> =>
    JSON.parse((await stage.run('ensemble', 'status --platforms --output json'))[1]);

  it('drops a platform whose session expires, and shows its version again when it returns', async () => {
    expect(await listed()).toEqual([described, described]);
    stage.platforms[1]!.freeze();
    await stage.pass(40_000);
    expect(await listed()).toEqual([described]);
    stage.platforms[1]!.resume();
    await stage.pass(10_000);
    expect(await listed()).toEqual([described, described]);
  });

  it('says unknown for a platform of an earlier release', async () => {
    const client = stage.newClient();
    await stage.result(client.create('/corral/registry/platforms/old', null, { mode: 'ephemeral' }));
    const [, output] = await stage.run('ensemble', 'status --platforms');
    await stage.result(client.close());
    expect(output).toMatch(/^old +registered +unknown$/m);
  });

  it('rejects hosts', async () => {
    expect(await stage.run('ensemble', 'status --platforms 127.0.0.1')).toEqual([
      2,
      expect.stringContaining('--server'),
    ]);
  });
}
