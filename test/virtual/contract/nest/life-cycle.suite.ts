/** Every role against every event in the life of a process. The replica `a` starts first, so it has the role first. */
import 'reflect-metadata';
import { Failover } from '@corral/failover';
import * as corral from '@corral/nest';
import { ShardGroup } from '@corral/sharding';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Injectable, type Provider } from '@nestjs/common';
import { once } from 'node:events';
import { start, two, type Way } from './replicas.js';

const NAME = 'shop-work';
const MINUTE_MS = 60_000;
const ROLES = {
  leader: () => corral.Leader(NAME),
  active: (options?: corral.ActiveMethodOptions, _intervalMs?: number) => corral.RunWhileActive(NAME, options),
  shard: () => corral.ServeShards(NAME, { shards: 1 }),
  job: (_options?: object, intervalMs?: number) => corral.Exclusive(NAME, { intervalMs, hasSchedule: true }),
};
type Role = keyof typeof ROLES;

interface Conduct {
  /** How long the handler needs after its signal, or how long a job runs. */
  readonly stopMs?: number;
  readonly first?: 'throws' | 'returns';
  readonly startMs?: number;
  readonly drainGraceMs?: number;
  readonly isFailing?: boolean;
  readonly shutdownTimeoutMs?: number;
  readonly options?: corral.ActiveMethodOptions;
  readonly uses?: corral.CorralUses;
  readonly intervalMs?: number;
}

const sleep = (durationMs: number) => two.stage.sleep(durationMs);
const nowMs = () => two.stage.clock.nowMs();

async function outage(durationMs: number): Promise<void> {
  for (const platform of two.platforms) platform.crash();
  await sleep(durationMs);
  await Promise.all(two.platforms.map((platform) => platform.start()));
}

/** The replicas of a service, with a log of what their handlers have done. */
class Service {
  readonly log: string[] = [];
  readonly #timesMs = new Map<string, number>();

  constructor(
    private readonly role: Role,
    private readonly way: Way,
  ) {}

  async start(id: string, conduct: Conduct = {}) {
    const { drainGraceMs = 0, first, isFailing = false, options, shutdownTimeoutMs, startMs = 0, stopMs = 0 } = conduct;
    const { role } = this;
    const note = (what: string): void => {
      this.log.push(`${id} ${what}`);
      this.#timesMs.set(`${id} ${what}`, nowMs());
    };
    let callCount = 0;
    @Injectable()
    class Work {
      @(ROLES[role](options, conduct.intervalMs))
      async run(grant?: { readonly signal: AbortSignal }) {
        note('began');
        callCount += 1;
        if (first === 'throws' && callCount === 1) throw new Error('no database');
        if (first === 'returns') return;
        if (role !== 'job' && !grant!.signal.aborted) await once(grant!.signal, 'abort');
        await two.stage.clock.sleep(stopMs);
        note('ended');
      }
    }
    const slowHook = { onApplicationBootstrap: () => two.stage.clock.sleep(startMs).then(() => note('started')) };
    const providers: Provider[] = [Work, ...(startMs > 0 ? [{ provide: 'hook', useValue: slowHook }] : [])];
    const checks = [{ name: 'database', kind: 'ttl' as const, ttlMs: 60 * MINUTE_MS }];
    const registerService = { name: NAME, address: '127.0.0.1', port: id.charCodeAt(0), drainGraceMs, checks };
    const replica = await start(
      this.way,
      { processName: id, registerService, shutdownTimeoutMs, ...conduct.uses },
      { providers },
    );
    const setPassing = (isPassing: boolean) =>
      two.stage.wait(
        replica.app
          .get(corral.ServiceRegistrar)
          .registration!.report('database', { health: isPassing ? 'passing' : 'failing' }),
      );
    await setPassing(!isFailing);
    await sleep(6000);
    const work = replica.app.get(Work);
    return { ...replica, setPassing, fire: () => void work.run().catch(() => undefined) };
  }

