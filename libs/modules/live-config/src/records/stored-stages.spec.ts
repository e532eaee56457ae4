import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { client, stage, store } from '../store-stage.fake.js';
import { CALLER } from '../store/policy/identity.js';
import type { ApprovalRequiredError } from '../values/errors.js';
import { bucketOf } from './select.js';

const select = { labels: { track: 'canary' }, percent: 50 };
const rollout = { stages: [{ select, soakMs: 600_000 }] };
const FLEET = Array.from({ length: 40 }, (_, i) => ({
  instanceId: `i${i}`,
  labels: { track: i % 2 === 0 ? 'canary' : 'stable' },
}));

describe('a selector with labels and a percentage', () => {
  beforeEach(async () => {
    await stage.publish(store, 'a: 1');
  });

  it('selects that percentage of the instances with the labels', async () => {
    await stage.publish(store, 'a: 2', { rollout });
    const subscriptions = FLEET.map((instance) => stage.subscribe(client, instance));
    await stage.pass(1000);
    const expected = FLEET.filter(
      ({ instanceId, labels }) => labels.track === 'canary' && bucketOf(2, instanceId) < 50,
    );
    expect(expected.length).toBeGreaterThan(5);
    expect(expected.length).toBeLessThan(15);
    expect(FLEET.filter((_, i) => subscriptions[i]!.get('a') === 2)).toEqual(expected);
    expect((await stage.run(store.status(SCOPE))).rollout?.stages).toEqual(rollout.stages);
  });

  it('is preserved by a policy', async () => {
    await stage.run(store.setPolicy('shop', { strategies: { rollout } }));
    expect((await stage.run(store.policy('shop'))).strategies).toEqual({ rollout });
  });

  it('is preserved by a proposal', async () => {
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
    const as = (name: string): object => ({ [CALLER]: name });
    const changes = [{ name: 'main', format: 'yaml', content: 'a: 2' }] as const;
    const propose = (spec: object) =>
      stage.run(store.publish({ scope: SCOPE, changes, rollout, ...spec, ...as('ada') }));
    await expect(propose({ rollout: {} })).rejects.toThrow('rollout.stages must hold a stage');
    const { approval } = (await propose({}).catch((error: unknown) => error)) as ApprovalRequiredError;
    await stage.run(store.approvals.approve('shop', approval, as('bob')));
    expect((await stage.run(store.status(SCOPE))).rollout?.stages).toEqual(rollout.stages);
  });
});
