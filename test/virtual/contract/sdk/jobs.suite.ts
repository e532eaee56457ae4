import type { ExclusiveOptions, FiringGrant } from '@corral/sdk';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { start, two } from './replicas.js';

const runs = async () => (await two.apis[1].get('/v1/jobs/shop-bill')).body.runs as unknown[];
const events = async () =>
  ((await two.apis[1].get('/v1/events?kinds=job')).body.events as { kind: string; text: string }[]).filter(
    ({ kind }) => kind !== 'timeline.gap',
  );

const dueTimes: number[] = [];

/** Starts a replica whose job takes three minutes, and ends with its process. */
async function replica(way: 'session' | 'urls', name: string, log: string[], options: ExclusiveOptions = {}) {
  const started = await start(way, name);
  const exit = new AbortController();
  const bill = async ({ dueAtMs }: FiringGrant) => {
    dueTimes.push(dueAtMs);
    log.push(`${name} began`);
    await started.host.clock.sleep(180_000, exit.signal);
    log.push(`${name} finished`);
  };
  const job = started.corral.job('shop-bill', bill, { scope: 'cluster', hasSchedule: true, ...options });
  const stop = async () => {
    await two.stage.wait(started.corral.close());
    exit.abort(new Error('the database was closed'));
  };
  return { ...started, stop, fire: () => void job().catch(() => undefined) };
}