  async pair(conduct: Conduct = {}) {
    const [a, b] = [await this.start('a', conduct), await this.start('b')];
    expect(this.take()).toEqual(['a began']);
    return { a, b };
  }

  take(): string[] {
    return this.log.splice(0);
  }

  /** Returns how long the role was vacant between two lines of the log. */
  msBetween(from: string, to: string): number {
    return this.#timesMs.get(to)! - this.#timesMs.get(from)!;
  }
}

describe.each<[Role, Way]>([
  ['leader', 'platform'],
  ['active', 'platform'],
  ['shard', 'platform'],
  ['leader', 'session'],
  ['active', 'session'],
  ['shard', 'session'],
])('the role %s, with a %s', (role, way) => {
  let service: Service;
  beforeEach(() => void (service = new Service(role, way)));

  it('passes over a replica that fails its check, and goes to it only when no other is left', async () => {
    const a = await service.start('a');
    await service.start('b', { isFailing: true });
    const c = await service.start('c');
    await a.close();
    await sleep(15_000);
    expect(service.take()).toEqual(['a began', 'a ended', 'c began']);
    await c.close();
    await sleep(30_000);
    expect(service.take()).toEqual(['c ended', 'b began']);
    expect(service.msBetween('c ended', 'b began')).toBeLessThan(1000);
  });

  it('is taken from a handler that hangs while its process fails the check', async () => {
    const { a, b } = await service.pair({ stopMs: 60 * MINUTE_MS });
    await a.setPassing(false);
    await sleep(9000);
    expect(service.take()).toEqual([]);
    await sleep(8000);
    expect(service.take()).toEqual(['b began']);
    expect(b.warnings.join()).toContain('has not ended');
  });

  it('is served again after its handler has thrown, and logged when it is lost', async () => {
    const a = await service.start('a', { first: 'throws' });
    await sleep(3000);
    two.stage.cluster.cutOff(a.host);
    await sleep(30_000);
    expect(service.take()).toEqual(['a began', 'a began', 'a ended']);
    expect(a.warnings.join()).toMatch(/lost (the leadership|the role of the active|all shards)/);
  });
});

// These rules do not depend on the connection.
it.each<[Role, Way]>([
  ['leader', 'platform'],
  ['active', 'platform'],
  ['leader', 'session'],
  ['active', 'session'],
])(
  'the role %s, with a %s, comes to rest although each new holder fails its check for 20 s while it loads',
  async (role, way) => {
    const service = new Service(role, way);
    const replicas = await service.pair();
    let [holder, loadedS] = ['a', 0];
    for (let second = 0; second < 180 && loadedS < 20; second += 1) {
      for (const [id, replica] of Object.entries(replicas)) await replica.setPassing(id !== holder);
      await sleep(1000);
      const next = service.take().findLast((line) => line.endsWith('began'))?.[0];
      [holder, loadedS] = next === undefined ? [holder, loadedS + 1] : [next, 0];
    }
    expect(loadedS).toBe(20);
  },
);

