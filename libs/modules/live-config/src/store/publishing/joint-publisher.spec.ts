import { ConnectionLossError } from '@corral/client';
import { intercept } from '@corral/live-config/testing';
import { expect, it } from '@jest/globals';
import { client, stage, store } from '../../store-stage.fake.js';
import { ConflictError } from '../../values/errors.js';
import type { ConfigClient } from '../../znodes/client-port.js';
import { JointPublisher } from './joint-publisher.js';

const CHANGES = [{ name: 'main', format: 'yaml', content: 'a: 1\n' }] as const;
const [CART, TILL, READ] = ['cart', 'till', 'read'].map((application) => ({ namespace: 'shop', application }));

function publishThrough(member: ConfigClient): Promise<number[]> {
  const parts = [CART!, TILL!, READ!].map((scope) => ({
    scope,
    expectedRelease: 0,
    changes: scope === READ ? [] : CHANGES,
  }));
  const note = { author: 'spec', comment: '', signal: new AbortController().signal };
  return stage.run(new JointPublisher(member, { clock: stage.clock }).publish(parts, note));
}

const releases = (): Promise<number[]> =>
  stage.run(Promise.all([CART!, TILL!].map(async (scope) => (await store.status(scope)).lastRelease)));

it('finds its releases when the answer is lost', async () => {
  const losing = intercept(client, 'multi', async (multi) => {
    await multi();
    throw new ConnectionLossError('multi', undefined);
  });
  expect([await publishThrough(losing), await releases()]).toEqual([
    [1, 1, 0],
    [1, 1],
  ]);
});

it.each([
  ['changes', TILL!, [0, 1]],
  ['has only read', READ!, [0, 0]],
])('releases nothing if a rival comes first in a scope that it %s', async (_what, scope, expected) => {
  const overtaken = intercept(client, 'multi', async (multi) => {
    await store.publish({ scope, changes: CHANGES });
    return multi();
  });
  await expect(publishThrough(overtaken)).rejects.toBeInstanceOf(ConflictError);
  expect(await releases()).toEqual(expected);
});
