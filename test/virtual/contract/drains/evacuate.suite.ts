import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { directApi } from '@corral/api';
import { readMembers } from '@corral/client/internal';
import { Failover, FailoverGroup } from '@corral/failover';
import { GrantLostError, Mutex } from '@corral/recipes';
import { ownHostName } from '@corral/recipes/internal';
import { Registry } from '@corral/registry';
import { ShardGroup, ShardWorker } from '@corral/sharding';
import { once } from 'node:events';
import { type CliStage, VIAS } from '../cli/cli-stage.js';
import { Scene } from './scene.js';

const saying = (code: number, text: string): unknown[] => [code, expect.stringContaining(text)];

async function undoEvacuations(stage: CliStage): Promise<void> {
  const api = directApi(stage.newClient());
  for (const { host } of (await stage.result(api.hosts.evacuations())).evacuations) {
    await stage.result(api.hosts.undoEvacuation({ host }));
  }
  await stage.result(api.close());
}

export function evacuateSuite(stage: CliStage): void {
  let scene: Scene;

  beforeEach(() => void (scene = new Scene(stage)));
  afterEach(() => undoEvacuations(stage));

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

    it.each(['lock run NAME', 'elect run NAME', 'semaphore run NAME --permits 2'])(
      'waits for %s on the host',
      async (line) => {
        for (const id of ['a', 'b', 'c']) await scene.register(id);
        process.env['CORRAL_HOST_NAME'] = scene.host('a');
        const holder = stage.start('platform', `${line.replace('NAME', scene.name)} -- app`);
        await stage
          .until('it holds', () => holder.processes.length > 0)
          .finally(() => delete process.env['CORRAL_HOST_NAME']);
        expect(await evacuate('b')).toEqual(saying(0, 'can be switched off'));
        expect(await evacuate('a', '--timeout 10s')).toEqual(saying(1, `${scene.name}: waiting for`));

        process.env['CORRAL_FENCE_PATH'] = holder.process.env['CORRAL_FENCE_PATH'];
        const underIt = await evacuate('a').finally(() => delete process.env['CORRAL_FENCE_PATH']);
        expect(underIt).toEqual(saying(0, 'can be switched off'));
        expect(await evacuate('a', '--force')).toEqual(saying(0, 'forced while waiting for'));
        await stage.stop(holder);
        expect(await evacuate('a')).toEqual(saying(0, 'can be switched off'));
      },
    );

    it('waits for a job on a session, and warns of a holder that names no host', async () => {
      for (const id of ['a', 'b']) await scene.register(id);
      const hold = (path: string, id: string) => stage.result(new Mutex(stage.newClient(), path, { id }).acquire());
      const job = await hold(`/corral/jobs/${scene.name}/lock`, `${scene.host('a')}:4711`);
      const other = await hold(`/locks/${scene.name}`, 'somebody');
      expect(await evacuate('a', '--timeout 10s')).toEqual(
        saying(1, `job ${scene.name}: waiting for ${scene.host('a')}:4711`),
      );
      await stage.result(job.release());
      expect(await evacuate('a')).toEqual(saying(0, `in lock ${scene.name}, somebody names no host`));
      await stage.result(other.release());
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

    it.each([
      ['may carry a call', undefined, [100_000, 101_000], ', and Corral could not tell'],
      // Through a platform, the instance learns of its drain with the next heartbeat, which is up to 5 s away.
      ['is only polled', { isOnlyPolled: true }, [1000, 7000], ' with only polls'],
    ])('passes a connection that %s within the default timeout', async (_name, traffic, [minMs, maxMs], text) => {
      const a = await scene.run(via, 'a');
      await scene.register('b');
      await scene.pool('shop-1');
      Object.assign(a.process, { peers: ['127.0.0.9'], traffic });
      const startedMs = stage.nowMs;
      expect(await evacuate('a')).toEqual(saying(0, `a has 1 open connection from 127.0.0.9${text}`));
      expect(stage.nowMs - startedMs).toBeGreaterThanOrEqual(minMs!);
      expect(stage.nowMs - startedMs).toBeLessThan(maxMs!);
    });

    it('waits until an instance is idle, and names the call that keeps it busy', async () => {
      const a = await scene.run(via, 'a');
      await scene.register('b');
      await scene.pool('shop-1');
      a.process.peers = ['127.0.0.9'];
      expect((await evacuate('a', '--timeout 98s'))[0]).toBe(1);
      a.process.traffic = { calls: 1 };
      expect(await evacuate('a', '--timeout 20s')).toEqual(
        saying(1, 'waiting for a, which has 1 call in flight from 127.0.0.9'),
      );
      a.process.traffic = undefined;
      a.process.peers = [];
      expect(await evacuate('a', '--timeout 3s')).toEqual(saying(0, 'no call is in flight'));
    });

    it('waits for the drain time of an instance', async () => {
      await scene.run(via, 'a', `--host ${scene.host('a')} --drain 15s`);
      await scene.register('b');
      await scene.pool('shop-1');
      const startedMs = stage.nowMs;
      expect(await evacuate('a')).toEqual(saying(0, 'waited 15 s, the drain time of a'));
      expect(stage.nowMs - startedMs).toBeCloseTo(15_200, -3);
    });

    it('returns instances to service that were cut off during the undo, and keeps the drain of an operator', async () => {
      const [a] = [await scene.run(via, 'a'), await scene.run(via, 'kept', `--host ${scene.host('a')}`)];
      await scene.register('b');
      expect((await evacuate('a'))[0]).toBe(0);
      await stage.run(via, `service drain ${scene.name} kept`);
      stage.cluster.cutOff(a.host, 'everything');
      await stage.becomes(scene.statuses, 'b UP, kept DRAINING');
      await evacuate('a', '--undo');
      stage.cluster.heal(a.host);
      await stage.becomes(scene.statuses, 'a UP, b UP, kept DRAINING');
    });

    it('goes on after an outage has cost it the lock of the host', async () => {
      await scene.run(via, 'a', `--host ${scene.host('a')} --drain 15s`);
      await scene.register('b');
      const lock = jest.spyOn(Mutex.prototype, 'run');
      const lost = stage
        .newClient()
        .lifetime.host.clock.sleep(3000)
        .then(() => {
          for (let count = 0; count < 3; count++)
            lock.mockRejectedValueOnce(new GrantLostError('/lock', 'session-ended'));
        });
      try {
        expect(await evacuate('a')).toEqual(saying(0, 'can be switched off'));
        await stage.result(lost);
        expect(lock.mock.results.length).toBeGreaterThan(3);
      } finally {
        lock.mockRestore();
      }
    });

    it('is not ended for one instance by an enable', async () => {
      await scene.run(via, 'a');
      await scene.register('b');
      await evacuate('a');
      expect(await stage.run(via, `service enable ${scene.name} a`)).toEqual(saying(0, 'a is DRAINING'));
    });

    it('drains a container with a name of its own on the address of the host, also after a restart', async () => {
      const container = (id: string) =>
        stage.start(
          via,
          `run --service ${scene.name} --id ${id} --host 3f9c${id} --address 127.0.9.7 --port 2 --check none -- app`,
          'team',
        );
      await scene.register('a', { address: '127.0.9.7' });
      await scene.register('b', { address: '127.0.9.8' });
      container('c');
      await stage.becomes(scene.statuses, 'a UP, b UP, c UP');
      expect((await evacuate('a'))[0]).toBe(0);
      const restarted = container('d');
      await stage.until('it is registered', () => restarted.stderr.includes('registered'));
      expect(await scene.statuses()).toBe('a DRAINING, b UP, c DRAINING, d DRAINING');
    });

    it('doubts a container at the address of a host that no process names any more', async () => {
      const named = await scene.register('a', { address: '127.0.9.17' });
      await scene.register('c', { address: '127.0.9.17', port: 81 });
      await scene.register('b', { address: '127.0.9.18' });
      await stage.pass(3000);
      await stage.result(named.leave());
      await stage.pass(3000);
      expect(await evacuate('a')).toEqual(saying(1, 'has had is used by c'));
    });

    it('counts the stops that may-stop has approved, and the other way round', async () => {
      const [a, b] = [`${scene.name}a`, `${scene.name}b`];
      for (const id of [a, b]) await scene.register(id);
      const mayStop = async (id: string, flags = ''): Promise<[number, string]> => {
        const command = stage.start(via, `may-stop ${id} ${flags}`, 'team');
        return [await stage.exitOf(command), command.stdout + command.stderr];
      };
      expect(await mayStop(a, '--reserve 5s')).toEqual([0, 'yes\n']);
      expect(await evacuate(b)).toEqual(saying(1, `may-stop has approved the stop of ${a}`));
      await stage.pass(5000);
      const both = [stage.start(via, `evacuate ${scene.host(b)}`), stage.start(via, `may-stop ${a}`, 'team')];
      expect([await stage.exitOf(both[0]!), await stage.exitOf(both[1]!)].sort()).toEqual([0, 1]);
    });

    it('counts only the instances that a pool may use', async () => {
      const a = `${scene.name}a`;
      await scene.register(a, { tags: ['eu'] });
      await scene.register('b');
      new Registry(stage.newClient(), { caller: { name: 'shop-1' } }).pool(scene.name, { filter: { tags: ['eu'] } });
      await stage.pass(1500);
      expect(await evacuate(a)).toEqual(saying(1, '0 healthy instances would be left for shop-1 (tag eu)'));
      expect(await stage.run(via, `may-stop ${a}`)).toEqual(saying(1, 'for shop-1 (tag eu)'));
      await scene.register('c', { tags: ['eu', 'new'] });
      expect((await evacuate(a))[0]).toBe(0);
    });

    it('refuses while an instance might be on the host, unless it is forced, which the timeline records', async () => {
      for (const id of ['a', 'b']) await scene.register(id);
      const unplaced = await scene.register('foreign', { host: undefined, address: '127.0.9.99' });
      expect((await evacuate('a', '--dry-run --address 127.0.9.98'))[0]).toBe(0);
      expect(await evacuate('a')).toEqual(saying(1, `foreign names no host, and might be on ${scene.host('a')}`));
      expect(await scene.statuses()).toBe('a UP, b UP, foreign UP');
      expect(await evacuate('a', '--force')).toEqual(saying(0, 'forced although'));
      expect(await evacuate('a', '--timeout 2s')).toEqual(saying(1, 'foreign names no host'));
      await stage.result(unplaced.leave());
      await stage.pass(2000);
      expect(await stage.run(via, `timeline --host ${scene.host('a')} --kind operator`)).toEqual(
        saying(0, 'was forced'),
      );
    });

    it.each(['is down', 'runs only an instance'])('takes a host that %s, which then returns drained', async (state) => {
      await stage.result(new ShardGroup(stage.client, scene.name).create({ shards: 2 }));
      candidate('b', 1);
      worker('b');
      await scene.register('b');
      const a = await scene.run(via, 'a');
      const killInstance = async (): Promise<void> => {
        stage.kill(a);
        await stage.becomes(scene.statuses, 'b UP');
      };
      if (state === 'is down') await killInstance();
      expect(await evacuate('a')).toEqual(saying(0, 'can be switched off'));
      if (state !== 'is down') await killInstance();
      candidate('a', 9);
      worker('a');
      await scene.run(via, 'a');
      await stage.pass(5000);
      expect([await scene.statuses(), await stage.result(active()), await stage.result(shards())]).toEqual([
        'a DRAINING, b UP',
        'b',
        'a 0, b 2',
      ]);
      expect(await evacuate('never-seen', '--force')).toEqual(saying(0, 'can be switched off'));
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
}

export function evacuationRecordsSuite(stage: CliStage): void {
  let scene: Scene;

  beforeEach(() => void (scene = new Scene(stage)));
  afterEach(() => undoEvacuations(stage));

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

  it('counts only the instances that a stream or a poll may use', async () => {
    await scene.register('a', { version: 'v2', tags: ['eu'] });
    await scene.register('b', { version: 'v1' });
    const dryRun = () => stage.run('platform', `evacuate ${scene.host('a')} --dry-run`);
    const route = `/v1/registry/services/${scene.name}`;
    expect((await dryRun())[0]).toBe(0);
    await scene.request(0, 'GET', `${route}/instances?version=v2`);
    expect(await dryRun()).toEqual(saying(1, 'for team (version v2)'));
    await stage.pass(61_000);
    await scene.request(1, 'GET', `${route}/watch?tags=eu`);
    expect(await dryRun()).toEqual(saying(1, 'for team (tag eu)'));
  });

  it('ends a drain that release 263d0b71 has stored for an evacuation', async () => {
    await scene.register('a', { incarnation: 'first' });
    await scene.register('b');
    await stage.run('ensemble', `evacuate ${scene.host('a')}`);
    const path = `/corral/registry/availability/${scene.name}/a`;
    await stage.result(stage.client.create(path, '{"process":"first","status":"DRAINING"}', { createParents: true }));
    await stage.run('ensemble', `evacuate ${scene.host('a')} --undo`);
    expect([await scene.statuses(), await stage.result(stage.client.exists(path))]).toEqual(['a UP, b UP', undefined]);
  });

  it("lets no team ask whether another team's instance may stop", async () => {
    await scene.register('theirs', { service: 'bank' });
    expect((await scene.request(0, 'POST', '/v1/stops/theirs', { body: {} })).status).toBe(403);
    const unknown = await scene.request(0, 'POST', '/v1/stops/unknown', { body: {} });
    expect(await stage.result(unknown.json())).toEqual({ mayStop: true, isKnown: false, reasons: [] });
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

export function aliasSuite(stage: CliStage): void {
  it('stops only the host from which an instance with a DNS alias has registered over HTTP', async () => {
    const scene = new Scene(stage);
    for (const id of ['a', 'b']) await scene.register(id);
    const legacy = `${scene.name}-legacy`;
    await scene.register('other', { service: legacy });
    await scene.register('spare', { service: legacy });
    const body = { id: 'l1', address: 'legacy.internal', port: 80, ttlMs: 60_000 };
    const path = `/v1/registry/services/${legacy}/instances`;
    expect((await scene.request(0, 'POST', path, { body })).status).toBe(201);
    const dryRun = (id: string, flags: string) =>
      stage.run('ensemble', `evacuate ${scene.host(id)} --dry-run ${flags}`);
    // The request has come from a local address, and so from the host of the platforms.
    const own = `--address ${ownHostName()} --min-healthy 0`;
    expect(await dryRun('b', '')).toEqual(saying(0, 'l1 names no host'));
    expect(await dryRun('a', own)).toEqual(saying(1, 'add the address legacy.internal'));
    expect(await dryRun('a', `${own} --address legacy.internal`)).toEqual(saying(0, 'drain l1'));
    await scene.request(0, 'DELETE', `${path}/l1`);
  });
}
