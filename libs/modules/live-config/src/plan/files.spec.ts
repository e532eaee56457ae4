import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { encodeCurrentRelease } from '../records/current-release.js';
import { releasePath } from '../records/paths.js';
import { encodeRecord, encodeRecordZnode, type ReleaseRecord, type Supply } from '../records/record.js';
import type { ReleaseRequest, ReleaseResult } from '../records/types.js';
import { client, stage } from '../store-stage.fake.js';
import type { ConfigStore } from '../store/config-store.js';
import { hasChanges, plannedRelease } from '../store/planning/planner.js';
import { CALLER } from '../store/policy/identity.js';
import { mergeOptionsOf } from '../store/store-options.js';
import type { DocumentWrite } from '../values/documents.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import { ApprovalRequiredError, RolloutActiveError } from '../values/errors.js';
import type { Scope } from '../values/names.js';
import { ScopeReader } from '../znodes/scope-reader.js';
import type { PlanRequest, ScopePlan } from './types.js';

const ADA = { [CALLER]: 'ada' } as Partial<ReleaseRequest>;
const CANARY = { rollout: { stages: [{ select: { percent: 1 }, soakMs: 0 }] } };
const yaml = (content: string): DocumentWrite => ({ name: 'main', format: 'yaml', content });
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
    await stage.run(
      store.publish({ ...plannedRelease(plan, desired), source: { plan: 'p' }, ...mergeOptionsOf(more), ...ADA }),
    );
  return plan;
}

/** Applies a folder with one document for each application. */
async function applyScopes(files: Record<string, string>, more: Partial<PlanRequest> = {}): Promise<void> {
  const scopes = Object.entries(files).map(([name, content]) => ({
    application: name === '_defaults' ? undefined : name,
    documents: [yaml(content)],
  }));
  const { hash, scopes: plans } = await stage.run(store.plan({ namespace: SCOPE.namespace, scopes, ...more }));
  for (const plan of plans) {
    expect(plan.errors).toEqual([]);
    const desired = scopes.find(({ application }) => application === plan.scope.application);
    await stage.run(store.publish({ ...plannedRelease(plan, desired), source: { plan: hash, name: more.source } }));
  }
}