describe.each<Role>(['leader', 'active', 'shard'])('the role %s', (role) => {
  let service: Service;
  beforeEach(() => void (service = new Service(role, 'platform')));

  it('begins after the last hook of a slow start, and stays with a handler that returns', async () => {
    await service.start('a', { startMs: 4000, first: 'returns' });
    await service.start('b');
    await sleep(20_000);
    expect(service.take()).toEqual(['a started', 'a began']);
  });

  it('never begins beside a hook that outlasts startWaitMsMax, which fails the start', async () => {
    const starting = service.start('a', { startMs: 30_000, uses: { startWaitMsMax: 20_000 } });
    await expect(starting).rejects.toThrow('Object.onApplicationBootstrap has not ended after 20000 ms');
    await sleep(20_000);
    expect(service.take()).not.toContain('a began');
  });

  it('waits for a slow hook, and says so', async () => {
    const a = await service.start('a', { startMs: 30_000 });
    expect(service.take()).toEqual(['a started', 'a began']);
    expect(a.warnings.join()).toMatch(/wait for a hook.*Object\.onApplicationBootstrap/);
  });

  it('is left to a ready replica by one whose hook is slow, and by one whose roles are off', async () => {
    await service.start('z', { uses: { roles: false } });
    const a = await service.start('a');
    await service.start('c');
    const starting = service.start('b', { startMs: 40_000 });
    await sleep(15_000);
    await a.close();
    await starting;
    expect(service.take().slice(0, 4)).toEqual(['a began', 'a ended', 'c began', 'b started']);
  });

  it('stays while every check fails, and moves when another replica is ready', async () => {
    const { a, b } = await service.pair();
    await b.setPassing(false);
    await sleep(10_000);
    await a.setPassing(false);
    await sleep(30_000);
    expect(service.take()).toEqual([]);
    await b.setPassing(true);
    await sleep(8000);
    expect(service.take()).toEqual(['a ended', 'b began']);
  });

  it('stays with a replica that gets no calls, until that fails its check or is drained as a leader', async () => {
    const { a } = await service.pair();
    const registration = a.app.get(corral.ServiceRegistrar).registration!;
    for (const change of [{ weight: 0 }, { status: 'DOWN' }, { status: 'UP', weight: 1 }] as const)
      await two.stage.wait(registration.update(change)).then(() => sleep(8000));
    expect(service.take()).toEqual([]);
    const drained = await two.apis[0].send('PATCH', `/v1/registry/services/${NAME}/instances/a/availability`, {
      status: 'DRAINING',
    });
    await sleep(20_000);
    // An evacuation moves actives and shards itself, but it relies on a drained leader to resign.
    const handover = ['a ended', 'b began'];
    expect([drained.status, service.take()]).toEqual([200, role === 'leader' ? handover : []]);
    await a.setPassing(false);
    await sleep(8000);
    expect(service.take()).toEqual(role === 'leader' ? [] : handover);
  });

  it('waits for the handler of a replica that passes its check again, however long it takes', async () => {
    // Simulating ten minutes is slow, and every limit of a role is shorter than 40 s.
    const stopMs = role === 'active' ? 10 * MINUTE_MS : 40_000;
    const { a } = await service.pair({ stopMs });
    await a.setPassing(false);
    await sleep(4000);
    await a.setPassing(true);
    await sleep(stopMs + 8000);
    expect(service.take()).toEqual(['a ended', 'b began']);
    expect(service.msBetween('a ended', 'b began')).toBeLessThan(1000);
  });

  it('is handed over at a shutdown as soon as the work has ended, within shutdownTimeoutMs', async () => {
    const { a } = await service.pair({ stopMs: 40_000, shutdownTimeoutMs: MINUTE_MS });
    await a.close();
    expect(service.log).toContain('a ended');
    await sleep(1000);
    expect(service.take()).toEqual(['a ended', 'b began']);
  });

  it('holds up a shutdown no longer than shutdownTimeoutMs if its handler hangs', async () => {
    const { a, b } = await service.pair({ stopMs: 60 * MINUTE_MS, shutdownTimeoutMs: 15_000 });
    const closingMs = await two.timeOf(a.app.close());
    expect([closingMs >= 15_000, closingMs < 18_000]).toEqual([true, true]);
    expect(b.warnings.join()).toContain('shutting down with work in progress');
  });

  it('is taken from a handler that hangs in a shutdown, if its process had failed the check', async () => {
    const { a, b } = await service.pair({ stopMs: 60 * MINUTE_MS, shutdownTimeoutMs: MINUTE_MS });
    for (const each of [b, a]) await each.setPassing(false).then(() => sleep(6000));
    const closing = a.app.close();
    await sleep(25_000);
    expect(service.take()).toEqual(['b began']);
    await two.stage.wait(closing);
  });

  it('goes to a process that registers a service but has no server', async () => {
    @Injectable()
    class Work {
      @(ROLES[role]())
      run() {
        service.log.push('began');
      }
    }
    const registerService = { name: NAME, check: { kind: 'tcp' as const } };
    await start('platform', { registerService }, { providers: [Work] }, 'service', false);
    await sleep(2000);
    expect(service.take()).toEqual(['began']);
  });
});

