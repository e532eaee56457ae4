/** `corral shard` as operators use it. */
import { expect, it } from '@jest/globals';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { type CliStage, VIAS } from '../cli/cli-stage.js';

export function shardCommandSuite(stage: CliStage): void {
  it.each(VIAS)('shows a group, applies a plan, and explains rejections, through the %s', async (via) => {
    const name = stage.newName();
    const corral = (line: string) => stage.run(via, `shard ${line}`);
    const group = new ShardGroup(stage.client, name);
    const untilCounts = (...counts: number[]) =>
      stage.becomes(async () => {
        const { movingCount, workers } = await group.status();
        return [movingCount, workers.map(({ shardCount }) => shardCount)];
      }, [0, counts]);

    expect(await corral(`status ${name}`)).toEqual([1, expect.stringContaining(`there is no group of shards ${name}`)]);
    expect(await corral(`create ${name} 8`)).toEqual([0, '']);
    expect(await corral(`create ${name} 9`)).toEqual([1, expect.stringContaining(`plan ${name} --shards 9`)]);
    expect(await corral('list')).toEqual([0, expect.stringMatching(new RegExp(`^${name}$`, 'm'))]);
    expect(await corral(`status ${name}`)).toEqual([1, expect.stringMatching(/^not served: 0, 1, 2, 3, 4, 5, 6, 7$/m)]);
    for (const id of ['w1', 'w2'])
      void new ShardWorker(stage.newClient(), name, { id, host: 'web-3', incarnation: `${id}-run` }).serve(
        () => undefined,
      );
    await untilCounts(4, 4);
    expect(await corral(`status ${name}`)).toEqual([0, expect.stringMatching(/^w1 +serving +4 /m)]);

    expect(await corral(`status ${name}`)).toEqual([0, expect.stringMatching(/^w2 .* web-3 +w2-run$/m)]);

    const [, plan] = await corral(`plan ${name} --without w2`);
    expect(plan).toMatch(/^w2 +4 +0 +0$/m);
    const [, command = ''] = /4 moves; to apply: corral shard (.*)/.exec(plan) ?? [];
    expect(await corral(`apply ${name} an-old-hash`)).toEqual([1, expect.stringContaining('has changed since')]);
    expect(await corral(command)).toEqual([0, '']);
    await untilCounts(8, 0);
    expect(await corral(`owner ${name} customer-4711`)).toEqual([0, 'w1\n']);
    expect(await corral(`enable ${name} w2`)).toEqual([0, '']);
    await untilCounts(4, 4);

    expect(await corral(`drain ${name} w9`)).toEqual([1, expect.stringContaining('such as w1, w2, not w9')]);
    expect((await corral('pause'))[0]).toBe(2);
  });

  it.each(VIAS)('reassigns the shards of a lost worker, which the metrics count, through the %s', async (via) => {
    const name = stage.newName();
    const corral = (line: string) => stage.run(via, `shard ${line}`);
    const group = new ShardGroup(stage.client, name);
    const headers = { authorization: 'Bearer secret-of-guest' };
    const unserved = async (): Promise<number> => {
      await stage.pass(6000);
      const response = await stage.result(stage.cluster.fetch(`${stage.platforms[0]!.url}/metrics`, { headers }));
      return Number(/^corral_platform_shards_unserved (\d+)$/m.exec(await stage.result(response.text()))?.[1]);
    };
    // The workers of earlier tests lose their sessions.
    await stage.pass(60_000);
    const others = await unserved();
    await stage.result(group.create({ shards: 8, patienceMs: 3_600_000 }));
    expect((await unserved()) - others).toBe(8);
    const workers = ['w1', 'w2'].map((id) => new ShardWorker(stage.newClient(), name, { id }));
    for (const worker of workers) void worker.serve(() => undefined);
    expect((await unserved()) - others).toBe(0);
    await stage.result(workers[1]!.stop());
    expect((await unserved()) - others).toBe(4);

    await corral(`pause ${name}`);
    expect(await corral(`reassign ${name}`)).toEqual([1, expect.stringContaining('paused; resume it first')]);
    await corral(`resume ${name}`);
    expect(await corral(`reassign ${name}`)).toEqual([0, '4 shards move\n']);
    expect((await unserved()) - others).toBe(0);
    expect(await corral(`status ${name}`)).toEqual([0, expect.stringMatching(/^w1 +serving +8 /m)]);
  });
}
