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
async function apply(
  documents: DocumentWrite | DocumentWrite[],
  { prune = true, ...more }: Partial<ReleaseRequest> & { prune?: boolean } = {},
): Promise<string[]> {
  const desired = { application: 'web', documents: [documents].flat() };
  const { scopes } = await stage.run(store.plan({ namespace: 'shop', scopes: [desired], prune }));
  const plan = scopes.find((each) => each.scope.application === 'web');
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

it('keeps a rolled-back list when the folder only adds an item, and names the keys that return with a correction', async () => {
  await apply(main('n: 1\nl: [{ id: a, uri: good }]'));
  await apply(main('n: 2\nl: [{ id: a, uri: bad }]'));
  await stage.run(store.rollback(scope, 1));
  expect((await apply(main('n: 2\nl: [{ id: a, uri: bad }, { id: b, uri: x }]'))).sort()).toEqual(['l', 'n']);
  const scopes = [{ application: 'web', documents: [main('n: 2\nl: [{ id: a, uri: better }]')] }];
  expect((await stage.run(store.plan({ namespace: 'shop', scopes }))).scopes).toMatchObject([
    { warnings: [expect.stringMatching(/^n was taken back/u)] },
  ]);
});

it('keeps the override of an inherited key, because a rollback of the defaults would bring the old value back', async () => {
  const defaults = (pw: string) => stage.run(store.publish({ scope: 'shop', changes: [main(`pw: ${pw}`)] }));
  await defaults('leaked');
  await apply(main('n: 1'));
  await set('pw', 'fresh');
  const keptIn = async (pw: string) => {
    const scopes = [{ documents: [main(`pw: ${pw}`)] }, { application: 'web', documents: [main('n: 1')] }];
    return (await stage.run(store.plan({ namespace: 'shop', scopes }))).scopes.flatMap(({ kept = [] }) => kept);
  };
  expect([await keptIn('leaked'), await keptIn('fresh')]).toMatchObject([[{ name: 'pw' }], [{ name: 'pw' }]]);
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

it.each(['a rollback', 'an abort'])(
  'releases a whole change once the folder corrects one of its keys after %s',
  async (how) => {
    const rollout = { stages: [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' as const }] };
    await apply(main('host: old\npw: old'));
    await apply(main('host: nwe\npw: new'), how === 'an abort' ? { rollout } : {});
    await stage.run<unknown>(how === 'an abort' ? store.abort(scope, 'failed') : store.rollback(scope, 1));
    expect(await apply(main('host: nwe\npw: new\nn: 1'))).toEqual(['host', 'pw']);
    expect([await apply(main('host: new\npw: new')), await values()]).toEqual([[], { host: 'new', pw: 'new' }]);
  },
);

it.each<[string, string, [string, string], DocumentWrite[], object]>([
  [
    'another item of its list changes',
    'dbs: [{ pw: leak }, { pool: 1 }]',
    ['dbs[0].pw', 'fresh'],
    [main('dbs: [{ pw: leak }, { pool: 2 }]')],
    { dbs: [{ pw: 'fresh' }, { pool: 1 }] },
  ],
  ['its list grows', 'keys: [leak, b]', ['keys', '["b"]'], [main('keys: [leak, b, c]')], { keys: ['b'] }],
  ['it has added an item', 'bans: [a]', ['bans', '["a","b"]'], [main('bans: [a, c]')], { bans: ['a', 'b'] }],
  ['the old value is encrypted', 'pw: 123456', ['pw', 'fresh'], [main('pw: "{encrypt}123456"')], { pw: 'fresh' }],
  [
    'the key moves to a stronger file',
    'pw: leak\nn: 1',
    ['pw', 'fresh'],
    [main('n: 2'), main('pw: leak\nm: 1', { name: 'secrets' })],
    { pw: 'fresh', n: 2, m: 1 },
  ],
  ['its file is renamed', 'pw: leak', ['pw', 'fresh'], [main('pw: leak', { name: 'web' })], { pw: 'fresh' }],
])('keeps an emergency if %s', async (_what, first, [name, text], folder, expected) => {
  await apply(main(first));
  await set(name, text);
  for (let run = 0; run < 2; run += 1)
    expect([(await apply(folder)).length > 0, await values()]).toEqual([true, expected]);
});

it.each(['an emergency', 'a rollback'])('keeps %s if its file is renamed without --prune', async (how) => {
  await apply(main('pw: fresh'));
  await apply(main('pw: leak'));
  await (how === 'an emergency' ? set('pw', 'fresh') : stage.run(store.rollback(scope, 1)));
  for (const n of [1, 2]) {
    await apply(main(`pw: leak\nn: ${n}`, { name: 'web' }), { prune: false });
    expect(await values()).toEqual({ pw: 'fresh', n });
  }
  expect([await apply(main('pw: next', { name: 'web' }), { prune: false }), await values()]).toEqual([
    [],
    { pw: 'next' },
  ]);
});

it.each(['application', 'secrets'])(
  'keeps the override of an inherited key until %s.yaml has a new value',
  async (name) => {
    await stage.run(store.publish({ scope: 'shop', changes: [main('pw: leak')] }));
    await apply(main('n: 1', { name }));
    await set('pw', 'fresh');
    await apply(main('n: 2\npw: leak', { name }));
    expect(await values()).toEqual({ pw: 'fresh', n: 2 });
    expect([await apply(main('n: 2\npw: next', { name })), await values()]).toEqual([[], { pw: 'next', n: 2 }]);
  },
);

it.each([undefined, 'prod'])(
  'warns if an override outside the folder hides a new value (profile %s)',
  async (profile) => {
    const folder = (content: string) => [main(content, { name: 'application' })];
    await apply(folder('pw: "{encrypt}leak"'));
    await stage.run(store.publish({ scope, changes: [main('pw: "{encrypt}temp"', { profile })], emergency: 'leak' }));
    const warningsFor = async (content: string) => {
      const scopes = [{ application: 'web', documents: folder(content) }];
      return (await stage.run(store.plan({ namespace: 'shop', scopes }))).scopes.flatMap(
        ({ warnings = [] }) => warnings,
      );
    };
    expect(await warningsFor('pw: "{encrypt}leak"\nn: 1')).toEqual([]);
    expect(await warningsFor('pw: "{encrypt}final"')).toEqual([expect.stringContaining('main overrides pw')]);
  },
);

it('judges the override of an inherited key by the defaults that the emergency has hidden', async () => {
  const defaults = (pw: string) => stage.run(store.publish({ scope: 'shop', changes: [main(`pw: ${pw}`)] }));
  await defaults('leak');
  await apply(main('n: 1'));
  await set('pw', 'temp');
  await stage.pass(1000);
  await defaults('final');
  expect([await apply(main('n: 1\npw: leak')), await values()]).toEqual([['pw'], { n: 1, pw: 'temp' }]);
  expect([await apply(main('n: 1\npw: final')), await values()]).toEqual([[], { n: 1, pw: 'final' }]);
});

it.each([false, true])(
  'keeps nothing once the folder has the values of an emergency in another file (prune: %s)',
  async (prune) => {
    const folder = (pw: string) => main(`pw: ${pw}\nn: 1`, { name: 'application' });
    await apply(folder('leak'));
    await stage.run(store.publish({ scope, changes: [main('pw: fresh\nn: 1')], emergency: 'leak' }));
    expect(await apply(folder('leak'), { prune })).toEqual(prune ? ['pw'] : []);
    expect(await values()).toEqual({ pw: 'fresh', n: 1 });
    expect([await apply(folder('fresh'), { prune }), await values()]).toEqual([[], { pw: 'fresh', n: 1 }]);
  },
);

it('keeps an emergency that overrides a weaker file', async () => {
  const folder = (n: number) => [main('pw: leak', { name: 'base' }), main(`n: ${n}`)];
  await apply(folder(1));
  await stage.run(
    store.publish({ scope, changes: [], edits: [{ name: 'pw', text: 'fresh', document: 'main' }], emergency: 'leak' }),
  );
  for (const n of [2, 3]) {
    await apply(folder(n));
    expect(await values()).toEqual({ pw: 'fresh', n });
  }
});

it('keeps a rolled-back list until the folder changes an item that was taken back', async () => {
  await apply(main('l: [a, b]'));
  await apply(main('l: [bad, b]'));
  await stage.run(store.rollback(scope, 1));
  expect([await apply(main('l: [bad, c]')), await values()]).toEqual([['l'], { l: ['a', 'b'] }]);
  expect([await apply(main('l: [a, bad, b]')), await values()]).toEqual([[], { l: ['a', 'bad', 'b'] }]);
});

it('keeps an emergency alone after a rollback has set its key again', async () => {
  await apply(main('pw: leak\nuser: a'));
  await set('pw', 'fresh');
  await stage.run(store.publish({ scope, changes: [main('pw: typo\nuser: b')] }));
  await stage.run(store.rollback(scope, 2));
  expect([await apply(main('pw: leak\nuser: c')), await values()]).toEqual([['pw'], { pw: 'fresh', user: 'c' }]);
});

it('keeps an emergency when the folder reverts an aborted change of its key', async () => {
  await apply(main('pool: 5\nn: 1'));
  await set('pool', '50');
  await apply(main('pool: 40\nn: 0'), {
    rollout: { stages: [{ select: { percent: 50 }, soakMs: 0, promote: 'manual' }] },
  });
  await stage.run(store.abort(scope, 'failed'));
  expect([await apply(main('pool: 5\nn: 1')), await values()]).toEqual([['pool'], { pool: 50, n: 1 }]);
});

it('releases a list once the folder has the repair too', async () => {
  await apply(main('keys: [leak, b]'));
  await set('keys', '["b"]');
  expect([await apply(main('keys: [b, c]')), await values()]).toEqual([[], { keys: ['b', 'c'] }]);
});

it('keeps an emergency if the key moves to the defaults', async () => {
  await apply(main('pw: leak\nn: 1'));
  await set('pw', 'fresh');
  const scopes = [{ documents: [main('pw: "{encrypt}leak"')] }, { application: 'web', documents: [main('n: 1')] }];
  const plan = await stage.run(store.plan({ namespace: 'shop', scopes }));
  expect(plan.scopes.at(-1)).toMatchObject({ kept: [{ name: 'pw' }] });
});

it('releases no half of a change to two files', async () => {
  const folder = (host: string, pw: string) => [main(`host: ${host}`), main(`pw: ${pw}`, { name: 'secrets' })];
  await apply(folder('old', 'old'));
  await apply(folder('nwe', 'new'));
  await stage.run(store.rollback(scope, 1));
  expect([await apply(folder('new', 'new')), await values()]).toEqual([['host', 'pw'], { host: 'old', pw: 'old' }]);
  expect([await apply(folder('new', 'next')), await values()]).toEqual([[], { host: 'new', pw: 'next' }]);
});

it('lets a folder revert its own emergency', async () => {
  await apply(main('p: 1'));
  await apply(main('p: 2'), { emergency: 'incident' });
  expect([await apply(main('p: 1')), await values()]).toEqual([[], { p: 1 }]);
});

it.each([false, true])(
  'releases the value of an emergency that was rolled back (a run between: %s)',
  async (hasRun) => {
    await apply(main('a: 1\nn: 1'));
    await set('a', '2');
    if (hasRun) await apply(main('a: 1\nn: 2'));
    await stage.run(store.rollback(scope, 1));
    expect([await apply(main('a: 2\nn: 1')), await values()]).toEqual([[], { a: 2, n: 1 }]);
  },
);

it('keeps a value that an emergency only repeats, and no other edit by hand', async () => {
  await apply(main('a: 1\nb: 1'));
  for (const name of ['a', 'b']) await set(name, '2', {});
  await set('a', '2');
  expect([await apply(main('a: 1\nb: 1')), await values()]).toEqual([['a'], { a: 2, b: 1 }]);
});
