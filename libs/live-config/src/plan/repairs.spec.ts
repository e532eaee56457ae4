import { beforeEach, expect, it } from '@jest/globals';
import type { DocumentWrite } from '../documents.js';
import { KeyRing } from '../encryption/key-ring.js';
import type { ConfigStore } from '../store/config-store.js';
import type { ReleaseRequest } from '../store/types.js';
import { client, stage } from '../store-stage.fake.js';
import { plannedRelease } from './planned-release.js';
import { hasChanges } from './planner.js';

const scope = 'shop/web';
let store: ConfigStore;
beforeEach(() => {
  store = stage.store(client, {
    keys: KeyRing.parse(`k:${Buffer.alloc(32, 7).toString('base64')}`),
    releasesRetained: 3,
  });
});

const main = (content: string, more: Partial<DocumentWrite> = {}): DocumentWrite => ({
  name: 'main',
  format: 'yaml',
  content,
  ...more,
});
const values = async (): Promise<unknown> => (await stage.run(store.effective(scope, { decrypt: true }))).values;
const set = (name: string, text: string, more: Partial<ReleaseRequest> = { emergency: 'incident' }): Promise<unknown> =>
  stage.run(store.publish({ scope, changes: [], edits: [{ name, text }], ...more }));

/** Applies a folder as the command does, and returns the names of the kept keys. */
async function apply(document: DocumentWrite, more: Partial<ReleaseRequest> = {}): Promise<string[]> {
  const desired = { application: 'web', documents: [document] };
  const [plan] = (await stage.run(store.plan({ namespace: 'shop', scopes: [desired], prune: true }))).scopes;
  if (plan !== undefined && (hasChanges(plan) || plan.adopted))
    await stage.run(
      store.publish({ ...plannedRelease(plan, desired), source: { plan: 'p', kept: plan.kept }, ...more }),
    );
  return plan?.kept?.map(({ name }) => name) ?? [];
}

it.each([false, true])(
  'keeps a replaced password encrypted until the folder has a new one (whole: %s)',
  async (encrypted) => {
    const folder = (password: string, n: number): DocumentWrite =>
      main(`pw: "{encrypt}${password}"\nn: ${n}`, { encrypted });
    await apply(folder('leaked', 1));
    await set('pw', 'fresh');
    await set('pw', 'fresher', {});
    for (const n of [1, 2, 3])
      expect([await apply(folder('leaked', n)), await values()]).toEqual([['pw'], { pw: 'fresher', n }]);
    expect((await stage.run(store.getDocument(scope, { name: 'main' }))).content).not.toContain('fresher');
    expect([await apply(folder('next', 3)), await values()]).toEqual([[], { pw: 'next', n: 3 }]);
  },
);

it('keeps a repair after the releases that it replaced have been collected', async () => {
  await apply(main('a: 1\nn: 0'));
  await set('a', '2');
  for (const n of [1, 2, 3, 4]) await apply(main(`a: 1\nn: ${n}`));
  await stage.run(store.collect(scope));
  expect([await apply(main('a: 1\nn: 5')), await values()]).toEqual([['a'], { a: 2, n: 5 }]);
});

it('keeps out a key that a rollback has removed, and keeps one that an emergency has added', async () => {
  await apply(main('n: 1'));
  await apply(main('n: 1\nbad: true'));
  await stage.run(store.rollback(scope, 1));
  await set('limits."a.example"', '5');
  await apply(main('n: 2\nbad: true'));
  expect(await values()).toEqual({ n: 2, limits: { 'a.example': 5 } });
});

it('does not repeat the values of an aborted rollout, nor a plain text that was rolled back', async () => {
  await apply(main('a: 1\nn: 1'));
  await apply(main('a: 2\nn: 1'), { rollout: { stages: [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' }] } });
  await stage.run(store.abort(scope, 'failed'));
  expect([await apply(main('a: 2\nn: 2')), await values()]).toEqual([['a'], { a: 1, n: 2 }]);
  for (const content of ['good', 'bad']) await apply(main(content, { format: 'text' }));
  await stage.run(store.rollback(scope, 4));
  expect(await apply(main('bad', { format: 'text' }))).toEqual(['']);
});

it('replaces an ordinary edit, and records without approval that the folder has taken a repair over', async () => {
  await apply(main('a: 1'));
  await set('a', '2', {});
  expect([await apply(main('a: 1')), await values()]).toEqual([[], { a: 1 }]);
  await set('a', '3');
  await stage.run(store.setPolicy('shop', { requireApproval: true }));
  for (let i = 0; i < 2; i += 1) await apply(main('a: 3'));
  expect((await stage.run(store.history(scope)))[0]).toMatchObject({ release: 5, changes: [] });
});
