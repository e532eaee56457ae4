import type { ExclusiveOptions, FiringGrant } from '@corral/sdk';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { start, two } from './replicas.js';

const act = (verb: string, body?: object, as = 'team') => two.as(as).send('POST', `/v1/jobs/shop-bill/${verb}`, body);
const status = async () => (await two.apis[1].get('/v1/jobs/shop-bill/status')).body as Record<string, unknown>;
const problems = async () =>
  ((await two.as('root').get('/v1/overview/problems')).body.problems as { kind: string; text: string }[])
    .filter(({ kind }) => kind === 'job')
    .map(({ text }) => text);

describe.each(['session', 'urls'] as const)('an operator, with replicas that have %s,', (way) => {
  beforeEach(() => void jest.spyOn(Date, 'now').mockImplementation(() => Math.round(two.stage.clock.wallClockMs())));
  afterEach(() => void jest.restoreAllMocks());

  /** Starts two replicas, and waits until they have declared the job. */
  async function replicas(action: (grant: FiringGrant) => unknown, options: ExclusiveOptions) {
    const started = [await start(way, 'a'), await start(way, 'b')];
    const onSkip = (reason: string) => reason;
    const fires = started.map(({ corral }) =>
      corral.job('shop-bill', action, { scope: 'cluster', onSkip, ...options }),
    );
    await two.stage.sleep(7000);
    return fires;
  }

  it('sees a job before its first run, pauses it, runs it by hand, and finds that in the timeline', async () => {
    const dueTimes: number[] = [];
    const fires = await replicas(({ dueAtMs }) => dueTimes.push(dueAtMs), { intervalMs: 20_000 });
    const declared = await status();
    expect(declared).toMatchObject({ runs: [], schedule: { kind: 'interval', intervalMs: 20_000 } });
    expect((declared.nextDueAtMs as number) - Date.now()).toBeGreaterThan(10_000);
    await act('pause', {});
    await two.stage.sleep(20_000);
    expect([await two.stage.wait(Promise.all(fires.map((fire) => fire()))), dueTimes]).toEqual([
      ['paused', 'paused'],
      [],
    ]);
    const [asked] = (await act('run')).body.runs as { dueAtMs: number; state: string }[];
    await two.stage.sleep(2000);
    expect([asked!.state, dueTimes]).toEqual(['waiting', [asked!.dueAtMs]]);
    expect(await status()).toMatchObject({ runs: [{ state: 'finished', requestedBy: 'team' }], lastRunMs: 0 });
    await act('resume');
    await two.stage.sleep(3000);
    expect(dueTimes).toHaveLength(2);
    const { events } = (await two.apis[1].get('/v1/events?kinds=operator.acted')).body;
    expect((events as { text: string }[]).flatMap(({ text }) => (text.includes('job') ? text : [])).sort()).toEqual([
      'team asked for a run of the job shop-bill',
      'team paused the job shop-bill',
      'team resumed the job shop-bill',
    ]);
  });

  it('stops a run, which is no failure and is not repeated', async () => {
    const bill = jest.fn(({ signal }: FiringGrant) => two.stage.clock.sleep(600_000, signal));
    await replicas(bill, { hasSchedule: true });
    await act('run');
    await two.stage.sleep(3000);
    expect((await act('run')).status).toBe(409);
    await act('stop', {});
    await two.stage.sleep(10_000);
    expect(await status()).toMatchObject({ isLocked: false, problems: [], runs: [{ state: 'stopped' }] });
    expect([bill.mock.calls.length, (await act('stop', {})).status]).toEqual([1, 409]);
  });

  it('is told of a run that hangs, and frees the job by force', async () => {
    let runCount = 0;
    const hangOnce = () => ((runCount += 1) === 1 ? new Promise(() => undefined) : undefined);
    const [fire] = await replicas(hangOnce, { intervalMs: 10_000 });
    for (let period = 0; period < 7; period += 1) {
      fire!().catch(() => undefined);
      await two.stage.sleep(period < 6 ? 10_000 : 0);
    }
    expect(await problems()).toEqual([expect.stringMatching(/^overdue since .* has not ended/)]);
    expect(JSON.stringify(await two.as('root').get('/metrics'))).toContain('corral_platform_jobs_overdue 1');
    await act('stop', {});
    await two.stage.sleep(3000);
    expect([runCount, await status()]).toMatchObject([1, { runs: [{ state: 'running' }] }]);
    await act('stop', { force: true });
    await two.stage.sleep(5000);
    expect([runCount, await status()]).toMatchObject([
      2,
      { problems: [], runs: [{ state: 'finished' }, { state: 'stopped' }] },
    ]);
  });

  it('sees no further run of an interval whose timer the application has cleared', async () => {
    const bill = jest.fn();
    const [fire] = await replicas(bill, { intervalMs: 10_000 });
    await two.stage.wait(fire!());
    await two.stage.sleep(25_000);
    expect([bill.mock.calls.length, await status()]).toMatchObject([1, { problems: [], schedule: { kind: 'caller' } }]);
  });

  it('finds the host and the whole error of a run, and the replica that lost the claim has written nothing', async () => {
    const cause = new Error('x'.repeat(1000));
    const fires = await replicas(() => Promise.reject(new Error('no report', { cause })), { hasSchedule: true });
    const client = two.stage.cluster.client({}, two.stage.cluster.host());
    const record = () => two.stage.wait(client.get('/corral/jobs/shop-bill/runs'));
    const before = await record();
    const outcomes = await two.stage.wait(Promise.all(fires.map((fire) => fire().catch(() => 'failed'))));
    expect([outcomes.sort(), (await record()).stat.version - before.stat.version]).toEqual([
      ['duplicate', 'failed'],
      2,
    ]);
    expect((await status()).runs).toMatchObject([
      { error: `no report: ${cause.message}`, host: expect.any(String), stack: expect.stringContaining('job-control') },
    ]);
  });

  it('cannot pause a job that runs for every call, or one that no replica has declared', async () => {
    expect((await act('pause', {})).status).toBe(404);
    await two.as('team').send('POST', '/v1/jobs/shop-bill/leases', { ttlMs: 1000 });
    expect((await act('pause', {})).body.detail).toMatch(/no replica has declared/);
    await replicas(() => undefined, { hasSchedule: false });
    expect((await act('pause', {})).body.detail).toMatch(/has no schedule/);
  });

  it('sees no run beside a program that holds only the lock, as a replica of 0.7.0 does, and none after its run', async () => {
    const bill = jest.fn();
    const [fire] = await replicas(bill, { hasSchedule: true });
    const team = two.as('team');
    const { leaseId } = (await team.send('POST', '/v1/jobs/shop-bill/leases', { ttlMs: 60_000 })).body;
    const dueAtMs = Date.now();
    const fired = fire!();
    await two.stage.sleep(3000);
    await team.send('PUT', `/v1/jobs/shop-bill/leases/${String(leaseId)}/run`, { dueAtMs });
    await team.send('DELETE', `/v1/jobs/shop-bill/leases/${String(leaseId)}`);
    expect([await two.stage.wait(fired), bill.mock.calls]).toEqual(['duplicate', []]);
  });
});
