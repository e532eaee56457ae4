/** A release obeys everything that was acknowledged before it began, although its member may lag. */
import { type Client, ConnectionLossError } from '@corral/client';
import { intercept, SCOPE } from '@corral/live-config/testing';
import { Perms } from '@corral/model';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { ReleaseRequest, ReleaseResult } from '../../records/types.js';
import { client, stage, store } from '../../store-stage.fake.js';
import { KeyRing } from '../../values/encryption/key-ring.js';
import { ApprovalRequiredError, RolloutActiveError, ValidationError } from '../../values/errors.js';
import type { ConfigStore } from '../config-store.js';
import { CALLER } from '../policy/identity.js';

const ROOT = '/corral/config';
const CANARY = { stages: [{ select: { percent: 50 }, soakMs: 1000 }] };
const SMALL = { properties: { a: { maximum: 5 }, b: { maximum: 5 } } };
const AS_ADA: object = { [CALLER]: 'ada' };

const yaml = (content: string, profile?: string) => ({ name: 'main', profile, format: 'yaml', content }) as const;
const request = (content: string, more: Partial<ReleaseRequest> = {}): ReleaseRequest => ({
  scope: SCOPE,
  changes: [yaml(content)],
  ...AS_ADA,
  ...more,
});
const values = async (): Promise<unknown> => (await stage.run(store.effective(SCOPE))).values;

/** `client` and `store` are connected to the follower that lags, and these to the other. */
let promptClient: Client;
let prompt: ConfigStore;

beforeEach(async () => {
  promptClient = await stage.client();
  prompt = stage.store(promptClient);
  await stage.publish(prompt, 'a: 1');
});

/** Publishes at the lagging follower as soon as `change` is acknowledged, and verifies that it has yet to see the change of `path`. */
async function publishBehind(
  path: string,
  change: () => Promise<unknown>,
  release: ReleaseRequest,
): Promise<ReleaseResult> {
  const before = await stage.run(client.exists(`${ROOT}/${path}`));
  stage.ensemble.automatic();
  try {
    await change();
    const [seen, published] = await Promise.allSettled([client.exists(`${ROOT}/${path}`), store.publish(release)]);
    expect(seen).toEqual({ status: 'fulfilled', value: before });
    if (published.status === 'rejected') throw published.reason;
    return published.value;
  } finally {
    stage.ensemble.stopAutomatic();
  }
}

