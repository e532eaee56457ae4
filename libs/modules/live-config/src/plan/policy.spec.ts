import { SCOPE } from '@corral/live-config/testing';
import { describe, expect, it } from '@jest/globals';
import { client, stage, store } from '../store-stage.fake.js';
import { CALLER } from '../store/policy/identity.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import { ApprovalRequiredError, ForbiddenError } from '../values/errors.js';

const canary = { stages: [{ select: { percent: 50 }, soakMs: 1000, gate: 'applied' }] };
const as = (name: string | null): object => ({ [CALLER]: name });
const values = async () => (await stage.run(store.effective(SCOPE))).values;

async function idOf(change: Promise<unknown>): Promise<string> {
  const error: unknown = await stage.run(change).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(ApprovalRequiredError);
  return (error as ApprovalRequiredError).approval;
}

it.each([
  [{ requireAproval: true }, /requireAproval/],
  [{ requiredStrategy: 'careful' }, /requiredStrategy must be a strategy/],
  [{ strategies: { a: { stages: [{ soakMs: 1 }] } } }, /strategies\.a\.stages\[0\]\.select/],
  [{ strategies: { a: { stages: [{ ...canary.stages[0], gates: 'x' }] } } }, /gates/],
])('rejects the policy %j', async (policy, message) => {
  await expect(stage.run(store.setPolicy('shop', policy as never))).rejects.toThrow(message);
});

it('stops releases while the policy is damaged', async () => {
  await stage.run(store.setPolicy('shop', { requireApproval: true }));
  await stage.run(client.set('/corral/config/_policies/shop', '{'));
  await expect(stage.publish(store, 'a: 1')).rejects.toThrow('is not a policy; set it again');
  await stage.run(store.setPolicy('shop', {}));
  await stage.publish(store, 'a: 1');
});

it('stages a plain publish with the required strategy, which nothing but an emergency skips', async () => {
  await stage.run(store.setPolicy('shop', { strategies: { canary, fast: canary }, requiredStrategy: 'canary' }));
  // Without subscribers no stage could pass.
  expect((await stage.publish(store, 'a: 1')).release.staged).toBeUndefined();
  await stage.publish(store, 'a: 2');
  const subscription = stage.subscribe(client, { instanceId: 'one' });
  await stage.pass(1000);
  await expect(stage.publish(store, 'a: 3', { rollout: canary })).rejects.toThrow('requires the strategy canary');
  await expect(stage.publish(store, 'a: 3', { strategy: 'fast' })).rejects.toThrow('requires the strategy canary');
  expect((await stage.publish(store, 'a: 3')).release).toMatchObject({ release: 3, staged: true });
  await expect(stage.run(store.promote(SCOPE))).rejects.toThrow(ForbiddenError);
  await stage.run(store.abort(SCOPE, 'bad'));
  await expect(stage.run(store.emergencyRollback(SCOPE, 3, 'now'))).rejects.toThrow(/was in force/);
  await stage.run(store.emergencyRollback(SCOPE, 1, 'now'));
  expect(await values()).toEqual({ a: 1 });
  await stage.runFor(100, subscription.close());
});

