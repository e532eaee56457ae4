import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { directApi } from '@corral/api';
import { readMembers } from '@corral/client/internal';
import { Failover, FailoverGroup } from '@corral/failover';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { once } from 'node:events';
import { type CliStage, VIAS } from '../cli/cli-stage.js';
import { Scene } from './scene.js';

const saying = (code: number, text: string): unknown[] => [code, expect.stringContaining(text)];

export function evacuateSuite(stage: CliStage): void {
  let scene: Scene;

  beforeEach(() => void (scene = new Scene(stage)));
  afterEach(async () => {
    const api = directApi(stage.newClient());
    for (const { host } of (await stage.result(api.hosts.evacuations())).evacuations) {
      await stage.result(api.hosts.undoEvacuation({ host }));
    }
    await stage.result(api.close());
  });

  const candidate = (id: string, priority: number): void =>
    void new FailoverGroup(stage.newClient(), scene.name, {
      id,
      priority,
      host: scene.host(id),
      failBackAfterMs: 1000,
    }).serve();
  const worker = (id: string, on = id): void =>
    void new ShardWorker(stage.newClient(), scene.name, { id, host: scene.host(on) }).serve(
      async ({ signal }) => void (await once(signal, 'abort')),
    );
  const active = async (): Promise<string | undefined> => (await new Failover(stage.client).activeOf(scene.name))?.id;
  const shards = async (): Promise<string> =>
    (await new ShardGroup(stage.client, scene.name).status()).workers
      .map(({ id, shardCount }) => `${id} ${shardCount}`)
      .join(', ');

  describe.each(VIAS)('through the %s', (via) => {
    const evacuate = (id: string, flags = ''): Promise<[number, string]> =>
      stage.run(via, `evacuate ${scene.host(id)} ${flags}`);

    it('moves primaries, shards and calls away, and keeps them away until it is undone', async () => {
      await stage.result(new ShardGroup(stage.client, scene.name).create({ shards: 6 }));
      for (const id of ['a', 'b']) {
        await scene.run(via, id);
        candidate(id, id === 'a' ? 9 : 1);
        worker(id);
      }
      await scene.register('old', { host: scene.host('a'), status: 'DRAINING' });
      await scene.pool('shop-1');
      await stage.becomes(shards, 'a 3, b 3');
      const state = async () => [await stage.result(active()), await stage.result(shards()), await scene.statuses()];

      expect(await evacuate('a', '--dry-run')).toEqual(saying(0, 'switch over from a to b'));
      expect(await state()).toEqual(['a', 'a 3, b 3', 'a UP, b UP, old DRAINING']);
      expect(await evacuate('a')).toEqual(saying(0, '1 caller confirmed'));
      expect(await state()).toEqual(['b', 'a 0, b 6', 'a DRAINING, b UP, old DRAINING']);

      await scene.run(via, 'new', `--host ${scene.host('a')}`);
      expect(await scene.statuses()).toContain('new DRAINING');
      worker('new', 'a');
      await stage.pass(3000);
      expect((await state()).slice(0, 2)).toEqual(['b', 'a 0, b 6, new 0']);

      expect(await evacuate('a', '--undo')).toEqual(saying(0, 'is back in service'));
      await stage.pass(5000);
      expect(await state()).toEqual(['a', 'a 2, b 2, new 2', 'a UP, b UP, new UP, old DRAINING']);
    });

    it('names a frozen caller, and resumes', async () => {
      for (const id of ['a', 'b']) await scene.register(id);
      const { host } = await scene.pool('shop-1');
      host.freeze();
      expect(await evacuate('a', '--timeout 2s')).toEqual(
        saying(1, 'waiting for shop-1 (pool on front, does not answer)'),
      );
      host.resume();
      expect(await evacuate('a')).toEqual(saying(0, 'can be switched off'));
    });

    it('admits only one of two that would break a minimum together', async () => {
      for (const id of ['a', 'b', 'c']) await scene.register(id, { metadata: { minHealthy: '2' } });
      const both = ['a', 'b'].map((id) => stage.start(via, `evacuate ${scene.host(id)}`));
      expect([await stage.exitOf(both[0]!), await stage.exitOf(both[1]!)].sort()).toEqual([0, 1]);
      expect(both.map(({ stderr }) => stderr).join()).toContain(
        `service ${scene.name}: 1 healthy instance would be left, and the minimum is 2`,
      );
      expect((await scene.statuses()).match(/UP/g)).toHaveLength(2);
    });

    it('keeps a quorum, and says if it may not hand over the leadership', async () => {
      const leader = async () =>
        (await stage.result(readMembers(stage.client))).find(({ state }) => state === 'leading')!.id;
      const before = await leader();
      expect(await stage.run(via, `evacuate member-${before}`)).toEqual(saying(0, 'an election will pause writes'));
      expect(await stage.run(via, `evacuate member-${(before % 3) + 1}`)).toEqual(
        saying(1, '1 voting member would be left'),
      );
    });

    it('rejects an unknown host, a bad name and an undo of nothing', async () => {
      expect(await evacuate('typo')).toEqual(saying(1, 'nothing is known to run on'));
      expect(await evacuate('a/b')).toEqual(saying(2, 'must be a host name'));
      expect(await evacuate('a', '--undo')).toEqual(saying(1, 'is not evacuated'));
    });
  });

  it('refuses to take the last candidate, worker or instance', async () => {
    await stage.result(new ShardGroup(stage.client, scene.name).create({ shards: 2 }));
    candidate('a', 1);
    worker('a');
    await scene.register('a');
    await stage.becomes(shards, 'a 2');
    const [code, output] = await stage.run('platform', `evacuate ${scene.host('a')}`);
    expect([code, output.match(/^blocked +\w+/gm), await scene.statuses()]).toEqual([
      1,
      ['blocked  failover', 'blocked  shard', 'blocked  service'],
      'a UP',
    ]);
  });

  it('is carried on by another platform, which also drains what registers without a host', async () => {
    await scene.register('a', { address: '127.0.9.1' });
    await scene.register('b');
    const path = `/v1/evacuations/${scene.host('a')}`;
    expect((await scene.request(0, 'PUT', path, { body: {} })).status).toBe(403);
    expect((await scene.request(0, 'PUT', path, { body: {}, token: 'ada' })).status).toBe(200);
    stage.platforms[0]!.crash();
    await scene.register('foreign', { host: undefined, address: '127.0.9.1' });
    await stage.pass(30_000);
    expect(await scene.statuses()).toBe('a DRAINING, b UP, foreign DRAINING');
    expect(await stage.run('platform', 'evacuate -o json')).toEqual(saying(0, 'completedAtMs'));
  });

  it('ends when it is undone meanwhile', async () => {
    for (const id of ['a', 'b']) await scene.register(id);
    const waiting = stage.start('platform', `evacuate ${scene.host('a')}`);
    await stage.until('it waits', () => waiting.stdout.includes('no caller is known'));
    await stage.run('ensemble', `evacuate ${scene.host('a')} --undo`);
    expect([await stage.exitOf(waiting), waiting.stderr]).toEqual(saying(1, 'was undone meanwhile'));
    expect(await scene.statuses()).toBe('a UP, b UP');
  });
}