it('names a slow hook also while the roles are off, because it may be waiting for one', async () => {
  const service = new Service('leader', 'platform');
  const a = await service.start('a', { startMs: 30_000, uses: { roles: false } });
  expect([service.take(), a.warnings.join()]).toEqual([
    ['a started'],
    expect.stringContaining('Object.onApplicationBootstrap'),
  ]);
});

it('a leader gets the same time to finish at a shutdown as the other roles', async () => {
  const service = new Service('leader', 'platform');
  const { a } = await service.pair({ stopMs: 15_000 });
  await a.close();
  expect(service.take()[0]).toBe('a ended');
});

describe('a failover group of a service', () => {
  const route = `/v1/failover/${NAME}`;

  it('has a process without a server as its active only while no candidate has one', async () => {
    const service = new Service('active', 'platform');
    @Injectable()
    class Work {
      @ROLES.active()
      run() {
        service.log.push('consumer began');
      }
    }
    await start(
      'platform',
      { processName: '0', registerService: { name: NAME } },
      { providers: [Work] },
      'service',
      false,
    );
    await sleep(2000);
    const [a] = [await service.start('a'), await service.start('b', { isFailing: true })];
    await a.close();
    await sleep(20_000);
    expect(service.take()).toEqual(['consumer began', 'a began', 'a ended', 'b began']);
  });

  it.each(['has begun to fail', 'has never passed'])(
    'is not ready, and refuses a switch, if its standby %s its check',
    async (how) => {
      const service = new Service('active', 'platform');
      // The second active has been a standby, so it knows that standbys can pass.
      const [first, a] = [await service.start('0'), await service.start('a')];
      await first.close();
      const b = await service.start('b', { isFailing: how === 'has never passed' });
      await b.setPassing(false);
      await sleep(6000);
      service.take();
      expect((await two.apis[0].get(route)).body.readiness).toMatchObject({
        state: 'not-ready',
        reasons: [expect.stringContaining('b: it is not ready')],
      });
      expect((await two.apis[0].send('POST', `${route}/switchover`, {})).status).toBe(409);
      expect(JSON.stringify(await two.as('root').get('/metrics'))).toContain('failover_groups_not_ready 1');
      two.stage.cluster.crash(a.host);
      await sleep(13_000);
      expect(service.take()).toContain('b began');
    },
  );

  it('knows a sick standby also after the last active has restarted under its name', async () => {
    const service = new Service('active', 'platform');
    await (await service.start('a')).close();
    // A hold on the group lets the check pass before the new term, as a check that the process runs at its start does.
    const hold = await two.stage.wait(two.stage.client.create(`/failover/${NAME}/maintenance`, '{}'));
    await service.start('a');
    await two.stage.wait(two.stage.client.delete(hold));
    await service.start('b', { isFailing: true });
    const { active, readiness } = (await two.apis[0].get(route)).body;
    expect([active.id, readiness.state]).toEqual(['a', 'not-ready']);
  });

  it('waits with a switch for a standby that is warming up', async () => {
    const service = new Service('active', 'platform');
    const [first] = [await service.start('0'), await service.start('a')];
    await first.close();
    const b = await service.start('b', { isFailing: true });
    await sleep(6000);
    service.take();
    const switched = two.apis[0].send('POST', `${route}/switchover`, {});
    expect((await Promise.all([switched, sleep(8000).then(() => b.setPassing(true))]))[0].status).toBe(200);
    await sleep(1000);
    expect(service.take()).toEqual(['a ended', 'b began']);
  });

  it('switches to a standby whose check passes only while it is active, and stays there', async () => {
    const service = new Service('active', 'platform');
    const [a, b] = [await service.start('a'), await service.start('b', { isFailing: true })];
    expect((await two.apis[0].get(route)).body.readiness).toMatchObject({
      state: 'unknown',
      reasons: [expect.stringContaining('b is not ready')],
    });
    expect((await two.apis[0].send('POST', `${route}/switchover`, {})).body).toMatchObject({ to: 'b' });
    await sleep(25_000);
    await b.setPassing(true);
    await a.setPassing(false);
    await sleep(30_000);
    expect(service.take()).toEqual(['a began', 'a ended', 'b began']);
  });

  it.each([
    ['switchover', ['b ended', 'a began']],
    ['failover', []],
  ])('takes the role back from a replica that never becomes ready, unless it was forced: %s', async (action, later) => {
    const service = new Service('active', 'platform');
    await service.start('a');
    await service.start('b', { isFailing: true });
    await two.as('root').send('POST', `${route}/${action}`, { to: 'b' });
    await sleep(70_000);
    expect(service.take()).toEqual(['a began', 'a ended', 'b began', ...later]);
  });

  it('leaves the role with a forced replica that fails its check only once it loads', async () => {
    const service = new Service('active', 'platform');
    const { b } = await service.pair();
    await two.as('root').send('POST', `${route}/failover`, { to: 'b' });
    // The default check takes this long to notice a failure.
    await sleep(30_000);
    await b.setPassing(false);
    await sleep(70_000);
    expect(service.take()).toEqual(['a ended', 'b began']);
  });

  it('undoes a fail-back to a replica that never becomes ready, and does not repeat it', async () => {
    const service = new Service('active', 'platform');
    const options = (priority: number) => ({ priority, failBackAfterMs: 20_000 });
    await (await service.start('a', { isFailing: true, options: options(1) })).setPassing(true);
    await service.start('b', { isFailing: true, options: options(2) });
    await sleep(150_000);
    expect(service.take()).toEqual(['a began', 'a ended', 'b began', 'b ended', 'a began']);
  });

  it.each([
    ['fails back to a standby whose check passes only while it is active', true, ['a began', 'a ended', 'b began']],
    ['does not fail back to a standby that fails the check which the active passed as a standby', false, []],
  ])('%s', async (_name, isReadyOnlyIfActive, expected) => {
    const service = new Service('active', 'platform');
    const options = (priority: number) => ({ priority, failBackAfterMs: 20_000 });
    const first = isReadyOnlyIfActive ? undefined : await service.start('c');
    const a = await service.start('a', { isFailing: isReadyOnlyIfActive, options: options(1) });
    await first?.close();
    await a.setPassing(true);
    // A process learns the result of this check with its next heartbeat.
    await sleep(6000);
    if (!isReadyOnlyIfActive) service.take();
    const b = await service.start('b', { isFailing: true, options: options(2) });
    await sleep(40_000);
    if (isReadyOnlyIfActive) await b.setPassing(true).then(() => a.setPassing(false));
    await sleep(30_000);
    expect(service.take()).toEqual(expected);
    const causes = JSON.stringify((await two.apis[0].get(route)).body);
    expect(causes.includes('fail-back')).toBe(isReadyOnlyIfActive);
  });

  it('keeps listening for a second after it has handed over in a shutdown, because no drain knows its callers', async () => {
    const service = new Service('active', 'platform');
    const { a } = await service.pair({ stopMs: 4000, drainGraceMs: 1000 });
    expect(await two.timeOf(a.app.close())).toBeGreaterThanOrEqual(5000);
    expect(service.take()).toEqual(['a ended', 'b began']);
    expect(service.msBetween('a ended', 'b began')).toBeLessThan(1000);
  });

  it('is not ready while a handler hangs, until an operator forces the failover', async () => {
    const service = new Service('active', 'platform');
    await service.pair({ stopMs: 60 * MINUTE_MS });
    await two.apis[0].send('POST', `${route}/switchover`, { timeoutMs: 20_000 });
    expect([service.take(), (await two.apis[0].get(route)).body.readiness.state]).toEqual([[], 'not-ready']);
    expect((await two.as('root').send('POST', `${route}/failover`, {})).body).toMatchObject({ to: 'b' });
  });

  it('has an active at once after many failovers, and is counted while it has none', async () => {
    const service = new Service('active', 'platform');
    const gauge = async () => /without_active (\d+)/.exec(JSON.stringify(await two.as('root').get('/metrics')))?.[1];
    const replicas = [];
    for (const id of ['a', 'b', 'c', 'd', 'e']) replicas.push(await service.start(id));
    for (const { host } of replicas.slice(0, 4)) {
      two.stage.cluster.crash(host);
      await sleep(13_000);
    }
    expect([service.log.at(-1), await gauge()]).toEqual(['e began', '0']);
    await replicas[4]!.close();
    await sleep(6000);
    expect(await gauge()).toBe('1');
    await two.stage.wait(two.stage.client.create(`/failover/${NAME}/pause`, '{}'));
    await sleep(6000);
    expect(await gauge()).toBe('0');
  });
});