describe('jobs', () => {
  beforeEach(() => void jest.spyOn(Date, 'now').mockImplementation(() => Math.round(two.stage.clock.wallClockMs())));
  afterEach(() => void jest.restoreAllMocks());

  it.each(['session', 'urls'] as const)('finish once through more shutdowns than attempts, with %s', async (way) => {
    const log: string[] = [];
    let current = await replica(way, 'a', log, { attemptsMax: 1 });
    const firedAtMs = Date.now();
    dueTimes.length = 0;
    current.fire();
    for (const name of ['b', 'c']) {
      await two.stage.sleep(20_000);
      await current.stop();
      current = await replica(way, name, log, { attemptsMax: 1 });
    }
    await two.stage.sleep(200_000);
    await replica(way, 'd', log);
    await two.stage.sleep(10_000);
    expect(log).toEqual(['a began', 'b began', 'c began', 'c finished']);
    expect(dueTimes).toEqual([firedAtMs, firedAtMs, firedAtMs]);
    expect([await runs(), await events()]).toMatchObject([[{ state: 'finished', process: 'c' }], []]);
  });

  it.each([
    ['its lost lock', true],
    ['its own failure', false],
  ])('leave a timer no unhandled rejection, except for a failed run: %s', async (_title, isCutOff) => {
    const { corral, host } = await start('urls', 'a');
    const bill = () =>
      host.clock.sleep(40_000).then(() => (isCutOff ? undefined : Promise.reject(new Error('no ink'))));
    const fired = corral.job('shop-bill', bill, { scope: 'cluster', hasSchedule: true })();
    const outcome = fired.then(String, () => 'rejected');
    // Jest hides the event `unhandledRejection`, so the test looks for a handler besides its own.
    const handle = jest.spyOn(fired, 'then');
    await two.stage.sleep(2000);
    if (isCutOff) two.stage.cluster.cutOff(host);
    await two.stage.sleep(60_000);
    two.stage.cluster.heal(host);
    expect([await two.stage.wait(outcome), handle.mock.calls.length > 0]).toEqual(['rejected', isCutOff]);
  });

  it.each([{ attemptsMax: 1 }, { ageMsMax: 5000 }])(
    'are abandoned after a crash with %j, which the timeline says',
    async (limits) => {
      const log: string[] = [];
      const first = await replica('urls', 'a', log);
      first.fire();
      await two.stage.sleep(2000);
      two.stage.cluster.crash(first.host);
      await replica('urls', 'b', log, limits);
      await two.stage.sleep(40_000);
      expect([log, await events()]).toMatchObject([['a began'], [{ kind: 'job.abandoned' }]]);
    },
  );

  it.each([
    ['was silent for as long as it has stated', 100_000, 30_000, ['a']],
    ['has finished without its lock', 160_000, undefined, ['a', 'b']],
  ])('are not repeated by a third replica after one %s', async (_title, afterMs, silenceMsMax, begun) => {
    const { stage } = two;
    const log: string[] = [];
    const first = await replica('urls', 'a', log, { silenceMsMax });
    first.fire();
    const second = await replica('urls', 'b', log);
    await stage.sleep(afterMs);
    stage.cluster.cutOff(first.host);
    await stage.sleep(29_000);
    stage.cluster.heal(first.host);
    await stage.sleep(10_000);
    stage.cluster.crash(second.host);
    await replica('urls', 'c', log);
    await stage.sleep(60_000);
    expect(log.filter((line) => line.endsWith('began')).map(([name]) => name)).toEqual(begun);
    expect(await runs()).toMatchObject([{ state: 'finished', process: 'a' }]);
  });

  it('tell the caller of a skipped call', async () => {
    const options = { scope: 'cluster', hasSchedule: true, onSkip: (reason: string) => reason } as const;
    const replicas = [await start('urls', 'a'), await start('session', 'b')];
    const [a, b] = replicas.map(({ corral, host }) =>
      corral.job('shop-bill', () => host.clock.sleep(100).then(() => 'ran'), options),
    );
    await two.stage.sleep(30_000);
    expect((await two.stage.wait(Promise.all([a!(), a!(), b!()]))).sort()).toEqual(['busy', 'duplicate', 'ran']);
    await two.stage.wait(replicas[0]!.corral.close());
    expect(await two.stage.wait(a!())).toBe('stopping');
  });

  it('run once although a replica was blocked when their first firing was due', async () => {
    const replicas = [await start('urls', 'a'), await start('urls', 'b')];
    let runCount = 0;
    for (const { corral, host } of replicas) {
      const job = corral.job('shop-bill', () => (runCount += 1), { scope: 'cluster', hasSchedule: true });
      void host.clock.sleep(10_000).then(job);
    }
    await two.stage.sleep(9500);
    replicas[1]!.host.freeze();
    await two.stage.sleep(3000);
    replicas[1]!.host.resume();
    await two.stage.sleep(3000);
    expect(runCount).toBe(1);
  });

  it('are refused unless they say when they are called', async () => {
    const { corral } = await start('urls', 'a');
    expect(() => corral.job('shop-bill', () => 0, { scope: 'cluster' })).toThrow(/intervalMs .* hasSchedule: false/);
  });

  it.each(['session', 'urls'] as const)('run once in each interval although a clock is ahead, with %s', async (way) => {
    let runCount = 0;
    const fires = [await start(way, 'a'), await start(way, 'b')].map(({ corral }) =>
      corral.job('shop-bill', () => (runCount += 1), { scope: 'cluster', intervalMs: 4000 }),
    );
    const trueNow = Date.now;
    for (let period = 0; period < 5; period += 1) {
      for (const [index, fire] of fires.entries()) {
        Date.now = () => trueNow() + index * 120_000;
        await two.stage.wait(fire()).finally(() => (Date.now = trueNow));
        await two.stage.sleep(2000);
      }
    }
    expect(runCount).toBe(5);
  });

  describe.each(['session', 'urls'] as const)('of a worker without a port on an evacuated host, with %s,', (way) => {
    const log: string[] = [];
    async function worker(host: string, options: ExclusiveOptions) {
      process.env['CORRAL_HOST_NAME'] = host;
      const { corral } = await start(way, host);
      const job = corral.job('shop-bill', () => log.push(host), { scope: 'cluster', ...options });
      return () => two.stage.wait(job());
    }
    beforeEach(async () => {
      log.length = 0;
      two.tokens.add({
        name: 'operator',
        grants: [{ role: 'admin', namespace: '*', services: '*', locks: '*', failover: '*', sharding: '*' }],
      });
      await two.stage.sleep(2000);
      const { body } = await two.as('operator').send('PUT', '/v1/evacuations/a', { force: true });
      expect(body).toMatchObject({ state: 'safe' });
    });

    afterEach(() => void delete process.env['CORRAL_HOST_NAME']);

    it.each([{ intervalMs: 4000 }, { hasSchedule: true }])('go to another replica, with %j', async (options) => {
      const [a, b] = [await worker('a', options), await worker('b', options)];
      for (let period = 0; period < 3; period += 1) {
        await two.stage.sleep(4000);
        await a();
        await b();
      }
      expect([log, await events()]).toEqual([['b', 'b', 'b'], []]);
    });

    it('wait for a replica that starts later, and return after an undo', async () => {
      const a = await worker('a', { hasSchedule: true });
      await a();
      await two.stage.sleep(10_000);
      expect([log, await runs()]).toMatchObject([[], [{ state: 'interrupted' }]]);
      await worker('b', { hasSchedule: true });
      await two.stage.sleep(10_000);
      await two.as('operator').send('DELETE', '/v1/evacuations/a');
      await a();
      expect(log).toEqual(['b', 'a']);
    });

    it('still run for a caller if they have no schedule', async () => {
      const a = await worker('a', { hasSchedule: false });
      await a();
      expect(log).toEqual(['a']);
    });
  });

  it('run for every call, one after another, if they have no schedule', async () => {
    const log: string[] = [];
    const [a, b] = [await start('urls', 'a'), await start('session', 'b')].map(({ corral, host }) => {
      const bill = async () => {
        log.push('began');
        await host.clock.sleep(10);
        log.push('ended');
      };
      return corral.job('shop-bill', bill, { scope: 'cluster', hasSchedule: false });
    });
    await two.stage.wait(Promise.all([a!(), a!(), b!(), a!()]));
    expect(log).toEqual(Array.from({ length: 4 }, () => ['began', 'ended']).flat());
    expect(await runs()).toMatchObject(Array(4).fill({ state: 'finished' }));
  });

  it('name the host of a run whose process is an instance, although another service has the same id', async () => {
    for (const [service, host] of Object.entries({ 'shop-a': 'host-a', 'shop-b': 'host-b' }))
      await two.apis[0].send('POST', `/v1/registry/services/${service}/instances`, {
        id: 'one',
        host,
        address: '10.0.0.1',
        port: 80,
        ttlMs: 600_000,
      });
    const { corral } = await start('urls', 'one');
    const fire = corral.job('shop-b.bill', () => Promise.reject(new Error('no printer')), {
      scope: 'cluster',
      hasSchedule: true,
    });
    await two.stage.wait(fire().catch(() => undefined)).then(() => two.stage.sleep(3000));
    const eventsOn = async (host: string) =>
      (await two.apis[1].get(`/v1/events?kinds=job.failed&host=${host}`)).body.events as unknown[];
    expect([await eventsOn('host-a'), await eventsOn('host-b')]).toMatchObject([[], [{ process: 'one' }]]);
    expect((await two.apis[1].get('/v1/jobs')).body.jobs).toMatchObject([
      { instances: [{ id: 'one', service: 'shop-b', host: 'host-b' }] },
    ]);
  });

  it('report a failure, a refusal, and only their last 20 runs', async () => {
    const { corral, lines } = await start('urls', 'a');
    corral.job('foreign', () => 0, { scope: 'cluster', hasSchedule: true });
    let count = 0;
    const fire = corral.job('shop-bill', () => (++count === 22 ? Promise.reject(new Error('no printer')) : undefined), {
      scope: 'cluster',
      hasSchedule: true,
    });
    while (count < 22) await two.stage.wait(fire().catch(() => undefined)).then(() => two.stage.sleep(3000));
    await two.stage.wait(
      (await start('session', 'other')).corral.job('foreign', () => 0, { scope: 'cluster', hasSchedule: true })(),
    );
    const { jobs } = await two.stage.wait(corral.api.coordination.jobs());
    expect(jobs.map(({ name, runs: stored }) => [name, stored.length])).toEqual([['shop-bill', 20]]);
    expect(await events()).toMatchObject([{ text: 'A run of job shop-bill failed on a: no printer' }]);
    expect(JSON.stringify(await two.as('root').get('/metrics'))).toContain('corral_platform_jobs_failed 1');
    expect(lines).toContain('this job cannot run, because Corral refuses it');
  });
});
