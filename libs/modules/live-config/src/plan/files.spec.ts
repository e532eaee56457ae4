import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { encodeCurrentRelease } from '../records/current-release.js';
import { releasePath } from '../records/paths.js';
import { encodeRecord, encodeRecordZnode, type ReleaseRecord } from '../records/record.js';
import type { ReleaseRequest, ReleaseResult } from '../records/types.js';
import { client, stage } from '../store-stage.fake.js';
import type { ConfigStore } from '../store/config-store.js';
import { hasChanges, plannedRelease } from '../store/planning/planner.js';
import type { DocumentWrite } from '../values/documents.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import { ScopeReader } from '../znodes/scope-reader.js';
import type { PlanRequest, ScopePlan } from './types.js';

const ringOf = (...ids: string[]): KeyRing => new KeyRing(ids.map((id) => ({ id, key: Buffer.alloc(32, id) })));
let store: ConfigStore;
beforeEach(() => {
  store = stage.store(client, { keys: ringOf('k'), releasesRetained: 3 });
});

const values = async (): Promise<unknown> => (await stage.run(store.effective(SCOPE, { decrypt: true }))).values;
const set = (name: string, text: string, more: Partial<ReleaseRequest> = {}): Promise<ReleaseResult> =>
  stage.run(store.publish({ scope: SCOPE, changes: [], edits: [{ name, text }], ...more }));
const publish = (file: string, content: string, more: Partial<ReleaseRequest> = {}): Promise<ReleaseResult> => {
  const format = (/\.(\w+)$/.exec(file)?.[1] ?? 'yaml') as DocumentWrite['format'];
  return stage.run(store.publish({ scope: SCOPE, changes: [{ name: 'main', format, content }], file, ...more }));
};

/** Applies a folder as the command does. */
async function apply(files: Record<string, string>, more: Partial<PlanRequest> = {}): Promise<ScopePlan | undefined> {
  const documents = Object.entries(files).map(([name, content]) => ({ name, format: 'yaml' as const, content }));
  const desired = { application: SCOPE.application, documents };
  const [plan] = (await stage.run(store.plan({ namespace: SCOPE.namespace, scopes: [desired], ...more }))).scopes;
  if (plan?.errors.length === 0 && (hasChanges(plan) || plan.news))
    await stage.run(store.publish({ ...plannedRelease(plan, desired), source: { plan: 'p' }, reapply: more.reapply }));
  return plan;
}