describe('required approval', () => {
  const begin = async (): Promise<void> => {
    await stage.publish(store, 'a: 1');
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
  };
  const propose = (content: string, by = 'ada') =>
    idOf(store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content }], ...as(by) }));
  const approve = (id: string, by: string | null) => stage.run(store.approvals.approve('shop', id, as(by)));

  it('outdates the proposal of a plain value once its key has become a secret', async () => {
    const keyed = stage.store(client, { keys: new KeyRing([{ id: 'k', key: Buffer.alloc(32, 1) }]) });
    await stage.publish(keyed, 'pin: old\npool: 1');
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
    const set = (name: string, text: string, more: object) =>
      keyed.publish({ scope: SCOPE, changes: [], edits: [{ name, text }], ...more });
    const [pin, pool] = [await idOf(set('pin', 'new', as('ada'))), await idOf(set('pool', '2', as('ada')))];
    await stage.run(set('pin', '{encrypt}old', { emergency: 'viewers can read it' }));
    await expect(stage.run(keyed.approvals.approve('shop', pin, as('bob')))).rejects.toThrow('is outdated');
    await stage.run(keyed.approvals.approve('shop', pool, as('bob')));
  });

  it('merges proposals of different keys, and outdates one whose key has changed, for good', async () => {
    await begin();
    const ids = [await propose('a: 1\nb: 1 # why'), await propose('a: 2'), await propose('a: 1\nb: { c: 1 }')];
    for (const id of ids.slice(0, 2)) await approve(id, 'bob');
    expect((await stage.run(store.getDocument(SCOPE, { name: 'main' }))).content).toBe('a: 2\nb: 1 # why');
    await stage.run(store.emergencyRollback(SCOPE, 1, 'down'));
    await expect(approve(ids[2]!, 'bob')).rejects.toThrow('is outdated');
  });

  it.each([false, true])('merges a proposed secret with another change (whole document: %s)', async (encrypted) => {
    const keyed = stage.store(client, { keys: new KeyRing([{ id: 'k', key: Buffer.alloc(32, 1) }]) });
    const changes = [{ name: 'main', format: 'yaml' as const, content: 'pw: "{encrypt}old"\nn: 1\nx: 1', encrypted }];
    await stage.run(keyed.publish({ scope: SCOPE, changes }));
    await stage.run(keyed.setPolicy('shop', { requireApproval: true }));
    const ids: string[] = [];
    for (const edit of [
      { name: 'n', text: '2' },
      { name: 'pw', text: 'fresh' },
      { name: 'x', unset: true },
    ])
      ids.push(await idOf(keyed.publish({ scope: SCOPE, changes: [], edits: [edit], ...as('ada') })));
    for (const id of ids) await stage.run(keyed.approvals.approve('shop', id, as('bob')));
    expect((await stage.run(keyed.effective(SCOPE, { decrypt: true }))).values).toEqual({ pw: 'fresh', n: 2 });
    expect((await stage.run(keyed.getDocument(SCOPE, { name: 'main' }))).content).not.toContain('fresh');
  });

  it('releases exactly what was proposed, once, for another identity', async () => {
    await begin();
    const [id, other] = [await propose('a: 2'), await propose('a: 3')];
    expect([await propose('a: 2'), await values()]).toEqual([id, { a: 1 }]);
    const { documents } = await stage.run(store.approvals.get('shop', id));
    expect(documents[0]!.values).toEqual([{ path: '/a', kind: 'changed', before: 1, after: 2 }]);
    for (const who of ['ada', null]) await expect(approve(id, who)).rejects.toThrow(ForbiddenError);
    expect(await approve(id, 'bob')).toMatchObject({ status: 'approved', decision: { by: 'token:bob', release: 2 } });
    await expect(approve(id, 'bob')).rejects.toThrow('is approved by token:bob');
    await expect(approve(other, 'bob')).rejects.toThrow('is outdated');
    expect([await values(), await stage.run(store.release(SCOPE, 2))]).toMatchObject([
      { a: 2 },
      { approvedBy: 'token:bob' },
    ]);
  });

  it('reuses a pending proposal with the same effect, whatever its source and its ciphertext', async () => {
    await begin();
    const keyed = stage.store(client, { keys: new KeyRing([{ id: 'k', key: Buffer.alloc(32, 1) }]) });
    let runs = 0;
    const apply = (content: string, by = 'ada', encrypted = false) => {
      const changes = [{ name: 'main', format: 'yaml', content, encrypted }] as const;
      return idOf(keyed.publish({ scope: SCOPE, changes, source: { plan: `plan-${(runs += 1)}` }, ...as(by) }));
    };
    const runsOfPipeline: Parameters<typeof apply>[] = [
      ['a: "{encrypt}x"'],
      ['a: "{encrypt}y"'],
      ['a: "{encrypt}y"', 'bob'],
      ['a: "y"'],
      ['a: "y"', 'ada', true],
    ];
    const ids: string[] = [];
    for (const run of runsOfPipeline) {
      ids.push(await apply(...run));
      expect(await apply(...run)).toBe(ids.at(-1));
    }
    // Each new proposal of the folder outdates the one before it.
    const statuses = await Promise.all(
      ids.map(async (id) => (await stage.run(store.approvals.get('shop', id))).status),
    );
    expect(statuses).toEqual(['outdated', 'outdated', 'outdated', 'outdated', 'pending']);
  });

  it('lets only one of an approval and a rejection succeed', async () => {
    await begin();
    const id = await propose('a: 2');
    const both = [store.approvals.approve('shop', id, as('bob')), store.approvals.reject('shop', id, 'no', as('eve'))];
    const [approved, rejected] = await stage.run(Promise.allSettled(both));
    expect([approved!.status, rejected!.status].sort()).toEqual(['fulfilled', 'rejected']);
    expect(await values()).toEqual({ a: approved!.status === 'fulfilled' ? 2 : 1 });
  });

  it('covers rollbacks, schemas and removals', async () => {
    await begin();
    await idOf(store.rollback(SCOPE, 0, as('ada')));
    await idOf(store.setSchema(SCOPE, 'main', { type: 'object' }, as('ada')));
    await expect(stage.run(store.emergencyRollback(SCOPE, 0, 'now'))).rejects.toThrow(/was in force/);
    const id = await idOf(store.remove(SCOPE, as('ada')));
    expect(await values()).toEqual({ a: 1 });
    await approve(id, 'bob');
    expect(await values()).toEqual({});
  });

  it('takes the identity of a library user from the ensemble, not from the author', async () => {
    await begin();
    const storeOf = async (user: string) =>
      stage.store(await stage.client({ auth: [{ scheme: 'digest', data: `${user}:x` }] }));
    const changes = [{ name: 'main', format: 'yaml', content: 'a: 2' }] as const;
    await expect(stage.publish(store, 'a: 2')).rejects.toThrow('requires an authenticated caller');
    const id = await idOf((await storeOf('ada')).publish({ scope: SCOPE, changes, author: 'someone else' }));
    await expect(stage.run((await storeOf('ada')).approvals.approve('shop', id))).rejects.toThrow(ForbiddenError);
    await stage.run((await storeOf('bob')).approvals.approve('shop', id));
    expect(await values()).toEqual({ a: 2 });
  });

  it.each([
    [['ada'], ['ada', 'bob']],
    [['ada', 'bob'], ['bob']],
  ])('does not let %j and %j, who share an identity, approve each other', async (proposer, approver) => {
    await begin();
    const storeOf = async (users: string[]) =>
      stage.store(await stage.client({ auth: users.map((user) => ({ scheme: 'digest', data: `${user}:x` })) }));
    const changes = [{ name: 'main', format: 'yaml', content: 'a: 2' }] as const;
    const id = await idOf((await storeOf(proposer)).publish({ scope: SCOPE, changes }));
    const approval = stage.run((await storeOf(approver)).approvals.approve('shop', id));
    await expect(approval).rejects.toThrow('another identity must approve it');
    expect(await values()).toEqual({ a: 1 });
  });
});

it('shows the warnings of a change to its proposer and its approver', async () => {
  await stage.run(store.setPolicy('shop', { requireApproval: true }));
  const changes = [{ name: 'notes', format: 'text', content: 'pin={encrypt}x' }] as const;
  const propose = () => store.publish({ scope: SCOPE, changes, ...as('ann') });
  await expect(stage.run(propose())).rejects.toThrow(/^warning: notes keeps the mark.* awaits approval/);
  const { warnings } = await stage.run(store.approvals.get('shop', await idOf(propose())));
  expect(warnings).toEqual([expect.stringContaining('as a whole')]);
});
