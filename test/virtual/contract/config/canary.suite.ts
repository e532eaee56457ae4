/** The built-in strategy, judged by what the replicas run. */
import type { RequestOutcome } from '@corral/live-config';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Body } from '../support/http-api.js';
import { TwoPlatforms } from '../support/two-platforms.js';
import { type Replica, Replicas } from './replicas.js';

/** Says how a replica answers the requests of one second. */
type Traffic = (isOnRelease: boolean, second: number) => Partial<Record<RequestOutcome, number>>;

const changes = [{ name: 'main', format: 'yaml', content: 'limit: 2' }];
const refusing: Traffic = (isOn) => (isOn ? { refused: 10 } : { served: 10 });

describe('the strategy canary', () => {
  const two = new TwoPlatforms({}, { isShared: true });
  const fleet = new Replicas(two, 'remote');
  let replicas: Replica[];

  beforeEach(async () => {
    await fleet.publish(1);
    replicas = [await fleet.start('a'), await fleet.start('b')];
  });

  afterEach(() => fleet.crashAll());

  async function release(traffic: Traffic, more = {}) {
    await two.apis[1].send('POST', `${fleet.cartPath}/releases`, { changes, strategy: 'canary', ...more });
    for (let second = 0; second % 5 > 0 || (await fleet.outcome()) === 'soaking'; second += 1) {
      await two.stage.sleep(1000);
      for (const { handle, seen } of replicas)
        for (const [outcome, count] of Object.entries(traffic(seen.at(-1) === 2, second)))
          handle.countRequest(outcome as RequestOutcome, count);
    }
    await two.stage.sleep(1000);
    const { lastRollout } = (await two.apis[0].get(`${fleet.cartPath}/status`)).body;
    return { ...lastRollout, reached: replicas.filter(({ seen }) => seen.includes(2)).length } as object;
  }

  it.each<[string, Traffic, string, object?]>([
    [
      'is busy',
      () => ({ served: 8, refused: 2 }),
      'stayed healthy; the canaries of cart failed 0.0 % and refused 20.0 % of',
      {},
    ],
    ['is idle', () => ({ served: 0 }), 'stayed healthy; cart has no traffic', {}],
    ['cannot count', () => ({}), 'cart does not count its requests', {}],
    [
      'fails only during its warm-up',
      (isOn, second) => (isOn && second < 6 ? { failed: 5 } : { served: 1 }),
      'failed 0.0 % of',
      {},
    ],
    ['has few requests', (_isOn, second) => ({ served: Number(second % 20 === 0) }), 'failed 0.0 % of', {}],
    ['is meant to refuse', refusing, 'refused 100.0 %', { allowRefusals: true }],
  ])('completes within 80 s for a service that %s, and names the evidence', async (_what, traffic, words, more) => {
    const startMs = two.stage.clock.nowMs();
    expect(await release(traffic, more)).toMatchObject({ reached: 2, evidence: [expect.stringContaining(words)] });
    expect(two.stage.clock.nowMs() - startMs).toBeLessThan(80_000);
  });

  it.each<[string, Traffic]>([
    ['fails requests', (isOn) => (isOn ? { failed: 2, served: 8 } : { served: 10 })],
    ['refuses requests', refusing],
    ['is hidden by an outage at first', (isOn, second) => (isOn || second < 90 ? { failed: 10 } : { served: 10 })],
    [
      'fails three requests in its warm-up, and then gets none',
      (isOn, second) => (isOn ? { failed: Number(second >= 3 && second < 6) } : { served: 1 }),
    ],
    ['refuses a request a minute', (isOn, second) => ({ [isOn ? 'refused' : 'served']: Number(second % 60 === 20) })],
    ['fails a request a minute', (isOn, second) => ({ [isOn ? 'failed' : 'served']: Number(second % 60 === 20) })],
    [
      'fails the few requests that there are',
      (isOn, second) => (isOn ? { failed: Number(second % 30 === 0) } : { served: Number(second % 30 === 15) }),
    ],
  ])('keeps a release that %s on one canary', async (_what, traffic) => {
    for (const { handle } of replicas) handle.countRequest('served', 40);
    expect(await release(traffic)).toMatchObject({ reached: 1, reason: expect.stringContaining('gate auto failed') });
  });

  it('waits five minutes for a canary that its callers do not reach, and then says so', async () => {
    const startMs = two.stage.clock.nowMs();
    expect(await release((isOn) => ({ served: isOn ? 0 : 10 }))).toMatchObject({
      outcome: 'completed',
      evidence: [expect.stringContaining('reported no requests')],
      unproven: ['cart'],
    });
    expect(Math.round((two.stage.clock.nowMs() - startMs) / 60_000)).toBe(5);
  });

  it('stops a single replica that fails every request within a minute', async () => {
    await two.stage.wait(replicas.pop()!.handle.close());
    const startMs = two.stage.clock.nowMs();
    expect(await release(() => ({ failed: 3 }))).toMatchObject({ outcome: 'rolled-back' });
    expect(two.stage.clock.nowMs() - startMs).toBeLessThan(60_000);
  });

  it('is planned with the canary that it then gets, and a plan warns of a gate that would be blind', async () => {
    const plan = async (choice: object): Promise<Body> =>
      (await two.apis[0].send('POST', `${fleet.cartPath}/release-plan`, { changes, ...choice })).body;
    const rollout = { stages: [{ select: { percent: 50 }, soakMs: 0, gate: 'requests' }] };
    expect((await plan({ rollout })).warnings).toEqual([expect.stringContaining('cart is not known to count')]);
    for (const { handle } of replicas) handle.countRequest('served', 0);
    await two.stage.sleep(1000);
    expect((await plan({ rollout })).warnings).toEqual([]);
    const { documents, groups } = await plan({ strategy: 'canary' });
    expect([documents, groups]).toMatchObject([[{ values: [{ before: 1, after: 2 }] }], [{ evidence: 'requests' }]]);
    await two.apis[0].send('POST', `${fleet.cartPath}/releases`, { changes, strategy: 'canary' });
    await two.stage.sleep(2000);
    expect(['a', 'b'].filter((_name, i) => replicas[i]!.seen.includes(2))).toEqual(groups[0].canaries);
  });
});