describe('a file', () => {
  it('leaves the keys of another file, and deletes only its own', async () => {
    await publish('shared.env', 'HOST=db\nPASS="{encrypt}s"\nOLD=1');
    await publish('flags.yaml', 'flags: { dark: true }');
    const { kept } = await publish('shared.env', 'HOST=db\nPASS="{encrypt}s"');
    expect([await values(), kept]).toEqual([{ HOST: 'db', PASS: 's', flags: { dark: true } }, undefined]);
  });

  it('keeps an edit and its own comments, until it changes that key or is reapplied', async () => {
    await publish('web.yaml', 'a: 1 # why\nb: 1');
    await set('a', '2');
    const { kept } = await publish('web.yaml', 'a: 1 # why\nb: 2');
    const { content } = await stage.run(store.getDocument(SCOPE, { name: 'main' }));
    expect([kept, content]).toEqual([[{ document: 'main', name: 'a' }], 'a: 2 # why\nb: 2']);
    await publish('web.yaml', 'a: 1\nb: 2', { reapply: true });
    expect(await values()).toEqual({ a: 1, b: 2 });
  });

  it.each(['file', 'folder'])('keeps an edit, and deletes its keys, after it has become another %s', async (kind) => {
    const send = (main: string): Promise<unknown> => (kind === 'file' ? publish('new.yaml', main) : apply({ main }));
    await publish('web.yaml', 'host: a\npool: 5\nold: 1');
    await set('host', 'b', { emergency: 'down' });
    await send('host: a\npool: 9\nold: 1');
    expect(await values()).toEqual({ host: 'b', pool: 9, old: 1 });
    await send('host: a');
    expect(await values()).toEqual({ host: 'b' });
  });

  it('replaces the override of another file only by force, and gets its key back when that file drops it', async () => {
    await publish('base.yaml', 'pool: 5\nn: 1');
    await publish('prod.yaml', 'pool: 20\nm: 1');
    await publish('base.yaml', 'pool: 5\nn: 2');
    await expect(publish('base.yaml', 'pool: 6\nn: 2')).rejects.toThrow('prod.yaml');
    await publish('prod.yaml', 'pool: 21\nm: 1');
    await publish('prod.yaml', 'm: 1');
    expect(await values()).toEqual({ pool: 5, n: 2, m: 1 });
    await publish('prod.yaml', 'pool: 20\nm: 1');
    await publish('base.yaml', 'pool: 6\nn: 2', { force: true });
    expect(await values()).toEqual({ pool: 6, n: 2, m: 1 });
  });

  it('stays beneath its overlay when it gains a key of that, also after a rename', async () => {
    await publish('base.yaml', 'n: 1\no: 1');
    await publish('prod.yaml', 'pool: 20\nsize: 20');
    await publish('base.yaml', 'n: 1\no: 1\npool: 5');
    await publish('common.yaml', 'n: 1\no: 1\npool: 5');
    await publish('common.yaml', 'n: 1\no: 1\npool: 5\nsize: 5');
    await publish('prod.yaml', 'size: 20\nn: 2');
    expect(await values()).toEqual({ n: 2, o: 1, pool: 5, size: 20 });
  });

  it.each(['5', '7'])('does not replace a value that its overlay has pinned, and that is now %s', async (now) => {
    await publish('base.yaml', 'pool: 5\nn: 1');
    await publish('prod.yaml', 'pool: 5\nm: 1');
    await set('pool', now);
    await expect(publish('base.yaml', 'pool: 6\nn: 1')).rejects.toThrow('overridden by main:prod.yaml');
    await publish('base.yaml', 'pool: 6\nn: 1', { force: true });
    await publish('base.yaml', 'pool: 8\nn: 1');
    expect(await values()).toEqual({ pool: 8, n: 1, m: 1 });
  });

  it('changes its keys after somebody has published a copy of it', async () => {
    await publish('web.yaml', 'a: 1\nb: 1\nc: 1');
    await publish('copy.yaml', 'a: 1\nb: 1\nc: 1');
    await publish('web.yaml', 'a: 2\nb: 1\nc: 1');
    await publish('web.yaml', 'a: 2\nb: 2\nc: 1');
    expect(await values()).toEqual({ a: 2, b: 2, c: 1 });
  });

  describe.each([
    ['a fixed folder', (): string => '/etc/shop'],
    ['a random folder', (run: number): string => `/build/${run}`],
  ])('outside a repository, in %s', (_, folderOf) => {
    it('keeps an emergency beside an overlay that has all its keys', async () => {
      for (const run of [1, 2]) {
        await publish(`${folderOf(run)}/base.yaml`, 'host: dev\npool: 5');
        await publish(`${folderOf(run)}/prod.yaml`, 'host: prod\npool: 50');
        if (run === 1) await set('pool', '7', { emergency: 'down' });
      }
      expect(await values()).toEqual({ host: 'prod', pool: 7 });
    });

    it.each(['prod', 'prod-eu1'])('is not its namesake in the folder of the overlay %s', async (overlay) => {
      for (const run of [1, 2]) {
        await publish(`${folderOf(run)}/base/config.yaml`, 'host: dev\npool: 5\nretries: 3');
        await publish(`${folderOf(run)}/${overlay}/config.yaml`, 'host: prod\npool: 50');
        if (run === 1) await set('pool', '7', { emergency: 'down' });
      }
      expect(await values()).toEqual({ host: 'prod', pool: 7, retries: 3 });
    });

    it('keeps the keys that its overlay lacks', async () => {
      for (const run of [1, 2]) {
        await publish(`${folderOf(run)}/base.yaml`, 'a: 1\nb: 1\nhost: dev\nretries: 3');
        await publish(`${folderOf(run)}/prod.yaml`, 'a: 1\nb: 1\nhost: prod');
        expect(await values()).toEqual({ a: 1, b: 1, host: 'prod', retries: 3 });
      }
    });
  });

  it.each([
    ['a random folder', (run: number): string => `/build/${run}/app.yaml`],
    ['a random name', (run: number): string => `/tmp/app${run}.yaml`],
    ['mktemp in the checkout', (run: number): string => `shop/web:tmp.GxZWmcv5F${run}.yaml`],
    ['standard input', (): string => '-'],
  ])('deletes its keys, and keeps an edit, if it comes from %s', async (_, nameOf) => {
    await publish(nameOf(1), 'a: 1\nb: 1\nc: 1\nold: 1');
    await set('a', '2');
    await publish(nameOf(2), 'a: 1\nb: 1\nc: 2');
    expect(await values()).toEqual({ a: 2, b: 1, c: 2 });
    await publish(nameOf(3), 'a: 1\nb: 1');
    await publish(nameOf(4), 'a: 1');
    expect(await values()).toEqual({ a: 2 });
  });

  it('leaves the keys of another generator on standard input, and deletes its own', async () => {
    for (const run of [1, 2]) {
      await publish('-', `tz: UTC\nhost: db\nport: 1\n${run === 1 ? 'old: 1' : ''}`);
      await publish('-', `tz: UTC\nversion: ${run}`);
      await publish('-', `single: ${run}`);
    }
    expect(await values()).toEqual({ tz: 'UTC', host: 'db', port: 1, version: 2, single: 2 });
  });

  it.each([
    ['-', '-', 'force', { a: 1, b: 1, c: 1, d: 1 }],
    ['-', '-', 'reapply', { a: 1, b: 1, d: 1 }],
    ['one.yaml', 'two.yaml', 'force', { a: 1, b: 1, c: 1, d: 1 }],
    ['one.yaml', 'two.yaml', 'reapply', { a: 1, b: 1, d: 1 }],
  ])('is refused once if it may be %s or another file %s, and goes on with %s', async (first, second, flag, left) => {
    await publish(first, 'a: 1\nb: 1\nc: 1');
    await expect(publish(second, 'a: 1\nb: 1\nd: 1')).rejects.toThrow(/lacks c in main.*--reapply.*--force/);
    await publish(second, 'a: 1\nb: 1\nd: 1', { [flag]: true });
    await publish(second, 'a: 1\nb: 1\nd: 1');
    expect(await values()).toEqual(left);
  });

  it('brings back a document that was deleted, but not one that a rollback has taken away', async () => {
    await stage.run(store.publish({ scope: SCOPE, changes: [{ name: 'other', format: 'yaml', content: '{}' }] }));
    await publish('web.yaml', 'a: 1');
    await stage.run(store.publish({ scope: SCOPE, changes: [{ name: 'main', delete: true }] }));
    await publish('web.yaml', 'a: 1');
    expect(await values()).toEqual({ a: 1 });
    await stage.run(store.rollback(SCOPE, 3));
    await publish('web.yaml', 'a: 1');
    expect(await values()).toEqual({});
  });

  it('is not erased by a writer who replaces its document without knowing it', async () => {
    const replace = (content: string, more: Partial<ReleaseRequest> = {}): Promise<ReleaseResult> =>
      stage.run(store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'yaml', content }], ...more }));
    await publish('shared.env', 'HOST=db\nOLD=1');
    await expect(replace('discount: 5')).rejects.toThrow('every key of main:shared.env');
    await replace('HOST: other');
    await replace('discount: 5', { expectedRelease: 2 });
    await replace('price: 5');
    expect(await values()).toEqual({ price: 5 });
  });

  it('is refused as a plain text over the keys of others, and as keys over their text', async () => {
    await publish('web.yaml', 'a: 1');
    await expect(publish('notes.text', 'hello')).rejects.toThrow('--document');
    await stage.run(store.publish({ scope: SCOPE, changes: [{ name: 'main', format: 'text', content: 'hello' }] }));
    await expect(publish('other.yaml', 'b: 1')).rejects.toThrow('--document');
    await publish('other.yaml', 'b: 1', { reapply: true });
    expect(await values()).toEqual({ b: 1 });
  });

  it('keeps an edit inside an anchor', async () => {
    await publish('web.yaml', 'a: 1\nb: 1');
    await set('a', '2');
    await publish('web.yaml', 'a: &x 1\nb: *x\nc: {}');
    expect(await values()).toEqual({ a: 2, b: 1, c: {} });
  });

  it.each(['"{encrypt}123456"', '123456'])('does not bring back the leaked password %s', async (leaked) => {
    await publish('web.yaml', `pw: ${leaked}\nn: 1`);
    await set('pw', '{encrypt}fresh');
    for (const n of [2, 3, 4, 5]) await set('other', String(n));
    const later = stage.store(client, { releasesRetained: 3, clock: stage.clockAhead(7_200_000) });
    expect((await stage.run(later.collect(SCOPE))).contents).toBeGreaterThan(0);
    await publish('web.yaml', `pw: ${leaked}\nn: 2`);
    expect(await values()).toEqual({ pw: 'fresh', n: 2, other: 5 });
    expect((await stage.run(store.getDocument(SCOPE, { name: 'main' }))).content).not.toContain('fresh');
  });

  it('is refused if its last secret can no longer be read, and differs from the stored one', async () => {
    await publish('web.yaml', 'pw: "{encrypt}leaked"');
    await set('pw', 'fresh');
    await stage.run(stage.store(client, { keys: ringOf('n', 'k') }).reencrypt(SCOPE));
    store = stage.store(client, { keys: ringOf('n') });
    await expect(publish('web.yaml', 'pw: "{encrypt}leaked"')).rejects.toThrow('--reapply');
    await publish('web.yaml', 'pw: "{encrypt}fresh"');
  });

  it('is refused after its release has failed, and goes again whole once it has changed', async () => {
    await publish('web.yaml', 'host: old\npw: old');
    await publish('web.yaml', 'host: new\npw: bad');
    await stage.run(store.emergencyRollback(SCOPE, 1, 'crashes', { author: 'corral' }));
    await expect(publish('web.yaml', 'host: new\npw: bad')).rejects.toThrow('has not changed since release 2');
    await publish('web.yaml', 'host: new\npw: right');
    expect(await values()).toEqual({ host: 'new', pw: 'right' });
  });

  it('is released again after an emergency has aborted its rollout', async () => {
    await publish('web.yaml', 'a: 1');
    await publish('web.yaml', 'a: 2', { rollout: { stages: [{ select: { percent: 1 }, soakMs: 0 }] } });
    await set('b', '1', { emergency: 'down' });
    await publish('web.yaml', 'a: 2');
    expect(await values()).toEqual({ a: 2, b: 1 });
  });
});