describe('an outage of all platforms', () => {
  it.each<Role>(['leader', 'active', 'shard'])(
    'leaves the role %s vacant for at most 3 s after its end',
    async (role) => {
      const service = new Service(role, 'platform');
      await service.pair();
      await outage(20_000);
      await sleep(3000);
      expect(service.take()).toEqual(['a ended', expect.stringContaining('began')]);
    },
  );

  it.each<Role>(['leader', 'active', 'shard'])(
    'leaves the role %s vacant for at most 3 s although the sessions of the platforms have outlasted it',
    async (role) => {
      for (const platform of two.platforms) await platform.stop();
      // The long timeout stands for an ensemble that was down too, and so has expired no session.
      for (const [index, platform] of two.platforms.entries())
        await platform.start({ memberHome: `${index}:/data`, sessionTimeoutMs: 40_000 });
      await sleep(1000);
      const service = new Service(role, 'platform');
      await service.pair();
      for (const platform of two.platforms) platform.crash();
      await sleep(20_000);
      await Promise.all(two.platforms.map((platform, index) => platform.start({ memberHome: `${index}:/data` })));
      await sleep(3000);
      expect(service.take()).toEqual(['a ended', expect.stringContaining('began')]);
      await sleep(40_000);
      expect(service.take()).toEqual([]);
    },
  );

  it('leaves a lock free whose holder has released it meanwhile', async () => {
    const { coordination } = (await start('platform', {})).app.get(corral.CorralApi);
    const lock = { kind: 'lock', name: NAME } as const;
    const hold = await two.stage.wait(coordination.acquire(lock));
    hold.signal.onabort = () => void hold.release().catch(() => undefined);
    await outage(30_000);
    expect(await two.timeOf(coordination.acquire(lock))).toBeLessThan(3000);
  });

  it.each<Role>(['leader', 'active'])(
    'does not stop the role %s within the lease that its service has chosen',
    async (role) => {
      const service = new Service(role, 'platform');
      await service.pair({ uses: { leaseMs: 30_000 } });
      await outage(20_000);
      await sleep(40_000);
      expect(service.take()).toEqual([]);
    },
  );
});