async function rewriteRecords(scope: Scope, rewrite: (record: ReleaseRecord) => ReleaseRecord): Promise<void> {
  const reader = new ScopeReader(client);
  const paths = reader.paths(scope);
  const { current } = await reader.current(scope);
  for (let release = 1; release <= current.lastRelease; release += 1) {
    const encoded = encodeRecord(rewrite(await reader.recordOf(scope, release)));
    await client.set(releasePath(paths, release), encodeRecordZnode(encoded));
    const stable = { release, record: encoded.ref };
    await client.set(paths.current, encodeCurrentRelease({ ...current, inline: {}, stable }));
  }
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

  it('brings a replaced secret back only by its name, even if it is reapplied', async () => {
    const file = 'password: revoked\npool: 5';
    await publish('web.yaml', file);
    await set('password', 'fresh');
    await set('pool', '9');
    await expect(publish('web.yaml', file, { reapply: true })).rejects.toThrow(/revoked; pass --take password/u);
    await publish('web.yaml', file, { reapply: true, keep: ['password'] });
    expect(await values()).toEqual({ password: 'fresh', pool: 5 });
    await publish('web.yaml', file, { reapply: true, take: ['password'] });
    expect(await values()).toEqual({ password: 'revoked', pool: 5 });
    await set('password', 'fresh');
    await publish('web.yaml', 'password: newest\npool: 5', { reapply: true });
    expect(await values()).toEqual({ password: 'newest', pool: 5 });
  });

  it.each([
    ['application.yaml', 'application-test.yaml'],
    ['application-test.yaml', 'application.yaml'],
  ])("is refused if it would give the values of Spring's profile to everyone: %s, then %s", async (first, second) => {
    await publish(first, 'a: 1');
    await expect(publish(second, 'b: 1')).rejects.toThrow('publish application-test.yaml only with --profile test');
    await publish(second, 'b: 1', { force: true });
    await publish(second, 'b: 2');
    expect(await values()).toEqual({ a: 1, b: 2 });
  });

  it.each(['file', 'folder'])('keeps an edit, and deletes its keys, after it has become another %s', async (kind) => {
    const send = (main: string, more = {}): Promise<unknown> =>
      kind === 'file' ? publish('new.yaml', main, more) : apply({ main }, more);
    await publish('web.yaml', 'host: a\npool: 5\nold: 1');
    await set('host', 'b', { emergency: 'down' });
    await send('host: a\npool: 9\nold: 1', { renamedFrom: 'web.yaml' });
    expect(await values()).toEqual({ host: 'b', pool: 9, old: 1 });
    await send('host: a', { renamedFrom: 'web.yaml' });
    expect(await values()).toEqual({ host: 'b' });
  });

  it('is refused if it sets a key of another source differently, whichever came first', async () => {
    await publish('base.yaml', 'pool: 5\nn: 1');
    await expect(publish('prod.yaml', 'pool: 20')).rejects.toThrow(
      /pool in main is 20 in this file, but 5 in the source base.yaml.*--document.*--renamed-from base.yaml/u,
    );
    await publish('prod.yaml', 'pool: 5\nm: 1');
    await expect(publish('base.yaml', 'pool: 6\nn: 1')).rejects.toThrow('in the source prod.yaml');
    await publish('prod.yaml', 'm: 1');
    expect(await values()).toEqual({ pool: 5, n: 1, m: 1 });
    await publish('base.yaml', 'pool: 6\nn: 1');
    expect(await values()).toEqual({ pool: 6, n: 1, m: 1 });
  });

  it('changes beneath its overlay in another document, which must sort later', async () => {
    const overlay = (name: string): Promise<unknown> =>
      publish('prod.yaml', '', { changes: [{ ...yaml('pool: 20'), name }] });
    await publish('base.yaml', 'pool: 5\nn: 1');
    await expect(overlay('eu')).rejects.toThrow('would have no effect');
    await overlay('production');
    await publish('base.yaml', 'pool: 6\nn: 2');
    expect(await values()).toEqual({ pool: 20, n: 2 });
  });

  it('is refused if its old name would keep a key that it deletes', async () => {
    await publish('web.yaml', 'a: 1\nb: 1\nc: 1');
    await expect(publish('new.yaml', 'a: 1\nb: 1')).rejects.toThrow('--renamed-from web.yaml');
    await publish('new.yaml', 'a: 1\nb: 1\nc: 1');
    await expect(publish('new.yaml', 'a: 1\nb: 1')).rejects.toThrow('--renamed-from web.yaml');
    await publish('new.yaml', 'a: 1\nb: 1', { renamedFrom: 'web.yaml' });
    expect(await values()).toEqual({ a: 1, b: 1 });
  });

  it('is refused if it has none of the keys of its namesake, but not in another document', async () => {
    await publish('common/app.yaml', 'a: 1\nb: 1');
    await expect(publish('web/app.yaml', 'c: 1')).rejects.toThrow('--source');
    await publish('web/app.yaml', '', { changes: [{ name: 'web', format: 'yaml', content: 'c: 1' }] });
    await publish('common/app.yaml', 'a: 1');
    expect(await values()).toEqual({ a: 1, c: 1 });
  });

  it.each([
    ['/ci/common/app.yaml', '/ci/web/app.yaml', 'a: 1\nb: 1\nown: 1'],
    ['/ci/base/app.yaml', '/ci/prod/app.yaml', 'a: 2'],
    ['/ci/base/app.yaml', '/ci/prod/app.yaml', 'a: 2\nb: 2'],
    ['/one/config/app.yaml', '/other/config/app.yaml', 'a: 1\nown: 1'],
    ['-', '-', 'a: 1\nown: 1'],
  ])('from %s loses no key to a namesake from %s, until that claims the name', async (first, second, content) => {
    await publish(first, 'a: 1\nb: 1\nc: 1');
    await expect(publish(second, content)).rejects.toThrow(/would lose .*c in main.*--source/u);
    expect(await values()).toEqual({ a: 1, b: 1, c: 1 });
    await publish(second === '-' ? 'stdin' : 'app.yaml', content);
    expect(await values()).not.toHaveProperty('c');
  });

  it('follows a move that changes it, the revert of that move, and a rewrite in place', async () => {
    await publish('/ci/old/app.yaml', 'a: 1\nb: 1');
    await publish('/ci/new/app.yaml', 'a: 2\nb: 1\nbad: 1');
    await publish('/ci/old/app.yaml', 'a: 1\nb: 1');
    expect(await values()).toEqual({ a: 1, b: 1 });
    await publish('/ci/old/app.yaml', 'a: 1\nc: 1');
    expect(await values()).toEqual({ a: 1, c: 1 });
  });

  it.each([
    ['a random folder', (run: number): string => `/build/${run}/app.yaml`],
    ['mktemp', (run: number): string => `/tmp/tmp.GxZWmcv5F${run}.yaml`],
    ['standard input', (): string => '-'],
  ])('deletes its keys, and keeps an edit, if it comes from %s', async (_, nameOf) => {
    await publish(nameOf(1), 'a: 1\nb: 1\nc: 1\nold: 1');
    await set('a', '2');
    await publish(nameOf(2), 'a: 1\nb: 1\nc: 2');
    expect(await values()).toEqual({ a: 2, b: 1, c: 2 });
    await publish(nameOf(3), 'a: 1');
    expect(await values()).toEqual({ a: 2 });
  });

  it('shows both sides of a conflict, but no secret', async () => {
    await publish('web.yaml', 'admins: [bob, ann]\npw: "{encrypt}leaked"\nn: 1');
    await set('admins', '["ann"]');
    await set('pw', 'fresh');
    const message = await publish('web.yaml', 'admins: [bob, ann, eve]\nn: 1').catch(String);
    expect(message).toMatch(/\["bob","ann","eve"\].*\["ann"\].*pw in main is deleted.*a secret.*--take admins,pw/u);
    expect(message).not.toMatch(/leaked|fresh/u);
  });

  it('has a conflict if its value would replace a section with an edit', async () => {
    await publish('web.yaml', 'db: { host: a }\nn: 1');
    await set('db.port', '1');
    await expect(publish('web.yaml', 'db: none\nn: 1')).rejects.toThrow('--take db.port');
    await publish('web.yaml', 'db: none\nn: 1', { take: ['db.port'] });
    expect(await values()).toEqual({ db: 'none', n: 1 });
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
    await expect(replace('discount: 5')).rejects.toThrow('every key of shared.env');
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
    await expect(publish('web.yaml', 'pw: "{encrypt}leaked"')).rejects.toThrow('--take pw');
    await publish('web.yaml', 'pw: "{encrypt}fresh"');
  });

  it.each(['a person', 'the watch', 'an abort'])(
    'repeats a change that %s has undone, once it touches it',
    async (way) => {
      await publish('web.yaml', 'host: old\nport: 1\nn: 1');
      await publish('web.yaml', 'host: new\nport: 2\nn: 1', way === 'an abort' ? CANARY : {});
      if (way === 'an abort') await stage.run(store.abort(SCOPE, 'crashes'));
      else
        await stage.run(
          store.emergencyRollback(SCOPE, 1, 'crashes', { author: way === 'the watch' ? 'corral' : 'ann' }),
        );
      expect(await publish('web.yaml', 'host: new\nport: 2\nn: 1')).toMatchObject({
        isUnchanged: true,
        kept: [{}, {}],
      });
      for (const n of [2, 3, 4, 5]) {
        await publish('web.yaml', `host: new\nport: 2\nn: ${n}`);
        await stage.run(store.collect(SCOPE));
      }
      expect(await values()).toEqual({ host: 'old', port: 1, n: 5 });
      await publish('web.yaml', 'host: new\nport: 3\nn: 5');
      expect(await values()).toEqual({ host: 'new', port: 3, n: 5 });
    },
  );

  it.each([
    ['corral', 2],
    ['ann', undefined],
  ])('that is repeated after a rollback by %s reports the failed release %s', async (author, failedRelease) => {
    await publish('web.yaml', 'a: 1\nn: 1');
    await publish('web.yaml', 'a: 2\nn: 1');
    await stage.run(store.emergencyRollback(SCOPE, 1, 'crashes', { author }));
    const repeat = async (content: string): Promise<unknown[]> => {
      const changes = [yaml(content)];
      const result = await stage.run(store.publish({ scope: SCOPE, changes, file: 'web.yaml' }, { wait: {} }));
      return [result.failedRelease, result.acknowledgement?.reached];
    };
    expect(await repeat('a: 2\nn: 1')).toEqual([failedRelease, failedRelease === undefined]);
    for (let run = 0; run < 2; run += 1) expect(await repeat('a: 2\nn: 2')).toEqual([undefined, true]);
  });

  it('of a folder that is repeated after an automatic rollback reports that release', async () => {
    await apply({ main: 'a: 1' });
    await apply({ main: 'a: 2' });
    await stage.run(store.emergencyRollback(SCOPE, 1, 'crashes', { author: 'corral' }));
    expect((await apply({ main: 'a: 2' }))?.failedRelease).toBe(2);
  });

  it('makes no release without a change, and leaves a rollout alone', async () => {
    await publish('web.yaml', 'a: 1');
    await publish('other.yaml', 'b: 1');
    await set('b', '2');
    await publish('web.yaml', 'a: 2', CANARY);
    const again = [await publish('web.yaml', 'a: 2', CANARY), await publish('other.yaml', 'b: 2'), await set('b', '2')];
    expect(again).toMatchObject([4, 3, 3].map((release) => ({ isUnchanged: true, release: { release } })));
    await expect(publish('web.yaml', 'a: 1')).rejects.toThrow(RolloutActiveError);
    await expect(set('a', '2')).rejects.toThrow(RolloutActiveError);
    await stage.run(store.promote(SCOPE));
    await stage.run(stage.store(client, { clock: stage.clockAhead(7_200_000) }).collect(SCOPE));
    await publish('other.yaml', 'b: 1');
    expect(await values()).toEqual({ a: 2, b: 1 });
  });

  it.each(['file', 'folder'])('outdates its proposal when the %s no longer asks for it', async (kind) => {
    const send = (main: string): Promise<unknown> =>
      kind === 'file' ? publish('web.yaml', main, ADA) : apply({ main });
    await send('a: 1');
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
    await expect(send('a: 2')).rejects.toThrow(ApprovalRequiredError);
    await send('a: 1');
    expect(await stage.run(store.approvals.list('shop'))).toMatchObject([{ status: 'outdated' }]);
  });

  it('is released again after an emergency has aborted its rollout', async () => {
    await publish('web.yaml', 'a: 1');
    await publish('web.yaml', 'a: 2', CANARY);
    await set('b', '1', { emergency: 'down' });
    await publish('web.yaml', 'a: 2');
    expect(await values()).toEqual({ a: 2, b: 1 });
  });
});