describe('a folder', () => {
  it('deletes a renamed file, and takes an edit along', async () => {
    await apply({ main: 'pw: "{encrypt}leaked"\nn: 1' });
    await set('pw', 'fresh');
    const plan = await apply({ app: 'pw: "{encrypt}leaked"\nn: 2' });
    expect([await values(), plan?.drift]).toEqual([{ pw: 'fresh', n: 2 }, [{ document: 'app', name: 'pw' }]]);
    expect(await stage.run(store.listDocuments(SCOPE))).toMatchObject([{ name: 'app' }]);
  });

  it.each([{}, { main: 'm: 1' }] as Record<string, string>[])(
    'takes over a key that was set by hand, and then deletes it: %j',
    async (more) => {
      await apply({ ...more, web: 'a: 1' });
      await set('limit', '5');
      await set('other', '1');
      await apply({ ...more, web: 'a: 1\nlimit: 5' });
      await apply({ ...more, web: 'a: 1' });
      expect(await values()).toEqual({ a: 1, other: 1, ...('main' in more && { m: 1 }) });
    },
  );

  it('remembers a change that alters no value, so that its revert is one', async () => {
    await apply({ main: 'a: 1' });
    await set('a', '2');
    for (const main of ['a: 2', 'a: 1']) await apply({ main });
    expect([await values(), await apply({ main: 'a: 1' })]).toEqual([{ a: 1 }, undefined]);
  });

  it('is held back after its release has failed, until one of its files is corrected', async () => {
    await apply({ db: 'host: old', main: 'pw: old' });
    await apply({ db: 'host: new', main: 'pw: bad' });
    await stage.run(store.emergencyRollback(SCOPE, 1, 'crashes', { author: 'corral' }));
    expect((await apply({ db: 'host: new', main: 'pw: bad' }))?.held).toContain('has not changed since release 2');
    await apply({ db: 'host: new', main: 'pw: old' });
    expect(await values()).toEqual({ host: 'new', pw: 'old' });
  });

  it('erases no application if it is the wrong one', async () => {
    await apply({ main: 'a: 1\nb: 1' });
    for (const files of [{ other: 'x: 1' }, { main: 'x: 1' }, {}] as Record<string, string>[])
      expect((await apply(files))?.errors).toEqual([expect.stringContaining('may be the wrong one')]);
    const { scopes } = await stage.run(store.plan({ namespace: SCOPE.namespace, scopes: [], prune: true }));
    expect([scopes[0]?.errors, await values()]).toEqual([[expect.stringContaining('--all')], { a: 1, b: 1 }]);
  });
});