it.each<Role>(['leader', 'active'])('a short lease replaces a crashed %s sooner', async (role) => {
  const service = new Service(role, 'platform');
  const { a } = await service.pair({ uses: { leaseMs: 3000 } });
  two.stage.cluster.crash(a.host);
  await sleep(5000);
  expect(service.take()).toContain('b began');
});

it('an active that has crashed is silent until its lease ends, although a new process has its name', async () => {
  const service = new Service('active', 'platform');
  const uses = { leaseMs: 60_000 };
  const { a } = await service.pair({ uses });
  const failover = new Failover(two.stage.client);
  const silence = 'it is silent, and keeps the role until its lease ends, in 60 s at the latest';
  two.stage.cluster.crash(a.host);
  await service.start('a', { uses });
  await sleep(10_000);
  const { active, candidates, readiness } = await two.stage.wait(failover.status(NAME));
  expect([active?.problem, candidates.map(({ id }) => id)]).toEqual([silence, ['a', 'b']]);
  expect(readiness).toMatchObject({ state: 'not-ready', reasons: [`a: ${silence}`] });
  for (const body of [{ to: 'a' }, { timeoutMs: 2000 }])
    expect(JSON.stringify(await two.apis[0].send('POST', `/v1/failover/${NAME}/switchover`, body))).toContain(silence);
  expect(service.take()).toEqual([]);
  await sleep(50_000);
  expect(service.take()).toEqual(['a began']);
  expect((await two.stage.wait(failover.status(NAME))).readiness?.state).toBe('ready');
});

