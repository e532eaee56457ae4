import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { NEVER_RELEASED } from '../records/current-release.js';
import { EMPTY_RECORD } from '../records/record.js';
import { client, stage, store } from '../store-stage.fake.js';
import type { ConfigSnapshot } from '../subscription/types.js';
import { withdrawalsOf } from './withdrawals.js';

const rollout = { stages: [{ select: { percent: 100 }, soakMs: 600_000 }] };
const roll = (content: string) => stage.publish(store, content, { rollout });
const report = (release: number) => stage.run(store.acknowledgement(SCOPE, release));
const emergency = (release: number) => stage.run(store.emergencyRollback(SCOPE, release, 'outage'));
const marks = async () => (await stage.run(store.history(SCOPE))).map(({ withdrawn }) => withdrawn).reverse();
const rejecting = (value: number) => ({
  validators: [({ get }: Pick<ConfigSnapshot, 'get'>) => (get('a') === value ? [{ path: 'a', message: 'no' }] : [])],
});

/** A subscriber that takes 10 s for each change. */
async function slowSubscriber(): Promise<void> {
  const subscription = stage.subscribe(await stage.client(), { instanceId: 'slow' });
  await stage.pass(1000);
  subscription.onChange(() => new Promise<void>((resolve) => stage.clock.after(10_000, resolve)));
}

beforeEach(async () => {
  await stage.publish(store, 'a: 1');
});

describe('a subscriber that still runs a withdrawn release', () => {
  it('has not applied the one before it', async () => {
    await slowSubscriber();
    await roll('a: 2');
    await stage.pass(12_000);
    await stage.run(store.abort(SCOPE, 'errors'));
    expect(await report(1)).toMatchObject({ reached: false, acknowledged: 0, lagging: ['slow'] });
    const waited = await stage.runFor(12_000, store.waitForAcknowledgement(SCOPE, 1, { share: 1 }));
    expect([waited.reached, await stage.run(store.subscribers(SCOPE))]).toMatchObject([true, [{ release: 1 }]]);
  });

  it('is no model for a new subscriber', async () => {
    await stage.publish(store, 'a: 2');
    await stage.publish(store, 'a: 3');
    stage.subscribe(await stage.client(), { instanceId: 'old', ...rejecting(2) });
    await stage.pass(1000);
    await stage.run(store.rollback(SCOPE, 2));
    await stage.pass(1000);
    const late = stage.subscribe(client, { instanceId: 'new' });
    await stage.pass(1000);
    expect(late.get('a')).toBe(2);
  });
});

describe('a withdrawn release', () => {
  it('is not applied by subscribers that run a later one', async () => {
    stage.subscribe(client, { instanceId: 'one' });
    await roll('a: 2');
    await stage.run(store.abort(SCOPE, 'errors'));
    await roll('a: 3');
    await stage.run(store.promote(SCOPE));
    await stage.run(store.rollback(SCOPE, 1));
    await stage.pass(1000);
    expect([await report(1), await report(2), await report(3)]).toMatchObject([
      { reached: true, acknowledged: 0, superseded: 1 },
      { reached: false, summary: expect.stringContaining('was withdrawn: aborted: errors') },
      { reached: false, summary: expect.stringContaining('was withdrawn: rolled back by release 4') },
    ]);
  });

  it('is skipped by a new subscriber that rejects the rollback', async () => {
    await stage.publish(store, 'a: 2');
    await stage.publish(store, 'a: 3');
    await stage.run(store.rollback(SCOPE, 2));
    const subscription = stage.subscribe(client, rejecting(2));
    await stage.pass(1000);
    expect(subscription.get('a')).toBe(1);
  });

  it('stays withdrawn after a removal, and a completed one does not become so', async () => {
    for (const end of [() => store.abort(SCOPE, 'errors'), () => store.promote(SCOPE)]) {
      await roll('a: 2');
      await stage.run(end());
      await stage.run(store.remove(SCOPE));
      await roll('a: 3');
      await stage.run(store.promote(SCOPE));
    }
    expect(await marks()).toEqual([undefined, 'aborted: errors', undefined, undefined, undefined]);
    await expect(emergency(2)).rejects.toThrow('has not been withdrawn');
    expect((await emergency(4)).release.rollbackOf).toBe(4);
  });

  it('may be any staged one before a removal that an earlier Corral recorded', () => {
    const records = [
      { ...EMPTY_RECORD, release: 3, parent: 0 },
      { ...EMPTY_RECORD, release: 2, parent: 1, isGradual: true as const },
    ];
    expect([...withdrawalsOf(records, NEVER_RELEASED)]).toEqual([
      [2, { reason: 'the outcome of its rollout is unknown', isUndone: false }],
    ]);
  });
});

describe('an emergency rollback during a rollout', () => {
  beforeEach(async () => {
    await stage.publish(store, 'a: 2');
    await roll('a: 3');
  });

  it('aborts the rollout', async () => {
    const subscription = stage.subscribe(client, { instanceId: 'canary' });
    await stage.pass(1000);
    await emergency(1);
    await stage.pass(1000);
    expect([subscription.get('a'), await stage.run(client.children('/corral/config/_rollouts'))]).toEqual([1, []]);
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 4, rollout: undefined });
    expect(await marks()).toEqual([
      undefined,
      'rolled back by release 4',
      'aborted: emergency rollback: outage',
      undefined,
    ]);
  });

  it('cannot put the candidate in force', async () => {
    await expect(emergency(3)).rejects.toThrow('requires a release that was in force');
    expect(await stage.run(store.status(SCOPE))).toMatchObject({ release: 2, rollout: { release: 3 } });
  });
});