describe('on data of 0.6.0', () => {
  /** Rewrites the records without the fields that 0.6.0 did not have. */
  async function as060(more: Record<number, Partial<ReleaseRecord>> = {}): Promise<void> {
    const reader = new ScopeReader(client);
    const paths = reader.paths(SCOPE);
    const { current } = await reader.current(SCOPE);
    for (let release = 1; release <= current.lastRelease; release += 1) {
      const { file: _file, supplied: _supplied, ...record } = await reader.recordOf(SCOPE, release);
      const encoded = encodeRecord({ ...record, ...more[release] });
      await client.set(releasePath(paths, release), encodeRecordZnode(encoded));
      await client.set(
        paths.current,
        encodeCurrentRelease({ ...current, inline: {}, stable: { release, record: encoded.ref } }),
      );
    }
  }

  it('a file deletes nothing, and does not bring back a value that was replaced', async () => {
    await publish('web.yaml', 'pw: leaked\nn: 1\nold: 1');
    await set('pw', 'fresh');
    await stage.run(as060());
    await publish('web.yaml', 'pw: leaked\nn: 2');
    expect(await values()).toEqual({ pw: 'fresh', n: 2, old: 1 });
  });

  it('a folder goes on from its last run, and leaves the keys that the run had kept', async () => {
    await apply({ main: 'a: 9\nb: 1\nold: 1' });
    await set('b', '2');
    await stage.run(as060({ 1: { source: { plan: 'p', kept: [{ document: 'main', name: 'a' }] } } }));
    for (const n of [1, 2]) {
      await apply({ main: `a: 1\nb: 1\nn: ${n}` });
      expect(await values()).toEqual({ a: 9, b: 2, n });
    }
  });
});