describe('a group of shards', () => {
  const group = () => new ShardGroup(two.stage.client, NAME);

  it.each<Way>(['platform', 'session'])('takes a shard from a hung handler when told to, with a %s', async (way) => {
    const service = new Service('shard', way);
    const { b } = await service.pair({ stopMs: 60 * MINUTE_MS });
    await two.stage.wait(group().drain('a'));
    await sleep(30_000);
    expect(service.take()).toEqual([]);
    await two.stage.wait(group().reassign());
    await sleep(1000);
    await two.stage.wait(group().undrain('a'));
    await b.close();
    await sleep(1000);
    expect(service.take()).toEqual(['b began', 'b ended', 'a began']);
  });

  it.each([0, 5000])('waits only for patienceMs %d after three of five named workers have left', async (patienceMs) => {
    @Injectable()
    class Indexer {
      @corral.ServeShards(NAME, { shards: 10, patienceMs })
      index() {}
    }
    const workers = [];
    for (const id of 'abcde') workers.push(await start('platform', { processName: id }, { providers: [Indexer] }));
    await sleep(5000);
    await two.stage.wait(Promise.all(workers.slice(2).map(({ app }) => app.close())));
    const counts = async () => (await two.stage.wait(group().status())).workers.map(({ shardCount }) => shardCount);
    if (patienceMs > 0) expect(await counts()).toEqual([2, 2, 0, 0, 0]);
    await sleep(patienceMs + 1000);
    expect((await counts()).slice(0, 2)).toEqual([5, 5]);
  });
});