describe('a folder', () => {
  it('has a conflict if it moves an edited key, unless the key has its present value there', async () => {
    await apply({ main: 'pw: "{encrypt}leaked"\nn: 1' });
    await set('pw', 'fresh');
    expect((await apply({ app: 'pw: "{encrypt}leaked"\nn: 2' }))?.errors).toEqual([expect.stringContaining('moved')]);
    await apply({ app: 'pw: "{encrypt}fresh"\nn: 2' });
    expect(await values()).toEqual({ pw: 'fresh', n: 2 });
    expect(await stage.run(store.listDocuments(SCOPE))).toMatchObject([{ name: 'app' }]);
  });

  it('refuses two files that differ in a key, unless their order is stated', async () => {
    const plan = await apply({ production: 'db: real', test: 'db: memory' });
    expect(plan?.errors).toEqual([expect.stringMatching(/production and test set db differently.*profile/u)]);
    expect((await apply({ '2-base': 'db: local', '10-prod': 'db: real' }))?.errors).toHaveLength(1);
    await apply({ '10-base': 'db: local', '20-prod': 'db: real', other: 'n: 1', same: 'n: 1' });
    expect(await values()).toEqual({ db: 'real', n: 1 });
  });

  it('deletes the defaults with their last file', async () => {
    await applyScopes({ cart: 'a: 1' });
    await applyScopes({ cart: 'a: 1', _defaults: 'demo: true\nn: 1' });
    await applyScopes({ cart: 'a: 1' });
    expect(await values()).toEqual({ a: 1 });
  });

  it('is refused if it seems to be that of another team, until it has a name', async () => {
    await applyScopes({ cart: 'a: 1', _defaults: 'level: info\nmail: smtp' });
    const billing = { billing: 'b: 1', _defaults: 'level: info\nledger: l' };
    await expect(applyScopes(billing)).rejects.toThrow(/none of the applications.*--source/u);
    await applyScopes(billing, { source: 'billing' });
    await applyScopes({ billing: 'b: 1' }, { source: 'billing' });
    expect(await values()).toEqual({ a: 1, level: 'info', mail: 'smtp' });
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

  it('repeats all files of an undone change, also one that the change has removed', async () => {
    await apply({ db: 'host: old', main: 'port: 1' });
    await apply({ database: 'host: new', main: 'port: 2' });
    await stage.run(store.rollback(SCOPE, 1));
    await apply({ database: 'host: new', main: 'port: 3' });
    expect(await values()).toEqual({ host: 'new', port: 3 });
  });

  it('erases no application if it is the wrong one', async () => {
    await apply({ main: 'a: 1\nb: 1' });
    for (const files of [{ other: 'x: 1' }, { main: 'x: 1' }, {}] as Record<string, string>[])
      expect((await apply(files))?.errors).toEqual([expect.stringContaining('may be the wrong one')]);
    const { scopes } = await stage.run(
      store.plan({ namespace: SCOPE.namespace, scopes: [], prune: true, force: true }),
    );
    expect([scopes[0]?.errors, await values()]).toEqual([[expect.stringContaining('--all')], { a: 1, b: 1 }]);
  });
});

describe('on data of 0.6.0', () => {
  /** Rewrites the records without the fields that 0.6.0 did not have. */
  const as060 = (more: Record<number, Partial<ReleaseRecord>> = {}): Promise<void> =>
    rewriteRecords(SCOPE, ({ file: _file, supplied: _supplied, ...record }) => ({
      ...record,
      ...more[record.release],
    }));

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

describe('on data of 0.7.0', () => {
  /** Gives the sources the ids that 0.7.0 stored, and drops what it did not record. */
  const as070 = (ids: Record<string, string>, more: Record<string, Partial<Supply>> = {}, scope: Scope = SCOPE) =>
    stage.run(
      rewriteRecords(scope, (record) => {
        const supplies = Object.entries(record.supplied ?? {}).map(([id, { documents, schemas }]) => [
          ids[id] ?? id,
          { documents, schemas, ...more[id] },
        ]);
        if (!record.file) return record;
        return { ...record, file: ids[record.file] ?? record.file, supplied: Object.fromEntries(supplies) as never };
      }),
    );

  it.each([
    ['main:acme/config:deploy/web.yaml', '/new/path/web.yaml'],
    ['main:-:/0123abcd', '-'],
    ['main:acme/config:/tmp/tmp.GxZWmcv5F1.yaml', '/tmp/tmp.hTr5Wq0aZ2.yaml'],
  ])('the file %s goes on as %s, with its edit and its undone change', async (stored, path) => {
    await publish('x', 'host: old\nport: 1\npool: 5\nold: 1');
    await set('pool', '7');
    await publish('x', 'host: new\nport: 2\npool: 5\nold: 1');
    await stage.run(store.rollback(SCOPE, 2));
    await as070({ 'main:x': stored });
    expect((await publish(path, 'host: new\nport: 2\npool: 5\nold: 1')).isUnchanged).toBe(true);
    await publish(path, 'host: new\nport: 3\npool: 5');
    expect(await values()).toEqual({ host: 'new', port: 3, pool: 7 });
  });

  it('files of one name stay apart, and an overlay keeps its keys', async () => {
    await publish('x', 'host: dev\nretries: 3');
    await publish('y', 'host: prod', { take: ['host'] });
    await as070({ 'main:x': 'main:acme/config:base/app.yaml', 'main:y': 'main:acme/config:prod/app.yaml' });
    await publish('/ci/7/base/app.yaml', 'host: dev\nretries: 4');
    await publish('/ci/7/prod/app.yaml', 'host: prod-2');
    await expect(publish('/ci/8/base/app.yaml', 'host: dev-2\nretries: 4')).rejects.toThrow('--document');
    await expect(publish('/ci/8/app.yaml', 'host: other')).rejects.toThrow('--source NAME --renamed-from');
    await publish('prod', 'host: prod-3', { renamedFrom: 'main:acme/config:prod/app.yaml' });
    expect(await values()).toEqual({ host: 'prod-3', retries: 4 });
  });

  it('a file that was taken for the predecessor of its overlay stays beneath it', async () => {
    await publish('x', 'a: 1\nlogin: true\nhost: dev');
    await publish('y', 'a: 1\nlogin: true\nhost: prod', { take: ['host'] });
    await as070({ 'main:x': 'main:r:.env', 'main:y': 'main:r:.env.prod' }, { 'main:y': { replaces: ['main:r:.env'] } });
    await expect(publish('.env', '', { changes: [yaml('a: 1\nlogin: false\nhost: dev')] })).rejects.toThrow(
      '--document',
    );
    expect(await values()).toEqual({ a: 1, login: true, host: 'prod' });
  });

  it('a folder learns that its deleted defaults stay, if they may be those of another', async () => {
    await applyScopes({ cart: 'a: 1' });
    await applyScopes({ cart: 'a: 1', _defaults: 'mail: smtp' });
    await as070({}, {}, { namespace: 'shop' });
    expect((await apply({ main: 'a: 1' }))?.warnings).toEqual([
      expect.stringContaining('corral config delete shop main'),
    ]);
  });

  it('the folders of two teams go on, and only the one that had the defaults deletes them', async () => {
    await applyScopes({ cart: 'a: 1', _defaults: 'mail: smtp' });
    await stage.run(store.publish({ scope: 'shop/billing', changes: [yaml('b: 1')], source: { plan: 'other' } }));
    await as070({}, {}, { namespace: 'shop' });
    await applyScopes({ billing: 'b: 2' });
    expect(await values()).toEqual({ a: 1, mail: 'smtp' });
    await applyScopes({ cart: 'a: 1' });
    expect(await values()).toEqual({ a: 1 });
  });
});