it.each([1, 2, 3, 4])('changes no key unless somebody has changed it: seed %i', async (seed) => {
  let state = seed * 7919;
  const below = (count: number): number => (state = (state * 48_271) % 2_147_483_647) % count;
  type Values = Record<string, string>;
  const textOf = (file: Values): string =>
    Object.entries(file)
      .map(([key, value]) => `${key}: "${key.endsWith('0') ? '{encrypt}' : ''}${value}"\n`)
      .join('');
  // The folder has the keys f0 to f3, in a file that it sometimes renames, and two single files have a0 to a3 and b0 to b3.
  const files: Record<string, Values> = { f: { fs: 'v' }, a: { as: 'v' }, b: { bs: 'v' } };
  const sent: Record<string, Values> = { f: {}, a: {}, b: {} };
  const history: Values[] = [];
  let [expected, name] = [{} as Values, 'app'];
  for (let step = 0; step < 60; step += 1) {
    const owner = 'fab'[below(3)]!;
    const [key, value, action] = [`${owner}${below(4)}`, `v${step}`, below(10)];
    const file = files[owner]!;
    if (action < 6) {
      if (action < 3) file[key] = value;
      if (action === 3) Reflect.deleteProperty(file, key);
      // A rollback across a rename would bring back a file that the folder no longer has.
      if (action === 4 && owner === 'f') [name, history.length] = [`n${step}`, 0];
      await (owner === 'f' ? apply({ [name]: textOf(file) }) : publish(`${owner}.yaml`, textOf(file)));
      for (const each of Object.keys({ ...file, ...sent[owner] })) {
        if (file[each] === sent[owner]![each]) continue;
        if (file[each] === undefined) Reflect.deleteProperty(expected, each);
        else expected[each] = file[each];
      }
      sent[owner] = { ...file };
    } else if (action < 9) {
      const edited = key in expected ? key : `hand${below(3)}`;
      await set(edited, value, action === 8 ? { emergency: 'incident' } : {});
      expected[edited] = value;
    } else {
      const release = (await stage.run(store.status(SCOPE))).release - 1;
      if (history[release] === undefined) continue;
      await stage.run(store.rollback(SCOPE, release));
      expected = { ...history[release] };
    }
    history[(await stage.run(store.status(SCOPE))).release] = { ...expected };
    if (step % 10 === 9) await stage.run(store.collect(SCOPE));
    expect([step, await values()]).toEqual([step, expected]);
  }
});