describe('the role job', () => {
  let service: Service;
  beforeEach(() => {
    service = new Service('job', 'platform');
    jest.spyOn(Date, 'now').mockImplementation(() => Math.round(two.stage.clock.wallClockMs()));
  });
  afterEach(() => void jest.restoreAllMocks());

  async function fire(...replicas: { fire(): void }[]): Promise<string[]> {
    for (const replica of replicas) replica.fire();
    await sleep(20_000);
    return service.take();
  }

  it('goes to a ready replica, and to another only if none is ready', async () => {
    const [a, b] = [await service.start('a', { isFailing: true }), await service.start('b')];
    expect(await fire(a, b)).toEqual(['b began', 'b ended']);
    await b.close();
    expect(await fire(a)).toEqual(['a began', 'a ended']);
  });

  it('leaves a replica that fails its check, although its interval fires first, unless it is the only one', async () => {
    const [a, b] = [await service.start('a', { intervalMs: 40_000 }), await service.start('b', { intervalMs: 40_000 })];
    const period = async () => [...(await fire(a)), ...(await fire(b))].filter((line) => line.endsWith('began'));
    expect(await period()).toEqual(['a began']);
    await a.setPassing(false);
    await sleep(6000);
    expect([await period(), await period(), await period()]).toEqual([['b began'], ['b began'], ['b began']]);
    await b.close();
    await sleep(20_000);
    expect([await period(), await period()]).toEqual([['a began'], ['a began']]);
  });

  it('runs again at the next firing after it has thrown', async () => {
    const a = await service.start('a', { first: 'throws' });
    expect([await fire(a), await fire(a)]).toEqual([['a began'], ['a began', 'a ended']]);
  });

  it('runs to its end through a drain and a shutdown', async () => {
    const a = await service.start('a', { stopMs: 100_000, shutdownTimeoutMs: MINUTE_MS });
    const b = await service.start('b', { isFailing: true });
    await fire(a, b);
    await two.apis[0].send('PATCH', `/v1/registry/services/${NAME}/instances/a/availability`, { status: 'DRAINING' });
    expect([await fire(a, b), await fire(a, b)]).toEqual([[], []]);
    await a.close();
    await sleep(10_000);
    expect(service.take()).toEqual(['a ended']);
  });

  it('is taken from a run that hangs beyond its period while its process fails the check', async () => {
    const [a, b] = [await service.start('a', { stopMs: 60 * MINUTE_MS }), await service.start('b')];
    a.fire();
    await sleep(100);
    await a.setPassing(false);
    expect(await fire(b)).toEqual(['a began']);
    expect([await fire(a, b), await fire(a, b)]).toEqual([[], ['b began', 'b ended']]);
  });
});

describe('a caller', () => {
  it('takes an active for lost after its crash, and not after its switchover', async () => {
    const { b } = await new Service('active', 'platform').pair();
    const holders = (await start('platform', {})).app.get(corral.RoleHolders);
    const first = (await two.stage.wait(holders.activeOf(NAME)))!;
    await two.apis[0].send('POST', `/v1/failover/${NAME}/switchover`, {});
    const second = (await two.stage.wait(holders.activeOf(NAME)))!;
    two.stage.cluster.crash(b.host);
    await sleep(13_000);
    expect([await holders.isLost(NAME, first), await holders.isLost(NAME, second)]).toEqual([false, true]);
  });

  it.each([
    ['crash', true],
    ['shutdown', false],
    ['outage', false],
  ])('tells by the process whether an active is lost when its name returns after a %s', async (event, isLost) => {
    const service = new Service('active', 'platform');
    const a = await service.start('a');
    const holders = (await start('platform', {})).app.get(corral.RoleHolders);
    const first = (await two.stage.wait(holders.activeOf(NAME)))!;
    if (event === 'crash') two.stage.cluster.crash(a.host);
    if (event === 'shutdown') await a.close();
    await (event === 'outage' ? outage(20_000) : service.start('a'));
    await sleep(20_000);
    expect((await two.stage.wait(holders.activeOf(NAME)))?.token).toBeGreaterThan(first.token);
    expect(await holders.isLost(NAME, first)).toBe(isLost);
  });

  it('finds the active and the owner of a key from memory, also during an outage', async () => {
    const a = await new Service('active', 'platform').start('a');
    await new Service('shard', 'platform').start('b');
    const holders = (await start('platform', {})).app.get(corral.RoleHolders);
    const addresses = async () => [(await holders.activeOf(NAME))?.address, (await holders.ownerOf(NAME, 7))?.address];
    expect(await two.stage.wait(addresses())).toEqual(['127.0.0.1:97', '127.0.0.1:98']);
    await two.stage.wait(addresses());
    await new Service('active', 'platform').start('c');
    await a.close();
    await sleep(1000);
    for (const platform of two.platforms) platform.crash();
    await sleep(30_000);
    expect(await addresses()).toEqual(['127.0.0.1:99', '127.0.0.1:98']);
  });
});