describe('a release at a follower that lags', () => {
  const requireApproval = () => prompt.setPolicy('shop', { requireApproval: true });

  it.each<[string, () => Promise<unknown>]>([
    ['the first of all', () => Promise.resolve()],
    ['the first of its namespace', () => prompt.setPolicy('other', {})],
    ['changed', () => prompt.setPolicy('shop', {})],
  ])('obeys a policy that is %s', async (_title, prepare) => {
    await stage.run(prepare());
    const published = publishBehind('_policies/shop', requireApproval, request('a: 2'));
    await expect(published).rejects.toThrow(ApprovalRequiredError);
    expect(await values()).toEqual({ a: 1 });
  });

  it('is not held for approval by a policy that was lifted', async () => {
    await stage.run(requireApproval());
    await publishBehind('_policies/shop', () => prompt.setPolicy('shop', {}), request('a: 2'));
    expect(await values()).toEqual({ a: 2 });
  });

  it('restores what the follower still shows, as a change and without a conflict', async () => {
    const { release } = await publishBehind(
      'shop/cart/current',
      () => prompt.publish(request('a: 2')),
      request('a: 1'),
    );
    expect(release).toMatchObject({ release: 3, parent: 2, changes: [{ name: 'main', kind: 'changed' }] });
    expect(await values()).toEqual({ a: 1 });
  });

  it('obeys a new schema', async () => {
    const published = publishBehind('shop/cart/current', () => prompt.setSchema(SCOPE, 'main', SMALL), request('a: 9'));
    await expect(published).rejects.toThrow(ValidationError);
  });

  it('is not refused by a schema that was removed', async () => {
    await stage.run(prompt.setSchema(SCOPE, 'main', SMALL));
    await publishBehind('shop/cart/current', () => prompt.setSchema(SCOPE, 'main', undefined), request('a: 9'));
    expect(await values()).toEqual({ a: 9 });
  });

  it('does not overtake a new rollout', async () => {
    const start = () => prompt.publish(request('a: 2', { rollout: CANARY }));
    await expect(publishBehind('shop/cart/current', start, request('a: 3'))).rejects.toThrow(RolloutActiveError);
  });

  it.each([
    ['first', []],
    ['second', ['b: 1']],
  ])('keeps a key secret that the %s release of the defaults has made so', async (_which, earlier) => {
    const scope = { namespace: SCOPE.namespace };
    const keyed = stage.store(promptClient, { keys: new KeyRing([{ id: 'k', key: Buffer.alloc(32, 7) }]) });
    for (const content of earlier) await stage.publish(prompt, content, { scope });
    const encrypt = () => keyed.publish(request('pin: "{encrypt}1234"', { scope }));
    const published = publishBehind('shop/_defaults/current', encrypt, request('pin: typed'));
    await expect(published).rejects.toThrow('main/pin is a secret');
  });

  it('is validated with the newest defaults', async () => {
    await stage.run(prompt.setSchema(SCOPE, '*', { not: { required: ['b', 'c'] } }));
    await stage.publish(prompt, 'a: 2');
    const change = () => prompt.publish(request('b: 1', { scope: { namespace: 'shop' } }));
    await expect(publishBehind('shop/_defaults/current', change, request('c: 1'))).rejects.toThrow(ValidationError);
  });

  it('is validated for the profiles of the newest subscriber', async () => {
    await stage.run(prompt.setSchema(SCOPE, '*', { not: { required: ['a', 'b', 'c'] } }));
    await stage.run(prompt.publish({ scope: SCOPE, changes: [yaml('z: 1'), yaml('b: 1', 'x'), yaml('c: 1', 'y')] }));
    const ack = 'shop/cart/acks/x,y:one';
    const published = publishBehind(ack, () => promptClient.create(`${ROOT}/${ack}`), request('a: 1'));
    await expect(published).rejects.toThrow(ValidationError);
  });
});

it('releases for a publisher that may write only its namespace, and still obeys the policy', async () => {
  const admin = await stage.client({ auth: [{ scheme: 'digest', data: 'admin:x' }] });
  await stage.run(admin.create(`${ROOT}/_policies`));
  const acl = [
    { scheme: 'auth', id: '', perms: Perms.all },
    { scheme: 'world', id: 'anyone', perms: Perms.read },
  ];
  await stage.run(admin.setAcl(`${ROOT}/_policies`, acl));
  await stage.publish(store, 'a: 2');
  await stage.run(stage.store(admin).setPolicy('shop', { requireApproval: true }));
  await expect(stage.run(store.publish(request('a: 3')))).rejects.toThrow(ApprovalRequiredError);
  expect(await values()).toEqual({ a: 2 });
});

it('does not propose a release that was made, although its answer was lost and a policy followed', async () => {
  const losing = intercept(client, 'multi', async (multi) => {
    await multi();
    await prompt.setPolicy('shop', { requireApproval: true });
    throw new ConnectionLossError('multi', undefined);
  });
  expect((await stage.run(stage.store(losing).publish(request('a: 2')))).release.release).toBe(2);
});

it('outlasts a rival that releases another document before each of twenty attempts', async () => {
  let rivalReleases = 0;
  const outrun = intercept(client, 'multi', async (multi) => {
    if (rivalReleases < 20) {
      rivalReleases += 1;
      await prompt.publish({ scope: SCOPE, changes: [{ ...yaml(`b: ${rivalReleases}`), name: 'other' }] });
    }
    return multi();
  });
  await stage.run(stage.store(outrun).publish(request('a: 2')));
  expect(await values()).toEqual({ a: 2, b: 20 });
});
