import { SCOPE } from '@corral/live-config/testing';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { ReleaseResult } from '../records/types.js';
import { client, stage } from '../store-stage.fake.js';
import type { ConfigStore } from '../store/config-store.js';
import { CALLER } from '../store/policy/identity.js';
import { KeyRing } from '../values/encryption/key-ring.js';
import type { ApprovalRequiredError } from '../values/errors.js';
import { CONTROLLER } from './supplies.js';

let store: ConfigStore;
beforeEach(() => {
  store = stage.store(client, { keys: new KeyRing([{ id: 'k', key: Buffer.alloc(32, 1) }]) });
});

const values = async (): Promise<unknown> => (await stage.run(store.effective(SCOPE, { decrypt: true }))).values;
const content = async (): Promise<string> => (await stage.run(store.getDocument(SCOPE, { name: 'main' }))).content;
const set = (name: string, text: string, document?: string): Promise<ReleaseResult> =>
  stage.run(store.publish({ scope: SCOPE, changes: [], edits: [{ name, text, document }] }));
const revert = (release: number): Promise<ReleaseResult> => stage.run(store.revert(SCOPE, release));

describe('a revert', () => {
  it('undoes only the keys of its release, keeps the comments, and is idempotent', async () => {
    await stage.publish(store, 'a: 1 # why\nb: 1\npw: "{encrypt}old"\n');
    await stage.publish(store, 'a: 2 # why\nc: 1\npw: "{encrypt}old"\n');
    await set('pw', 'fresh');
    expect((await revert(2)).release).toMatchObject({ release: 4, revertOf: 2, comment: 'reverted release 2' });
    expect([await values(), await content()]).toEqual([{ a: 1, b: 1, pw: 'fresh' }, expect.stringContaining('# why')]);
    expect(await content()).not.toContain('fresh');
    expect((await revert(2)).isUnchanged).toBe(true);
  });

  it('is refused whole if one of its keys has changed since', async () => {
    await stage.publish(store, 'a: 1\nb: 1');
    await stage.publish(store, 'a: 2\nb: 2');
    await set('b', '3');
    await expect(revert(2)).rejects.toThrow('a later release has changed b in main');
    await expect(revert(9)).rejects.toThrow('release 9 of shop/cart');
    expect(await values()).toEqual({ a: 2, b: 3 });
  });

  it('removes a document that its release has added, unless that has other keys now', async () => {
    await set('a', '1');
    await set('b', '1', 'more');
    await revert(2);
    expect(await stage.run(store.listDocuments(SCOPE))).toMatchObject([{ name: 'main' }]);
    await revert(3);
    await set('c', '1', 'more');
    await revert(4);
    expect(await values()).toEqual({ a: 1, c: 1 });
  });

  it('of a rollback puts the change of a file back in effect, so that a later edit of it stays', async () => {
    const file = { file: 'web.yaml' };
    await stage.publish(store, 'host: old\nport: 1', file);
    await stage.publish(store, 'host: new\nport: 2', file);
    await stage.run(store.rollback(SCOPE, 1));
    await revert(3);
    await set('host', 'spare');
    await stage.publish(store, 'host: new\nport: 3', file);
    expect(await values()).toEqual({ host: 'spare', port: 3 });
  });

  it('leaves a change undone again when a rollback returns to it', async () => {
    const file = { file: 'web.yaml' };
    await stage.publish(store, 'host: old\nport: 1\nn: 1', file);
    await stage.publish(store, 'host: new\nport: 2\nn: 1', file);
    await revert(2);
    await stage.run(store.rollback(SCOPE, 2));
    await stage.publish(store, 'host: new\nport: 2\nn: 2', file);
    await stage.run(store.rollback(SCOPE, 3));
    await stage.publish(store, 'host: new\nport: 3\nn: 2', file);
    expect(await values()).toEqual({ host: 'new', port: 3, n: 1 });
  });

  it('awaits its approval, and outlasts a change of another key', async () => {
    await stage.publish(store, 'a: 1\nb: 1');
    await set('a', '2');
    await stage.run(store.setPolicy('shop', { requireApproval: true }));
    const as = (name: string): object => ({ [CALLER]: name });
    const proposed = await stage.run(store.revert(SCOPE, 2, as('ada')).catch((error: unknown) => error));
    await stage.publish(store, 'a: 2\nb: 2', { emergency: 'down' });
    await stage.run(store.approvals.approve('shop', (proposed as ApprovalRequiredError).approval, as('bob')));
    expect([await values(), await stage.run(store.release(SCOPE, 4))]).toMatchObject([{ a: 1, b: 2 }, { revertOf: 2 }]);
  });
});

describe.each([false, true])('a rollback past a new secret (encrypted as a whole: %s)', (encrypted) => {
  beforeEach(async () => {
    const changes = [{ name: 'main', format: 'yaml', content: 'pw: "{encrypt}revoked"', encrypted }] as const;
    await stage.run(
      store.publish({ scope: SCOPE, changes: [...changes, { name: 'more', format: 'yaml', content: 'n: 1' }] }),
    );
  });

  it('keeps it, also when a second person goes back', async () => {
    await set('n', '2');
    await set('pw', 'fresh');
    expect((await stage.run(store.rollback(SCOPE, 1))).warnings).toEqual([expect.stringContaining('pw in main')]);
    expect((await stage.run(store.rollback(SCOPE, 1))).isUnchanged).toBe(true);
    expect([await values(), await content()]).toEqual([{ pw: 'fresh', n: 1 }, expect.not.stringContaining('fresh')]);
  });

  it('restores the old one if it is told to', async () => {
    await set('n', '2');
    await set('pw', 'fresh');
    await stage.run(store.emergencyRollback(SCOPE, 1, 'down', { withSecrets: true }));
    expect(await values()).toEqual({ pw: 'revoked', n: 1 });
  });

  it('restores the old one if it undoes just that change', async () => {
    await set('pw', 'mistyped');
    await set('n', '2');
    for (const release of [2, 1]) await stage.run(store.rollback(SCOPE, release));
    expect(await values()).toEqual({ pw: 'revoked', n: 1 });
  });
});

it('lets the controller restore the secrets of the release that it has found to be bad, and keep later ones', async () => {
  await stage.publish(store, 'pw: "{encrypt}working"\ntoken: "{encrypt}leaked"\nn: 1');
  await set('pw', 'mistyped');
  await set('n', '2');
  await set('token', 'fresh');
  await set('pw', 'mistyped again');
  await stage.run(store.emergencyRollback(SCOPE, 1, 'going back has helped', { author: CONTROLLER, force: true }));
  expect(await values()).toEqual({ pw: 'working', token: 'fresh', n: 1 });
});

it('rolls back the other keys of the document that has the new secret', async () => {
  await stage.publish(store, 'pw: "{encrypt}revoked"\nn: 1');
  await set('pw', 'fresh');
  await set('n', '2');
  await stage.run(store.rollback(SCOPE, 1));
  expect([await values(), await content()]).toEqual([{ pw: 'fresh', n: 1 }, expect.not.stringContaining('fresh')]);
  expect((await stage.run(store.rollback(SCOPE, 1))).isUnchanged).toBe(true);
});
